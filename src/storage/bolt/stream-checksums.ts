// Takes the page checksums of a database while it arrives from a peer, before the disk can change it.

import type { DiskFile } from '../../host/host.js';
import { decodeMeta, viewOf } from './page.js';
import { PageChecksums } from './page-checksums.js';

const PAGE_BYTES_MIN = 1024;
const PAGE_BYTES_MAX = 32 * 1_048_576;

export class StreamChecksums {
  private pages: PageChecksums | undefined;
  private next = 0;
  /** A page that spans pieces. At first it takes the part of page 0 that has the page size. */
  private carry = new Uint8Array(PAGE_BYTES_MIN);
  private carriedBytes = 0;

  get sums(): Uint32Array | undefined {
    return this.pages?.sums;
  }

  add(piece: Uint8Array): void {
    for (let at = 0; at < piece.length; ) {
      const size = this.carry.length;
      const count = Math.floor((piece.length - at) / size);
      if (this.pages !== undefined && this.carriedBytes === 0 && count > 0) {
        this.pages.record(viewOf(piece), at, this.next, count);
        this.next += count;
        at += count * size;
        continue;
      }
      const part = piece.subarray(at, at + size - this.carriedBytes);
      this.carry.set(part, this.carriedBytes);
      this.carriedBytes += part.length;
      at += part.length;
      if (this.carriedBytes === size) this.takeCarry();
    }
  }

  /** Reads whole pages of the written file, and throws DamagedFile if one has changed. */
  verifying(file: DiskFile): Pick<DiskFile, 'readAt'> {
    const { pages } = this;
    if (pages === undefined) return file;
    const size = pages.pageSizeBytes;
    return {
      readAt: (target, positionBytes) => {
        const count = file.readAt(target, positionBytes);
        pages.verify(viewOf(target), 0, positionBytes / size, Math.floor(count / size));
        return count;
      },
    };
  }

  private takeCarry(): void {
    if (this.next === 0 && this.pages === undefined) {
      const meta = decodeMeta(viewOf(this.carry), 0);
      const size = typeof meta === 'string' ? 0 : meta.pageSizeBytes;
      if (size > 0 && size % PAGE_BYTES_MIN === 0 && size <= PAGE_BYTES_MAX) {
        this.pages = new PageChecksums(size, new Uint32Array(0));
        this.carry = new Uint8Array(size);
        if (size > this.carriedBytes) return;
      }
    }
    this.pages?.record(viewOf(this.carry), 0, this.next, 1);
    this.next++;
    this.carriedBytes = 0;
  }
}
