// A list of byte arrays that stays small on the JavaScript heap.
//
// A Uint8Array costs about 100 bytes of heap, however short it is. Past the first entries the list
// therefore keeps only where the bytes are, which pays off when neighbours come from one Arena block.

/** Above the size of an ordinary backend batch. */
const VIEWS_KEPT = 32_768;
const NO_BYTES: Uint8Array = new Uint8Array(0);

export class ViewList {
  /** The first entries themselves, then the whole buffers of later ones. */
  private readonly sources: Uint8Array[] = [];
  /** Per entry: its length + 1 (0 for undefined), the index of its source, and its offset there. */
  private places = new Uint32Array(15);

  /** The length of an entry, or -1 for undefined. */
  lengthAt(index: number): number {
    return 3 * index < this.places.length ? this.places[3 * index] - 1 : -1;
  }

  /** The array that contains a defined entry, at `offsetAt`. Unlike `at`, it never allocates. */
  sourceAt(index: number): Uint8Array {
    return this.sources[this.places[3 * index + 1]];
  }

  offsetAt(index: number): number {
    return this.places[3 * index + 2];
  }

  at(index: number): Uint8Array | undefined {
    const length = this.lengthAt(index);
    if (length < 0) return undefined;
    const source = this.sourceAt(index);
    if (length === source.length) return source;
    return new Uint8Array(source.buffer, this.offsetAt(index), length);
  }

  set(index: number, view: Uint8Array | undefined): void {
    if (3 * index >= this.places.length) {
      const places = new Uint32Array(6 * index);
      places.set(this.places);
      this.places = places;
    }
    const { places, sources } = this;
    places[3 * index] = view === undefined ? 0 : view.length + 1;
    if (index < VIEWS_KEPT) {
      sources[index] = view ?? NO_BYTES;
      places[3 * index + 1] = index;
    } else if (view !== undefined) {
      if (sources.length <= VIEWS_KEPT || sources[sources.length - 1].buffer !== view.buffer)
        sources[Math.max(sources.length, VIEWS_KEPT)] = new Uint8Array(view.buffer);
      places[3 * index + 1] = sources.length - 1;
      places[3 * index + 2] = view.byteOffset;
    }
  }
}
