// The stream of appends ("msgapp v2"): a leader's messages, short because each continues the last.
//
//   0                                        the line is alive
//   1  count  count x (size, Entry)  commit  more entries behind the last ones, or a later commit
//   2  size  Message                         a whole message: the first one, and after each break
//
// Integers have 8 bytes, highest first. Both ends remember where the last append ended (term and
// index), from 0 on a new connection; that is what a short frame leaves out. So it is the same for
// every follower that keeps up, and is encoded once for all of them.
// Source: etcd rafthttp/msgappv2_codec.go, as seen between 3.7.3 members.

import type { Arena } from '../base/arena.js';
import { readU64BigEndian, writeU64BigEndian } from '../base/bytes.js';
import { lastOf } from '../base/last-of.js';
import { PEER_FRAME_BYTES_MAX, PEER_FRAME_ENTRIES_MAX } from '../base/limits.js';
import type { Index, MemberId, Term } from '../base/units.js';
import {
  type Entry,
  type Message,
  MessageType,
  mergeEntry,
  newEntry,
  newMessage,
  sizeEntry,
  sizeMessage,
  writeEntry,
  writeMessage,
} from '../wire/gen/raftpb.js';
import { Reader, Writer } from '../wire/protobuf.js';
import { sizeVarint, writeVarint } from '../wire/varint.js';
import { encodeMessageFrame, readMessage } from './message-frames.js';
import { BadFrame, SizedItems } from './sized-items.js';

const FrameType = { heartbeat: 0, entries: 1, message: 2 } as const;
const TYPE_BYTES = 1;
const NUMBER_BYTES = 8;
/** The tag of an entry's last field. */
const DATA_TAG = 0x22;
const ENTRIES_TAG = 0x3a;
/** From this size on, an entry's data is sent from where it is instead of being copied. */
export const REFERENCED_BYTES_MIN = 4096;

/** The bytes of a frame, in pieces. */
export type Frame = readonly Uint8Array[];

export const APPEND_HEARTBEAT = new Uint8Array([FrameType.heartbeat]);

/** Short frames, each kept for the next follower that is sent the same. */
export class EntriesFrames {
  private readonly arena: Arena | undefined;
  private entries: readonly Entry[] = [];
  private commit: Index = -1;
  private frame: Frame = [];

  constructor(arena?: Arena) {
    this.arena = arena;
  }

  /** HOT: bench/load. */
  frameOf(entries: readonly Entry[], commit: Index): Frame {
    if (commit === this.commit && areSame(entries, this.entries)) return this.frame;
    this.frame = this.encode(entries, commit);
    this.entries = entries;
    this.commit = commit;
    return this.frame;
  }

  private encode(entries: readonly Entry[], commit: Index): Frame {
    let sizeBytes = TYPE_BYTES + (2 + entries.length) * NUMBER_BYTES;
    for (const entry of entries) sizeBytes += sizeEntry(entry) - (referenced(entry)?.length ?? 0);
    const bytes = this.arena?.take(sizeBytes) ?? new Uint8Array(sizeBytes);
    bytes[0] = FrameType.entries;
    writeU64BigEndian(bytes, TYPE_BYTES, entries.length);
    const writer = new Writer(bytes, TYPE_BYTES + NUMBER_BYTES);
    const pieces: Uint8Array[] = [];
    let pieceStart = 0;
    for (const entry of entries) {
      writeU64BigEndian(bytes, writer.at, sizeEntry(entry));
      writer.at += NUMBER_BYTES;
      const data = referenced(entry);
      writeEntry(data === undefined ? entry : { ...entry, data: undefined }, writer);
      if (data === undefined) continue;
      bytes[writer.at] = DATA_TAG;
      writer.at = writeVarint(bytes, writer.at + 1, data.length);
      pieces.push(bytes.subarray(pieceStart, writer.at), data);
      pieceStart = writer.at;
    }
    writeU64BigEndian(bytes, writer.at, commit);
    pieces.push(pieceStart === 0 ? bytes : bytes.subarray(pieceStart));
    return pieces;
  }
}

/** A frame for the message stream, in which large proposed entries are not copied either. */
export function messageFrame(message: Message, arena: Arena): Frame {
  if (message.type !== MessageType.prop || !message.entries.every(referenced))
    return [encodeMessageFrame(message, arena)];
  // Protobuf fields can be appended.
  const pieces = [encodeMessageFrame({ ...message, entries: [] }, arena)];
  writeU64BigEndian(pieces[0], 0, sizeMessage(message));
  for (const entry of message.entries) {
    const data = entry.data as Uint8Array;
    const entryBytes = sizeEntry(entry);
    const head = arena.take(1 + sizeVarint(entryBytes) + entryBytes - data.length);
    head[0] = ENTRIES_TAG;
    const writer = new Writer(head, writeVarint(head, 1, entryBytes));
    writeEntry({ ...entry, data: undefined }, writer);
    head[writer.at] = DATA_TAG;
    writeVarint(head, writer.at + 1, data.length);
    pieces.push(head, data);
  }
  return pieces;
}

