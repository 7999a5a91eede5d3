// The cutting of frames (frames.ts): the same frames come out wherever the bytes were torn, one
// that is too long ends it, and the sink may stop it; the numbers of 32 bits at their edges.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes, latin1 } from '../../base/bytes.js';
import { createPrng } from '../../host/prng.js';
import { FrameCutter, FrameType, readU32, writeFrameHeader, writeU32 } from './frames.js';

interface Cut {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: string;
}

class Sink {
  readonly frames: Cut[] = [];
  oversized = 0;
  stopAfter = Number.POSITIVE_INFINITY;

  onFrame(
    type: number,
    flags: number,
    streamId: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    this.frames.push({ type, flags, streamId, payload: latin1(bytes, start, end) });
    return this.frames.length < this.stopAfter;
  }

  onOversizedFrame(): void {
    this.oversized++;
  }
}

function frame(type: number, flags: number, streamId: number, length: number): Uint8Array {
  const bytes = new Uint8Array(9 + length);
  bytes.fill(0x61 + (streamId % 26));
  writeFrameHeader(bytes, 0, length, type, flags, streamId);
  return bytes;
}

const FRAMES = [
  frame(FrameType.settings, 0, 0, 0),
  frame(FrameType.headers, 4, 1, 20),
  frame(FrameType.data, 1, 1, 16_384),
  frame(FrameType.ping, 1, 0, 8),
  frame(99, 255, 0x7fffffff, 3),
];

test('frames are cut wherever the bytes were torn', () => {
  const all = concatBytes(FRAMES);
  const whole = new Sink();
  new FrameCutter(whole).receive(all);
  assert.equal(whole.frames.length, FRAMES.length);
  assert.deepEqual(
    whole.frames.map((each) => [each.type, each.flags, each.streamId, each.payload.length]),
    [
      [4, 0, 0, 0],
      [1, 4, 1, 20],
      [0, 1, 1, 16_384],
      [6, 1, 0, 8],
      [99, 255, 0x7fffffff, 3],
    ],
  );
  const seed = 9113;
  const random = createPrng(seed);
  for (let round = 0; round < 200; round++) {
    const torn = new Sink();
    const cutter = new FrameCutter(torn);
    for (let at = 0; at < all.length; ) {
      const most = random.below(3) === 0 ? 12 : 9000;
      const end = Math.min(all.length, at + 1 + random.below(most));
      // A copy that is wiped afterwards: the cutter must not hold on to it.
      const piece = all.slice(at, end);
      cutter.receive(piece);
      piece.fill(0xee);
      at = end;
    }
    assert.deepEqual(torn.frames, whole.frames, `seed ${seed} round ${round}`);
  }
});

test('a frame that is too long ends the cutting, in one piece or torn', () => {
  for (const step of [1000, 4]) {
    const sink = new Sink();
    const cutter = new FrameCutter(sink);
    const bytes = new Uint8Array(40);
    writeFrameHeader(bytes, 0, 16_385, FrameType.data, 0, 1);
    for (let at = 0; at < bytes.length; at += step) cutter.receive(bytes.subarray(at, at + step));
    assert.equal(sink.oversized, 1);
    assert.equal(sink.frames.length, 0);
  }
});

test('the sink can stop the cutting', () => {
  const sink = new Sink();
  sink.stopAfter = 2;
  const cutter = new FrameCutter(sink);
  cutter.receive(concatBytes(FRAMES));
  cutter.receive(concatBytes(FRAMES));
  assert.equal(sink.frames.length, 2);
});

test('numbers of 32 bits', () => {
  const bytes = new Uint8Array(4);
  for (const value of [0, 1, 0x7fffffff, 0x80000000, 0xffffffff, 0x12345678]) {
    writeU32(bytes, 0, value);
    assert.equal(readU32(bytes, 0), value);
  }
});
