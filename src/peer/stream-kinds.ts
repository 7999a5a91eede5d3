// The two streams between members: appends go through one, everything else through the other, so
// that heartbeats and votes do not wait behind a megabyte of entries.

import type { Arena } from '../base/arena.js';
import type { MemberId } from '../base/units.js';
import type { Message } from '../wire/gen/raftpb.js';
import {
  APPEND_HEARTBEAT,
  AppendEncoder,
  AppendFrames,
  type EntriesFrames,
  type Frame,
  messageFrame,
} from './append-frames.js';
import { MESSAGE_HEARTBEAT, MessageFrames } from './message-frames.js';

export interface FrameReader {
  /** What is complete now; the bytes are copied. */
  receive(bytes: Uint8Array): readonly Message[];
  /** Why the stream cannot be read on. */
  readonly complaint: string | undefined;
}

/** What the encoders of all streams of a member share. */
export interface FrameMemory {
  readonly arena: Arena;
  readonly entries: EntriesFrames;
}

export interface StreamKind {
  /** In the path of the request that opens it. */
  readonly name: 'message' | 'msgapp';
  /** In log lines. */
  readonly title: string;
  readonly heartbeat: Uint8Array;
  /** A new one for each connection. */
  readonly encoder: (memory: FrameMemory) => (message: Message) => Frame;
  readonly reader: (ends: { readonly from: MemberId; readonly to: MemberId }) => FrameReader;
}

export const MESSAGE_STREAM: StreamKind = {
  name: 'message',
  title: 'stream Message',
  heartbeat: MESSAGE_HEARTBEAT,
  encoder:
    ({ arena }) =>
    (message) =>
      messageFrame(message, arena),
  reader: () => new MessageFrames(),
};

export const APPEND_STREAM: StreamKind = {
  name: 'msgapp',
  title: 'stream MsgApp v2',
  heartbeat: APPEND_HEARTBEAT,
  encoder: ({ entries }) => {
    const encoder = new AppendEncoder(entries);
    return (message) => encoder.encode(message);
  },
  reader: (ends) => new AppendFrames(ends),
};
