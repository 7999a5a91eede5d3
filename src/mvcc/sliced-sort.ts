// A stable sort of row numbers that can stop anywhere: sorted runs first, then merges, in slices.
//
// Sorting a million rows in one go takes 650 ms; heartbeats must not wait that long. A run of
// RUN_ROWS is sorted at once (about a millisecond); merging counts rows against the slice.

import type { Slice } from './work.js';

const RUN_ROWS = 4096;
/** Merged rows between two looks at the slice. */
const ROWS_PER_CHECK = 64;

/** Negative: row a before row b. Rows that compare equal keep their order. */
export type RowCompare = (a: number, b: number) => number;

export class SlicedSort {
  /** Row numbers; sorted once `run` has returned true. */
  order: Uint32Array;

  private spare: Uint32Array;
  private readonly compare: RowCompare;
  private readonly rowUnits: number;
  /** Rows below this one lie in sorted runs. */
  private runsEnd = 0;
  /** Length of the sorted runs being merged in pairs, and the place of the merge. */
  private width = RUN_ROWS;
  private left = 0;
  private i = 0;
  private j = 0;

  /** `rowUnits` is the cost (base/cost.ts) of sorting a row in its run. A merge takes a quarter. */
  constructor(rowsCount: number, compare: RowCompare, rowUnits = 1) {
    this.rowUnits = rowUnits;
    this.compare = compare;
    this.order = new Uint32Array(rowsCount);
    this.spare = new Uint32Array(rowsCount > RUN_ROWS ? rowsCount : 0);
    for (let row = 0; row < rowsCount; row++) this.order[row] = row;
    this.j = Math.min(this.width, rowsCount);
  }

  /** True when all is sorted; false: go on in a later slice. */
  run(slice: Slice): boolean {
    const count = this.order.length;
    while (this.runsEnd < count) {
      const start = this.runsEnd;
      this.runsEnd = Math.min(count, start + RUN_ROWS);
      this.order.subarray(start, this.runsEnd).sort(this.compare);
      if (slice.isOver(this.runsEnd - start, (this.runsEnd - start) * this.rowUnits)) return false;
    }
    while (this.width < count) if (!this.mergePass(slice)) return false;
    return true;
  }

  /** Goes on merging all pairs of runs of `width`; true when the pass is through. */
  private mergePass(slice: Slice): boolean {
    const count = this.order.length;
    while (this.left < count) {
      const middle = Math.min(count, this.left + this.width);
      const end = Math.min(count, middle + this.width);
      while (this.i + this.j < middle + end) {
        this.mergeSome(middle, end);
        if (slice.isOver(ROWS_PER_CHECK, (ROWS_PER_CHECK / 4) * this.rowUnits)) return false;
      }
      this.left = end;
      this.i = end;
      this.j = Math.min(count, end + this.width);
    }
    const sorted = this.spare;
    this.spare = this.order;
    this.order = sorted;
    this.width *= 2;
    this.left = 0;
    this.i = 0;
    this.j = Math.min(count, this.width);
    return true;
  }

  /** Moves up to ROWS_PER_CHECK rows of the runs [i, middle) and [j, end) into the spare array. */
  private mergeSome(middle: number, end: number): void {
    const from = this.order;
    const to = this.spare;
    let i = this.i;
    let j = this.j;
    for (let moved = 0; moved < ROWS_PER_CHECK && (i < middle || j < end); moved++) {
      const at = i + j - middle;
      const takesLeft = j >= end || (i < middle && this.compare(from[i], from[j]) <= 0);
      to[at] = takesLeft ? from[i++] : from[j++];
    }
    this.i = i;
    this.j = j;
  }
}
