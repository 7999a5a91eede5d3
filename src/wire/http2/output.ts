// Where frames are written: buffers ("slabs") that all connections of a server fill one after the
// other, so that a turn with a hundred small answers touches a few pages of memory and allocates
// none.
//
// A connection's output of one turn is a run of chunks: ranges of slabs, and between them the large
// payloads by reference. A slab counts its users: the writer, and each write that has not left yet.
// When the last one is gone it is filled again from the start.

import { lastOf } from '../../base/last-of.js';
import { OUTPUT_SLAB_BYTES, OUTPUT_SLABS_KEPT } from '../../base/limits.js';

export interface Slab {
  readonly bytes: Uint8Array;
  users: number;
}

export class SlabPool {
  private readonly free: Slab[] = [];

  take(): Slab {
    const slab = this.free.pop() ?? { bytes: new Uint8Array(OUTPUT_SLAB_BYTES), users: 0 };
    slab.users = 1;
    return slab;
  }

  release(slab: Slab): void {
    slab.users--;
    if (slab.users === 0 && this.free.length < OUTPUT_SLABS_KEPT) this.free.push(slab);
  }
}

export class Output {
  private readonly pool: SlabPool;
  private slab: Slab;
  /** Where the range that is being written starts. */
  private rangeStart = 0;
  private chunks: Uint8Array[] = [];
  private slabsUsed: Slab[] = [];

  /** The bytes to write into, at `at`: only as far as `reserve` said. */
  bytes: Uint8Array;
  at = 0;

  constructor(pool: SlabPool) {
    this.pool = pool;
    this.slab = pool.take();
    this.bytes = this.slab.bytes;
  }

  /** Makes room for `sizeBytes` (at most a slab) in one piece. */
  reserve(sizeBytes: number): void {
    if (this.at + sizeBytes <= OUTPUT_SLAB_BYTES) return;
    this.closeRange();
    this.pool.release(this.slab);
    this.slab = this.pool.take();
    this.bytes = this.slab.bytes;
    this.at = 0;
    this.rangeStart = 0;
  }

  /** Puts a payload into the run without copying it. */
  reference(chunk: Uint8Array): void {
    this.closeRange();
    this.chunks.push(chunk);
  }

  /** Ends the run: its chunks, and the slabs to release once they have left. */
  take(): { chunks: Uint8Array[]; slabs: Slab[] } {
    this.closeRange();
    const run = { chunks: this.chunks, slabs: this.slabsUsed };
    this.chunks = [];
    this.slabsUsed = [];
    return run;
  }

  private closeRange(): void {
    if (this.at === this.rangeStart) return;
    this.chunks.push(this.slab.bytes.subarray(this.rangeStart, this.at));
    this.rangeStart = this.at;
    if (lastOf(this.slabsUsed) !== this.slab) {
      this.slabsUsed.push(this.slab);
      this.slab.users++;
    }
  }
}
