// Checks that a watch resumes in the history that it left. A cluster restored from a backup reuses
// revisions, and would silently skip every change up to the watch's next revision.
//
// A member that reports an older revision may only be lagging, so a linearizable read decides. A
// restored cluster may also have passed the old revision already, so the last delivered change is
// read back at its revision.

import { crc32c } from '../../base/crc32c.js';
import { Code, Errors } from '../../base/errors.js';
import type { Revision } from '../../base/units.js';
import type { CallOptions, ClientCall, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import type { CallPort } from '../calls/call-port.js';
import { readRange } from './read-range.js';
import type { ClientStatus } from '../calls/etcd-error.js';

/** A change that is known to be in the history. Version 0 is a deletion. */
export type KnownChange = Pick<KeyValue, 'modRevision'> & Partial<KeyValue>;

export interface WatchHeader {
  readonly revision: Revision;
  readonly clusterId?: bigint;
}

type Verified = (failure: GrpcStatus | undefined) => void;

export class WatchHistory {
  private readonly port: CallPort;
  private readonly options: CallOptions;
  /** A key that the watcher may read. */
  private readonly key: string;
  /** The highest revision that has existed and that the watch will not deliver again. */
  private revision: Revision = 0;
  private clusterId = 0n;
  private change: KnownChange | undefined = undefined;
  /** Of the change's value, whose bytes belong to the application once they are delivered. */
  private checksum: number | undefined = undefined;
  private call: ClientCall | undefined = undefined;

  constructor(port: CallPort, options: CallOptions, key: string) {
    this.port = port;
    this.options = options;
    this.key = key === '' ? '\0' : key;
  }

  recordRevision(revision: Revision): void {
    this.revision = Math.max(this.revision, revision);
  }

  recordChange(change: KnownChange): void {
    this.recordRevision(change.modRevision);
    const { key, modRevision, version = 1, value } = change;
    if (key === undefined) return;
    this.change = { key, modRevision, version };
    this.checksum = value && crc32c(0, value);
  }

  /** Checks the header of a new stream. Calls `done` at once if no read is needed. */
  verify({ revision, clusterId = 0n }: WatchHeader, isResumed: boolean, done: Verified): void {
    const isOtherCluster =
      this.clusterId !== 0n && clusterId !== 0n && clusterId !== this.clusterId;
    const isBehind = revision < this.revision;
    if (clusterId !== 0n) this.clusterId = clusterId;
    if (isOtherCluster && revision > this.revision) done(restored('its cluster ID has changed'));
    else if (isBehind) this.verifyRevision(done);
    else if (isResumed) this.verifyChange(done);
    else done(undefined);
  }

  cancel(): void {
    this.call?.cancel();
  }

  private verifyRevision(done: Verified): void {
    const request = { key: this.key, countOnly: true };
    this.call = readRange(this.port, request, this.options, (status, response) => {
      const revision = response?.header?.revision;
      if (revision === undefined) done(status);
      else if (revision >= this.revision) this.verifyChange(done);
      else done(restored(`its revision went back from ${this.revision} to ${revision}`));
    });
  }

  /** Serializable, so that a watch can resume without a quorum. A compacted change proves nothing. */
  private verifyChange(done: Verified, serializable = true): void {
    const change = this.change;
    if (change?.key === undefined) {
      done(undefined);
      return;
    }
    const request = { key: change.key, revision: change.modRevision, serializable };
    this.call = readRange(this.port, request, this.options, (status, response) => {
      const isFuture = status.message === Errors.futureRev.message;
      if (isFuture && serializable) this.verifyChange(done, false);
      else if (isFuture) done(restored(`its revision ${change.modRevision} no longer exists`));
      else if (response === undefined || matches(change, this.checksum, response.kvs[0]))
        done(undefined);
      else done(restored(`its revision ${change.modRevision} now holds a different change`));
    });
  }
}

function matches(
  change: KnownChange,
  checksum: number | undefined,
  stored: KeyValue | undefined,
): boolean {
  if (change.version === 0) return stored === undefined;
  if (stored?.modRevision !== change.modRevision) return false;
  return checksum === undefined || checksum === crc32c(0, stored.value);
}

function restored(evidence: string): ClientStatus {
  const cause = `the cluster was restored from a backup or replaced (${evidence})`;
  return {
    code: Code.dataLoss,
    reason: 'restored',
    message: `etcdclient: cannot resume the watch: ${cause}; read the keys again and start a new watch`,
  };
}
