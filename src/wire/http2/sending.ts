// The sending half of an HTTP/2 connection: turns what streams want to send into frames, as windows
// and the turn's share allow.
//
// Streams that have something to send stand in a ring and get one DATA frame each per round, so a
// large answer does not hold up small ones. Header blocks are encoded here, in the order in which
// they are written: HPACK's table depends on it. Control frames (settings, acknowledgements,
// credit, resets) are kept as bytes and go first.
//
// A stream without window leaves the ring and comes back with its WINDOW_UPDATE; when the window of
// the connection is used up, streams with data wait in `blocked` while headers and trailers still
// pass. Once it is wider, as many of them are looked at as it serves: a client that opens it byte
// by byte would have all of them looked at each time. Frames are never longer than the 16384 bytes
// that every peer takes.
// Source: RFC 9113 §5.2, §6.

import { writeLatin1 } from '../../base/bytes.js';
import {
  HTTP2_CONTROL_BYTES_MAX,
  HTTP2_COPIED_BYTES_MAX,
  HTTP2_COPIED_CHUNK_BYTES_MAX,
  HTTP2_WRITE_BYTES_PER_TURN,
  STREAM_OUTPUT_LOW_BYTES,
} from '../../base/limits.js';
import {
  DEFAULT_FRAME_BYTES_MAX,
  DEFAULT_WINDOW_BYTES,
  FRAME_HEADER_BYTES,
  FrameFlag,
  FrameType,
  PING_BYTES,
  SETTING_BYTES,
  writeFrameHeader,
  writeU32,
} from './frames.js';
import type { OutgoingHeaders } from '../headers.js';
import { HpackEncoder } from './hpack.js';
import type { Output } from './output.js';
import type { OutputTotal } from './owner.js';
import { type Http2Stream, PREFIX_BYTES } from './streams.js';

export interface SenderOwner {
  /** END_STREAM of this stream was written. */
  onLocalEnd(stream: Http2Stream): void;
  /** Headers or data were written. */
  onProgress(): void;
  /** The peer's header list limit forbids these headers. */
  onHeadersRefused(stream: Http2Stream): void;
}

/** Payload bytes that are copied one by one; below this a call of `set` costs more. */
const COPY_LOOP_BYTES = 48;

export class StreamSender {
  private readonly owner: SenderOwner;
  private readonly total: OutputTotal | undefined;
  readonly encoder = new HpackEncoder();
  /** What the peer takes on the whole connection, and in one header list. */
  connectionWindow = DEFAULT_WINDOW_BYTES;
  headerListBytesMax = Number.POSITIVE_INFINITY;
  /** Bytes that wait in all streams. */
  queuedBytes = 0;

  private control = new Uint8Array(256);
  private controlBytes = 0;
  /** The ring: streams from `readyAt` on. */
  private ready: Http2Stream[] = [];
  private readyAt = 0;
  /** Streams in the ring that were closed meanwhile. */
  private readyClosed = 0;
  private readonly blocked = new Set<Http2Stream>();
  private drained: Http2Stream[] = [];

  constructor(owner: SenderOwner, total: OutputTotal | undefined) {
    this.owner = owner;
    this.total = total;
  }

  /** So many bytes more (or less) wait in a stream. */
  countQueued(bytes: number): void {
    this.queuedBytes += bytes;
    if (this.total !== undefined) this.total.bytes += bytes;
  }

  wake(stream: Http2Stream): void {
    if (stream.isReady) return;
    stream.isReady = true;
    this.ready.push(stream);
  }

  /** The stream is over. */
  forget(stream: Http2Stream): void {
    if (this.blocked.size > 0) this.blocked.delete(stream);
    if (stream.isReady) this.forgetReady();
  }

  /**
   * While the peer reads nothing the ring does not turn; and each stream in it holds its whole
   * request, although the peer has reset it.
   */
  private forgetReady(): void {
    this.readyClosed++;
    if (this.readyClosed * 2 < this.ready.length - this.readyAt) return;
    this.ready = this.ready.slice(this.readyAt).filter((stream) => !stream.isClosed);
    this.readyAt = 0;
    this.readyClosed = 0;
  }