function referenced({ data }: Entry): Uint8Array | undefined {
  return data !== undefined && data.length >= REFERENCED_BYTES_MIN ? data : undefined;
}

/** Entries are never changed, and those between two equal ones are equal. */
function areSame(a: readonly Entry[], b: readonly Entry[]): boolean {
  return a.length === b.length && a[0] === b[0] && a[a.length - 1] === b[b.length - 1];
}

/** The sender's end of one connection. */
export class AppendEncoder {
  private readonly frames: EntriesFrames;
  private term: Term = 0;
  private index: Index = 0;

  constructor(frames: EntriesFrames) {
    this.frames = frames;
  }

  encode(message: Message): Frame {
    const { term, logTerm, index, entries, commit } = message;
    if (index === this.index && logTerm === this.term && term === logTerm) {
      this.index += entries.length;
      return this.frames.frameOf(entries, commit);
    }
    this.term = term;
    this.index = endOf(message);
    const sizeBytes = sizeMessage(message);
    const frame = new Uint8Array(TYPE_BYTES + NUMBER_BYTES + sizeBytes);
    frame[0] = FrameType.message;
    writeU64BigEndian(frame, TYPE_BYTES, sizeBytes);
    writeMessage(message, new Writer(frame, TYPE_BYTES + NUMBER_BYTES));
    return [frame];
  }
}

function endOf({ entries, index }: Message): Index {
  return lastOf(entries)?.index ?? index;
}

/** The receiver's end of one connection. */
export class AppendFrames {
  private readonly from: MemberId;
  private readonly to: MemberId;
  private readonly items: SizedItems;
  private term: Term = 0;
  private index: Index = 0;
  private messages: Message[] = [];
  private step: 'type' | 'count' | 'entry-size' | 'entry' | 'commit' | 'size' | 'message' = 'type';
  private entries: Entry[] = [];
  private entriesLeft = 0;
  private entriesBytes = 0;

  constructor(ends: { readonly from: MemberId; readonly to: MemberId }) {
    this.from = ends.from;
    this.to = ends.to;
    this.items = new SizedItems(TYPE_BYTES, (bytes, start, end) => this.take(bytes, start, end));
  }

  /** Why the stream cannot be read on. */
  get complaint(): string | undefined {
    return this.items.complaint;
  }

  /** What is complete now. The bytes are copied. */
  receive(bytes: Uint8Array): readonly Message[] {
    this.items.receive(bytes);
    const { messages } = this;
    if (messages.length > 0) this.messages = [];
    return messages;
  }

  private take(bytes: Uint8Array, start: number, end: number): number {
    switch (this.step) {
      case 'type':
        return this.takeType(bytes[start] as number);
      case 'count':
        this.takeCount(readU64BigEndian(bytes, start));
        return this.nextEntry();
      case 'entry-size':
        return this.takeEntrySize(readU64BigEndian(bytes, start));
      case 'entry':
        this.takeEntry(new Reader(bytes, start, end));
        return this.nextEntry();
      case 'commit':
        this.takeCommit(readU64BigEndian(bytes, start));
        return TYPE_BYTES;
      case 'size':
        this.step = 'message';
        return readU64BigEndian(bytes, start);
      case 'message':
        this.takeMessage(readMessage(bytes, start, end));
        return TYPE_BYTES;
    }
  }

  private takeType(type: number): number {
    if (type === FrameType.heartbeat) return TYPE_BYTES;
    if (type > FrameType.message) throw new BadFrame(`unknown frame type ${type}`);
    this.step = type === FrameType.entries ? 'count' : 'size';
    return NUMBER_BYTES;
  }

  private takeCount(count: number): void {
    if (count > PEER_FRAME_ENTRIES_MAX) throw new BadFrame('entry count exceeds the message limit');
    this.entriesLeft = count;
    this.entriesBytes = 0;
  }

  private nextEntry(): number {
    this.step = this.entriesLeft === 0 ? 'commit' : 'entry-size';
    return NUMBER_BYTES;
  }

  private takeEntrySize(sizeBytes: number): number {
    // Together they are one message, and bounded like one.
    this.entriesBytes += NUMBER_BYTES + sizeBytes;
    if (this.entriesBytes > PEER_FRAME_BYTES_MAX) {
      throw new BadFrame('entries exceed the message size limit');
    }
    this.step = 'entry';
    return sizeBytes;
  }

  private takeEntry(reader: Reader): void {
    const entry = newEntry();
    mergeEntry(entry, reader);
    this.entries.push(entry);
    this.entriesLeft -= 1;
  }

  private takeCommit(commit: Index): void {
    const message = newMessage();
    message.type = MessageType.app;
    message.from = this.from;
    message.to = this.to;
    message.term = this.term;
    message.logTerm = this.term;
    message.index = this.index;
    message.entries = this.entries;
    message.commit = commit;
    this.index += this.entries.length;
    this.entries = [];
    this.step = 'type';
    this.messages.push(message);
  }

  private takeMessage(message: Message): void {
    this.term = message.term;
    this.index = endOf(message);
    this.step = 'type';
    this.messages.push(message);
  }
}
