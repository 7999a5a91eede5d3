// The bound of the catch-up log, for a WAL of 30 segments with 100 entries each.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CatchUpFacts, catchUpBound } from './catch-up-bound.js';

const CASES: [string, number, Partial<CatchUpFacts>, number][] = [
  ['--max-wals segments stay', 5, {}, 2501],
  ['--max-wals 0 keeps all', 0, {}, 0],
  ['a WAL within --max-wals stays whole', 30, {}, 0],
  ['a cluster keeps a full segment', 1, {}, 2801],
  ['a single member needs none', 1, { hasPeers: false }, 2901],
  ['the slowest connected follower counts', 5, { connectedMatches: [2950, 1234] }, 1234],
  ['a stuck follower is bounded', 5, { connectedMatches: [0] }, 901],
  ['a large database allows more', 5, { connectedMatches: [0], databaseBytes: 1200 }, 601],
];

for (const [name, walsMax, facts, expected] of CASES) {
  test(`catch-up bound: ${name}`, () => {
    const bound = catchUpBound({
      segments: Array.from({ length: 30 }, (_, i) => ({ index: i * 100 })),
      options: { walsMax, walSegmentBytes: 1000 },
      databaseBytes: 0,
      hasPeers: true,
      connectedMatches: [],
      ...facts,
    });
    assert.equal(bound, expected);
  });
}
