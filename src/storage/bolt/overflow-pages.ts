// A small FIFO of pages with overflow, which hold large values. Each has a buffer of its own that is
// never written again, so a view of it stays valid after eviction.

import { BIG_PAGES_BYTES_MAX, BIG_PAGES_MAX } from '../../base/limits.js';

export interface OverflowPage {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

export class OverflowPages {
  /** Oldest first. */
  private readonly byId = new Map<number, OverflowPage>();
  private sizeBytes = 0;

  get(id: number): OverflowPage | undefined {
    return this.byId.get(id);
  }

  /** The page must not be cached yet. */
  add(id: number, bytes: Uint8Array, view: DataView): OverflowPage {
    for (const oldest of this.byId.keys()) {
      const fits = this.sizeBytes + bytes.length <= BIG_PAGES_BYTES_MAX;
      if (fits && this.byId.size < BIG_PAGES_MAX) break;
      this.delete(oldest);
    }
    const page = { bytes, view };
    this.byId.set(id, page);
    this.sizeBytes += bytes.length;
    return page;
  }

  delete(id: number): void {
    const page = this.byId.get(id);
    if (page === undefined) return;
    this.byId.delete(id);
    this.sizeBytes -= page.bytes.length;
  }
}
