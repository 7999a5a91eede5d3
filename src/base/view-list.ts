// A list of byte arrays that stays small on the JavaScript heap.
//
// A Uint8Array costs about 100 bytes of heap, however short it is. Past the first entries the list
// therefore keeps only where the bytes are, which pays off when neighbours come from one Arena block.

import { Column } from './column.js';

/** Above the size of an ordinary backend batch. */
const VIEWS_KEPT = 32_768;

export class ViewList {
  private readonly views: (Uint8Array | undefined)[] = [];
  private readonly buffers: ArrayBufferLike[] = [];
  /** Two numbers per entry: the index of its buffer, and its offset. */
  private readonly places = new Column();
  /** The length of each entry + 1, or 0 for undefined. */
  private sizes = new Uint32Array(16);

  /** The length of an entry, or -1 for undefined. Unlike `at`, it never allocates. */
  lengthAt(index: number): number {
    return index < this.sizes.length ? this.sizes[index] - 1 : -1;
  }

  at(index: number): Uint8Array | undefined {
    if (index < VIEWS_KEPT) return this.views[index];
    const places = this.places;
    const length = this.lengthAt(index);
    if (length < 0) return undefined;
    return new Uint8Array(this.buffers[places.get(2 * index)], places.get(2 * index + 1), length);
  }

  set(index: number, view: Uint8Array | undefined): void {
    const { buffers, places } = this;
    if (index >= this.sizes.length) {
      const sizes = new Uint32Array(2 * index);
      sizes.set(this.sizes);
      this.sizes = sizes;
    }
    this.sizes[index] = view === undefined ? 0 : view.length + 1;
    if (index < VIEWS_KEPT) this.views[index] = view;
    else if (view !== undefined) {
      if (buffers.at(-1) !== view.buffer) buffers.push(view.buffer);
      places.set(2 * index, buffers.length - 1);
      places.set(2 * index + 1, view.byteOffset);
    }
  }
}
