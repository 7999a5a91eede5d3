// The compressed form of a payload, which the envelope then seals.
//
//   stored length (uint32) | Brotli stream        for each 1 MiB of the payload
//
// A block that would not shrink is stored as it is. The object's name has the payload's size, so a
// reader knows the size of each block beforehand, and expands only one at a time.

import { concatBytes, EMPTY_BYTES } from '../../base/bytes.js';
import { BackupError, type Compressor, type StoreDone } from '../../host/object-store.js';
import { damaged, FRAME_BYTES } from './envelope.js';

/** Readers hold a whole segment in memory, so a larger one is stored uncompressed. */
export const COMPRESSED_SEGMENT_BYTES_MAX = 32 * 1_048_576;

const BLOCK_BYTES = FRAME_BYTES;
const LENGTH_BYTES = 4;

/** Receives a part of a payload. An error for `next` ends the reading. */
export type TakePart = (bytes: Uint8Array, next: StoreDone) => void;

export class BlockWriter {
  private readonly compressor: Compressor;
  private pending: Uint8Array[] = [];

  constructor(compressor: Compressor) {
    this.compressor = compressor;
  }

  /**
   * `payload` is not empty, and must not change until `done`. Except for the last, both it and the
   * result are multiples of FRAME_BYTES, so the result is often empty.
   */
  push(payload: Uint8Array, isLast: boolean, done: StoreDone<Uint8Array>): void {
    const count = Math.ceil(payload.length / BLOCK_BYTES);
    const blocks: Uint8Array[] = [];
    let finished = 0;
    let failure: BackupError | undefined;
    // All at once, because each round trip waits for an iteration of a busy event loop.
    for (let i = 0; i < count; i++) {
      const plain = payload.subarray(i * BLOCK_BYTES, (i + 1) * BLOCK_BYTES);
      this.compressor.compress(plain, (result) => {
        if (result instanceof BackupError) failure = result;
        else blocks[i] = result.length < plain.length ? result : plain;
        if (++finished === count) done(failure ?? this.framesWith(blocks, isLast));
      });
    }
  }

  /** An uncompressed block fills a frame, so no view of the caller's payload is kept. */
  private framesWith(blocks: readonly Uint8Array[], isLast: boolean): Uint8Array {
    for (const block of blocks) {
      const length = new Uint8Array(LENGTH_BYTES);
      new DataView(length.buffer).setUint32(0, block.length);
      this.pending.push(length, block);
    }
    const sizeBytes = this.pending.reduce((sum, { length }) => sum + length, 0);
    const end = isLast ? sizeBytes : sizeBytes - (sizeBytes % FRAME_BYTES);
    if (end === 0) return EMPTY_BYTES;
    const bytes = concatBytes(this.pending);
    this.pending = [bytes.subarray(end)];
    return bytes.subarray(0, end);
  }
}

export class BlockReader {
  private readonly compressor: Compressor;
  private readonly name: string;
  private readonly take: TakePart;
  private missingBytes: number;
  private rest: Uint8Array = EMPTY_BYTES;

  constructor(compressor: Compressor, name: string, payloadBytes: number, take: TakePart) {
    this.compressor = compressor;
    this.name = name;
    this.missingBytes = payloadBytes;
    this.take = take;
  }

  get isComplete(): boolean {
    return this.missingBytes === 0 && this.rest.length === 0;
  }

  /** Passes on the blocks that `bytes` completes. `done` can run in this call. */
  push(bytes: Uint8Array, done: StoreDone): void {
    this.rest = concatBytes([this.rest, bytes]);
    this.drain(done);
  }

  private drain(done: StoreDone): void {
    const { rest } = this;
    if (rest.length < LENGTH_BYTES) {
      done(undefined);
      return;
    }
    const storedBytes = new DataView(rest.buffer, rest.byteOffset).getUint32(0);
    const plainBytes = Math.min(this.missingBytes, BLOCK_BYTES);
    const end = LENGTH_BYTES + storedBytes;
    if (storedBytes === 0 || storedBytes > plainBytes) done(damaged(this.name));
    else if (rest.length < end) done(undefined);
    else {
      this.rest = rest.subarray(end);
      this.missingBytes -= plainBytes;
      this.expand(rest.subarray(LENGTH_BYTES, end), plainBytes, (error) =>
        error === undefined ? this.drain(done) : done(error),
      );
    }
  }

  private expand(block: Uint8Array, plainBytes: number, done: StoreDone): void {
    if (block.length === plainBytes) this.take(block, done);
    else {
      this.compressor.decompress(block, plainBytes, (plain) => {
        if (plain instanceof BackupError) done(plain);
        else if (plain?.length === plainBytes) this.take(plain, done);
        else done(damaged(this.name));
      });
    }
  }
}
