// HTTP/2 byte by byte on a plain socket, for frames that no library would send.
//
// Outgoing header blocks are literals without index and without Huffman, which need no table.
// Incoming frames are cut and kept; header blocks are not decoded (node:http2 does that where the
// words of an answer matter). Waiting is always for a condition, with a deadline that fails.

import net from 'node:net';

export const FrameType = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const END_STREAM = 1;
export const ACK = 1;
export const END_HEADERS = 4;
export const PADDED = 8;
export const PRIORITY = 32;

export const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');
const FRAME_HEADER_BYTES = 9;
const WAIT_MS = 15_000;

export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: Buffer;
}

export function frame(
  type: number,
  flags: number,
  streamId: number,
  payload: Uint8Array | string = '',
): Buffer {
  const body = typeof payload === 'string' ? Buffer.from(payload, 'latin1') : payload;
  const bytes = Buffer.alloc(FRAME_HEADER_BYTES + body.length);
  bytes.writeUIntBE(body.length, 0, 3);
  bytes[3] = type;
  bytes[4] = flags;
  bytes.writeUInt32BE(streamId, 5);
  bytes.set(body, FRAME_HEADER_BYTES);
  return bytes;
}

export function u32(...values: number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  values.forEach((value, i) => bytes.writeUInt32BE(value, 4 * i));
  return bytes;
}

/** A SETTINGS frame of pairs: identifier, value, … */
export function settings(...pairs: number[]): Buffer {
  const payload = Buffer.alloc(3 * pairs.length);
  for (let i = 0; i < pairs.length; i += 2) {
    payload.writeUInt16BE(pairs[i] ?? 0, 3 * i);
    payload.writeUInt32BE(pairs[i + 1] ?? 0, 3 * i + 2);
  }
  return frame(FrameType.settings, 0, 0, payload);
}

/** Preface and empty SETTINGS: what a client begins with. */
export const HELLO = Buffer.concat([PREFACE, settings()]);

export type Field = readonly [name: string, value: string];

export const REQUEST: readonly Field[] = [
  [':method', 'POST'],
  [':scheme', 'http'],
  [':path', '/etcdserverpb.KV/Range'],
  [':authority', 'localhost'],
  ['content-type', 'application/grpc'],
  ['te', 'trailers'],
];

/** HPACK: literals without indexing; names and values are latin1. */
export function headerBlock(fields: readonly Field[]): Buffer {
  const parts: Buffer[] = [];
  for (const [name, value] of fields) {
    parts.push(Buffer.from([0]), hpackText(name), hpackText(value));
  }
  return Buffer.concat(parts);
}

function hpackText(text: string): Buffer {
  const bytes = Buffer.from(text, 'latin1');
  const length: number[] = [];
  if (bytes.length < 127) length.push(bytes.length);
  else {
    length.push(127);
    let rest = bytes.length - 127;
    for (; rest >= 128; rest = Math.floor(rest / 128)) length.push((rest % 128) | 128);
    length.push(rest);
  }
  return Buffer.concat([Buffer.from(length), bytes]);
}

/** HEADERS of a request that goes on with DATA, or ends here. */
export function requestHeaders(
  streamId: number,
  options: { readonly fields?: readonly Field[]; readonly ends?: boolean } = {},
): Buffer {
  const flags = END_HEADERS | (options.ends === true ? END_STREAM : 0);
  return frame(FrameType.headers, flags, streamId, headerBlock(options.fields ?? REQUEST));
}

export class RawConnection {
  readonly frames: Frame[] = [];
  receivedBytes = 0;
  isClosed = false;
  private readonly socket: net.Socket;
  private rest: Buffer = Buffer.alloc(0);
  private waiting: (() => void)[] = [];

  private constructor(socket: net.Socket) {
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => this.take(chunk));
    socket.on('error', () => undefined);
    // Half-open is the server's test, not ours: its end is the end.
    socket.on('close', () => {
      this.isClosed = true;
      this.wake();
    });
  }

  static open(port: number): Promise<RawConnection> {
    return new Promise((resolve, reject) => {
      const socket = net.connect({ host: '127.0.0.1', port });
      socket.once('error', reject);
      socket.once('connect', () => resolve(new RawConnection(socket)));
    });
  }

  /**
   * Resolves when the bytes have left, or the connection is closed, and what has arrived meanwhile
   * was read: a flood that never reads would not hear that it is told off.
   */
  send(...chunks: Uint8Array[]): Promise<void> {
    return new Promise((resolve) => {
      if (this.isClosed || this.socket.destroyed) return resolve();
      this.socket.write(Buffer.concat(chunks), () => setImmediate(resolve));
    });
  }

  /** Closes our side only. */
  half(): void {
    this.socket.end();
  }

  close(): void {
    this.socket.destroy();
  }

  /** Nothing is read any more: the server's output stays with it. */
  stopReading(): void {
    this.socket.pause();
  }

  of(type: number): Frame[] {
    return this.frames.filter((one) => one.type === type);
  }

  /** Error code of the GOAWAY that came; undefined: none did. */
  get goAwayCode(): number | undefined {
    return this.of(FrameType.goAway).at(-1)?.payload.readUInt32BE(4);
  }

  get goAwayWords(): string {
    return this.of(FrameType.goAway).at(-1)?.payload.subarray(8).toString('latin1') ?? '';
  }

  /** Error code of the RST_STREAM of this stream; undefined: none came. */
  resetCode(streamId: number): number | undefined {
    const found = this.of(FrameType.reset).find((one) => one.streamId === streamId);
    return found?.payload.readUInt32BE(0);
  }

  async until(condition: () => boolean, words: string): Promise<void> {
    const deadlineMs = Date.now() + WAIT_MS;
    while (!condition()) {
      const leftMs = deadlineMs - Date.now();
      if (leftMs <= 0) throw new Error(`${words}: not in ${WAIT_MS} ms; saw ${this.summary()}`);
      if (this.isClosed) throw new Error(`${words}: closed before; saw ${this.summary()}`);
      await this.something(leftMs);
    }
  }

  async untilClosed(words: string): Promise<void> {
    const deadlineMs = Date.now() + WAIT_MS;
    while (!this.isClosed) {
      const leftMs = deadlineMs - Date.now();
      if (leftMs <= 0) throw new Error(`${words}: open after ${WAIT_MS} ms; ${this.summary()}`);
      await this.something(leftMs);
    }
  }

  summary(): string {
    return this.frames.map((one) => `${one.type}/${one.streamId}`).join(' ');
  }

  private something(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, timeoutMs);
      this.waiting.push(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  private wake(): void {
    const waiting = this.waiting;
    this.waiting = [];
    for (const run of waiting) run();
  }

  private take(chunk: Buffer): void {
    this.receivedBytes += chunk.length;
    this.rest = this.rest.length === 0 ? chunk : Buffer.concat([this.rest, chunk]);
    for (;;) {
      if (this.rest.length < FRAME_HEADER_BYTES) break;
      const end = FRAME_HEADER_BYTES + this.rest.readUIntBE(0, 3);
      if (this.rest.length < end) break;
      this.frames.push({
        type: this.rest[3] ?? 0,
        flags: this.rest[4] ?? 0,
        streamId: this.rest.readUInt32BE(5) & 0x7fff_ffff,
        payload: Buffer.from(this.rest.subarray(FRAME_HEADER_BYTES, end)),
      });
      this.rest = this.rest.subarray(end);
    }
    this.wake();
  }
}
