// The memory of a range tail's pages, reused once the connection has copied them.
//
// Without reuse, a list allocates its own size in buffers, and V8 answers that with a full collection.

import { HTTP2_COPIED_CHUNK_BYTES_MAX } from '../base/limits.js';

export class PageBuffers {
  private readonly free: Uint8Array[] = [];
  /** The blocks of the page that is being written. */
  private taken: Uint8Array[] = [];
  /** Delivered pages, oldest first, each with the number of bytes delivered up to its end. */
  private readonly lent: { readonly blocks: Uint8Array[]; readonly endBytes: number }[] = [];
  private deliveredBytes = 0;

  /** At least `neededBytes`, with any content. The connection would keep a reference to a larger block. */
  take(neededBytes: number): Uint8Array {
    if (neededBytes > HTTP2_COPIED_CHUNK_BYTES_MAX) return new Uint8Array(neededBytes);
    const block = this.free.pop() ?? new Uint8Array(HTTP2_COPIED_CHUNK_BYTES_MAX);
    this.taken.push(block);
    return block;
  }

  endPage(sizeBytes: number): void {
    this.deliveredBytes += sizeBytes;
    this.lent.push({ blocks: this.taken, endBytes: this.deliveredBytes });
    this.taken = [];
  }

  /** All delivered bytes except the last `queuedBytes` have been copied. */
  reclaim(queuedBytes: number): void {
    while (this.lent.length > 0 && this.lent[0].endBytes <= this.deliveredBytes - queuedBytes) {
      this.free.push(...this.lent[0].blocks);
      this.lent.shift();
    }
  }
}
