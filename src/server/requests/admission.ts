// How many writes of clients may wait for their answer at a time.
//
// etcd's only bound is on entries that are committed and not applied. Where the processor, the disk
// or the other members are slower than that, writes wait before they are committed, and etcd takes
// them all: each then waits until its time is over, and the member works for clients that have
// given up. Here no more may wait than the member has lately answered in PROPOSALS_WAIT_MS; the
// rest is refused at once, which costs little.
//
// - Who floods the member is refused first: a client with next to nothing open passes while there
//   are half as many again.
// - What comes once is taken: up to PROPOSALS_BURST_MAX writes are refused only when the member has
//   had too much to do for a while. Batches that each finish without a rejection are separate bursts.
// - What the member proposes itself (revocations, versions) is not counted against it here.

import {
  CALLS_OPEN_FEW,
  PROPOSALS_BURST_MAX,
  PROPOSALS_OPEN_MAX,
  PROPOSALS_OPEN_MIN,
  PROPOSALS_WAIT_MS,
} from '../../base/limits.js';

const FEW_SHARE = 1.5;
/** After so long without much to do the next burst is one. */
const CALM_MS = 3000;

export class Admission {
  /** Undefined until it is known what the member can do. */
  private openMax: number | undefined;
  private answeredCount = 0;
  private sinceUs = 0;
  private wasBusy = false;
  private busySinceUs = Number.NEGATIVE_INFINITY;
  private busyLastUs = Number.NEGATIVE_INFINITY;
  private isBurst = true;
  /** Since the member was last calm. */
  private hasRejected = false;

  /** A write has its response, whatever that is, and `openCount` others are pending. */
  answered(openCount: number): void {
    this.answeredCount++;
    if (openCount >= PROPOSALS_OPEN_MIN || this.hasRejected) return;
    this.busyLastUs = Number.NEGATIVE_INFINITY;
    this.isBurst = true;
  }

  rejected(): void {
    this.hasRejected = true;
  }

  /**
   * Called several times a second; `openCount` writes have no answer. Only a member that was busy
   * all the time shows what it can do. Answers may come together, after each write of a slow disk,
   * so a time without any counts with the next ones; but one that is longer than PROPOSALS_WAIT_MS
   * shows nothing: the member has looked for a leader, or its disk was stuck.
   */
  tick(nowUs: number, openCount: number): void {
    const { answeredCount, wasBusy } = this;
    this.wasBusy = openCount >= PROPOSALS_OPEN_MIN;
    this.tellBurst(nowUs);
    if (this.wasBusy && wasBusy && answeredCount === 0) return;
    const elapsedMs = Math.min((nowUs - this.sinceUs) / 1000, PROPOSALS_WAIT_MS);
    this.answeredCount = 0;
    this.sinceUs = nowUs;
    if (!this.wasBusy || !wasBusy || elapsedMs <= 0) return;
    const canMax = (answeredCount * PROPOSALS_WAIT_MS) / elapsedMs;
    const before = this.openMax ?? canMax;
    const openMax = before + ((canMax - before) * elapsedMs) / PROPOSALS_WAIT_MS;
    this.openMax = Math.min(PROPOSALS_OPEN_MAX, Math.max(PROPOSALS_OPEN_MIN, openMax));
  }

  /** A flood comes and goes, too, as its writes are answered together: only calm ends it. */
  private tellBurst(nowUs: number): void {
    if (this.wasBusy) {
      if (nowUs - this.busyLastUs > CALM_MS * 1000) this.busySinceUs = nowUs;
      this.busyLastUs = nowUs;
    }
    const isCalm = nowUs - this.busyLastUs > CALM_MS * 1000;
    if (isCalm) this.hasRejected = false;
    this.isBurst = isCalm || nowUs - this.busySinceUs < PROPOSALS_WAIT_MS * 1000;
  }

  /** HOT: bench/load put. `callsOpen` are those of the client's connection; 0: no client's. */
  isFull(openCount: number, callsOpen: number): boolean {
    if (openCount < PROPOSALS_OPEN_MIN || callsOpen === 0) return false;
    if (this.fitsBurst(openCount, callsOpen)) return false;
    const openMax = this.openMax ?? PROPOSALS_OPEN_MAX;
    return openCount >= (callsOpen <= CALLS_OPEN_FEW ? openMax * FEW_SHARE : openMax);
  }

  /** Whether the write passes however slow the member is. */
  fitsBurst(openCount: number, callsOpen: number): boolean {
    return openCount < PROPOSALS_BURST_MAX && (this.isBurst || callsOpen <= CALLS_OPEN_FEW);
  }
}
