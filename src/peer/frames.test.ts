// Both stream formats: bytes that were seen between real 3.7.3 members, and what follows from them
// for every way in which a stream may be cut into pieces.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Arena } from '../base/arena.js';
import { type Entry, type Message, MessageType, newMessage } from '../wire/gen/raftpb.js';
import { AppendEncoder, AppendFrames, EntriesFrames, messageFrame } from './append-frames.js';
import { encodeMessageFrame, MESSAGE_HEARTBEAT, MessageFrames } from './message-frames.js';
import type { FrameReader } from './stream-kinds.js';

const ENDS = { from: 7n, to: 8n };
/** Index 11 of term 2: a put of k2 = v2. */
const PUT_ENTRY = '1002180b221722080a026b3212027632a2060a08878af0b4cabfe8965e';
const SHORT_FRAMES = [
  `010000000000000001000000000000001d${PUT_ENTRY}000000000000000a`,
  '010000000000000000000000000000000b',
];

function bytes(hex: string): Uint8Array {
  return new Uint8Array(Buffer.from(hex, 'hex'));
}

function hexOf(frame: Uint8Array): string {
  return Buffer.from(frame).toString('hex');
}

function entry(index: number, term: number, data?: string): Entry {
  const bytesOf = data === undefined ? undefined : new Uint8Array(Buffer.from(data));
  return { type: undefined, term, index, data: bytesOf };
}

function append(more: Partial<Message>): Message {
  return newMessage({ type: MessageType.app, ...ENDS, ...more });
}

/** The whole stream in pieces of `sizeBytes`. */
function readAll(reader: FrameReader, stream: Uint8Array, sizeBytes: number): Message[] {
  const messages: Message[] = [];
  for (let at = 0; at < stream.length; at += sizeBytes) {
    const piece = stream.slice(at, at + sizeBytes);
    messages.push(...reader.receive(piece));
    // What came from a socket is only valid during the call.
    piece.fill(0xff);
  }
  return messages;
}

test('messages are framed as the real members frame them', () => {
  const heartbeat = newMessage({ type: MessageType.heartbeat, to: 2n, from: 1n, term: 2 });
  heartbeat.presence |= 64;
  const frame = encodeMessageFrame(heartbeat);
  assert.equal(hexOf(frame), '000000000000000a08081002180120024000');
  assert.equal(hexOf(MESSAGE_HEARTBEAT), '00000000000000020808');
  for (const size of [1, 3, 10, 1000]) {
    const stream = Buffer.concat([MESSAGE_HEARTBEAT, frame, MESSAGE_HEARTBEAT, frame]);
    const read = readAll(new MessageFrames(), stream, size);
    assert.deepEqual(read, [heartbeat, heartbeat], `in pieces of ${size}`);
  }
});

test('a sign of life of older releases has all its zeros', () => {
  const old = '0808100018002000280030004000500058006800';
  const reader = new MessageFrames();
  assert.deepEqual(reader.receive(bytes(`0000000000000014${old}`)), []);
  assert.equal(reader.complaint, undefined);
});

test('appends that follow each other are short', () => {
  const encoder = new AppendEncoder(new EntriesFrames());
  const first = append({ term: 2, logTerm: 2, index: 10, commit: 10 });
  assert.equal(encoder.encode(first)[0][0], 2, 'the first of a connection is whole');
  const put = bytes(PUT_ENTRY.slice(12));
  const entries = [{ type: undefined, term: 2, index: 11, data: put }];
  const second = append({ term: 2, logTerm: 2, index: 10, entries, commit: 10 });
  assert.equal(hexOf(Buffer.concat(encoder.encode(second))), SHORT_FRAMES[0]);
  const third = append({ term: 2, logTerm: 2, index: 11, commit: 11 });
  assert.equal(hexOf(Buffer.concat(encoder.encode(third))), SHORT_FRAMES[1]);
});

test('followers that keep up share the bytes', () => {
  const frames = new EntriesFrames();
  const encoders = [new AppendEncoder(frames), new AppendEncoder(frames)];
  for (const encoder of encoders) encoder.encode(append({ term: 2, logTerm: 2, index: 1 }));
  const entries = [entry(2, 2, 'a'), entry(3, 2, 'b')];
  const [one, two] = encoders.map((encoder) =>
    // A list of its own for each follower, of the same entries.
    encoder.encode(append({ term: 2, logTerm: 2, index: 1, entries: [...entries], commit: 1 })),
  );
  assert.equal(one, two);
  const others = [entry(4, 2, 'a'), entry(5, 2, 'c')];
  const later = append({ term: 2, logTerm: 2, index: 3, entries: others, commit: 1 });
  assert.notDeepEqual(encoders[0]?.encode(later), one);
});

