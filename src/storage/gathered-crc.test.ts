// A gathered checksum equals that of the joined pieces. SEED selects other inputs.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import fc from 'fast-check';
import { SEED } from '../../test/harness/run-settings.js';
import { crc32c } from '../base/crc32c.js';
import { GatheredCrc } from './gathered-crc.js';

const NOISE = createHash('shake128', { outputLength: 140_000 }).update(String(SEED)).digest();
const pieces = fc.array(
  fc.record({
    start: fc.nat(3),
    sizeBytes: fc.oneof(fc.nat(40), fc.nat(70_000), fc.integer({ min: 131_070, max: 131_074 })),
    isWhole: fc.boolean(),
    isDigested: fc.boolean(),
  }),
);

test('pieces of any size give the checksum of their concatenation', () => {
  fc.assert(
    fc.property(pieces, (all) => {
      const crc = new GatheredCrc();
      let expected = 0;
      for (const { start, sizeBytes, isWhole, isDigested } of all) {
        const piece = NOISE.subarray(start, start + sizeBytes);
        if (isWhole) crc.add(piece);
        else crc.add(NOISE, start, start + sizeBytes);
        expected = crc32c(expected, piece);
        if (isDigested) assert.equal(crc.digest(), expected);
      }
      assert.equal(crc.digest(), expected);
    }),
    { seed: SEED, numRuns: 200 },
  );
});
