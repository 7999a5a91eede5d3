// The time that several requests took together, as equal shares of it.
//
// A look at the clock costs 70 ns, a tenth of what a small request takes in the store. So hot paths
// look once for a group, and each of the group counts as a mean one. What takes long is never in a
// group: it goes on in later turns, and is timed by itself.

import { lastOf } from '../../base/last-of.js';
import type { HistogramsByKind } from './request-names.js';

interface Run {
  readonly kind: number;
  readonly success: boolean;
  count: number;
}

export class SharedTimes {
  /** Requests that have no time yet. */
  count = 0;
  private readonly histograms: HistogramsByKind;
  /** Neighbours of a kind are one. */
  private runs: Run[] = [];

  constructor(histograms: HistogramsByKind) {
    this.histograms = histograms;
  }

  /** HOT: bench/load put. */
  add(kind: number, success: boolean): void {
    this.count++;
    const last = lastOf(this.runs);
    if (last?.kind === kind && last.success === success) last.count++;
    else this.runs.push({ kind, success, count: 1 });
  }

  /** They took so long, all of them; the next ones begin anew. */
  settle(tookUs: number): void {
    // To whole microseconds, as etcd measures these.
    const shareUs = Math.round(tookUs / this.count);
    for (const { kind, success, count } of this.runs) {
      this.histograms.of(kind, success).observeUs(shareUs, count);
    }
    this.runs = [];
    this.count = 0;
  }
}
