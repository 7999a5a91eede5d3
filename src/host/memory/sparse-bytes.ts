// The content of a file in memory: chunks of 16 KiB, absent where nothing was ever written (a
// hole). Used by the memory disk and, twice per file, by the simulator's disk.
//
// Chunks that hold only zeros because zeros were written are one shared chunk: a WAL segment filled
// ahead with 64 MB of zeros costs a table of four thousand entries. A copy shares its chunks with
// the original. Either way a shared chunk never changes: the first other byte makes an own one.

import { assert } from '../../base/assert.js';
import { bytesEqual } from '../../base/bytes.js';

const CHUNK_BYTES = 16_384;
/** Disks hand out space in blocks of 4 KiB; for a memory file a written chunk counts whole. */
type Chunk = Uint8Array<ArrayBuffer>;

export class SparseBytes {
  private chunks: (Chunk | undefined)[] = [];
  /** By chunk: no copy looks at it, so it may change. */
  private own: boolean[] = [];
  private length = 0;
  /** Stands for every chunk that is written and all zero. */
  private readonly zeros: Chunk;

  /** `zeros`: one chunk that may be shared by all files of a disk (`newZeroChunk`). */
  constructor(zeros: Chunk) {
    this.zeros = zeros;
  }

  get sizeBytes(): number {
    return this.length;
  }

  get allocatedBytes(): number {
    let count = 0;
    for (const chunk of this.chunks) if (chunk !== undefined) count++;
    return count * CHUNK_BYTES;
  }

  /** Bytes that a write of this range would newly take from the disk. */
  holeBytes(positionBytes: number, countBytes: number): number {
    let bytes = 0;
    const last = Math.floor((positionBytes + countBytes - 1) / CHUNK_BYTES);
    for (let i = Math.floor(positionBytes / CHUNK_BYTES); i <= last; i++) {
      if (this.chunks[i] === undefined) bytes += CHUNK_BYTES;
    }
    return countBytes === 0 ? 0 : bytes;
  }

  /**
   * Fills `target` from `positionBytes`; returns how many bytes there were. Holes read as zeros.
   */
  read(target: Uint8Array, positionBytes: number): number {
    const count = Math.max(0, Math.min(target.length, this.length - positionBytes));
    for (let done = 0; done < count; ) {
      const at = positionBytes + done;
      const within = at % CHUNK_BYTES;
      const part = Math.min(CHUNK_BYTES - within, count - done);
      const chunk = this.chunks[Math.floor(at / CHUNK_BYTES)];
      if (chunk === undefined) target.fill(0, done, done + part);
      else target.set(chunk.subarray(within, within + part), done);
      done += part;
    }
    return count;
  }

  write(bytes: Uint8Array, positionBytes: number): void {
    assert(positionBytes >= 0, 'a write begins at or behind the start of the file');
    for (let done = 0; done < bytes.length; ) {
      const at = positionBytes + done;
      const within = at % CHUNK_BYTES;
      const part = Math.min(CHUNK_BYTES - within, bytes.length - done);
      this.writeChunk(
        Math.floor(at / CHUNK_BYTES),
        within,
        part === bytes.length ? bytes : bytes.subarray(done, done + part),
      );
      done += part;
    }
    if (bytes.length > 0) this.length = Math.max(this.length, positionBytes + bytes.length);
  }

  truncate(sizeBytes: number): void {
    if (sizeBytes < this.length) {
      const keep = Math.ceil(sizeBytes / CHUNK_BYTES);
      if (this.chunks.length > keep) {
        this.chunks.length = keep;
        this.own.length = keep;
      }
      const within = sizeBytes % CHUNK_BYTES;
      // What grows back later reads as zeros.
      const tail = within === 0 ? undefined : this.chunks[keep - 1];
      if (tail !== undefined && tail !== this.zeros) this.ownChunk(keep - 1).fill(0, within);
    }
    this.length = sizeBytes;
  }

  /** A twin that goes its own way; only what changes later is copied. */
  copy(): SparseBytes {
    const twin = new SparseBytes(this.zeros);
    twin.chunks = this.chunks.slice();
    twin.length = this.length;
    this.own.fill(false);
    twin.own = this.own.slice();
    return twin;
  }

  private writeChunk(index: number, within: number, bytes: Uint8Array): void {
    while (this.chunks.length <= index) {
      this.chunks.push(undefined);
      this.own.push(false);
    }
    const chunk = this.chunks[index];
    // Zeros onto nothing, or onto zeros: written, but still all zero.
    if ((chunk === undefined || chunk === this.zeros) && this.isZero(bytes)) {
      this.chunks[index] = this.zeros;
      return;
    }
    this.ownChunk(index).set(bytes, within);
  }

  /** The chunk at `index`, where it may be written. */
  private ownChunk(index: number): Chunk {
    const chunk = this.chunks[index];
    if (chunk !== undefined && this.own[index] === true) return chunk;
    const own = chunk === undefined ? new Uint8Array(CHUNK_BYTES) : chunk.slice();
    this.chunks[index] = own;
    this.own[index] = true;
    return own;
  }

  /** Of bytes for one chunk. */
  private isZero(bytes: Uint8Array): boolean {
    return bytes[0] === 0 && bytesEqual(bytes, this.zeros.subarray(0, bytes.length));
  }
}

export function newZeroChunk(): Uint8Array<ArrayBuffer> {
  return new Uint8Array(CHUNK_BYTES);
}