test('large data is sent without a copy, and read back between small entries', () => {
  const large = (index: number) => entry(index, 2, `${index}`.repeat(20_000));
  const entries = [large(2), large(3), entry(4, 2, 'x'), entry(5, 2), large(6)];
  const sent = [
    append({ term: 2, logTerm: 2, index: 1 }),
    append({ term: 2, logTerm: 2, index: 1, entries, commit: 1 }),
  ];
  const encoder = new AppendEncoder(new EntriesFrames());
  const pieces = sent.flatMap((message) => encoder.encode(message));
  const referenced = entries.filter(({ data }) => data !== undefined && pieces.includes(data));
  assert.deepEqual(
    referenced.map(({ index }) => index),
    [2, 3, 6],
  );
  for (const size of [7, 16_384, 100_000]) {
    const read = readAll(new AppendFrames(ENDS), Buffer.concat(pieces), size);
    assert.deepEqual(read.map(contentOf), sent.map(contentOf), `in pieces of ${size}`);
  }
});

test('what one end encodes the other reads, over breaks of term and place', () => {
  const sent = [
    append({ term: 2, logTerm: 1, index: 4, entries: [entry(5, 2), entry(6, 2, 'x')], commit: 4 }),
    append({ term: 2, logTerm: 2, index: 6, entries: [entry(7, 2, 'y'.repeat(3000))], commit: 5 }),
    append({ term: 2, logTerm: 2, index: 7, commit: 7 }),
    append({ term: 2, logTerm: 2, index: 5, entries: [entry(6, 2, 'z')], commit: 7 }),
    append({ term: 3, logTerm: 2, index: 6, entries: [entry(7, 3)], commit: 7 }),
    append({ term: 3, logTerm: 3, index: 7, entries: [entry(8, 3, '')], commit: 7 }),
  ];
  const encoder = new AppendEncoder(new EntriesFrames());
  const frames = sent.flatMap((message) => [
    new Uint8Array([0]),
    Buffer.concat(encoder.encode(message)),
  ]);
  assert.deepEqual(
    frames.filter((_frame, at) => at % 2 === 1).map((frame) => frame[0]),
    [2, 1, 1, 2, 2, 1],
  );
  for (const size of [1, 7, 64, 100_000]) {
    const read = readAll(new AppendFrames(ENDS), Buffer.concat(frames), size);
    assert.deepEqual(read.map(contentOf), sent.map(contentOf), `in pieces of ${size}`);
  }
});

function contentOf({ from, to, term, logTerm, index, entries, commit }: Message): unknown {
  return { from, to, term, logTerm, index, entries, commit };
}

test('what is no frame ends the stream, and nothing behind it is read', () => {
  const endless = 'ffffffffffffffff';
  const cases: readonly (readonly [reader: FrameReader, stream: string, complaint: RegExp])[] = [
    [new MessageFrames(), endless, /exceeds? the message size limit/],
    [new MessageFrames(), '0000000000000002ffff', /cannot parse/],
    [new AppendFrames(ENDS), '03', /unknown frame type 3/],
    [new AppendFrames(ENDS), `01${endless}`, /entry count exceeds/],
    [new AppendFrames(ENDS), `010000000000000001${endless}`, /exceeds? the message size limit/],
    [new AppendFrames(ENDS), `02${endless}`, /exceeds? the message size limit/],
  ];
  for (const [reader, stream, complaint] of cases) {
    assert.deepEqual(reader.receive(bytes(stream)), []);
    assert.match(reader.complaint ?? '', complaint, stream);
    assert.deepEqual(reader.receive(bytes('00000000000000020808')), []);
  }
});

test('a proposal with referenced entries has the bytes of a copied one', () => {
  for (const sizes of [[4096], [16_380, 16_384], [2_100_000, 5000], [5000, 1]]) {
    const entries = sizes.map((size) => entry(0, 0, 'x'.repeat(size)));
    const message = newMessage({ type: MessageType.prop, ...ENDS, term: 3, entries });
    const pieces = messageFrame(message, new Arena());
    assert.ok(Buffer.concat(pieces).equals(encodeMessageFrame(message)));
    assert.equal(pieces.includes(entries[0].data), !sizes.includes(1));
  }
});
