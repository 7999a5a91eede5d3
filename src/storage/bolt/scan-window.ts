// One reusable buffer for scans that see each page once, such as compaction, hashing and a
// watcher's catch-up. Reading through it allocates nothing and leaves the page cache to clients.

import type { DiskFile } from '../../host/host.js';
import { pageOverflow, viewOf } from './page.js';

const WINDOW_PAGES = 32;
/** Read at a scattered position. Each consecutive read doubles, because runs in a reused file are short. */
const FIRST_READ_PAGES = 4;

export class ScanWindow {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** The page that the caller has validated since the last read, or 0. */
  checkedPage = 0;
  private readonly file: DiskFile;
  private readonly pageSizeBytes: number;
  /** The window holds pages [first, end). */
  private first = 0;
  private end = 0;
  private lastSpan = 1;

  constructor(file: DiskFile, pageSizeBytes: number) {
    this.file = file;
    this.pageSizeBytes = pageSizeBytes;
    this.bytes = new Uint8Array(WINDOW_PAGES * pageSizeBytes);
    this.view = viewOf(this.bytes);
  }

  /** A commit may have rewritten pages that were read ahead while they were free. */
  invalidate(): void {
    this.first = this.end;
  }

  /**
   * Returns the offset of a page with all its overflow, or -1 if it does not fit or is cut off.
   * A lookup at a scattered position reads nothing ahead.
   */
  load(page: number, isLookup = false): number {
    const isConsecutive = page >= this.first && page <= this.end;
    const grown = isConsecutive ? 2 * (this.end - this.first) : 0;
    const pages = Math.min(
      Math.max(grown, isLookup ? this.lastSpan : FIRST_READ_PAGES),
      WINDOW_PAGES,
    );
    if (page < this.first || page >= this.end) this.read(page, pages);
    if (page >= this.end) return -1;
    const span = pageOverflow(this.view, (page - this.first) * this.pageSizeBytes) + 1;
    this.lastSpan = span <= WINDOW_PAGES ? span : 1;
    if (page + span > this.end && span <= WINDOW_PAGES) {
      if (page + span - this.first <= WINDOW_PAGES) this.extendTo(page + span);
      else this.read(page, WINDOW_PAGES);
    }
    return page + span > this.end ? -1 : (page - this.first) * this.pageSizeBytes;
  }

  private read(page: number, count: number): void {
    this.checkedPage = 0;
    this.first = page;
    this.end = page;
    this.extendTo(page + count);
  }

  private extendTo(end: number): void {
    const size = this.pageSizeBytes;
    const target = this.bytes.subarray((this.end - this.first) * size, (end - this.first) * size);
    this.end += Math.floor(this.file.readAt(target, this.end * size) / size);
  }
}
