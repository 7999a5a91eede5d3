// The bytes of a list that may have a million items, made in slices: encodings that follow each
// other are one message whose repeated fields follow each other, so no part is encoded twice.

import type { SlicedSort } from '../../mvcc/sliced-sort.js';
import type { Progress, Slice, Work } from '../../mvcc/work.js';

/** Up to so many items a list is short: made at once, in one part. */
export const PART_ITEMS = 64;
/** Encoding an item costs about as much as looking at so many index records. */
const VISITS_PER_ITEM = 2;

export class LongList<Item> implements Work {
  readonly chunks: Uint8Array[] = [];
  private readonly items: ArrayLike<Item>;
  private readonly encode: (part: Item[]) => Uint8Array;
  /** Gives the order; undefined: as they are. */
  private sort: SlicedSort | undefined;
  private order: Uint32Array | undefined;
  private next = 0;

  constructor(
    items: ArrayLike<Item>,
    encode: (part: Item[]) => Uint8Array,
    sort: SlicedSort | undefined,
  ) {
    this.items = items;
    this.encode = encode;
    this.sort = sort;
  }

  run(slice: Slice): Progress {
    if (this.sort !== undefined) {
      if (!this.sort.run(slice)) return 'again';
      this.order = this.sort.order;
      this.sort = undefined;
    }
    while (this.next < this.items.length) {
      const end = Math.min(this.items.length, this.next + PART_ITEMS);
      const chunk = this.encode(this.part(end));
      this.chunks.push(chunk);
      this.next = end;
      const isOver = slice.isOverWith(PART_ITEMS * VISITS_PER_ITEM, chunk.length);
      if (isOver && end < this.items.length) return 'again';
    }
    return 'done';
  }

  /** It reads nothing from the file. */
  fetch(done: () => void): void {
    done();
  }

  private part(end: number): Item[] {
    const { order, items } = this;
    const part: Item[] = [];
    for (let i = this.next; i < end; i++) part.push(items[order?.[i] ?? i]);
    return part;
  }
}