  hasOutput(): boolean {
    return this.controlBytes > 0 || this.readyAt < this.ready.length || this.mayUnblock();
  }

  private mayUnblock(): boolean {
    return this.blocked.size > 0 && this.connectionWindow > 0;
  }

  /** Unsent control frames of a peer that reads too slowly. */
  isControlOverfull(): boolean {
    return this.controlBytes > HTTP2_CONTROL_BYTES_MAX;
  }

  /** A control frame whose payload of `length` bytes the caller writes at the returned position. */
  private controlFrame(type: number, flags: number, streamId: number, length: number): number {
    const needed = this.controlBytes + FRAME_HEADER_BYTES + length;
    if (needed > this.control.length) {
      const larger = new Uint8Array(Math.max(needed, 2 * this.control.length));
      larger.set(this.control.subarray(0, this.controlBytes));
      this.control = larger;
    }
    const at = writeFrameHeader(this.control, this.controlBytes, length, type, flags, streamId);
    this.controlBytes = needed;
    return at;
  }

  /** Bytes before the first frame: the client's preface. */
  controlText(text: string): void {
    for (let i = 0; i < text.length; i++) this.control[this.controlBytes++] = text.charCodeAt(i);
  }

  settings(values: readonly number[]): void {
    const length = (values.length / 2) * SETTING_BYTES;
    let at = this.controlFrame(FrameType.settings, 0, 0, length);
    for (let i = 0; i < values.length; i += 2, at += SETTING_BYTES) {
      const id = values[i] as number;
      this.control[at] = id >>> 8;
      this.control[at + 1] = id;
      writeU32(this.control, at + 2, values[i + 1] as number);
    }
  }

  /** `bytes` from `start`: the eight that travel with it. */
  ping(flags: number, bytes: Uint8Array, start: number): void {
    const at = this.controlFrame(FrameType.ping, flags, 0, PING_BYTES);
    this.control.set(bytes.subarray(start, start + PING_BYTES), at);
  }

  goAway(lastStreamId: number, code: number, debug: string): void {
    const at = this.controlFrame(FrameType.goAway, 0, 0, 8 + debug.length);
    writeU32(this.control, at, lastStreamId);
    writeU32(this.control, at + 4, code);
    writeLatin1(debug, this.control, at + 8);
  }

  settingsAck(): void {
    this.controlFrame(FrameType.settings, FrameFlag.ack, 0, 0);
  }

  controlU32(type: number, streamId: number, value: number): void {
    const at = this.controlFrame(type, 0, streamId, 4);
    writeU32(this.control, at, value);
  }

  /** Writes frames, about HTTP2_WRITE_BYTES_PER_TURN at most; `hasOutput` says if more is there. */
  produce(output: Output): void {
    // HOT: bench/micro/grpc.
    if (this.controlBytes > 0) this.writeControl(output);
    let budget = HTTP2_WRITE_BYTES_PER_TURN;
    if (this.mayUnblock()) budget = this.unblock(output, budget);
    while (budget > 0 && this.readyAt < this.ready.length) {
      const stream = this.ready[this.readyAt++] as Http2Stream;
      stream.isReady = false;
      if (stream.isClosed) this.readyClosed--;
      else budget -= this.advance(stream, output, budget);
    }
    if (this.readyAt === this.ready.length) {
      this.ready = [];
      this.readyAt = 0;
    } else if (this.readyAt > 1024) {
      this.ready = this.ready.slice(this.readyAt);
      this.readyAt = 0;
    }
    // What the streams caused on the way (resets after their end) leaves with them.
    if (this.controlBytes > 0) this.writeControl(output);
    if (this.drained.length > 0) this.tellDrained();
  }

