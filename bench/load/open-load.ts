// An open loop: requests come by the clock, however many are still without an answer, as from many
// clients that know nothing of each other. That is what overload is: a closed loop (generator.ts)
// slows down with its server.
//
// Frames are made by hand as in connection.ts. Each connection keeps to the server's flow control,
// and what it may not send yet waits here, with the time at which it was due: latency counts from
// then. Each millisecond one part of the connections sends what has become due since its last turn,
// since a system call costs more than ten requests.

import net from 'node:net';
import { performance } from 'node:perf_hooks';
import {
  DEFAULT_WINDOW_BYTES,
  FRAME_HEADER_BYTES,
  FrameCutter,
  FrameFlag,
  type FrameSink,
  FrameType,
  readU32,
  writeFrameHeader,
  writeU32,
} from '../../src/wire/http2/frames.js';
import { HpackDecoder } from '../../src/wire/http2/hpack.js';
import { type RequestShape, firstRequest, laterRequest, preface } from './connection.js';

const READ_BUFFER = Buffer.alloc(262_144);
const PREFIX_BYTES = 5;
/** Connections send in turns of so many milliseconds. */
const TURN_MS = 10;
const CREDIT_BYTES = 2 ** 29;
const GONE = -1;

export interface OpenTally {
  /** `code` is gRPC's. */
  answered(code: number, tookMs: number): void;
  /** Receives the request message of each call that succeeded. */
  readonly acknowledged?: ((message: Uint8Array) => void) | undefined;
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

class OpenConnection implements FrameSink {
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

  constructor(port: number, shape: RequestShape, tally: OpenTally) {
    this.shape = shape;
    this.tally = tally;
    const { bytes, dataAt } = laterRequest(shape);
    this.template = bytes;
    this.dataAt = dataAt;
    this.dataBytes = PREFIX_BYTES + shape.message.length;
    this.socket = net.connect({
      port,
      host: '127.0.0.1',
      noDelay: true,
      onread: { buffer: READ_BUFFER, callback: (count) => this.onRead(count) },
    });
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

  private onRead(count: number): boolean {
    this.cutter.receive(READ_BUFFER.subarray(0, count));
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
    } else if (type === FrameType.rstStream || type === FrameType.goAway) {
      this.lose(
        `frame of type ${type}: ${Buffer.from(bytes.subarray(start, end)).toString('latin1')}`,
      );
    }
    return !this.isClosed;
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

export interface OpenShape {
  readonly connections: number;
  readonly perSecond: number;
  readonly request: RequestShape;
  readonly tally: OpenTally;
}

export class OpenLoad {
  private readonly connections: OpenConnection[] = [];
  private readonly timer: NodeJS.Timeout;
  private lastMs = performance.now();
  private owed = 0;
  private turn = 0;
  /** May be changed at any time. */
  perSecond: number;

  constructor(port: number, { connections, perSecond, request, tally }: OpenShape) {
    this.perSecond = perSecond;
    for (let i = 0; i < connections; i++) {
      this.connections.push(new OpenConnection(port, request, tally));
    }
    this.timer = setInterval(() => this.tick(), 1);
  }

  get open(): number {
    return this.connections.reduce((sum, one) => sum + one.open, 0);
  }

  sendOne(): void {
    this.connections[0]?.add(1, performance.now());
  }

  close(): void {
    clearInterval(this.timer);
    for (const one of this.connections) one.close();
  }

  private tick(): void {
    const nowMs = performance.now();
    this.owed += ((nowMs - this.lastMs) * this.perSecond) / 1000;
    this.lastMs = nowMs;
    const senders = Math.ceil(this.connections.length / TURN_MS);
    const each = Math.floor(this.owed / senders);
    if (each === 0) return;
    this.owed -= each * senders;
    for (let i = 0; i < senders; i++) {
      this.connections[this.turn++ % this.connections.length]?.add(each, nowMs);
    }
  }
}
