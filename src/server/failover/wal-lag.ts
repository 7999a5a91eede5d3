// Notices, for one term of this member as leader, that its WAL makes progress but cannot keep up.
// A WAL write that does not return at all is left to consensus/storage-stall.
//
// It compares how long this member and a quorum take to store the same entries, so equally slow disks
// are no reason. Time is counted in ticks, which a starved process does not receive.

import type { Index } from '../../base/units.js';
import type { FailoverContext } from './context.js';

/** An entry is late if it takes an election timeout, and this many times as long as on a quorum. */
const SLOW_FACTOR = 5;
/** One latency spike delays the write in flight and the one that waits for it. */
const LATE_WRITES_MIN = 3;
const SAMPLES_MAX = 1000;

interface Sample {
  readonly index: Index;
  ownTicks: number;
  quorumTicks: number;
}

export class WalLag {
  private readonly context: FailoverContext;
  /** The last entry at each tick, until it is durable here. */
  private samples: Sample[] = [];
  private lateWrites = 0;
  private lateTicks = 0;

  constructor(context: FailoverContext) {
    this.context = context;
  }

  /** After a write, returns for how many election timeouts the writes have been late. Otherwise 0. */
  tick(): number {
    const { electionTicks } = this.context;
    const stored = this.advance();
    if (this.lateWrites > 0) this.lateTicks++;
    if (stored === undefined) return 0;
    // A hiccup of the quorum weakens the evidence, and only this member's recovery ends it.
    this.lateWrites += stored.ownTicks >= SLOW_FACTOR * stored.quorumTicks ? 1 : -1;
    const hasCaughtUp = stored.ownTicks < electionTicks || this.samples.length === 0;
    if (hasCaughtUp || this.lateWrites <= 0) this.restart();
    return this.lateWrites >= LATE_WRITES_MIN ? this.lateTicks / electionTicks : 0;
  }

  restart(): void {
    this.lateWrites = 0;
    this.lateTicks = 0;
  }

  /** Returns the newest sample that has become durable. */
  private advance(): Sample | undefined {
    const { lastIndex, committedIndex, stableIndex } = this.context.raft;
    for (const sample of this.samples) {
      sample.ownTicks++;
      if (sample.index > committedIndex) sample.quorumTicks++;
    }
    const stored = this.samples.findLast(({ index }) => index <= stableIndex);
    this.samples = this.samples.filter(({ index }) => index > stableIndex);
    if (
      lastIndex > (this.samples.at(-1)?.index ?? stableIndex) &&
      this.samples.length < SAMPLES_MAX
    )
      this.samples.push({ index: lastIndex, ownTicks: 0, quorumTicks: 1 });
    return stored;
  }
}
