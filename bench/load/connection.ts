// One client connection of the load generator: gRPC over HTTP/2 with frames made by hand.
//
// Every request of a row is the same few bytes but for its stream number and its key, so a request
// costs a copy and two patches, and an answer a look at its frames. All answers of a read are
// followed by one write. That keeps the generator at about a microsecond a request: what is
// measured is the server.
//
// The server's receive windows are not counted: at most `streams` small requests are open, and both
// servers give credit back before half of their 64 KiB is used.

import net from 'node:net';
import { performance } from 'node:perf_hooks';
import { connect as connectTls } from 'node:tls';
import {
  CLIENT_PREFACE,
  FRAME_HEADER_BYTES,
  FrameCutter,
  FrameFlag,
  type FrameSink,
  FrameType,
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
  /** Writes this request's key into the message, which starts at `at`; undefined: all are equal. */
  readonly vary?: (target: Uint8Array, at: number) => void;
}

export interface Tally {
  /** An answer with status OK; `sinceMs` is when its request was written. */
  answered(sinceMs: number, nowMs: number): void;
  /** Whether one more request shall follow. */
  goesOn(): boolean;
  failed(reason: string): void;
}

const WINDOW_BYTES = 2 ** 31 - 1;
/** Credit of the connection is given back in pieces of this size. */
const CREDIT_BYTES = 2 ** 29;
const PREFIX_BYTES = 5;
/** All sockets read into one buffer: it is looked at before the next read. */
const READ_BUFFER = Buffer.alloc(262_144);

export class LoadConnection implements FrameSink {
  private readonly shape: RequestShape;
  private readonly tally: Tally;
  private readonly socket: net.Socket;
  private readonly cutter = new FrameCutter(this);
  private readonly decoder = new HpackDecoder({ listBytesMax: 65_536 });
  private readonly template: Uint8Array;
  private readonly dataAt: number;
  /** Stream number and start of each open request. */
  private readonly openIds: Float64Array;
  private readonly startsMs: Float64Array;
  private nextId = 1;
  private finished = 0;
  private consumedBytes = 0;
  private isClosed = false;

  constructor(port: number, streams: number, shape: RequestShape, tally: Tally, isSecure: boolean) {
    this.shape = shape;
    this.tally = tally;
    this.openIds = new Float64Array(streams);
    this.startsMs = new Float64Array(streams);
    const { bytes, dataAt } = laterRequest(shape);
    this.template = bytes;
    this.dataAt = dataAt;
    this.socket = isSecure ? this.connectSecurely(port) : this.connect(port);
    this.socket.on('error', (error) => this.lost(error.message));
    this.socket.on('close', () => this.lost('closed by the server'));
  }

  private connect(port: number): net.Socket {
    return net.connect({
      port,
      host: '127.0.0.1',
      noDelay: true,
      onread: {
        buffer: READ_BUFFER,
        callback: (count) => this.onRead(READ_BUFFER.subarray(0, count)),
      },
    });
  }

  private connectSecurely(port: number): net.Socket {
    const options = { port, host: '127.0.0.1', rejectUnauthorized: false, ALPNProtocols: ['h2'] };
    const socket = connectTls(options);
    socket.setNoDelay(true);
    socket.on('data', (bytes: Buffer) => this.onRead(bytes));
    return socket;
  }

  /** Sends the preface and the first requests; the socket may still be connecting. */
  start(): void {
    this.socket.write(preface());
    const nowMs = performance.now();
    this.writeFirst(nowMs);
    for (let slot = 1; slot < this.openIds.length; slot++) this.finished++;
    this.writeNext(nowMs, 1);
  }

  close(): void {
    this.isClosed = true;
    this.socket.destroy();
  }

  private writeFirst(nowMs: number): void {
    const { bytes, dataAt } = firstRequest(this.shape);
    this.patch(bytes, 0, dataAt);
    this.openIds[0] = this.nextId;
    this.startsMs[0] = nowMs;
    this.nextId += 2;
    this.socket.write(bytes);
  }

  private patch(bytes: Uint8Array, at: number, dataAt: number): void {
    writeU32(bytes, at + 5, this.nextId);
    writeU32(bytes, at + dataAt + 5, this.nextId);
    this.shape.vary?.(bytes, at + dataAt + FRAME_HEADER_BYTES + PREFIX_BYTES);
  }

  private onRead(bytes: Uint8Array): boolean {
    const nowMs = performance.now();
    this.cutter.receive(bytes);
    if (this.finished > 0 && !this.isClosed) this.writeNext(nowMs, 0);
    return true;
  }

  /** One write with a new request for each that was answered. */
  private writeNext(nowMs: number, fromSlot: number): void {
    const sizeBytes = this.template.length;
    const bytes = Buffer.allocUnsafe(this.finished * sizeBytes);
    let at = 0;
    for (let slot = fromSlot; slot < this.openIds.length && this.finished > 0; slot++) {
      if (this.openIds[slot] !== 0) continue;
      this.finished--;
      if (!this.tally.goesOn()) continue;
      bytes.set(this.template, at);
      this.patch(bytes, at, this.dataAt);
      this.openIds[slot] = this.nextId;
      this.startsMs[slot] = nowMs;
      this.nextId += 2;
      at += sizeBytes;
    }
    if (at > 0) this.socket.write(bytes.subarray(0, at));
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
    else if (type === FrameType.settings && (flags & FrameFlag.ack) === 0) {
      this.control(FrameType.settings, FrameFlag.ack, new Uint8Array(0));
    } else if (type === FrameType.ping && (flags & FrameFlag.ack) === 0) {
      this.control(FrameType.ping, FrameFlag.ack, bytes.slice(start, end));
    } else if (type === FrameType.goAway) this.lost('GOAWAY');
    // Go's server may reset a stream that it has answered, if it was quicker than its own reader.
    else if (type === FrameType.rstStream && this.openIds.includes(streamId)) {
      this.lost('reset without an answer');
    }
    return !this.isClosed;
  }

  onOversizedFrame(): void {
    this.lost('frame too large');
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
    // The decoder gives the same object for a repeated block.
    headers.memo ??= headers.get('grpc-status') ?? 'none';
    if (headers.memo !== '0') {
      this.lost(`answered ${headers.fields.join(' ')}`);
      return;
    }
    const slot = this.openIds.indexOf(streamId);
    this.openIds[slot] = 0;
    this.finished++;
    this.tally.answered(this.startsMs[slot] as number, performance.now());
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

  private lost(reason: string): void {
    if (this.isClosed) return;
    this.close();
    this.tally.failed(reason);
  }
}

/** Frames of one request, on stream 0, and where its DATA frame begins. */
export interface RequestFrames {
  readonly bytes: Uint8Array;
  readonly dataAt: number;
}

/** The first request names its headers; they are table entries from then on. */
export function firstRequest(shape: RequestShape): RequestFrames {
  const block = [0x83, 0x86, 0x44, ...field(shape.path), 0x41, ...field('bench')];
  block.push(0x5f, ...field('application/grpc'), 0x40, ...field('te'), ...field('trailers'));
  if (shape.token !== undefined) block.push(0x40, ...field('token'), ...field(shape.token));
  return requestFrames(block, shape.message);
}

export function laterRequest(shape: RequestShape): RequestFrames {
  const fifth = shape.token === undefined ? [] : [0xc2];
  return requestFrames([0x83, 0x86, ...fifth, 0xc1, 0xc0, 0xbf, 0xbe], shape.message);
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
