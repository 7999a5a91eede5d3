// How the sampling rate follows the load, and how a request's size weighs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Sampler } from './sampler.js';

/** The scales of the chosen requests. */
const offer = (sampler, count, sizeBytes = 0) =>
  Array.from({ length: count }, () => sampler.scaleOf(sizeBytes)).filter((scale) => scale > 0);

function adjusted(count, seconds) {
  const sampler = new Sampler();
  offer(sampler, count);
  sampler.adjust(seconds);
  return sampler;
}

for (const [count, seconds, scale] of [
  [250, 1, 1],
  [251, 1, 2.51],
  [275, 1.1, 1],
  [200, 0.5, 4],
  [300, 1, 2],
  [600, 2, 8],
  [600, 2.01, 1],
]) {
  test(`after ${count} requests in ${seconds} s, a small sample stands for ${scale}`, () => {
    assert.equal(offer(adjusted(count, seconds), 40)[0], scale);
  });
}

test('a burst halves the rate after 300 samples, and again after every 50', () => {
  const scales = offer(new Sampler(), 1000);
  assert.deepEqual(
    [1, 2, 4, 8].map((scale) => scales.indexOf(scale)),
    [0, 300, 350, 400],
  );
});

test('each KiB weighs as one more request, and a sample stands for at least itself', () => {
  const scales = [1024, 3072, 1e6].map((size) => offer(adjusted(200, 0.5), 20, size)[0]);
  assert.deepEqual(scales, [2, 1, 1]);
});

test('each second is judged by itself, and the scales add up to the load', () => {
  const sampler = adjusted(200, 0.5);
  const scales = offer(sampler, 800);
  assert.ok(Math.abs(4 * scales.length - 800) < 100, `${scales.length} samples`);
  sampler.adjust(1);
  assert.equal(offer(sampler, 250)[0], 4 * (scales.length / 100));
  sampler.adjust(1);
  assert.equal(offer(sampler, 100).length, 100);
});
