// Files that a defragmentation has replaced, and that somebody still reads: a snapshot on its way
// to a slow client, pages that were being fetched. Each is closed behind its last reader, and its
// room on the disk is free then.

import type { DiskFile } from '../../host/host.js';
import type { Database } from '../bolt/database.js';

interface FormerFile {
  readonly file: DiskFile;
  readonly database: Database;
}

export class FormerFiles {
  /** Pages that reads have fetched from all of them. */
  misses = 0;
  private files: FormerFile[] = [];

  add(former: FormerFile): void {
    this.files.push(former);
    // One more, so that nobody takes the next file's cache for the one that he has filled.
    this.misses += former.database.cache.misses + 1;
  }

  pinCount(): number {
    return this.files.reduce((sum, { database }) => sum + database.freelist.pinCount(), 0);
  }

  closeUnused(): void {
    if (this.files.length === 0) return;
    const isRead = ({ database }: FormerFile): boolean => database.freelist.pinCount() > 0;
    for (const former of this.files) if (!isRead(former)) former.file.close();
    this.files = this.files.filter(isRead);
  }

  close(): void {
    for (const { file } of this.files) file.close();
    this.files = [];
  }
}
