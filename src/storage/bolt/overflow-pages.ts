// The cached pages with overflow, which hold large values. Each has a buffer of its own that is
// never written again, so a view of it stays valid after eviction.
//
// A page enters a small FIFO. One that the value cache keeps in memory anyway leaves the FIFO, and stays
// here until it is released, so that its other values do not cause a second copy.

import { BIG_PAGES_BYTES_MAX, BIG_PAGES_MAX } from '../../base/limits.js';
import { readU64 } from './page.js';

export interface OverflowPage {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

export class OverflowPages {
  private readonly byId = new Map<number, OverflowPage>();
  /** Oldest first. */
  private readonly recent = new Set<number>();
  private recentBytes = 0;

  get(id: number): OverflowPage | undefined {
    return this.byId.get(id);
  }

  /** The page must not be cached yet. */
  add(id: number, bytes: Uint8Array, view: DataView): OverflowPage {
    for (const oldest of this.recent) {
      const fits = this.recentBytes + bytes.length <= BIG_PAGES_BYTES_MAX;
      if (fits && this.recent.size < BIG_PAGES_MAX) break;
      this.delete(oldest);
    }
    const page = { bytes, view };
    this.byId.set(id, page);
    this.recent.add(id);
    this.recentBytes += bytes.length;
    return page;
  }

  /** See `Backend.keepPage`. */
  keep(buffer: ArrayBufferLike, isKept: boolean): void {
    const id = readU64(new DataView(buffer), 0);
    // A commit may have reused the number, or the buffer may be the copy of a value.
    if (this.byId.get(id)?.bytes.buffer !== buffer) return;
    if (!isKept) this.delete(id);
    else if (this.recent.delete(id)) this.recentBytes -= buffer.byteLength;
  }

  delete(id: number): void {
    const page = this.byId.get(id);
    if (page === undefined) return;
    this.byId.delete(id);
    if (this.recent.delete(id)) this.recentBytes -= page.bytes.length;
  }
}
