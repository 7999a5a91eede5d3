// A byte stream taken apart into items, where each item tells the size of the next: what both
// formats of raft streams are made of.
//
// Bytes come in pieces of any size. Each item is copied once, into memory that its reader may keep
// views of; an item that is spread over pieces is put together, in memory that grows with what has
// arrived, never with what was announced.

import { Arena } from '../base/arena.js';
import { EMPTY_BYTES } from '../base/bytes.js';
import { PEER_FRAME_BYTES_MAX } from '../base/limits.js';
import { ProtobufError } from '../wire/protobuf.js';

/** Takes the item [start, end); returns the size of the next or ITEMS_END, or throws BadFrame. */
export type TakeItem = (bytes: Uint8Array, start: number, end: number) => number;
/** What follows is something else: `rest` has its beginning. */
export const ITEMS_END = -1;

/** Foreign bytes that are no stream; caught in `receive`, never leaves it. */
export class BadFrame extends Error {}

/** Up to here memory for an announced item is taken at once. */
const TAKEN_AT_ONCE_BYTES = 1_048_576;
/** Types, counts and sizes. */
const LOOP_BYTES_MAX = 8;

export class SizedItems {
  private readonly take: TakeItem;
  private readonly arena = new Arena();
  /** Of the item that comes next. */
  private sizeBytes: number;
  /** What has arrived of it, if that was not all. */
  private kept: Uint8Array = EMPTY_BYTES;
  private keptBytes = 0;
  /** Behind the last item: a view of the last piece. */
  rest: Uint8Array = EMPTY_BYTES;
  /** Why nothing is read any more. */
  complaint: string | undefined = undefined;

  constructor(firstBytes: number, take: TakeItem) {
    this.sizeBytes = firstBytes;
    this.take = take;
  }

  /** HOT: bench/load. */
  receive(piece: Uint8Array): void {
    if (this.complaint !== undefined) return;
    try {
      const at = this.keptBytes > 0 ? this.complete(piece) : 0;
      // Behind the last byte there may still be an item of no bytes.
      if (at < piece.length || this.sizeBytes === 0) this.takeAll(piece, at);
    } catch (error) {
      if (!(error instanceof BadFrame || error instanceof ProtobufError)) throw error;
      this.complaint = error.message;
      this.kept = EMPTY_BYTES;
    }
  }

  private takeAll(bytes: Uint8Array, start: number): void {
    let at = start;
    while (this.sizeBytes !== ITEMS_END && bytes.length - at >= this.sizeBytes) {
      const { sizeBytes } = this;
      // V8 keeps the shortest arrays on its own heap, where a loop is the fastest copy.
      const item =
        sizeBytes <= LOOP_BYTES_MAX ? new Uint8Array(sizeBytes) : this.arena.take(sizeBytes);
      if (sizeBytes > LOOP_BYTES_MAX) item.set(bytes.subarray(at, at + sizeBytes));
      else for (let i = 0; i < sizeBytes; i++) item[i] = bytes[at + i];
      at += sizeBytes;
      this.next(this.take(item, 0, sizeBytes));
    }
    if (this.sizeBytes === ITEMS_END) this.rest = bytes.subarray(at);
    else if (at < bytes.length) this.keep(bytes.subarray(at));
  }

  /** Adds to the item that has begun; returns where the rest of the piece begins. */
  private complete(piece: Uint8Array): number {
    const missing = this.sizeBytes - this.keptBytes;
    if (piece.length < missing) {
      this.keep(piece);
      return piece.length;
    }
    this.keep(piece.subarray(0, missing));
    const { kept } = this;
    this.kept = EMPTY_BYTES;
    this.keptBytes = 0;
    this.next(this.take(kept, 0, this.sizeBytes));
    return missing;
  }

  private keep(bytes: Uint8Array): void {
    const needed = this.keptBytes + bytes.length;
    if (needed > this.kept.length) {
      const roomBytes = Math.max(needed, 2 * this.kept.length, TAKEN_AT_ONCE_BYTES);
      const larger = this.arena.take(Math.min(this.sizeBytes, roomBytes));
      larger.set(this.kept.subarray(0, this.keptBytes));
      this.kept = larger;
    }
    this.kept.set(bytes, this.keptBytes);
    this.keptBytes = needed;
  }

  private next(sizeBytes: number): void {
    if (sizeBytes > PEER_FRAME_BYTES_MAX)
      throw new BadFrame('frame exceeds the message size limit');
    this.sizeBytes = sizeBytes;
  }
}
