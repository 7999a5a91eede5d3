// Broken raft streams, of both formats: reading one never throws, brings no more than its bytes can
// hold, and says the same however the stream was cut into pieces.
//
// Inputs are streams that a member would write, of entries and messages of every kind, with a wound
// or with frames left out, doubled or exchanged: so that many begin well and break later.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { createPrng, type Prng } from '../../../src/host/prng.js';
import { AppendEncoder, EntriesFrames } from '../../../src/peer/append-frames.js';
import { encodeMessageFrame } from '../../../src/peer/message-frames.js';
import {
  APPEND_STREAM,
  type FrameReader,
  MESSAGE_STREAM,
  type StreamKind,
} from '../../../src/peer/stream-kinds.js';
import { type Entry, type Message, MessageType, newMessage } from '../../../src/wire/gen/raftpb.js';
import { fuzz, joined, pick, shuffle, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const ENDS = { from: 7n, to: 8n };
const STREAMS = 64;
const FRAMES_MAX = 12;

function entryAt(index: number, term: number, random: Prng): Entry {
  const data = random.chance(1, 8) ? undefined : new Uint8Array(random.below(300)).fill(index);
  return { type: random.chance(1, 8) ? 1 : undefined, term, index, data };
}

function appendFrames(random: Prng): Uint8Array[] {
  const encoder = new AppendEncoder(new EntriesFrames());
  const frames: Uint8Array[] = [];
  let term = 1;
  let index = random.below(100);
  while (frames.length < FRAMES_MAX) {
    if (random.chance(1, 6)) term += 1;
    const entries = Array.from({ length: random.below(4) }, (_, i) =>
      entryAt(index + 1 + i, term, random),
    );
    const place = { term, logTerm: term, index, commit: index };
    frames.push(
      Buffer.concat(
        encoder.encode(newMessage({ type: MessageType.app, ...ENDS, ...place, entries })),
      ),
      ...(random.chance(1, 4) ? [APPEND_STREAM.heartbeat] : []),
    );
    index += entries.length;
  }
  return frames;
}

function messageFrames(random: Prng): Uint8Array[] {
  return Array.from({ length: FRAMES_MAX }, () => {
    if (random.chance(1, 6)) return MESSAGE_STREAM.heartbeat;
    const type = random.below(19);
    const entries = Array.from({ length: random.below(3) }, () => entryAt(1, 1, random));
    const context = random.chance(1, 3) ? new Uint8Array(8) : undefined;
    const place = { term: random.below(9), index: random.below(999), commit: random.below(999) };
    return encodeMessageFrame(newMessage({ type, ...ENDS, ...place, entries, context }));
  });
}

function broken(streams: readonly Uint8Array[][], random: Prng): Uint8Array {
  const frames = [...pick(streams, random)];
  if (random.chance(1, 3)) shuffle(frames, random);
  if (random.chance(1, 3)) return joined(...frames);
  const at = random.below(frames.length);
  const other = pick(pick(streams, random), random);
  frames[at] = wound(frames[at] ?? other, random, other);
  return joined(...frames);
}

interface Read {
  readonly messages: readonly Message[];
  readonly complaint: string | undefined;
}

function read(reader: FrameReader, stream: Uint8Array, pieceBytes: () => number): Read {
  const messages: Message[] = [];
  for (let at = 0; at < stream.length; ) {
    const end = Math.min(stream.length, at + pieceBytes());
    messages.push(...reader.receive(stream.subarray(at, end)));
    at = end;
  }
  return { messages, complaint: reader.complaint };
}

function fuzzStream(kind: StreamKind, framesOf: (random: Prng) => Uint8Array[]): void {
  const streams = Array.from({ length: STREAMS }, (_, seed) => framesOf(createPrng(seed)));
  fuzz(`raft stream ${kind.name}`, 'bring messages', (random) => {
    const stream = broken(streams, random);
    const whole = read(kind.reader(ENDS), stream, () => stream.length);
    const pieces = read(kind.reader(ENDS), stream, () => 1 + random.below(60));
    assert.ok(isDeepStrictEqual(pieces, whole), 'other pieces, other messages');
    const entries = whole.messages.reduce((sum, { entries: { length } }) => sum + length, 0);
    assert.ok(whole.messages.length + entries <= stream.length, 'more than the bytes can hold');
    return whole.messages.length > 0;
  });
}

test(`raft stream of messages (SEED=${SEED})`, () => {
  fuzzStream(MESSAGE_STREAM, messageFrames);
});

test(`raft stream of appends (SEED=${SEED})`, () => {
  fuzzStream(APPEND_STREAM, appendFrames);
});
