// Sparse file content against one flat array, and what counts as space taken.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesEqual } from '../../base/bytes.js';
import { createPrng } from '../prng.js';
import { newZeroChunk, SparseBytes } from './sparse-bytes.js';

const CHUNK = newZeroChunk().length;

test('random writes, cuts and copies agree with one flat array', () => {
  const seed = 11;
  const prng = createPrng(seed);
  const zeros = newZeroChunk();
  let file = new SparseBytes(zeros);
  let flat = new Uint8Array(0);
  for (let step = 0; step < 120; step++) {
    const at = prng.below(5 * CHUNK);
    if (prng.chance(1, 5)) {
      const cut = new Uint8Array(at);
      cut.set(flat.subarray(0, at));
      flat = cut;
      file.truncate(at);
    } else {
      const bytes = new Uint8Array(prng.below(2 * CHUNK));
      if (prng.chance(2, 3)) prng.fill(bytes);
      if (bytes.length > 0) {
        const grown = new Uint8Array(Math.max(flat.length, at + bytes.length));
        grown.set(flat);
        grown.set(bytes, at);
        flat = grown;
      }
      file.write(bytes, at);
    }
    if (prng.chance(1, 20)) {
      const left = file;
      file = file.copy();
      left.write(Uint8Array.of(1, 2, 3), 0);
    }
    const read = new Uint8Array(flat.length + 10);
    assert.equal(file.read(read, 0), flat.length, `seed ${seed} step ${step}`);
    assert.ok(bytesEqual(read.subarray(0, flat.length), flat), `seed ${seed} step ${step}`);
  }
  assert.ok(zeros.every((byte) => byte === 0));
});

test('written zeros count as space, holes do not', () => {
  const file = new SparseBytes(newZeroChunk());
  file.write(Uint8Array.of(1), 10 * CHUNK);
  assert.equal(file.allocatedBytes, CHUNK);
  assert.equal(file.holeBytes(0, 10 * CHUNK), 10 * CHUNK);
  assert.equal(file.holeBytes(10 * CHUNK, 5), 0);
  file.write(new Uint8Array(2 * CHUNK), 0);
  assert.equal(file.allocatedBytes, 3 * CHUNK);
});
