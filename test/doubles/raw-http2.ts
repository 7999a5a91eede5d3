// An HTTP/2 client that sends exactly the frames it is told to, right or wrong, and notes the
// frames that come back. For tests of servers.

import { concatBytes, fromLatin1, latin1 } from '../../src/base/bytes.js';
import type { Connection, ConnectionEvents, NetworkError } from '../../src/host/host.js';
import {
  CLIENT_PREFACE,
  FrameCutter,
  type FrameSink,
  FrameType,
  readU32,
  writeFrameHeader,
  writeU32,
} from '../../src/wire/http2/frames.js';
import { HpackDecoder, HpackEncoder } from '../../src/wire/http2/hpack.js';

export interface SeenFrame {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: Uint8Array;
  /** Of HEADERS frames. */
  readonly fields: readonly string[];
}

const TYPE_NAMES = [
  'DATA',
  'HEADERS',
  'PRIORITY',
  'RST_STREAM',
  'SETTINGS',
  'PUSH_PROMISE',
  'PING',
  'GOAWAY',
  'WINDOW_UPDATE',
  'CONTINUATION',
];

export class RawHttp2 implements ConnectionEvents, FrameSink {
  readonly connection: Connection;
  readonly frames: SeenFrame[] = [];
  ended = false;
  closed = false;
  private readonly cutter = new FrameCutter(this);
  private readonly decoder = new HpackDecoder({ listBytesMax: 1_000_000 });
  private readonly encoder = new HpackEncoder();

  constructor(connection: Connection) {
    this.connection = connection;
    connection.start(this);
  }

  /** Preface and empty SETTINGS. */
  open(settings: readonly number[] = []): this {
    return this.bytes(fromLatin1(CLIENT_PREFACE)).settings(settings);
  }

  bytes(bytes: Uint8Array): this {
    this.connection.write([bytes]);
    return this;
  }

  frame(type: number, flags: number, streamId: number, payload: Uint8Array | string = ''): this {
    const body = typeof payload === 'string' ? fromLatin1(payload) : payload;
    const bytes = new Uint8Array(9 + body.length);
    writeFrameHeader(bytes, 0, body.length, type, flags, streamId);
    bytes.set(body, 9);
    return this.bytes(bytes);
  }

  settings(values: readonly number[]): this {
    const payload = new Uint8Array(values.length * 3);
    for (let i = 0; i < values.length; i += 2) {
      payload[3 * i + 1] = values[i] ?? 0;
      writeU32(payload, 3 * i + 2, values[i + 1] ?? 0);
    }
    return this.frame(FrameType.settings, 0, 0, payload);
  }

  block(fields: readonly string[]): Uint8Array {
    return this.encoder.encode({ fields, isShared: false }).slice();
  }

  headers(streamId: number, fields: readonly string[], options: { ends?: boolean } = {}): this {
    const flags = 4 + (options.ends === true ? 1 : 0);
    return this.frame(FrameType.headers, flags, streamId, this.block(fields));
  }

  /** A gRPC request: headers, and the message if there is one. */
  call(streamId: number, path: string, message?: string, more: readonly string[] = []): this {
    this.headers(streamId, [...grpcFields(path), ...more]);
    if (message === undefined) return this;
    return this.frame(FrameType.data, 1, streamId, concatBytes([grpcMessage(message)]));
  }

  windowUpdate(streamId: number, increment: number): this {
    const payload = new Uint8Array(4);
    writeU32(payload, 0, increment);
    return this.frame(FrameType.windowUpdate, 0, streamId, payload);
  }

  reset(streamId: number, code: number): this {
    const payload = new Uint8Array(4);
    writeU32(payload, 0, code);
    return this.frame(FrameType.rstStream, 0, streamId, payload);
  }

  // ---------------------------------------------------------------------------- what came back

  /** Frames of a stream, one line each. */
  lines(streamId: number): string[] {
    return this.frames.filter((each) => each.streamId === streamId).map(describe);
  }

  of(type: number): SeenFrame[] {
    return this.frames.filter((each) => each.type === type);
  }

  /** Bytes of all DATA frames of a stream. */
  dataOf(streamId: number): Uint8Array {
    const data = this.of(FrameType.data).filter((each) => each.streamId === streamId);
    return concatBytes(data.map((each) => each.payload));
  }

  /** Last value of a header or trailer on a stream. */
  field(streamId: number, name: string): string | undefined {
    let value: string | undefined;
    for (const frame of this.of(FrameType.headers)) {
      const at = frame.streamId === streamId ? frame.fields.indexOf(name) : -1;
      if (at >= 0) value = frame.fields[at + 1];
    }
    return value;
  }

  goAway(): { code: number; debug: string; lastStreamId: number } | undefined {
    const payload = this.of(FrameType.goAway).at(-1)?.payload;
    if (payload === undefined) return undefined;
    return {
      lastStreamId: readU32(payload, 0),
      code: readU32(payload, 4),
      debug: latin1(payload, 8),
    };
  }

  resetCode(streamId: number): number | undefined {
    const frame = this.of(FrameType.rstStream).find((each) => each.streamId === streamId);
    return frame === undefined ? undefined : readU32(frame.payload, 0);
  }

  onFrame(
    type: number,
    flags: number,
    streamId: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    const payload = bytes.slice(start, end);
    const isHeaders = type === FrameType.headers;
    const fields = isHeaders ? this.decoder.decode(payload, 0, payload.length).fields : [];
    this.frames.push({ type, flags, streamId, payload, fields });
    return true;
  }

  onOversizedFrame(): void {
    throw new Error('the server sent a frame that is too long');
  }

  onData(bytes: Uint8Array): void {
    this.cutter.receive(bytes);
  }

  onEnd(): void {
    this.ended = true;
    this.connection.end();
  }

  onDrain(): void {}

  onClose(_error: NetworkError | undefined): void {
    this.closed = true;
  }
}

export function grpcFields(path: string): string[] {
  return [
    ':method',
    'POST',
    ':scheme',
    'http',
    ':path',
    path,
    ':authority',
    'test',
    'content-type',
    'application/grpc',
    'te',
    'trailers',
  ];
}

/** The same without some of them. */
export function grpcFieldsWithout(path: string, ...names: string[]): string[] {
  const fields = grpcFields(path);
  return fields.filter((_each, at) => !names.includes(fields[at - (at % 2)] ?? ''));
}

export function grpcMessage(message: string, flag = 0): Uint8Array {
  const bytes = new Uint8Array(5 + message.length);
  bytes[0] = flag;
  writeU32(bytes, 1, message.length);
  bytes.set(fromLatin1(message), 5);
  return bytes;
}

/** `HEADERS end :status=200 …`, `DATA 12`, `RST_STREAM 8` */
export function describe(frame: SeenFrame): string {
  const words = [TYPE_NAMES[frame.type] ?? String(frame.type)];
  const mayEnd = frame.type === FrameType.data || frame.type === FrameType.headers;
  if (mayEnd && (frame.flags & 1) !== 0) words.push('end');
  for (let i = 0; i < frame.fields.length; i += 2) {
    words.push(`${frame.fields[i]}=${frame.fields[i + 1]}`);
  }
  if (frame.type === FrameType.data) words.push(latin1(frame.payload));
  if (frame.type === FrameType.rstStream) words.push(String(readU32(frame.payload, 0)));
  return words.join(' ');
}
