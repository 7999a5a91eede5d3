// Reads fields of a message that lies in chunks, as answers are made. One may be as large as the
// database, so they are never joined as a whole: where a field goes on in the next chunk, the rest
// of this one is copied together with that.

import { concatBytes, EMPTY_BYTES, sizeOf } from '../../base/bytes.js';
import { Reader } from '../protobuf.js';

/** Longest varint. */
const VARINT_BYTES_MAX = 10;

export class ChunkReader {
  readonly sizeBytes: number;
  /** Less than `sizeBytes` until all of the tail is appended. */
  receivedBytes: number;
  /** Those before `next` are dropped, because the response budget no longer counts them. */
  private readonly chunks: Uint8Array[];
  private next = 0;
  private reader = new Reader(EMPTY_BYTES);
  /** Bytes in front of the reader's. */
  private passedBytes = 0;

  constructor(chunks: readonly Uint8Array[], tailBytes = 0) {
    this.chunks = chunks.slice();
    this.receivedBytes = sizeOf(chunks);
    this.sizeBytes = this.receivedBytes + tailBytes;
  }

  append(chunks: readonly Uint8Array[]): void {
    this.chunks.splice(0, this.next);
    this.next = 0;
    for (const chunk of chunks) this.chunks.push(chunk);
    this.receivedBytes += sizeOf(chunks);
  }

  get position(): number {
    return this.passedBytes + this.reader.at;
  }

  /** What reads the next varint, which lies in it. */
  number(): Reader {
    // Joining chunks without need would copy a large event for each of its watchers.
    while (!this.hasVarint() && this.next < this.chunks.length)
      this.look(this.reader.end - this.reader.at + 1);
    return this.reader;
  }

  private hasVarint(): boolean {
    const { bytes, at, end } = this.reader;
    if (end - at >= VARINT_BYTES_MAX) return true;
    for (let i = at; i < end; i++) if (bytes[i] < 0x80) return true;
    return false;
  }

  /** The bytes behind a length. */
  block(): Uint8Array {
    const lengthBytes = this.length();
    this.look(lengthBytes);
    const { reader } = this;
    const start = reader.at;
    reader.at = start + lengthBytes;
    return reader.bytes.subarray(start, reader.at);
  }

  /** Skips the bytes behind a length without joining chunks, and returns that length. */
  skipBlock(): number {
    const lengthBytes = this.length();
    let leftBytes = lengthBytes;
    while (leftBytes > this.reader.end - this.reader.at && this.next < this.chunks.length) {
      leftBytes -= this.reader.end - this.reader.at;
      this.reader.at = this.reader.end;
      this.look(1);
    }
    this.reader.at += leftBytes;
    return lengthBytes;
  }

  length(): number {
    const reader = this.number();
    reader.varint();
    return reader.low >>> 0;
  }

  /** Skips the value of an unknown field, whose tag was just read. */
  skip(tag: number): void {
    if ((tag & 7) === 2) this.block();
    else {
      this.look(VARINT_BYTES_MAX);
      this.reader.skip(tag);
    }
  }

  /** So many bytes, if there are as many, lie in the reader. */
  private look(wantedBytes: number): void {
    const { reader, chunks } = this;
    let foundBytes = reader.end - reader.at;
    if (foundBytes >= wantedBytes || this.next === chunks.length) return;
    const pieces = foundBytes === 0 ? [] : [reader.bytes.subarray(reader.at)];
    while (foundBytes < wantedBytes && this.next < chunks.length) {
      const chunk = chunks[this.next] as Uint8Array;
      chunks[this.next++] = EMPTY_BYTES;
      foundBytes += chunk.length;
      pieces.push(chunk);
    }
    this.passedBytes += reader.at;
    const [only = EMPTY_BYTES] = pieces;
    this.reader = new Reader(pieces.length === 1 ? only : concatBytes(pieces));
  }
}
