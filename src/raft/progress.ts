// What the leader knows of one member's log, and how fast it may send to it.
//
// Three states. Probe: the match is unknown, one message at a time. Replicate: optimistic, up to a
// window of messages in flight, `next` runs ahead of `match`. Snapshot: nothing is sent until the
// snapshot at `pendingSnapshot` was taken in. Invariant: match < next.
// Source: Raft thesis §10.2.1 (pipelining); etcd raft 3.7 tracker/.

import { assert, fail } from '../base/assert.js';

export type ProgressState = 'StateProbe' | 'StateReplicate' | 'StateSnapshot';

export interface InflightLimits {
  /** Messages with entries that may be unacknowledged. */
  readonly inflightMessagesMax: number;
  /** Payload bytes at which no further message starts; 0: no limit. */
  readonly inflightBytesMax: number;
}

const RING_SIZE_MIN = 4;

/** The messages in flight: a ring of (last index, payload bytes), oldest first, grown on demand. */
export class Inflights {
  private readonly limits: InflightLimits;
  private indexes = new Float64Array(0);
  private sizes = new Float64Array(0);
  private start = 0;
  private used = 0;
  private bytes = 0;

  constructor(limits: InflightLimits) {
    this.limits = limits;
  }

  count(): number {
    return this.used;
  }

  /** The byte limit is soft: the message that crosses it was still sent. */
  isFull(): boolean {
    const { inflightMessagesMax, inflightBytesMax } = this.limits;
    if (this.used === inflightMessagesMax) return true;
    return inflightBytesMax !== 0 && this.bytes >= inflightBytesMax;
  }

  /** A message with entries up to `index` has left. */
  add(index: number, sizeBytes: number): void {
    if (this.isFull()) fail('cannot add into a Full inflights');
    if (this.used === this.indexes.length) this.grow();
    const newest = (this.start + this.used - 1) % this.indexes.length;
    assert(
      this.used === 0 || (this.indexes[newest] ?? 0) < index,
      'messages in flight are in order of their entries',
    );
    const at = (this.start + this.used) % this.indexes.length;
    this.indexes[at] = index;
    this.sizes[at] = sizeBytes;
    this.used += 1;
    this.bytes += sizeBytes;
  }

  /** Everything up to `index` has arrived. */
  freeUpTo(index: number): void {
    while (this.used > 0 && (this.indexes[this.start] ?? 0) <= index) {
      this.bytes -= this.sizes[this.start] ?? 0;
      this.start = (this.start + 1) % this.indexes.length;
      this.used -= 1;
    }
    assert(
      this.used > 0 || this.bytes === 0,
      'in-flight bytes must be 0 with no message in flight',
    );
  }

  clear(): void {
    this.start = 0;
    this.used = 0;
    this.bytes = 0;
  }

  /** The limit may be huge and the window small: memory follows the use. */
  private grow(): void {
    const size = Math.max(RING_SIZE_MIN, this.indexes.length * 2);
    const indexes = new Float64Array(size);
    const sizes = new Float64Array(size);
    for (let i = 0; i < this.used; i++) {
      const from = (this.start + i) % this.indexes.length;
      indexes[i] = this.indexes[from] ?? 0;
      sizes[i] = this.sizes[from] ?? 0;
    }
    this.indexes = indexes;
    this.sizes = sizes;
    this.start = 0;
  }
}

export class Progress {
  readonly id: bigint;
  /** Newest index known to be in the member's log. */
  match: number;
  /** First index of the next append; what lies before is sent or there. */
  next: number;
  /** Newest commit index that was sent: an append may be due only to raise it. */
  sentCommit = 0;
  /** The commit index of a member whose log writes are pending, or 0. It has those entries in memory. */
  reportedCommit = 0;
  state: ProgressState = 'StateProbe';
  /** Index of the snapshot under way; 0 when none. */
  pendingSnapshot = 0;
  /** Heard of since the last quorum check. */
  recentActive: boolean;
  /** No append until an answer (or a heartbeat's) comes. */
  appendsPaused = false;
  /** Its next entries are being read from disk: no append until `Raft.logLoaded`. */
  waitsForLog = false;
  /** Gets everything, counts for nothing. */
  isLearner: boolean;
  readonly inflights: Inflights;