  /** The connection's window has grown: who has waited longest comes first. Returns the budget. */
  private unblock(output: Output, budget: number): number {
    let left = budget;
    for (const stream of this.blocked) {
      if (left <= 0 || this.connectionWindow <= 0) break;
      this.blocked.delete(stream);
      // In the ring it has its turn.
      if (!stream.isReady) left -= this.advance(stream, output, left);
    }
    return left;
  }

  private writeControl(output: Output): void {
    let at = 0;
    while (at < this.controlBytes) {
      const end = Math.min(at + HTTP2_COPIED_BYTES_MAX, this.controlBytes);
      output.reserve(end - at);
      for (; at < end; at++) output.bytes[output.at++] = this.control[at] as number;
    }
    this.controlBytes = 0;
    if (this.control.length > HTTP2_COPIED_BYTES_MAX) this.control = new Uint8Array(256);
  }

  /** Writes what one stream may write now: headers, one DATA frame, the end. Returns the bytes. */
  private advance(stream: Http2Stream, output: Output, budget: number): number {
    let written = 0;
    const headers = stream.headersToSend;
    if (headers !== undefined) {
      const ends =
        stream.mustEnd && stream.queuedBytes === 0 && stream.trailersToSend === undefined;
      written += this.writeHeaders(stream, headers, ends, output);
      if (written === 0) return 0;
      stream.headersToSend = undefined;
      if (ends) return this.ended(stream, written);
    }
    if (stream.queuedBytes > 0) {
      written += this.writeData(stream, output, budget);
      if (stream.localEnded) return written;
      if (stream.queuedBytes > 0) {
        this.waitForMore(stream);
        return written;
      }
    }
    if (!stream.mustEnd) return written;
    if (stream.trailersToSend !== undefined) {
      written += this.writeHeaders(stream, stream.trailersToSend, true, output);
    } else {
      output.reserve(FRAME_HEADER_BYTES);
      output.at = this.frame(output, 0, FrameType.data, FrameFlag.endStream, stream.id);
      written += FRAME_HEADER_BYTES;
    }
    return stream.isClosed ? written : this.ended(stream, written);
  }

  private ended(stream: Http2Stream, written: number): number {
    stream.localEnded = true;
    this.owner.onLocalEnd(stream);
    return written;
  }

  private waitForMore(stream: Http2Stream): void {
    if (this.connectionWindow <= 0) this.blocked.add(stream);
    else if (stream.sendWindow > 0) this.wake(stream);
    // Without a window of its own the stream is woken by the peer's WINDOW_UPDATE.
  }

  /**
   * HEADERS, and CONTINUATION where the block is longer than a frame. Returns bytes; 0: refused.
   */
  private writeHeaders(
    stream: Http2Stream,
    headers: OutgoingHeaders,
    ends: boolean,
    output: Output,
  ): number {
    if (!headers.isShared && listBytes(headers) > this.headerListBytesMax) {
      this.owner.onHeadersRefused(stream);
      return 0;
    }
    const block = this.encoder.encode(headers);
    const first = Math.min(block.length, DEFAULT_FRAME_BYTES_MAX);
    const endFlag = ends ? FrameFlag.endStream : 0;
    const endHeaders = first === block.length ? FrameFlag.endHeaders : 0;
    output.reserve(FRAME_HEADER_BYTES + first);
    output.at = this.frame(output, first, FrameType.headers, endFlag | endHeaders, stream.id);
    copyInto(output, block, 0, first);
    for (let at = first; at < block.length; ) {
      const end = Math.min(at + DEFAULT_FRAME_BYTES_MAX, block.length);
      const flags = end === block.length ? FrameFlag.endHeaders : 0;
      output.reserve(FRAME_HEADER_BYTES + end - at);
      output.at = this.frame(output, end - at, FrameType.continuation, flags, stream.id);
      copyInto(output, block, at, end);
      at = end;
    }
    this.owner.onProgress();
    return FRAME_HEADER_BYTES + block.length;
  }

