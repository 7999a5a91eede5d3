// The fallback for zlib.crc32, compared with it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import fc from 'fast-check';
import { SEED } from '../../../../test/harness/run-settings.js';
import { portableCrc32 } from './portable-crc32.js';

test("the checksum equals zlib's, from any previous value", () => {
  const previous = fc.integer({ min: 0, max: 2 ** 32 - 1 });
  const property = fc.property(fc.uint8Array({ minLength: 1 }), previous, (bytes, crc) => {
    assert.equal(portableCrc32(bytes, crc), crc32(bytes, crc));
  });
  fc.assert(property, { seed: SEED });
});
