// gRPC messages out of DATA bytes: `flag u8, length u32, message`, cut anywhere by frames.
//
// The usual request is one message in one frame: it is copied once, into an arena, and belongs to
// the handler. Otherwise the message is collected. Memory for that is bounded per connection:
// - a message that fits into a stream's window is collected as it comes;
// - a larger one first needs a grant (MESSAGE_GRANTS_BYTES_MAX for all together, fairly by size
//   class), then the rest is asked for at once by widening the stream's window;
// - a server resets a stream whose unfinished bytes would exceed MESSAGE_WAITING_BYTES_MAX in sum;
// - a client has asked for its responses and resets none. It narrows its windows instead.
// The declared length is judged before anything is kept: `limitBytes` + 1 is refused at its header.

import type { Arena } from '../base/arena.js';
import { FairQueue, type Place, sizeClassOf } from '../base/queues/fair-queue.js';
import {
  HTTP2_STREAM_WINDOW_BYTES,
  MESSAGE_GRANTS_BYTES_MAX,
  MESSAGE_WAITING_BYTES_MAX,
} from '../base/limits.js';
import { takeWithRoom } from './envelope-room.js';
import { readU32 } from './http2/frames.js';
import type { Http2Stream } from './http2/streams.js';

export const PREFIX_BYTES = 5;
/** Messages up to here are copied into the arena, side by side. */
const COLLECT_BYTES_START = 1024;
/** From this size on, a buffer of its own costs less than copying a request into its log entry. */
const OWN_BUFFER_BYTES_MIN = 4096;
/** A client has narrow windows from this many bytes without a grant, until no message waits for one. */
const CROWDED_BYTES = 32 * 1_048_576;

export interface MessageSink {
  /**
   * A whole message; the receiver owns it. `wireBytes` of the stream's window are to be digested by
   * the receiver once it has no more need to hold the other side back.
   */
  onMessage(flag: number, message: Uint8Array, wireBytes: number): void;
  /** A message of this declared length is over the limit; nothing more is read. */
  onTooLarge(lengthBytes: number): void;
  /** The connection holds too many unfinished messages; nothing more is read. Without it, they wait. */
  onOverfull?(): void;
  /** If it returns false, the rest of a message gets no credit until the next `askForRest`. */
  mayAskForRest?(lengthBytes: number, bufferBytes: number): boolean;
}

/** If bytes [start, end) are exactly one message: its length, else -1. */
export function wholeMessageLength(bytes: Uint8Array, start: number, end: number): number {
  if (end - start < PREFIX_BYTES) return -1;
  const length = readU32(bytes, start + 1);
  return length === end - start - PREFIX_BYTES ? length : -1;
}

function allocate(arena: Arena, length: number): Uint8Array {
  return length < OWN_BUFFER_BYTES_MIN ? arena.take(length) : takeWithRoom(length);
}

/** Copies a message out of a frame. */
export function ownMessage(
  arena: Arena,
  bytes: Uint8Array,
  start: number,
  length: number,
): Uint8Array {
  const message = allocate(arena, length);
  // Below, a loop costs less than a native call and a subarray.
  if (length > 48) message.set(bytes.subarray(start, start + length));
  else for (let i = 0; i < length; i++) message[i] = bytes[start + i] as number;
  return message;
}

/** Memory for unfinished messages, shared by the streams of one connection. */
export class MessageGrants {
  isCrowded = false;
  private readonly onCrowdedChanged: (() => void) | undefined;
  private grantedBytes = 0;
  private waitingBytes = 0;
  private readonly line = new FairQueue<MessageReader>();

  constructor(onCrowdedChanged?: () => void) {
    this.onCrowdedChanged = onCrowdedChanged;
  }

  /** Calls the reader's `onGrant`. If that has to wait, it returns the reader's place in the line. */
  ask(reader: MessageReader, bytes: number): Place | undefined {
    if (this.line.size > 0 || !this.fits(bytes))
      return this.line.group(sizeClassOf(bytes)).enter(reader);
    this.grant(reader);
    return undefined;
  }

  giveBack(bytes: number): void {
    this.grantedBytes -= bytes;
    while (this.fits(this.line.first?.wantedBytes() ?? 0)) {
      const next = this.line.take((reader) => reader.wantedBytes());
      if (next === undefined) break;
      this.grant(next);
    }
    if (this.line.size === 0) this.setCrowded(false);
  }

  /** Counts bytes kept without a grant; false: too many. */
  keep(bytes: number): boolean {
    this.waitingBytes += bytes;
    if (this.waitingBytes > CROWDED_BYTES && this.line.size > 0) this.setCrowded(true);
    return this.waitingBytes <= MESSAGE_WAITING_BYTES_MAX;
  }

  release(bytes: number): void {
    this.waitingBytes -= bytes;
  }

  /** A message alone is granted even if it is larger than all grants together. */
  private fits(bytes: number): boolean {
    return this.grantedBytes === 0 || this.grantedBytes + bytes <= MESSAGE_GRANTS_BYTES_MAX;
  }

  private grant(reader: MessageReader): void {
    this.grantedBytes += reader.wantedBytes();
    reader.onGrant();
  }

  private setCrowded(isCrowded: boolean): void {
    if (isCrowded === this.isCrowded) return;
    this.isCrowded = isCrowded;
    this.onCrowdedChanged?.();
  }
}

export class MessageReader {
  private readonly stream: Http2Stream;
  private readonly grants: MessageGrants;
  private readonly arena: Arena;
  private readonly sink: MessageSink;
  private readonly limitBytes: number;

