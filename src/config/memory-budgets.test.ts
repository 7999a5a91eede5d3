// What fits in a memory limit.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryBudgets, verificationShortfallBytes } from './memory-budgets.js';

const MIB = 1_048_576;

test('unread responses leave memory for the process', () => {
  const limits = [128, 256, 384, 512, 1024, Infinity];
  assert.deepEqual(
    limits.map((mib) => memoryBudgets(mib * MIB).unreadResponsesBytes / MIB),
    [32, 64, 128, 256, 512, 1024],
  );
  assert.deepEqual(
    limits.map((mib) => memoryBudgets(mib * MIB).largestReaderBytes / MIB),
    [32, 64, 64, 0, 0, 0],
  );
});

for (const [name, mibs, shortfall] of [
  ['few keys under a tiny limit', [128, 4, 100, 100], 0],
  ['100,000 keys', [256, 10, 200, 200], 0],
  ['300,000 keys', [256, 31, 60, 60], 27],
  ['300,000 keys after the advised raise', [308, 31, 600, 600], 0],
  ['a database that is smaller than the caches', [256, 32, 40, 40], 16],
  ['a base that is smaller than the database', [256, 31, 600, 60], 27],
  ['a base from before a mass deletion', [256, 10, 20, 200], 91],
  ['a small base of a database that is now empty', [256, 1, 0.02, 20], 0],
  ['the recommended limit for a huge index', [3072, 1024, 8000, 8000], 0],
  ['no limit', [Infinity, 1024, 8000, 8000], 0],
]) {
  test(`verification lacks ${shortfall} MiB with ${name}`, () => {
    const [limit, indexBytes, databaseBytes, baseBytes] = mibs.map((mib) => mib * MIB);
    const sizes = { indexBytes, databaseBytes, baseBytes };
    assert.equal(
      Math.ceil(verificationShortfallBytes(memoryBudgets(limit), sizes) / MIB),
      shortfall,
    );
  });
}
