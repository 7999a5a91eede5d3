// The keys that a user may read or write, as sorted ranges that neither overlap nor touch.

export interface KeyRange {
  readonly from: string;
  /** Exclusive. '\0' means no end, and undefined or '' means the single key `from`. */
  readonly end?: string | undefined;
}

/** Sorts after every key, because keys are latin1. */
const END_OF_KEYS = '\u0100';

function boundsOf({ from, end }: KeyRange): [string, string] {
  return [from, end === '\0' ? END_OF_KEYS : end || `${from}\0`];
}

export class KeySet {
  private readonly bounds: [string, string][] = [];

  constructor(ranges: readonly KeyRange[]) {
    for (const [from, end] of ranges.map(boundsOf).sort(([a], [b]) => (a < b ? -1 : 1))) {
      const last = this.bounds.at(-1);
      if (last === undefined || last[1] < from) this.bounds.push([from, end]);
      else if (last[1] < end) last[1] = end;
    }
  }

  covers(range: KeyRange): boolean {
    const [from, end] = boundsOf(range);
    return this.bounds.some(([low, high]) => low <= from && end <= high);
  }

  /** The parts of a range that are in the set, in order. */
  clip(range: KeyRange): KeyRange[] {
    const [from, end] = boundsOf(range);
    return this.bounds
      .map(([low, high]) => ({ from: low > from ? low : from, end: high < end ? high : end }))
      .filter((part) => part.from < part.end)
      .map((part) => {
        if (part.end === `${part.from}\0`) return { from: part.from };
        return part.end === END_OF_KEYS ? { from: part.from, end: '\0' } : part;
      });
  }
}
