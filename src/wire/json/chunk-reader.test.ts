// A reader holds only what it has yet to read.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ChunkReader } from './chunk-reader.js';

test("chunks that were read are dropped, but not from the caller's list", () => {
  const chunks = Object.freeze([7, 8, 9].map((byte) => Uint8Array.of(1, byte)));
  const reader = new ChunkReader(chunks);
  assert.deepEqual([...reader.block(), ...reader.block()], [7, 8]);
  assert.equal(Buffer.concat(reader.chunks).length, 2);
});
