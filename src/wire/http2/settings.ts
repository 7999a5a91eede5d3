// SETTINGS of the other side: checked as a whole, then taken over.
// Source: RFC 9113 §6.5.

import { HTTP2_WINDOW_BYTES_END } from '../../base/limits.js';
import {
  DEFAULT_FRAME_BYTES_MAX,
  ErrorCode,
  FRAME_BYTES_LIMIT,
  FrameFlag,
  readU32,
  SETTING_BYTES,
  SettingId,
} from './frames.js';
import type { StreamSender } from './sending.js';
import type { Http2Stream } from './streams.js';

export interface PeerSettings {
  /** What a new stream of the peer takes before it gives more credit. */
  windowBytes: number;
  /** Streams that we may have open. */
  streamsMax: number;
}

/** The error that a SETTINGS frame is; noError: it is fine. */
export function settingsProblem(
  flags: number,
  streamId: number,
  bytes: Uint8Array,
  start: number,
  end: number,
): number {
  if (streamId !== 0) return ErrorCode.protocolError;
  const isAck = (flags & FrameFlag.ack) !== 0;
  if ((end - start) % SETTING_BYTES !== 0 || (isAck && end > start))
    return ErrorCode.frameSizeError;
  for (let at = start; at < end; at += SETTING_BYTES) {
    const problem = valueProblem(readU16(bytes, at), readU32(bytes, at + 2));
    if (problem !== ErrorCode.noError) return problem;
  }
  return ErrorCode.noError;
}

function valueProblem(id: number, value: number): number {
  if (id === SettingId.enablePush && value > 1) return ErrorCode.protocolError;
  if (id === SettingId.initialWindowSize && value >= HTTP2_WINDOW_BYTES_END) {
    return ErrorCode.flowControlError;
  }
  const isFrameSize = id === SettingId.maxFrameSize;
  if (isFrameSize && (value < DEFAULT_FRAME_BYTES_MAX || value > FRAME_BYTES_LIMIT)) {
    return ErrorCode.protocolError;
  }
  return ErrorCode.noError;
}

export function applySettings(
  peer: PeerSettings,
  sender: StreamSender,
  bytes: Uint8Array,
  start: number,
  end: number,
): void {
  for (let at = start; at < end; at += SETTING_BYTES) {
    const id = readU16(bytes, at);
    const value = readU32(bytes, at + 2);
    if (id === SettingId.headerTableSize) sender.encoder.setPeerTableBytes(value);
    else if (id === SettingId.initialWindowSize) peer.windowBytes = value;
    else if (id === SettingId.maxConcurrentStreams) peer.streamsMax = value;
    else if (id === SettingId.maxHeaderListSize) sender.headerListBytesMax = value;
  }
}

/**
 * A new initial window moves those of all open streams (RFC 9113 §6.9.2). False: one of them gets
 * too large.
 */
export function moveWindows(streams: readonly Http2Stream[], difference: number): boolean {
  for (const stream of streams) {
    stream.sendWindow += difference;
    if (stream.sendWindow >= HTTP2_WINDOW_BYTES_END) return false;
    stream.wakeIfQueued();
  }
  return true;
}

function readU16(bytes: Uint8Array, at: number): number {
  return ((bytes[at] as number) << 8) | (bytes[at + 1] as number);
}
