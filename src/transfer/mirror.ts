// Copies the keys under a prefix to another cluster and follows their changes. `make-mirror` runs
// it directly, and `migrate` adds a stored position.

import type { ResponseWatch } from '../client/keyspace/watch.js';
import type { WatchResponse } from '../wire/gen/etcdserverpb.js';
import { EventType, type KeyValue } from '../wire/gen/mvccpb.js';
import { prefixRange } from '../client/calls/keys.js';
import { BatchWriter, type Change, type ChangeSet, type Commit, sizeOf } from './batch-writer.js';
import { scanPages } from './key-scan.js';
import { LeaseCopies } from './lease-copies.js';
import { discontinuityOf, mayBeForced, type RaftMark, sampleRaft } from './raft-mark.js';
import { hasReason } from '../client/calls/etcd-error.js';
import type { Remote } from './remote.js';
import { quoteKey, TransferError } from './transfer-error.js';

export interface MirrorOptions {
  readonly source: Remote;
  readonly destination: Remote;
  /** One character per byte, like keys. */
  readonly prefix: string;
  readonly destinationPrefix: string;
  readonly operationsMax: number;
  warn(message: string): void;
}

interface Policy {
  readonly commit: Commit;
  /** Whether consecutive source revisions may share a transaction. */
  readonly mergesRevisions: boolean;
  /** Whether to copy keys again whose leases have ended only at the destination. */
  readonly restoresExpired: boolean;
  isExcluded(key: string): boolean;
}

/** The watch is not read further while this much waits to be written. */
const QUEUED_BYTES_MAX = 4 * 1_048_576;

export class Mirror {
  /** Puts and deletes written to the destination. */
  written = 0;
  /** While following: the source revision that the destination has reached. */
  revision = 0;
  readonly writer: BatchWriter;
  readonly leases: LeaseCopies;
  private readonly options: MirrorOptions;
  private readonly policy: Policy;
  private watch: ResponseWatch | undefined;
  /** While following: starts to write without waiting for an event. */
  private startWriting: (() => void) | undefined;
  /** For `make-mirror`: the source's Raft state at the last check. */
  private mark: RaftMark | undefined;

  constructor(options: MirrorOptions, policy?: Policy) {
    this.options = options;
    this.policy = policy ?? {
      commit: ({ changes }, pack) => options.destination.txn({ success: pack(changes) }),
      mergesRevisions: false,
      restoresExpired: true,
      isExcluded: () => false,
    };
    this.leases = new LeaseCopies(options);
    this.writer = new BatchWriter(async (set, pack) => {
      await this.leases.write(set.changes, (changes) =>
        this.policy.commit({ ...set, changes }, pack),
      );
      this.written += set.changes.filter(({ key }) => !this.policy.isExcluded(key)).length;
      this.revision = set.revision ?? this.revision;
    }, options.operationsMax);
    this.writer.onSplit = (revision) =>
      options.warn(
        `source revision ${revision} exceeds the destination's limits and is written in several transactions`,
      );
  }

  /** The source's current revision and cluster ID. */
  async sourceHead(): Promise<{ revision: number; clusterId: bigint }> {
    const { source, prefix } = this.options;
    const { header } = await source.range({ key: prefixRange(prefix).key, countOnly: true });
    return header;
  }

  /** The source's keys in order, under their names at the destination. */
  async *sourceKeys(revision: number): AsyncGenerator<KeyValue[], undefined> {
    const { source, prefix } = this.options;
    for await (const kvs of scanPages(source.range, { ...prefixRange(prefix), revision })) {
      const renamed: KeyValue[] = [];
      for (const kv of kvs) {
        const key = this.rename(kv.key);
        if (key !== undefined) renamed.push(key === kv.key ? kv : { ...kv, key });
      }
      yield renamed;
    }
  }

  /** Returns the revision that was copied. */
  async copyAll(): Promise<number> {
    await this.checkSource();
    await this.checkPrefixKey();
    return this.copy(() => true);
  }

  /**
   * For a start after `revision`, which it returns. The leased keys that no later event writes need
   * a lease that this process renews.
   */
  async copyLeased(revision: number): Promise<number> {
    await this.copy(({ lease, modRevision }) => lease !== 0n && modRevision <= revision);
    return revision;
  }

  /** Call every `RENEW_EACH_MS`, from the first copy on. */
  async renewLeases(): Promise<void> {
    await this.leases.renew();
    if (this.leases.outlived.size > 0) this.startWriting?.();
  }

  /** Reads the current revision, so that deleting the key lets the next run pass its history. */
  async checkPrefixKey(): Promise<void> {
    const { source, prefix, destinationPrefix } = this.options;
    if (prefix === '' || destinationPrefix !== '') return;
    if ((await source.range({ key: prefix, countOnly: true })).count === 0) return;
    throw new TransferError(
      `cannot copy the source key ${quoteKey(prefix)}, whose name would be empty with --no-dest-prefix; delete that key, or use --dest-prefix`,
    );
  }

  /** Advances `revision` past source changes outside the prefix. */
  requestProgress(): void {
    this.watch?.askProgress();
  }

  /** Writes every change after `revision`. Ends only with an error. */
  async follow(revision: number): Promise<never> {
    for (this.revision = revision; ; ) {
      await this.withWatch(this.revision, async (follow) => {
        await this.checkSource();
        await follow();
      });
    }
  }

