// A set of keys as sorted ranges that neither overlap nor touch, and the one question about it:
// does it cover all keys of a request?
//
// Permissions and requests name keys alike: a key alone, [key, end), or with the end "\0" all from
// the key on. Ranges that touch are one: who may read [b,d) and [d,f) may read [b,f). A look
// is one binary search, however many permissions a user has.
//
// Requests whose end lies before their key name no key at all, and yet are judged by etcd (see
// inverted-ranges.ts). Source: etcd server/auth/range_perm_cache.go, pkg/adt/interval_tree.go.

import { type InvertedRanges, invertedRangesOf, type KeyRange } from './inverted-ranges.js';

/** Above every key: no latin1 character is so high. */
const END_OF_KEYS = '\u0100';

export class KeyRanges {
  /** As granted; in order, for the ranges that only etcd's tree can judge. */
  private readonly granted: readonly KeyRange[];
  private inverted: InvertedRanges | undefined = undefined;
  private readonly starts: string[] = [];
  /** Behind the last key of the range that starts at the same position. */
  private readonly ends: string[] = [];

  constructor(granted: readonly KeyRange[]) {
    this.granted = granted;
    const sorted = granted.map(boundsOf).sort(([a], [b]) => (a < b ? -1 : Number(a > b)));
    for (const [start, end] of sorted) {
      const last = this.ends.length - 1;
      if (last < 0 || this.ends[last] < start) {
        this.starts.push(start);
        this.ends.push(end);
      } else if (this.ends[last] < end) this.ends[last] = end;
    }
  }

  /** HOT with authentication on: bench/suites/tenants. */
  covers(key: string, rangeEnd: string): boolean {
    const at = this.lastStartAt(key);
    if (rangeEnd === '') return at >= 0 && key < this.ends[at];
    if (rangeEnd === '\0') return at >= 0 && this.ends[at] === END_OF_KEYS;
    if (key < rangeEnd) return at >= 0 && rangeEnd <= this.ends[at];
    if (at < 0 || key >= this.ends[at]) return false;
    this.inverted ??= invertedRangesOf(this.granted);
    return this.inverted(key, rangeEnd);
  }

  /** Whether each of these keys is in the set. Neighbours mostly lie in one range. */
  coversEach(keys: Iterable<string>): boolean {
    let [start, end] = ['', ''];
    for (const key of keys) {
      if (key >= start && key < end) continue;
      const at = this.lastStartAt(key);
      if (at < 0 || key >= this.ends[at]) return false;
      start = this.starts[at];
      end = this.ends[at];
    }
    return true;
  }

  /** Position of the last range that starts at or before the key; -1: none does. */
  private lastStartAt(key: string): number {
    const { starts } = this;
    let low = 0;
    let high = starts.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (starts[middle] <= key) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}

function boundsOf({ key, rangeEnd }: KeyRange): readonly [start: string, end: string] {
  if (rangeEnd === '') return [key, `${key}\0`];
  return [key, rangeEnd === '\0' ? END_OF_KEYS : rangeEnd];
}
