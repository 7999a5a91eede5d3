// Which pages of the file may be written: a bitmap of free pages, their runs by size, and the pages
// that wait until nobody can read them any more.
//
// A page that transaction T freed may be written again only when (1) meta T is durable, because a
// crash before that boots the root before T, and (2) no pinned root P with born ≤ P < T needs it,
// where `born` is the transaction that wrote the page. So a long pin holds only what it sees, not
// everything freed meanwhile.
//
// Runs: the length of a free run stands at its first and last page (boundary tags), so that a
// freed page joins its neighbours in constant time. Runs are found by size class (log2) in stacks;
// an entry is dropped when it is popped and no longer describes a run. A scan of the bitmap of 2M
// pages would cost 21 ms; this costs none.
//
// Invariant: reachable ∪ free ∪ pending = 2 … pagesEnd − 1, disjoint (bolt/check.ts proves it).

import { assert } from '../../base/assert.js';

const CLASSES = 32;
/** Runs looked at in one class for a run that is long enough. */
const TRIES_MAX = 64;

function classOf(length: number): number {
  return 31 - Math.clz32(length);
}

export class Freelist {
  /** One bit a page: set if free. */
  private bits: Uint32Array;
  /** Length of a free run, at its first and last page; garbage elsewhere. */
  private tags: Int32Array;
  /** Transaction that wrote a page, less `bornBase`; 0 for pages older than this boot. */
  private born: Uint32Array;
  private readonly bornBase: number;
  /** Starts of runs by log2 of their length; may hold stale ones. */
  private readonly classes: number[][] = [];
  private freeCount = 0;
  private pendingCount = 0;
  /** Pages freed by the transaction being built or in flight: first page, count, in turns. */
  private freedNow: number[] = [];
  /** Pinned roots: how many pins, and what waits for them as (page, freedBy) in turns. */
  private readonly pins = new Map<number, { count: number; held: number[] }>();

  constructor(txid: number, pagesEnd: number) {
    this.bornBase = txid;
    const capacity = Math.max(1024, pagesEnd + (pagesEnd >> 2));
    this.bits = new Uint32Array((capacity + 31) >> 5);
    this.tags = new Int32Array(capacity);
    this.born = new Uint32Array(capacity);
    for (let i = 0; i < CLASSES; i++) this.classes.push([]);
  }

  freePages(): number {
    return this.freeCount;
  }

  pendingPages(): number {
    return this.pendingCount;
  }

  isFree(page: number): boolean {
    return (((this.bits[page >> 5] as number) >>> (page & 31)) & 1) === 1;
  }

  /** At boot: pages [from, end) are reached by nothing. */
  addFree(from: number, end: number): void {
    this.reserve(end);
    this.release(from, end - from);
  }

  // -------------------------------------------------------------------------------- allocation

  /**
   * A run of at least one page and at most `wanted`: one that is long enough if there is, else the
   * longest there is, so that a commit writes few and long runs. Undefined: nothing is free.
   */
  takeRun(wanted: number, txid: number): { start: number; length: number } | undefined {
    let start = this.findRun(wanted);
    if (start < 0) start = this.findLongest();
    if (start < 0) return undefined;
    const length = Math.min(wanted, this.tags[start] as number);
    this.take(start, length, txid);
    return { start, length };
  }

  /** The first page of `length` adjacent free pages, taken; -1 if there are none. */
  takeExactly(length: number, txid: number): number {
    const start = this.findRun(length);
    if (start >= 0) this.take(start, length, txid);
    return start;
  }

  /** Pages [start, start + length) at the end of the file were taken by `txid`. */
  grew(start: number, length: number, txid: number): void {
    this.reserve(start + length);
    this.born.fill(txid - this.bornBase, start, start + length);
  }

  /** Taken pages that were not used after all; nothing was written to them. */
  giveBack(start: number, length: number): void {
    if (length > 0) this.release(start, length);
  }

  private findRun(length: number): number {
    for (let c = classOf(length); c < CLASSES; c++) {
      const found = this.findInClass(c, length);
      if (found >= 0) return found;
    }
    return -1;
  }

  private findLongest(): number {
    for (let c = CLASSES - 1; c >= 0; c--) {
      const found = this.findInClass(c, 1);
      if (found >= 0) return found;
    }
    return -1;
  }

  /** Start of a run of this class with at least `length` pages; drops stale entries it meets. */
  private findInClass(sizeClass: number, length: number): number {
    const starts = this.classes[sizeClass] as number[];
    let tries = TRIES_MAX;
    for (let i = starts.length - 1; i >= 0 && tries > 0; i--) {
      const start = starts[i] as number;
      if (!this.isRun(start, sizeClass)) {
        starts[i] = starts[starts.length - 1] as number;
        starts.pop();
        continue;
      }
      if ((this.tags[start] as number) >= length) return start;
      tries--;
    }
    return -1;
  }

