// The pages that a root reaches, one bit each. Every other page below the high-water mark is free
// after a restart. A walk of the whole file yields the set, and each commit then updates it.

export class ReachedPages {
  /** Page p is bit p % 32 of word p / 32. It may have spare words, which are zero. */
  private words: Uint32Array;

  constructor(words: Uint32Array) {
    this.words = words;
  }

  static wordCount(pagesEnd: number): number {
    return (pagesEnd >>> 5) + 1;
  }

  has(page: number): boolean {
    return ((this.words[page >> 5] >>> (page & 31)) & 1) === 1;
  }

  add(first: number, count: number): void {
    this.reserve(first + count);
    for (let page = first; page < first + count; page++) this.words[page >> 5] |= 1 << (page & 31);
  }

  delete(first: number, count: number): void {
    for (let page = first; page < first + count; page++) {
      this.words[page >> 5] &= ~(1 << (page & 31));
    }
  }

  /** The words of the pages below `pagesEnd`, valid until the next change. */
  below(pagesEnd: number): Uint32Array {
    this.reserve(pagesEnd);
    return this.words.subarray(0, ReachedPages.wordCount(pagesEnd));
  }

  /** The first page in [from, end) for which `has` is `isReached`, or `end`. */
  next(from: number, end: number, isReached: boolean): number {
    const skipped = isReached ? 0 : 0xffffffff;
    let page = from;
    while (page < end && this.has(page) !== isReached) {
      page = this.words[page >> 5] === skipped ? (page | 31) + 1 : page + 1;
    }
    return Math.min(page, end);
  }

  private reserve(pagesEnd: number): void {
    const count = ReachedPages.wordCount(pagesEnd);
    if (count <= this.words.length) return;
    const words = new Uint32Array(count + (count >> 2));
    words.set(this.words);
    this.words = words;
  }
}

/** The first page whose bit is set in `words` and clear in `others`. */
export function firstPageMissing(words: Uint32Array, others: Uint32Array): number | undefined {
  for (let i = 0; i < words.length; i++) {
    const missing = words[i] & ~others[i];
    if (missing !== 0) return i * 32 + 31 - Math.clz32(missing & -missing);
  }
  return undefined;
}
