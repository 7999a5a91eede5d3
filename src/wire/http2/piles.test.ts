// Messages of a stream that wait are piled up in blocks: whatever their sizes, and however its
// client opens the windows, it gets the same bytes in the same order.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { concatBytes } from '../../base/bytes.js';
import { STREAM_PILE_BYTES } from '../../base/limits.js';
import { createPrng } from '../../host/prng.js';
import type { ServerCall } from '../../rpc/server-call.js';
import { Http2Stream, NO_EVENTS } from './streams.js';

const MANY = '/test.Test/Many';

test('a client that reads by fits and starts gets every message whole', () => {
  const seed = 77_003;
  const random = createPrng(seed);
  for (let round = 0; round < 30; round++) {
    const world = new RpcWorld();
    const calls: ServerCall[] = [];
    world.methods.stream(MANY, (call) => void calls.push(call));
    const raw = world.raw().open([4, 0]).call(1, MANY, '');
    world.settle();
    const expected: Uint8Array[] = [];
    for (let step = 0; step < 200; step++) {
      if (random.below(3) > 0) {
        const sizes = [random.below(40), random.below(random.below(20) === 0 ? 70_000 : 300)];
        const chunks = sizes.map((size) => new Uint8Array(size).fill(random.below(256)));
        const length = (sizes[0] ?? 0) + (sizes[1] ?? 0);
        calls[0]?.sendChunks(chunks);
        expected.push(Uint8Array.of(0, 0, length >> 16, length >> 8, length), ...chunks);
      } else raw.windowUpdate(1, 1 + random.below(5000));
      if (random.below(4) === 0) world.settle();
    }
    raw.windowUpdate(1, 100_000_000).windowUpdate(0, 100_000_000);
    world.settle();
    assert.deepEqual(raw.dataOf(1), concatBytes(expected), `seed ${seed} round ${round}`);
  }
});

test('a thousand small messages that wait are a few pieces of memory', () => {
  const owner = {
    wake: () => undefined,
    countQueued: () => undefined,
    sendWindowUpdate: () => undefined,
    resetStream: () => undefined,
  };
  const stream = new Http2Stream(1, owner, NO_EVENTS, {
    sendWindow: 0,
    receiveWindowBytes: 0,
  });
  const chunk = new Uint8Array(50);
  for (let i = 0; i < 1000; i++) stream.sendMessageChunks(0, [chunk], 50);
  assert.equal(stream.queuedBytes, 55_000);
  assert.ok(stream.queue.length <= 40 + 55_000 / (STREAM_PILE_BYTES - 55));
});

test('a message of a few large chunks waits without a copy, and one of many small chunks as one piece', () => {
  const owner = { wake: () => undefined, countQueued: () => undefined };
  const stream = new Http2Stream(1, owner, NO_EVENTS, { sendWindow: 0, receiveWindowBytes: 0 });
  const large = new Uint8Array(STREAM_PILE_BYTES / 2 + 1);
  for (let i = 0; i < 2; i++) stream.sendMessageChunks(0, [large], large.length);
  assert.equal(stream.queue.filter((item) => item === large).length, 2);
  const before = stream.queue.length;
  stream.sendMessageChunks(0, Array(200).fill(new Uint8Array(100)), 20_000);
  assert.equal(stream.queue.length, before + 1);
});
