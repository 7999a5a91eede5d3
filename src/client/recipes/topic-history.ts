// Reads messages that the retention has deleted, for a subscriber that is running.
//
// Batched publishers can write more than the retention before a subscriber has read its next
// page. Until a compaction, those messages are still there at earlier revisions.

import type { RequestOptions } from '../calls/calls.js';
import { hasReason } from '../calls/etcd-error.js';
import type { KeyValue } from '../calls/key-value.js';
import type { Kv } from '../keyspace/kv.js';
import { numberIn, type TopicKeys } from './topic-keys.js';

/** The head key as it was at a revision. */
interface HeadAt {
  readonly revision: number;
  readonly head: KeyValue | undefined;
}

export class TopicHistory {
  private readonly kv: Kv;
  private readonly keys: TopicKeys;
  /** Where the subscriber last read without the history, or the transaction that it reads now. */
  private known: HeadAt;

  constructor(kv: Kv, keys: TopicKeys, known: HeadAt) {
    this.kv = kv;
    this.keys = keys;
    this.known = known;
  }

  /** Up to `count` messages from `next`, which `current` includes; none if their history is gone. */
  async read(
    { next, count, current }: { next: number; count: number; current: HeadAt },
    limits: RequestOptions,
  ): Promise<readonly KeyValue[]> {
    try {
      const before =
        (await this.headAt(this.known.revision, limits)) ??
        (await this.firstAfter(this.known, { sequence: 0, current }, limits));
      // A restored cluster has another history.
      if (before.head?.modRevision !== this.known.head?.modRevision) return [];
      const after =
        numberIn(before.head, 0) >= next
          ? before
          : await this.firstAfter(before, { sequence: next, current }, limits);
      this.known = after;
      const range = this.keys.range(next - 1, next - 1 + count);
      return (await this.kv.list(range, { ...limits, revision: after.revision })).kvs;
    } catch (error) {
      if (hasReason(error, 'compacted', 'futureRev')) return [];
      throw error;
    }
  }

  /** The first later revision that is not compacted, and whose head has reached `sequence`. */
  private async firstAfter(
    start: HeadAt,
    { sequence, current }: { sequence: number; current: HeadAt },
    limits: RequestOptions,
  ): Promise<HeadAt> {
    let after = current;
    for (let before = start.revision; after.revision - before > 1; ) {
      const revision = Math.floor((before + after.revision) / 2);
      const middle = await this.headAt(revision, limits);
      if (middle !== undefined && numberIn(middle.head, 0) >= sequence) after = middle;
      else before = revision;
    }
    return after;
  }

  /** Undefined if the revision is compacted. */
  private async headAt(revision: number, limits: RequestOptions): Promise<HeadAt | undefined> {
    try {
      return { revision, head: await this.kv.get(this.keys.head, { ...limits, revision }) };
    } catch (error) {
      if (hasReason(error, 'compacted')) return undefined;
      throw error;
    }
  }
}
