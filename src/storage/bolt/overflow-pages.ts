// The cache of pages with overflow, which hold large values. Each has a buffer of its own that is
// never written again, so a view of it stays valid after eviction.
//
// A page first enters a small FIFO. Only one that a client's read asks to retain moves to the large
// part, so compactions, hashes and commits do not displace what clients read. The large part evicts
// in scattered order: with FIFO or LRU, repeating a list larger than the cache would never hit.
//
// The values of retained pages can also be found by revision. A list reads its values in key order,
// which is scattered in the file, and each search of the tree waits for about ten cache lines.

import { BIG_PAGES_BYTES_MAX, BIG_PAGES_MAX } from '../../base/limits.js';

/** A prime, so that the evicted positions cover a list of any length. */
const EVICTION_STRIDE = 7919;

export interface OverflowPage {
  readonly id: number;
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** The position among the retained pages; -1 while the page is in the FIFO. */
  position: number;
  /** How often a client has read one of its values. */
  reads: number;
  /** The revisions under which values of this page were added. */
  revisions: readonly number[] | undefined;
}

export class OverflowPages {
  private readonly byId = new Map<number, OverflowPage>();
  private readonly values = new Map<number, Uint8Array>();
  private readonly recent = new Set<OverflowPage>();
  private recentBytes = 0;
  private readonly retained: OverflowPage[] = [];
  private retainedBytes = 0;
  private evicted = 0;

  get(id: number): OverflowPage | undefined {
    return this.byId.get(id);
  }

  /** The page must not be cached yet. */
  add(id: number, bytes: Uint8Array, view: DataView): OverflowPage {
    for (const oldest of this.recent) {
      const fits = this.recentBytes + bytes.length <= BIG_PAGES_BYTES_MAX;
      if (fits && this.recent.size < BIG_PAGES_MAX) break;
      this.delete(oldest.id);
    }
    const page = { id, bytes, view, position: -1, reads: 0, revisions: undefined };
    this.byId.set(id, page);
    this.recent.add(page);
    this.recentBytes += bytes.length;
    return page;
  }

  /** Moves a page from the FIFO to the large part, which holds at most `bytesMax`. */
  retain(page: OverflowPage, bytesMax: number): void {
    const sizeBytes = page.bytes.length;
    if (page.position >= 0 || sizeBytes > bytesMax || !this.recent.delete(page)) return;
    this.recentBytes -= sizeBytes;
    while (this.retainedBytes + sizeBytes > bytesMax) {
      this.evicted = (this.evicted + EVICTION_STRIDE) % this.retained.length;
      this.delete(this.retained[this.evicted].id);
    }
    page.position = this.retained.push(page) - 1;
    this.retainedBytes += sizeBytes;
  }

  /** The value that `addValue` was given, while its page is retained. */
  value(revision: number): Uint8Array | undefined {
    return this.values.get(revision);
  }

  /** `value` is a view of the page. Ignored unless the page is retained. */
  addValue(page: OverflowPage, revision: number, value: Uint8Array): void {
    if (page.position < 0 || this.values.has(revision)) return;
    this.values.set(revision, value);
    page.revisions = page.revisions?.concat(revision) ?? [revision];
  }

  delete(id: number): void {
    const page = this.byId.get(id);
    if (page === undefined) return;
    this.byId.delete(id);
    if (this.recent.delete(page)) {
      this.recentBytes -= page.bytes.length;
      return;
    }
    for (const revision of page.revisions ?? []) this.values.delete(revision);
    const last = this.retained[this.retained.length - 1];
    last.position = page.position;
    this.retained[page.position] = last;
    this.retained.pop();
    page.position = -1;
    this.retainedBytes -= page.bytes.length;
  }
}