  constructor(
    id: bigint,
    born: { match: number; next: number; isLearner: boolean; recentActive: boolean },
    inflights: Inflights,
  ) {
    this.id = id;
    this.match = born.match;
    this.next = born.next;
    this.recentActive = born.recentActive;
    this.isLearner = born.isLearner;
    this.inflights = inflights;
  }

  /** A copy that a configuration change may alter; the messages in flight stay the same ones. */
  copy(): Progress {
    const copy = new Progress(this.id, this, this.inflights);
    copy.sentCommit = this.sentCommit;
    copy.reportedCommit = this.reportedCommit;
    copy.state = this.state;
    copy.pendingSnapshot = this.pendingSnapshot;
    copy.appendsPaused = this.appendsPaused;
    copy.waitsForLog = this.waitsForLog;
    return copy;
  }

  /** From a snapshot: go on behind it, if it arrived; a failed one is set to 0 before. */
  becomeProbe(): void {
    const past = this.state === 'StateSnapshot' ? this.pendingSnapshot : 0;
    this.enter('StateProbe');
    this.next = Math.max(this.match, past, this.reportedCommit) + 1;
    this.sentCommit = Math.min(this.sentCommit, this.next - 1);
    this.assertOrder();
  }

  /** The match is certain: from here on appends follow each other without waiting. */
  becomeReplicate(): void {
    this.enter('StateReplicate');
    this.next = Math.max(this.match, this.reportedCommit) + 1;
  }

  /** What the member needs is compacted: nothing is sent until it has the snapshot. */
  becomeSnapshot(index: number): void {
    this.enter('StateSnapshot');
    this.pendingSnapshot = index;
    this.next = index + 1;
    this.sentCommit = index;
    this.assertOrder();
  }

  isPaused(): boolean {
    return this.state === 'StateSnapshot' || this.appendsPaused;
  }

  /** An append with so many entries has left. */
  sentEntries(count: number, sizeBytes: number): void {
    if (this.state === 'StateSnapshot') {
      fail('sending append in unhandled state StateSnapshot');
    }
    if (this.state === 'StateProbe') {
      if (count > 0) this.appendsPaused = true;
      return;
    }
    if (count > 0) {
      this.next += count;
      this.inflights.add(this.next - 1, sizeBytes);
    }
    this.appendsPaused = this.inflights.isFull();
  }

  /** Would an append now teach the member a newer commit index for entries it has been sent? */
  canBumpCommit(index: number): boolean {
    return index > this.sentCommit && this.sentCommit < this.next - 1;
  }

  /** The member has everything up to `index`. False: that is old news. */
  maybeUpdate(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    this.appendsPaused = false;
    this.assertOrder();
    return true;
  }

  /** The member refused an append after `rejected`. False: that refusal is stale. */
  maybeDecrease(rejected: number, hint: number): boolean {
    if (this.state === 'StateReplicate') {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
      this.sentCommit = Math.min(this.sentCommit, this.next - 1);
      return true;
    }
    if (this.next - 1 !== rejected) return false;
    this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
    this.assertOrder();
    this.sentCommit = Math.min(this.sentCommit, this.next - 1);
    this.appendsPaused = false;
    return true;
  }

  private assertOrder(): void {
    assert(this.match < this.next, 'what is known to match is not sent again');
  }

  /** Every change of state forgets what is in flight: its answers may never come. */
  private enter(state: ProgressState): void {
    this.appendsPaused = false;
    this.pendingSnapshot = 0;
    this.state = state;
    this.inflights.clear();
  }
}