  /** One DATA frame, as large as windows, frame size and budget allow. Returns its bytes. */
  private writeData(stream: Http2Stream, output: Output, budget: number): number {
    const length = Math.min(
      stream.queuedBytes,
      stream.sendWindow,
      this.connectionWindow,
      DEFAULT_FRAME_BYTES_MAX,
      budget,
    );
    if (length <= 0) return 0;
    const isLast = length === stream.queuedBytes;
    const ends = isLast && stream.mustEnd && stream.trailersToSend === undefined;
    output.reserve(FRAME_HEADER_BYTES + PREFIX_BYTES);
    output.at = this.frame(
      output,
      length,
      FrameType.data,
      ends ? FrameFlag.endStream : 0,
      stream.id,
    );
    this.writeQueued(stream, length, output);
    stream.sendWindow -= length;
    this.connectionWindow -= length;
    stream.count(-length);
    if (stream.wantsDrain && stream.queuedBytes < STREAM_OUTPUT_LOW_BYTES) {
      stream.wantsDrain = false;
      this.drained.push(stream);
    }
    this.owner.onProgress();
    if (ends) this.ended(stream, 0);
    return FRAME_HEADER_BYTES + length;
  }

  /** Moves `length` bytes from the stream's queue into the output. */
  private writeQueued(stream: Http2Stream, length: number, output: Output): void {
    const queue = stream.queue;
    let left = length;
    while (left > 0) {
      const item = queue[stream.queueAt] as Uint8Array | number;
      const itemBytes = typeof item === 'number' ? PREFIX_BYTES : item.length;
      const from = stream.itemAt;
      const to = Math.min(itemBytes, from + left);
      if (typeof item === 'number') writePrefix(output, item, from, to);
      else writeChunk(output, item, from, to);
      left -= to - from;
      stream.itemAt = to;
      if (to < itemBytes) return;
      // The slot is cleared so that a long queue does not hold on to what was sent.
      queue[stream.queueAt++] = 0;
      stream.itemAt = 0;
    }
    if (stream.queueAt === queue.length) {
      stream.queue = [];
      stream.pile = undefined;
      stream.queueAt = 0;
    } else if (stream.queueAt > 256) {
      queue.splice(0, stream.queueAt);
      stream.queueAt = 0;
    }
  }

  private frame(
    output: Output,
    length: number,
    type: number,
    flags: number,
    streamId: number,
  ): number {
    return writeFrameHeader(output.bytes, output.at, length, type, flags, streamId);
  }

  private tellDrained(): void {
    const drained = this.drained;
    this.drained = [];
    for (const stream of drained) if (!stream.isClosed) stream.events.onDrained();
  }
}

function writePrefix(output: Output, prefix: number, from: number, to: number): void {
  output.reserve(PREFIX_BYTES);
  for (let i = from; i < to; i++) {
    output.bytes[output.at++] = i === 0 ? (prefix > 0xffffffff ? 1 : 0) : prefix >>> (8 * (4 - i));
  }
}

function writeChunk(output: Output, chunk: Uint8Array, from: number, to: number): void {
  const length = to - from;
  // Each referenced piece is a separate buffer for the socket, which costs more than a short copy.
  if (length > HTTP2_COPIED_BYTES_MAX && chunk.length > HTTP2_COPIED_CHUNK_BYTES_MAX) {
    output.reference(from === 0 && to === chunk.length ? chunk : chunk.subarray(from, to));
    return;
  }
  output.reserve(length);
  copyInto(output, chunk, from, to);
}

/** Room must be reserved. */
function copyInto(output: Output, bytes: Uint8Array, from: number, to: number): void {
  const target = output.bytes;
  let at = output.at;
  output.at = at + to - from;
  if (to - from > COPY_LOOP_BYTES) {
    target.set(from === 0 && to === bytes.length ? bytes : bytes.subarray(from, to), at);
    return;
  }
  for (let i = from; i < to; i++) target[at++] = bytes[i] as number;
}

function listBytes(headers: OutgoingHeaders): number {
  let sizeBytes = 0;
  for (const text of headers.fields) sizeBytes += text.length + 16;
  return sizeBytes;
}
