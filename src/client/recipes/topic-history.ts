// Reads messages that the retention has deleted, for a subscriber that was waiting for them.
//
// Batched publishers can write more than the retention before a subscriber has read its first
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
  /** Where the subscriber had read everything, or the transaction that it reads now. */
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
    const headAt = async (revision: number): Promise<HeadAt> => ({
      revision,
      head: await this.kv.get(this.keys.head, { ...limits, revision }),
    });
    try {
      let before = await headAt(this.known.revision);
      // A restored cluster has another history.
      if (before.head?.modRevision !== this.known.head?.modRevision) return [];
      let after = numberIn(before.head, 0) >= next ? before : current;
      while (after.revision - before.revision > 1) {
        const middle = await headAt(Math.floor((before.revision + after.revision) / 2));
        if (numberIn(middle.head, 0) >= next) after = middle;
        else before = middle;
      }
      this.known = after;
      const range = this.keys.range(next - 1, next - 1 + count);
      return (await this.kv.list(range, { ...limits, revision: after.revision })).kvs;
    } catch (error) {
      if (hasReason(error, 'compacted', 'futureRev')) return [];
      throw error;
    }
  }
}
