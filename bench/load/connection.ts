// One client connection of the load generators: gRPC over HTTP/2 with frames made by hand.
//
// Every request of a row is the same few bytes except for its stream number and its key, so a request
// costs a copy and two patches. That keeps a generator at about a microsecond a request. Requests that
// the server's flow control does not admit yet wait here, and their latency counts from when they were due.

import net from 'node:net';
import { performance } from 'node:perf_hooks';
import { connect as connectTls } from 'node:tls';
import {
  CLIENT_PREFACE,
  DEFAULT_WINDOW_BYTES,
  FRAME_HEADER_BYTES,
  FrameCutter,
  FrameFlag,
  type FrameSink,
  FrameType,
  readU32,
  SettingId,
  writeFrameHeader,
  writeU32,
} from '../../src/wire/http2/frames.js';
import { HpackDecoder } from '../../src/wire/http2/hpack.js';

export interface RequestShape {
  readonly path: string;
  readonly message: Uint8Array;
  /** A simple authentication token. */
  readonly token?: string;
  readonly timeoutMs?: number;
  /** Writes this request's key into the message, which starts at `at`; undefined: all are equal. */
  readonly vary?: (target: Uint8Array, at: number) => void;
}

const WINDOW_BYTES = 2 ** 31 - 1;
/** Credit of the connection is given back in pieces of this size. */
const CREDIT_BYTES = 2 ** 29;
const PREFIX_BYTES = 5;
/** All sockets read into one buffer: it is looked at before the next read. */
const READ_BUFFER = Buffer.alloc(262_144);
const GONE = -1;

export interface OpenTally {
  /** `code` is gRPC's. */
  answered(code: number, tookMs: number): void;
  /** Receives the request message of each call that succeeded. */
  readonly acknowledged?: ((message: Uint8Array) => void) | undefined;
  /** How many requests to send after a read that had `answeredCount` responses; by default none. */
  refill?(answeredCount: number): number;
  lost(reason: string): void;
}

/** Start times of requests, the oldest first; grows to the next power of two. */
class TimesRing {
  private times = new Float64Array(1024);
  /** Numbers of the first one kept and of the next one. */
  first = 0;
  end = 0;

  push(timeMs: number): void {
    if (this.end - this.first === this.times.length) this.grow();
    this.times[this.end++ & (this.times.length - 1)] = timeMs;
  }

  at(number: number): number {
    return this.times[number & (this.times.length - 1)] as number;
  }

  /** Answers come in any order. */
  forget(number: number): void {
    this.times[number & (this.times.length - 1)] = GONE;
    while (this.first < this.end && this.at(this.first) === GONE) this.first++;
  }

  private grow(): void {
    const wider = new Float64Array(2 * this.times.length);
    for (let i = this.first; i < this.end; i++) wider[i & (wider.length - 1)] = this.at(i);
    this.times = wider;
  }
}

export class LoadConnection implements FrameSink {
  private readonly shape: RequestShape;
  private readonly tally: OpenTally;
  private readonly socket: net.Socket;
  private readonly cutter = new FrameCutter(this);
  private readonly decoder = new HpackDecoder({ listBytesMax: 65_536 });
  private readonly template: Uint8Array;
  private readonly dataAt: number;
  private readonly dataBytes: number;
  /** When each request was due; request n is stream 2n+1. Those from `sent` on still wait. */
  private readonly due = new TimesRing();
  /** In-flight request messages by stream ID; kept only for `tally.acknowledged`. */
  private readonly messages = new Map<number, Uint8Array>();
  private sent = 0;
  private answers = 0;
  private windowBytes = DEFAULT_WINDOW_BYTES;
  private consumedBytes = 0;
  private isClosed = false;

