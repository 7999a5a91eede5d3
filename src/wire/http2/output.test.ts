// How a run of output counts as a user of its slabs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OUTPUT_SLAB_BYTES } from '../../base/limits.js';
import { Output, SlabPool } from './output.js';

test('a run holds each of its slabs once, however many ranges it has there', () => {
  const output = new Output(new SlabPool());
  for (let range = 0; range < 4; range++) {
    output.reserve(OUTPUT_SLAB_BYTES / 2);
    output.at += OUTPUT_SLAB_BYTES / 2;
    output.reference(Uint8Array.of(range));
  }
  const { chunks, slabs } = output.take();
  assert.equal(chunks.length, 8);
  // The writer still holds the second slab.
  assert.deepEqual(
    slabs.map(({ users }) => users),
    [1, 2],
  );
});