  private readonly prefix = new Uint8Array(PREFIX_BYTES);
  private prefixBytes = 0;
  private length = 0;
  /** The message so far; undefined while the prefix is read. */
  private message: Uint8Array | undefined = undefined;
  private filled = 0;
  /** Bytes of this message that the stream's window still counts. */
  private undigested = 0;
  private grant: 'none' | 'waiting' | 'granted' = 'none';
  private place: Place | undefined = undefined;
  private isStopped = false;

  constructor(
    stream: Http2Stream,
    grants: MessageGrants,
    arena: Arena,
    sink: MessageSink,
    limitBytes: number,
  ) {
    this.stream = stream;
    this.grants = grants;
    this.arena = arena;
    this.sink = sink;
    this.limitBytes = limitBytes;
  }

  /** True between messages: the next bytes are a prefix. */
  isBetween(): boolean {
    return this.prefixBytes === 0;
  }

  /** True within a message: an end of the stream is premature. (grpc-go lets half a prefix pass.) */
  isWithin(): boolean {
    return this.message !== undefined;
  }

  receive(bytes: Uint8Array, start: number, end: number): void {
    let at = start;
    while (at < end && !this.isStopped) {
      at =
        this.message === undefined ? this.readPrefix(bytes, at, end) : this.collect(bytes, at, end);
      if (this.message !== undefined && this.filled === this.length) this.finish();
    }
    if (this.grant === 'none') this.askForRest();
  }

  /** Gives everything back; called when the stream is over, or the rest does not matter. */
  stop(): void {
    if (this.isStopped) return;
    this.isStopped = true;
    this.releaseMemory();
  }

  wantedBytes(): number {
    return this.length;
  }

  /** The turn of this reader has come: room for the whole message, and credit for its rest. */
  onGrant(): void {
    this.grants.release(this.filled);
    this.grant = 'granted';
    // Its connection is lost, and this the turn of one stream after the other.
    if (this.stream.isClosed) return;
    const whole = takeWithRoom(this.length);
    if (this.message !== undefined) whole.set(this.message.subarray(0, this.filled));
    this.message = whole;
    this.stream.digest(this.undigested);
    this.undigested = 0;
    this.stream.grant(this.length - this.filled);
  }

  private readPrefix(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    while (at < end && this.prefixBytes < PREFIX_BYTES) {
      this.prefix[this.prefixBytes++] = bytes[at++] as number;
    }
    // The prefix counts in the window as the message does.
    this.undigested += at - start;
    if (this.prefixBytes < PREFIX_BYTES) return at;
    this.length = readU32(this.prefix, 1);
    if (this.length > this.limitBytes) {
      this.stop();
      this.sink.onTooLarge(this.length);
      return at;
    }
    this.begin(end - at);
    return at;
  }

  /** `arrived`: bytes that are here already, of this message or beyond. */
  private begin(arrived: number): void {
    this.filled = 0;
    this.grant = 'none';
    if (arrived >= this.length) {
      this.message = allocate(this.arena, this.length);
    } else if (this.length >= OWN_BUFFER_BYTES_MIN && 2 * arrived >= this.length) {
      this.message = takeWithRoom(this.length);
    } else {
      this.message = new Uint8Array(Math.min(this.length, Math.max(COLLECT_BYTES_START, arrived)));
    }
  }

  private collect(bytes: Uint8Array, start: number, end: number): number {
    const take = Math.min(end - start, this.length - this.filled);
    const target = this.roomFor(this.filled + take);
    target.set(bytes.subarray(start, start + take), this.filled);
    this.filled += take;
    if (this.grant === 'granted') {
      this.stream.digest(take);
      return start + take;
    }
    this.undigested += take;
    if (!this.grants.keep(take) && this.sink.onOverfull !== undefined) {
      this.stop();
      this.sink.onOverfull();
    }
    return start + take;
  }

  private roomFor(sizeBytes: number): Uint8Array {
    const message = this.message as Uint8Array;
    if (sizeBytes <= message.length) return message;
    const grownBytes = 2 * sizeBytes;
    const larger =
      grownBytes < this.length ? new Uint8Array(grownBytes) : takeWithRoom(this.length);
    larger.set(message.subarray(0, this.filled));
    this.message = larger;
    return larger;
  }

  /** Makes sure that the other side may send the rest of an incomplete message. */
  askForRest(): void {
    if (this.isStopped || this.message === undefined || this.grant === 'waiting') return;
    if (this.sink.mayAskForRest?.(this.length, this.message.length) === false) return;
    if (this.grant === 'granted' || this.length + PREFIX_BYTES <= HTTP2_STREAM_WINDOW_BYTES) {
      this.stream.grant(this.length - this.filled);
    } else {
      this.grant = 'waiting';
      this.place = this.grants.ask(this, this.length);
    }
  }

  private finish(): void {
    const message = this.message as Uint8Array;
    const wireBytes = this.undigested;
    this.releaseMemory();
    this.message = undefined;
    this.prefixBytes = 0;
    this.undigested = 0;
    this.sink.onMessage(this.prefix[0] as number, message, wireBytes);
  }

  private releaseMemory(): void {
    const { grant, filled } = this;
    this.grant = 'none';
    this.filled = 0;
    this.place?.cancel();
    if (grant === 'granted') this.grants.giveBack(this.length);
    else this.grants.release(filled);
  }
}
