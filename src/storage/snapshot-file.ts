// The small `.snap` files that raft snapshots leave beside the database.
//
//   08 <crc> 12 <length> <raftpb.Snapshot>     crc = CRC-32C of the message, from 0
//
// The database is the snapshot's content; these files hold its position, the configuration, and the
// membership as JSON that etcd 3.6 and older load at start. We read them below cluster version 3.6. Writing:
// file, sync, directory sync (etcd leaves that out).
// Source: etcd server/etcdserver/api/snap/{snapshotter,db}.go, client/pkg/fileutil/purge.go.

import { assert } from '../base/assert.js';
import { crc32c } from '../base/crc32c.js';
import type { Logger } from '../base/log.js';
import type { Clock, Disk, DiskDone, DiskError } from '../host/host.js';
import { startDiskTime } from './disk-time.js';
import { decodeSnapshot, encodeSnapshot, newConfState, type Snapshot } from '../wire/gen/raftpb.js';
import { decodeSnapshot as decodeFile, encodeSnapshot as encodeFile } from '../wire/gen/snappb.js';
import { ProtobufError } from '../wire/protobuf.js';
import { snapFileName } from './datadir.js';
import type { StorageMetrics } from './metrics.js';
import { hex16, type WalError, walError } from './wal/wal-segments.js';

const SNAP_FILE_PERMISSIONS = 0o666;

/** The bytes of a `.snap` file. */
export function encodeSnapshotFile(snapshot: Snapshot): Uint8Array {
  const metadata = snapshot.metadata;
  assert(
    metadata?.confState !== undefined,
    'a snapshot on disk has a position and a configuration',
  );
  // etcd writes auto_leave even when it is false.
  const confState = newConfState({ ...metadata.confState, presence: 1 });
  const data = encodeSnapshot({ ...snapshot, metadata: { ...metadata, confState } });
  return encodeFile({ crc: crc32c(0, data), data });
}

export function decodeSnapshotFile(bytes: Uint8Array): Snapshot | WalError {
  try {
    const { crc, data } = decodeFile(bytes);
    if (data === undefined || data.length === 0 || crc === 0) {
      return walError('corrupt', 'snap: empty snapshot');
    }
    if (crc32c(0, data) !== crc) return walError('corrupt', 'snap: crc mismatch');
    return decodeSnapshot(data);
  } catch (error) {
    if (error instanceof ProtobufError) return walError('corrupt', error.message);
    throw error;
  }
}

/** Throws DiskError. */
export function readSnapshotFile(disk: Disk, path: string): Snapshot | WalError {
  const file = disk.open(path, { mode: 'read' });
  try {
    const bytes = new Uint8Array(file.sizeBytes());
    file.readAt(bytes, 0);
    return decodeSnapshotFile(bytes);
  } finally {
    file.close();
  }
}

/** For a member, which tells how long its disk takes. */
interface SaveTiming {
  readonly clock: Clock;
  readonly metrics: StorageMetrics;
}

/** The files of one snap directory. */
export class SnapshotFiles {
  private readonly disk: Disk;
  private readonly directory: string;
  private readonly logger: Logger;
  private readonly timing: SaveTiming | undefined;

  constructor(disk: Disk, directory: string, logger: Logger, timing?: SaveTiming) {
    this.disk = disk;
    this.directory = directory;
    this.logger = logger;
    this.timing = timing;
  }

  /** Writes a snapshot's file; when `done`, it and its name are durable. */
  save(snapshot: Snapshot, done: DiskDone): void {
    const startUs = this.nowUs();
    const bytes = encodeSnapshotFile(snapshot);
    const encodedUs = this.nowUs();
    const { metrics } = this.timing ?? {};
    metrics?.snapFileEncode.observeUs(encodedUs - startUs);
    const { term, index } = snapshot.metadata ?? { term: 0, index: 0 };
    const path = `${this.directory}/${snapFileName({ term, index })}`;
    const { disk, directory } = this;
    const file = disk.open(path, { mode: 'create', permissions: SNAP_FILE_PERMISSIONS });
    const diskTimeUs = startDiskTime({ monotonicUs: () => this.nowUs() }, file);
    const saved: DiskDone = (error) => {
      metrics?.snapFileSave.observeUs(this.nowUs() - startUs);
      done(error);
    };
    const close: DiskDone = (error) => {
      file.close();
      metrics?.snapFileSync.observeUs(diskTimeUs());
      if (error !== undefined) done(error);
      else disk.syncDirectory(directory, saved);
    };
    const then = (step: () => void) => (error: DiskError | undefined) => {
      if (error !== undefined) close(error);
      else step();
    };
    // A file of this name may be left from an attempt before a crash: it is overwritten.
    const sync = then(() => file.sync(close));
    const cut = then(() => file.truncate(bytes.length, sync));
    file.writeAt(bytes, 0, cut);
  }

  private nowUs(): number {
    return this.timing?.clock.monotonicUs() ?? 0;
  }

  /** Removes received databases that are older than the snapshot of `index`. */
  releaseSnapDbs(index: number, done: DiskDone): void {
    const obsolete = this.disk.list(this.directory).filter((name) => {
      return SNAP_DB_PATTERN.test(name) && Number.parseInt(name.slice(0, 16), 16) < index;
    });
    for (const path of obsolete) {
      this.logger.info('found orphaned .snap.db file; deleting', { path });
    }
    this.removeAll(obsolete, done);
  }

  /**
   * Removes the oldest files while there are more than `filesMax` of a kind (0: keeps all). The
   * snapshot at `keptIndex` stays: a start needs it until the WAL has the record of a newer one.
   */
  purge(filesMax: number, done: DiskDone, keptIndex = 0): void {
    const names = this.disk.list(this.directory);
    const obsolete: string[] = [];
    for (const suffix of filesMax === 0 ? [] : ['.snap.db', '.snap']) {
      const ofKind = names.filter((name) => name.endsWith(suffix));
      const oldest = ofKind.slice(0, Math.max(ofKind.length - filesMax, 0));
      obsolete.push(...oldest.filter((name) => !name.endsWith(`-${hex16(keptIndex)}.snap`)));
    }
    this.removeAll(obsolete, (error) => {
      for (const name of error === undefined ? obsolete : []) {
        this.logger.info('purged', { path: `${this.directory}/${name}` });
      }
      done(error);
    });
  }

  /** One after the other; the first error ends it. `done` is always called later. */
  private removeAll(names: readonly string[], done: DiskDone): void {
    const [first, ...rest] = names;
    if (first === undefined) {
      // Nothing to do takes the way of a sync, so that the answer comes later here too.
      this.disk.syncDirectory(this.directory, done);
      return;
    }
    this.disk.remove(`${this.directory}/${first}`, (error) => {
      if (error !== undefined && error.code !== 'ENOENT') done(error);
      else this.removeAll(rest, done);
    });
  }
}

const SNAP_DB_PATTERN = /^[0-9a-f]{16}\.snap\.db$/;
