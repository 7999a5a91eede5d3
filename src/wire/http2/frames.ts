// Frames of HTTP/2: constants, the nine-byte header, and cutting a byte stream into frames.
//
//   length 24 | type 8 | flags 8 | reserved 1, stream 31 | payload
//
// The cutter hands out a frame's payload as a range of the bytes it was given; only a frame that
// arrives in pieces is put together first. So its owner must copy what it keeps.
// Source: RFC 9113 §4, §6, §7.

import { HTTP2_FRAME_BYTES_MAX } from '../../base/limits.js';

export const FrameType = {
  data: 0,
  headers: 1,
  priority: 2,
  rstStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const FrameFlag = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 } as const;

export const ErrorCode = {
  noError: 0,
  protocolError: 1,
  internalError: 2,
  flowControlError: 3,
  settingsTimeout: 4,
  streamClosed: 5,
  frameSizeError: 6,
  refusedStream: 7,
  cancel: 8,
  compressionError: 9,
  connectError: 10,
  enhanceYourCalm: 11,
  inadequateSecurity: 12,
  http11Required: 13,
} as const;

const ERROR_NAMES = [
  'NO_ERROR',
  'PROTOCOL_ERROR',
  'INTERNAL_ERROR',
  'FLOW_CONTROL_ERROR',
  'SETTINGS_TIMEOUT',
  'STREAM_CLOSED',
  'FRAME_SIZE_ERROR',
  'REFUSED_STREAM',
  'CANCEL',
  'COMPRESSION_ERROR',
  'CONNECT_ERROR',
  'ENHANCE_YOUR_CALM',
  'INADEQUATE_SECURITY',
  'HTTP_1_1_REQUIRED',
];

export function errorName(code: number): string {
  return ERROR_NAMES[code] ?? `unknown error code 0x${code.toString(16)}`;
}

export const SettingId = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
} as const;

/** Values that hold until the other side's SETTINGS say otherwise. */
export const DEFAULT_WINDOW_BYTES = 65_535;
export const DEFAULT_FRAME_BYTES_MAX = 16_384;
export const FRAME_BYTES_LIMIT = 16_777_215;
export const FRAME_HEADER_BYTES = 9;
export const SETTING_BYTES = 6;
export const PING_BYTES = 8;

/** What a client sends first (RFC 9113 §3.4). */
export const CLIENT_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

/** Writes a frame header at `at`; returns the position behind it. */
export function writeFrameHeader(
  target: Uint8Array,
  at: number,
  length: number,
  type: number,
  flags: number,
  streamId: number,
): number {
  target[at] = length >>> 16;
  target[at + 1] = length >>> 8;
  target[at + 2] = length;
  target[at + 3] = type;
  target[at + 4] = flags;
  writeU32(target, at + 5, streamId);
  return at + FRAME_HEADER_BYTES;
}

export function writeU32(target: Uint8Array, at: number, value: number): void {
  target[at] = value >>> 24;
  target[at + 1] = value >>> 16;
  target[at + 2] = value >>> 8;
  target[at + 3] = value;
}

/** Unsigned, big endian. */
export function readU32(bytes: Uint8Array, at: number): number {
  const high = ((bytes[at] as number) << 8) | (bytes[at + 1] as number);
  return high * 65_536 + (((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number));
}

export interface FrameSink {
  /** One frame; its payload is bytes [start, end), valid only during the call. False: no more. */
  onFrame(
    type: number,
    flags: number,
    streamId: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean;
  /** A frame longer than announced; nothing is cut any more. */
  onOversizedFrame(): void;
}

export class FrameCutter {
  private readonly sink: FrameSink;
  /** The beginning of a frame whose rest has not arrived. */
  private partial = new Uint8Array(1024);
  private partialBytes = 0;
  private isOver = false;

  constructor(sink: FrameSink) {
    this.sink = sink;
  }

  /** The next bytes of the stream. */
  receive(bytes: Uint8Array): void {
    // HOT: bench/micro/grpc.
    if (this.isOver) return;
    let at = this.partialBytes > 0 ? this.completePartial(bytes) : 0;
    while (!this.isOver && bytes.length - at >= FRAME_HEADER_BYTES) {
      const end = at + FRAME_HEADER_BYTES + frameLength(bytes, at);
      if (end - at > FRAME_HEADER_BYTES + HTTP2_FRAME_BYTES_MAX) return this.refuse();
      if (end > bytes.length) break;
      this.deliver(bytes, at, end);
      at = end;
    }
    if (!this.isOver && at < bytes.length) this.keep(bytes, at, bytes.length);
  }

  /** Fills up the frame that is kept; returns how many of `bytes` went into it. */
  private completePartial(bytes: Uint8Array): number {
    let at = 0;
    if (this.partialBytes < FRAME_HEADER_BYTES) {
      at = Math.min(FRAME_HEADER_BYTES - this.partialBytes, bytes.length);
      this.keep(bytes, 0, at);
      if (this.partialBytes < FRAME_HEADER_BYTES) return at;
    }
    const length = frameLength(this.partial, 0);
    if (length > HTTP2_FRAME_BYTES_MAX) {
      this.refuse();
      return at;
    }
    const missing = FRAME_HEADER_BYTES + length - this.partialBytes;
    const end = Math.min(at + missing, bytes.length);
    this.keep(bytes, at, end);
    if (this.partialBytes < FRAME_HEADER_BYTES + length) return end;
    const whole = this.partialBytes;
    this.partialBytes = 0;
    this.deliver(this.partial, 0, whole);
    return end;
  }

  private deliver(bytes: Uint8Array, at: number, end: number): void {
    const goesOn = this.sink.onFrame(
      bytes[at + 3] as number,
      bytes[at + 4] as number,
      readU32(bytes, at + 5) & 0x7fffffff,
      bytes,
      at + FRAME_HEADER_BYTES,
      end,
    );
    if (!goesOn) this.isOver = true;
  }

  private keep(bytes: Uint8Array, start: number, end: number): void {
    const needed = this.partialBytes + end - start;
    if (needed > this.partial.length) {
      const larger = new Uint8Array(FRAME_HEADER_BYTES + HTTP2_FRAME_BYTES_MAX);
      larger.set(this.partial.subarray(0, this.partialBytes));
      this.partial = larger;
    }
    this.partial.set(bytes.subarray(start, end), this.partialBytes);
    this.partialBytes = needed;
  }

  private refuse(): void {
    this.isOver = true;
    this.sink.onOversizedFrame();
  }
}

function frameLength(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) << 16) | ((bytes[at + 1] as number) << 8) | (bytes[at + 2] as number)
  );
}

/** Whether the priority fields at `at` name their own stream, which is an error (RFC 7540 §5.3.1). */
export function dependsOnItself(streamId: number, bytes: Uint8Array, at: number): boolean {
  return (readU32(bytes, at) & 0x7fffffff) === streamId;
}