  private isRun(start: number, sizeClass: number): boolean {
    if (!this.isFree(start) || this.isFree(start - 1)) return false;
    return classOf(this.tags[start] as number) === sizeClass;
  }

  private take(start: number, length: number, txid: number): void {
    const runLength = this.tags[start] as number;
    assert(length <= runLength, 'a run gives no more than it has');
    this.setBits(start, length, false);
    this.freeCount -= length;
    this.born.fill(txid - this.bornBase, start, start + length);
    if (runLength > length) this.tagRun(start + length, runLength - length);
  }

  // ----------------------------------------------------------------------------------- freeing

  /** Transaction `txid`, the one being built, does not use these pages any more. */
  free(page: number, count: number): void {
    this.freedNow.push(page, count);
    this.pendingCount += count;
  }

  /** What the transaction being built has freed: pairs of first page and count. */
  freedRuns(): readonly number[] {
    return this.freedNow;
  }

  /** Meta `txid` is durable: what it freed becomes free, or waits for the pins that see it. */
  durable(txid: number): void {
    const freed = this.freedNow;
    this.freedNow = [];
    for (let i = 0; i < freed.length; i += 2) {
      const first = freed[i] as number;
      const count = freed[i + 1] as number;
      if (this.pins.size === 0) {
        this.pendingCount -= count;
        this.release(first, count);
        continue;
      }
      for (let page = first; page < first + count; page++) this.freeUnlessPinned(page, txid);
    }
  }

  /** Root `txid` (the newest durable one) stays readable until as many `unpin`s. */
  pin(txid: number): void {
    const pin = this.pins.get(txid);
    if (pin === undefined) this.pins.set(txid, { count: 1, held: [] });
    else pin.count++;
  }

  unpin(txid: number): void {
    const pin = this.pins.get(txid);
    assert(pin !== undefined, 'only a pinned root is unpinned');
    pin.count--;
    if (pin.count > 0) return;
    this.pins.delete(txid);
    for (let i = 0; i < pin.held.length; i += 2) {
      this.freeUnlessPinned(pin.held[i] as number, pin.held[i + 1] as number);
    }
  }

  /** The transaction that wrote a page; a page from before this boot has that of the boot. */
  writtenBy(page: number): number {
    return (this.born[page] as number) + this.bornBase;
  }

  pinCount(): number {
    let count = 0;
    for (const pin of this.pins.values()) count += pin.count;
    return count;
  }

  private freeUnlessPinned(page: number, freedBy: number): void {
    const born = this.writtenBy(page);
    for (const [txid, pin] of this.pins) {
      if (txid >= freedBy || txid < born) continue;
      pin.held.push(page, freedBy);
      return;
    }
    this.pendingCount--;
    this.release(page, 1);
  }

  /** Makes pages free and joins them with free neighbours. */
  private release(start: number, length: number): void {
    assert(start >= 2, 'metas are never free');
    assert(!this.isFree(start), 'a page is freed once');
    this.setBits(start, length, true);
    this.freeCount += length;
    let from = start;
    let end = start + length;
    if (this.isFree(from - 1)) from -= this.tags[from - 1] as number;
    if (end < this.tags.length && this.isFree(end)) end += this.tags[end] as number;
    this.tagRun(from, end - from);
  }

  private tagRun(start: number, length: number): void {
    this.tags[start] = length;
    this.tags[start + length - 1] = length;
    const starts = this.classes[classOf(length)] as number[];
    // A run that grows page by page would be listed once per page.
    if (starts.at(-1) !== start) starts.push(start);
    if (starts.length > 1024 && starts.length > 2 * this.freeCount) this.dropStale(starts);
  }

  /** Entries pile up where runs change without being popped: keep one for each real run. */
  private dropStale(starts: number[]): void {
    const sizeClass = this.classes.indexOf(starts);
    const kept = new Set<number>();
    for (const start of starts) if (this.isRun(start, sizeClass)) kept.add(start);
    starts.length = 0;
    for (const start of kept) starts.push(start);
  }

  private setBits(start: number, length: number, free: boolean): void {
    for (let page = start; page < start + length; ) {
      const whole = (page & 31) === 0 && start + length - page >= 32;
      const mask = whole ? 0xffffffff : 1 << (page & 31);
      const word = this.bits[page >> 5] as number;
      this.bits[page >> 5] = free ? word | mask : word & ~mask;
      page += whole ? 32 : 1;
    }
  }

  private reserve(pagesEnd: number): void {
    if (pagesEnd <= this.tags.length) return;
    const capacity = pagesEnd + (pagesEnd >> 2) + 1024;
    const bits = new Uint32Array((capacity + 31) >> 5);
    bits.set(this.bits);
    const tags = new Int32Array(capacity);
    tags.set(this.tags);
    const born = new Uint32Array(capacity);
    born.set(this.born);
    this.bits = bits;
    this.tags = tags;
    this.born = born;
  }
}
