// Small byte arrays cut from larger blocks.
//
// An array of more than 64 bytes lies outside of V8's heap, and making one costs about 500 ns
// however small it is; a view of a block costs 40 ns. So a room that encodes thousands of small
// messages a second owns an Arena and cuts them from it.
//
// A block lives as long as any array cut from it: use one Arena for things that die together
// (entries of the log, values of one backend batch), never for a single long-lived value. The
// arrays start as zeros, are never handed out twice, and must not be transferred to another thread
// (that would detach their neighbours).

import { ARENA_BLOCK_BYTES } from './limits.js';

export class Arena {
  private readonly blockBytes: number;
  private block = new ArrayBuffer(0);
  /** Bytes of `block` that were handed out; <= its length. */
  private usedBytes = 0;

  /** Smaller blocks where arrays of one block may die at very different times. */
  constructor(blockBytes = ARENA_BLOCK_BYTES) {
    this.blockBytes = blockBytes;
  }

  /**
   * An array of `sizeBytes` zeros. One that would eat a good part of a block gets its own memory.
   */
  take(sizeBytes: number): Uint8Array {
    if (sizeBytes > this.blockBytes / 8) return new Uint8Array(sizeBytes);
    if (sizeBytes > this.block.byteLength - this.usedBytes) {
      this.block = new ArrayBuffer(this.blockBytes);
      this.usedBytes = 0;
    }
    const start = this.usedBytes;
    this.usedBytes = start + sizeBytes;
    return new Uint8Array(this.block, start, sizeBytes);
  }
}