  constructor(port: number, shape: RequestShape, tally: OpenTally, isSecure = false) {
    this.shape = shape;
    this.tally = tally;
    const { bytes, dataAt } = laterRequest(shape);
    this.template = bytes;
    this.dataAt = dataAt;
    this.dataBytes = PREFIX_BYTES + shape.message.length;
    const host = '127.0.0.1';
    const callback = (count: number): boolean => this.onRead(READ_BUFFER.subarray(0, count));
    this.socket = isSecure
      ? connectTls({ port, host, rejectUnauthorized: false, ALPNProtocols: ['h2'] })
      : net.connect({ port, host, onread: { buffer: READ_BUFFER, callback } });
    this.socket.setNoDelay(true);
    if (isSecure) this.socket.on('data', (bytes: Buffer) => this.onRead(bytes));
    this.socket.on('error', (error) => this.lose(error.message));
    this.socket.on('close', () => this.lose('closed by the server'));
    this.socket.write(preface());
  }

  /** Requests without an answer, those that wait here among them. */
  get open(): number {
    return this.due.end - this.answers;
  }

  /** So many more requests are due now. */
  add(count: number, nowMs: number): void {
    for (let i = 0; i < count; i++) this.due.push(nowMs);
    this.sendOn();
  }

  close(): void {
    this.isClosed = true;
    this.socket.destroy();
  }

  private sendOn(): void {
    const waiting = this.due.end - this.sent;
    const count = Math.min(waiting, Math.floor(this.windowBytes / this.dataBytes));
    if (count <= 0 || this.isClosed) return;
    this.windowBytes -= count * this.dataBytes;
    let left = count;
    if (this.sent === 0) {
      this.socket.write(this.firstFrames());
      left--;
    }
    const size = this.template.length;
    const bytes = Buffer.allocUnsafe(left * size);
    for (let at = 0; at < bytes.length; at += size) {
      bytes.set(this.template, at);
      this.patch(bytes, at, this.dataAt);
    }
    if (left > 0) this.socket.write(bytes);
  }

  private firstFrames(): Uint8Array {
    const { bytes, dataAt } = firstRequest(this.shape);
    this.patch(bytes, 0, dataAt);
    return bytes;
  }

  private patch(bytes: Uint8Array, at: number, dataAt: number): void {
    const streamId = 2 * this.sent++ + 1;
    writeU32(bytes, at + 5, streamId);
    writeU32(bytes, at + dataAt + 5, streamId);
    const start = at + dataAt + FRAME_HEADER_BYTES + PREFIX_BYTES;
    this.shape.vary?.(bytes, start);
    if (this.tally.acknowledged === undefined) return;
    this.messages.set(streamId, bytes.subarray(start, start + this.shape.message.length));
  }

  private onRead(bytes: Uint8Array): boolean {
    const nowMs = performance.now();
    const before = this.answers;
    this.cutter.receive(bytes);
    if (this.tally.refill !== undefined) this.add(this.tally.refill(this.answers - before), nowMs);
    return true;
  }

  onFrame(
    type: number,
    flags: number,
    streamId: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    if (type === FrameType.data) this.consumed(end - start);
    else if (type === FrameType.headers) this.onHeaders(flags, streamId, bytes, start, end);
    else if (type === FrameType.windowUpdate && streamId === 0) {
      this.windowBytes += readU32(bytes, start);
      this.sendOn();
    } else if (type === FrameType.settings && (flags & FrameFlag.ack) === 0) {
      this.control(FrameType.settings, FrameFlag.ack, new Uint8Array(0));
    } else if (type === FrameType.ping && (flags & FrameFlag.ack) === 0) {
      this.control(FrameType.ping, FrameFlag.ack, bytes.slice(start, end));
    } else if (
      type === FrameType.goAway ||
      (type === FrameType.rstStream && this.isOpen(streamId))
    ) {
      this.lose(
        `frame of type ${type}: ${Buffer.from(bytes.subarray(start, end)).toString('latin1')}`,
      );
    }
    return !this.isClosed;
  }

  /** Go's server may reset a stream that it has answered, if it was quicker than its own reader. */
  private isOpen(streamId: number): boolean {
    const number = (streamId - 1) / 2;
    return number >= this.due.first && this.due.at(number) !== GONE;
  }

  onOversizedFrame(): void {
    this.lose('frame too large');
  }