  /**
   * Watches the changes after `revision` on one stream, and holds them until `work` calls `follow`.
   * So `work` can check the history that the events belong to. `follow` resolves when the stream is
   * replaced, because the next stream may be served from another history.
   */
  async withWatch(
    revision: number,
    work: (follow: () => Promise<void>) => Promise<void>,
  ): Promise<void> {
    const { source, prefix } = this.options;
    const watch = source.client.watchResponses({
      ...prefixRange(prefix),
      startRevision: revision + 1,
    });
    watch.onResume = () => watch.cancel();
    try {
      // `follow` reports a compaction.
      await watch.begun.catch((error: unknown) => {
        if (!hasReason(error, 'compacted')) throw error;
      });
      this.watch = watch;
      await work(() => this.consume(watch, revision));
    } finally {
      this.watch = undefined;
      watch.cancel();
    }
  }

  /** Makes the current `follow` of `withWatch` resolve. */
  interrupt(): void {
    this.watch?.cancel();
  }

  /** Copies keys from the source's current revision, and returns it. */
  private async copy(isWanted: (kv: KeyValue) => boolean): Promise<number> {
    const { revision } = await this.sourceHead();
    for await (const kvs of this.sourceKeys(revision)) {
      await this.writer.addEach(
        kvs.filter(isWanted).map(({ key, value, lease }) => ({ key, value, sourceLease: lease })),
      );
    }
    await this.writer.flush();
    return revision;
  }

  /** Without a readable Raft status at any time, only the watch's own check for a restore remains. */
  private async checkSource(): Promise<void> {
    const { mark, options } = this;
    const sample = await sampleRaft(options.source, options.prefix);
    this.mark = sample?.mark;
    if (mark === undefined) return;
    if (sample === undefined) {
      throw new TransferError(
        'cannot check whether the source was restored: it no longer shows its Raft status to this user; if it was not, start make-mirror again',
      );
    }
    const isForced = sample.mark.voters.length === 1 && mayBeForced(mark, sample);
    const evidence =
      discontinuityOf(mark, sample) ??
      (isForced
        ? 'one of its members remains, as after --force-new-cluster; if you only removed the others, start make-mirror again'
        : undefined);
    if (evidence === undefined) return;
    throw new TransferError(
      `the source was restored from a backup or replaced (${evidence}); the destination may hold keys that the source has lost`,
    );
  }

  private async consume(watch: ResponseWatch, revision: number): Promise<void> {
    this.revision = revision;
    const queue: ChangeSet[] = [];
    let queuedBytes = 0;
    let writing: Promise<void> | undefined;
    const drain = async (): Promise<void> => {
      do {
        queuedBytes = 0;
        await this.write(queue.splice(0));
        await this.restoreExpired();
      } while (queue.length > 0);
      writing = undefined;
    };
    this.startWriting = () => {
      if (writing !== undefined) return;
      writing = drain();
      writing.catch(() => watch.cancel());
    };
    try {
      for await (const response of watch) {
        if (response.events.some(({ kv }) => kv?.key === this.options.prefix))
          await this.checkPrefixKey();
        for (const set of this.changeSetsOf(response)) {
          queue.push(set);
          queuedBytes += sizeOf(set.changes);
        }
        if (writing === undefined) this.startWriting();
        else if (queuedBytes > QUEUED_BYTES_MAX) await writing;
      }
    } finally {
      this.startWriting = undefined;
      await writing;
    }
  }

  private async write(sets: readonly ChangeSet[]): Promise<void> {
    for (const set of sets) {
      if (set.changes.length > 0) await this.writer.add(set);
      if (!this.policy.mergesRevisions) await this.writer.flush();
    }
    await this.writer.flush();
    this.revision = Math.max(this.revision, sets.at(-1)?.revision ?? 0);
  }

  private async restoreExpired(): Promise<void> {
    const { outlived } = this.leases;
    if (outlived.size === 0) return;
    const leases = new Set(outlived);
    outlived.clear();
    if (this.policy.restoresExpired) await this.copy(({ lease }) => leases.has(lease));
  }

  private changeSetsOf({ events, header, canceled }: WatchResponse): ChangeSet[] {
    if (canceled) return [];
    if (events.length === 0) return [{ changes: [], revision: header?.revision }];
    const revisions = new Map<number, Map<string, Change>>();
    for (const { type, kv } of events) {
      const key = kv && this.rename(kv.key);
      if (kv === undefined || key === undefined) continue;
      const changes = revisions.get(kv.modRevision) ?? new Map<string, Change>();
      changes.set(key, {
        key,
        value: type === EventType.delete ? undefined : kv.value,
        sourceLease: kv.lease,
        origin: kv,
      });
      revisions.set(kv.modRevision, changes);
    }
    return [...revisions].map(([revision, changes]) => ({
      revision,
      changes: [...changes.values()],
    }));
  }

  private rename(key: string): string | undefined {
    const { prefix, destinationPrefix } = this.options;
    const renamed =
      prefix === destinationPrefix ? key : destinationPrefix + key.slice(prefix.length);
    const { isExcluded } = this.policy;
    return renamed === '' || isExcluded(key) || isExcluded(renamed) ? undefined : renamed;
  }
}
