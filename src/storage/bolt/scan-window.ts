// One reusable buffer for scans that see each page once, such as compaction and hashing. Reading
// through it allocates nothing and leaves the page cache to clients.

import type { DiskFile } from '../../host/host.js';
import { pageOverflow, viewOf } from './page.js';

const WINDOW_PAGES = 32;
/** Read at a scattered position. Only consecutive pages fill the whole window. */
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

  /** Returns the offset of a page with all its overflow, or -1 if it does not fit or is cut off. */
  load(page: number): number {
    const pages = page >= this.first && page <= this.end ? WINDOW_PAGES : FIRST_READ_PAGES;
    if (page < this.first || page >= this.end) this.read(page, pages);
    if (page >= this.end) return -1;
    const span = pageOverflow(this.view, (page - this.first) * this.pageSizeBytes) + 1;
    if (page + span > this.end && span <= WINDOW_PAGES) this.read(page, Math.max(span, pages));
    return page + span > this.end ? -1 : (page - this.first) * this.pageSizeBytes;
  }

  private read(page: number, count: number): void {
    const size = this.pageSizeBytes;
    const readBytes = this.file.readAt(this.bytes.subarray(0, count * size), page * size);
    this.checkedPage = 0;
    this.first = page;
    this.end = page + Math.floor(readBytes / size);
  }
}