  private onHeaders(
    flags: number,
    streamId: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const headers = this.decoder.decode(bytes, start, end);
    if ((flags & FrameFlag.endStream) === 0) return;
    headers.memo ??= Number(headers.get('grpc-status') ?? -1);
    const number = (streamId - 1) / 2;
    this.answers++;
    this.tally.answered(headers.memo as number, performance.now() - this.due.at(number));
    this.due.forget(number);
    const message = this.messages.get(streamId);
    if (message === undefined) return;
    this.messages.delete(streamId);
    if (headers.memo === 0) this.tally.acknowledged?.(message);
  }

  private consumed(sizeBytes: number): void {
    this.consumedBytes += sizeBytes;
    if (this.consumedBytes < CREDIT_BYTES) return;
    const credit = new Uint8Array(4);
    writeU32(credit, 0, this.consumedBytes);
    this.consumedBytes = 0;
    this.control(FrameType.windowUpdate, 0, credit);
  }

  private control(type: number, flags: number, payload: Uint8Array): void {
    const frame = new Uint8Array(FRAME_HEADER_BYTES + payload.length);
    frame.set(payload, writeFrameHeader(frame, 0, payload.length, type, flags, 0));
    this.socket.write(frame);
  }

  private lose(reason: string): void {
    if (this.isClosed) return;
    this.close();
    this.tally.lost(reason);
  }
}

/** Frames of one request, on stream 0, and where its DATA frame begins. */
interface RequestFrames {
  readonly bytes: Uint8Array;
  readonly dataAt: number;
}

/** The first request names its headers; they are table entries from then on. */
export function firstRequest(shape: RequestShape): RequestFrames {
  const block = [0x83, 0x86, 0x44, ...field(shape.path), 0x41, ...field('bench')];
  block.push(0x5f, ...field('application/grpc'), 0x40, ...field('te'), ...field('trailers'));
  for (const [name, value] of extraHeaders(shape))
    block.push(0x40, ...field(name), ...field(value));
  return requestFrames(block, shape.message);
}

function laterRequest(shape: RequestShape): RequestFrames {
  const extra = extraHeaders(shape).map((_, i) => 0xc2 + i);
  return requestFrames([0x83, 0x86, ...extra.reverse(), 0xc1, 0xc0, 0xbf, 0xbe], shape.message);
}

function extraHeaders({ token, timeoutMs }: RequestShape): (readonly [string, string])[] {
  const headers: (readonly [string, string])[] = [];
  if (token !== undefined) headers.push(['token', token]);
  if (timeoutMs !== undefined) headers.push(['grpc-timeout', `${timeoutMs}m`]);
  return headers;
}

/** A short string of HPACK, without Huffman coding. */
function field(text: string): number[] {
  return [text.length, ...Buffer.from(text, 'latin1')];
}

function requestFrames(block: readonly number[], message: Uint8Array): RequestFrames {
  const dataBytes = PREFIX_BYTES + message.length;
  const dataAt = FRAME_HEADER_BYTES + block.length;
  const frames = new Uint8Array(2 * FRAME_HEADER_BYTES + block.length + dataBytes);
  let at = writeFrameHeader(frames, 0, block.length, FrameType.headers, FrameFlag.endHeaders, 0);
  frames.set(block, at);
  at += block.length;
  at = writeFrameHeader(frames, at, dataBytes, FrameType.data, FrameFlag.endStream, 0);
  writeU32(frames, at + 1, message.length);
  frames.set(message, at + PREFIX_BYTES);
  return { bytes: frames, dataAt };
}

/** Preface, SETTINGS with the widest window, and the same for the connection. */
export function preface(): Buffer {
  const bytes = Buffer.alloc(CLIENT_PREFACE.length + FRAME_HEADER_BYTES + 6 + 13);
  let at = bytes.write(CLIENT_PREFACE, 'latin1');
  at = writeFrameHeader(bytes, at, 6, FrameType.settings, 0, 0);
  bytes.writeUInt16BE(SettingId.initialWindowSize, at);
  writeU32(bytes, at + 2, WINDOW_BYTES);
  at = writeFrameHeader(bytes, at + 6, 4, FrameType.windowUpdate, 0, 0);
  writeU32(bytes, at, WINDOW_BYTES - 65_535);
  return bytes;
}
