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
  /** Three numbers per entry: index of its buffer + 1 (0 for undefined), offset and length. */
  private readonly places = new Column();

  at(index: number): Uint8Array | undefined {
    if (index < VIEWS_KEPT) return this.views[index];
    const places = this.places;
    const buffer = places.get(3 * index);
    if (buffer === 0) return undefined;
    return new Uint8Array(
      this.buffers[buffer - 1],
      places.get(3 * index + 1),
      places.get(3 * index + 2),
    );
  }

  set(index: number, view: Uint8Array | undefined): void {
    const { buffers, places } = this;
    if (index < VIEWS_KEPT) this.views[index] = view;
    else if (view === undefined) places.set(3 * index, 0);
    else {
      if (buffers.at(-1) !== view.buffer) buffers.push(view.buffer);
      places.set(3 * index, buffers.length);
      places.set(3 * index + 1, view.byteOffset);
      places.set(3 * index + 2, view.length);
    }
  }
}
