// Decides which of the gathered elements share a leaf.
//
// bbolt puts at least two elements into every leaf, so a read or a change of one large value also
// copies its neighbor. Here two share a leaf with overflow only where the file would otherwise be
// about a tenth larger than bbolt's. A copy of another file also keeps those of its leaves that a split
// would enlarge, so that a defragmentation does not add pages.

import type { SortedBatch } from './batch.js';
import { FROM_NEW, type Gathering } from './gather.js';
import { ELEMENT_BYTES, PAGE_HEADER_BYTES } from './page.js';

/** The pages that a pair may span for each page that it saves. */
const PAIR_PAGES_MAX = 11;
/** bbolt never splits a leaf with this many elements. */
const UNSPLIT_ELEMENTS_MAX = 4;

/** Whether a leaf with one element is worth merging: two of its size would save a quarter. */
export function isWasteful(leafBytes: number, pageSizeBytes: number): boolean {
  const apart = 2 * Math.ceil(leafBytes / pageSizeBytes);
  const together = Math.ceil((2 * leafBytes - PAGE_HEADER_BYTES) / pageSizeBytes);
  return together <= 0.75 * apart;
}

export class LeafSplit {
  private readonly gathering: Gathering;
  private readonly pageSizeBytes: number;

  constructor(gathering: Gathering, pageSizeBytes: number) {
    this.gathering = gathering;
    this.pageSizeBytes = pageSizeBytes;
  }

  /** The end of the leaf that starts with element `from`. */
  leafEnd(from: number, { fill, sharesLeaf }: Pick<SortedBatch, 'fill' | 'sharesLeaf'>): number {
    const end = this.packedEnd(from, fill);
    if (sharesLeaf === undefined) return end;
    const originalEnd = this.originalEnd(from, sharesLeaf);
    return originalEnd > end && !this.splitSaves(from, originalEnd) ? originalEnd : end;
  }

  /** HOT: bench/micro/bolt.ts. */
  private packedEnd(from: number, fill: number): number {
    const { count, size } = this.gathering;
    const fillBytes = this.pageSizeBytes * fill;
    let sizeBytes = PAGE_HEADER_BYTES + ELEMENT_BYTES + size[from];
    let end = from + 1;
    for (let i = end; i < count; i++) {
      sizeBytes += ELEMENT_BYTES + size[i];
      if (sizeBytes > this.pageSizeBytes) return end === from + 1 ? this.pairEnd(from) : end;
      if (sizeBytes <= fillBytes) end++;
    }
    return count;
  }

  private pairEnd(from: number): number {
    const together = this.pages(from, from + 2);
    const saved = this.pages(from, from + 1) + this.pages(from + 1, from + 2) - together;
    return together <= saved * PAIR_PAGES_MAX ? from + 2 : from + 1;
  }

  /** The end of the elements that shared a leaf with `from` in the copied file, or do in this one. */
  private originalEnd(from: number, sharesLeaf: readonly boolean[]): number {
    const { count, source, at } = this.gathering;
    const last = Math.min(count, from + UNSPLIT_ELEMENTS_MAX);
    let end = from + 1;
    for (; end < last && source[end] === source[from]; end++) {
      if (source[end] === FROM_NEW && !sharesLeaf[at[end]]) break;
    }
    return end;
  }

  /** A split pays for its branch elements if it adds no page, and its last leaf takes in more. */
  private splitSaves(from: number, end: number): boolean {
    let saved = this.pages(from, end);
    let next = from;
    while (next < end) {
      const first = next;
      next = this.packedEnd(first, 1);
      saved -= this.pages(first, Math.min(next, end));
    }
    return saved === 0 && next > end;
  }

  private pages(from: number, end: number): number {
    const sizeBytes = PAGE_HEADER_BYTES + this.gathering.elementsBytes(from, end);
    return Math.ceil(sizeBytes / this.pageSizeBytes);
  }
}
