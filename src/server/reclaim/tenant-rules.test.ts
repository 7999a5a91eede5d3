// The boundaries of the rules for the space of tenants, at a quota of 1,000 bytes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideSpace } from './tenant-rules.js';

function decide({ inUse, file = inUse, kept = inUse, own, size = 0, pending = 0, ...flags }) {
  const history = { ownBytes: own, keptBytes: kept, isMeasured: true, reclaims: false, ...flags };
  const facts = {
    quotaBytes: 1000,
    inUseBytes: inUse,
    pendingBytes: pending,
    history: own === undefined ? undefined : history,
    hasRoomFor: (costBytes) => (flags.reclaims ? 0 : file) + costBytes < 1000,
  };
  return decideSpace(facts, size);
}

for (const [name, fitting, change, verdict] of [
  ['the reserve', { inUse: 899 }, { inUse: 900 }, 'database'],
  ['a write with its copied page', { inUse: 859, size: 10 }, { inUse: 860 }, 'database'],
  ['a large write', { inUse: 599, size: 200 }, { inUse: 600 }, 'database'],
  ['a file with free pages', { inUse: 10, file: 959, size: 10 }, { file: 960 }, 'database'],
  ['pending writes', { inUse: 800, pending: 49 }, { pending: 50 }, 'later'],
  ['the history of one tenant', { inUse: 720, own: 720 }, { inUse: 721 }, 'history'],
  ['a second tenant', { inUse: 824, own: 144, size: 10 }, { own: 145 }, 'history'],
  ['a small history', { inUse: 899, own: 4 }, { own: 5 }, 'history'],
  ['pending history', { inUse: 0, own: 0, pending: 400 }, { own: 1 }, 'later'],
  [
    'reclaimable history',
    { inUse: 1100, kept: 720, own: 720, reclaims: true },
    { kept: 721 },
    'history',
  ],
  ['a small history with reclaim', { inUse: 1100, own: 9, reclaims: true }, { own: 10 }, 'history'],
  [
    'an unmeasured database',
    { inUse: 688, own: 50, size: 10, isMeasured: false },
    { inUse: 689 },
    'later',
  ],
  [
    'an unmeasured tenant',
    { inUse: 800, own: 5, pending: 4, isMeasured: false },
    { own: 6 },
    'later',
  ],
]) {
  test(`${name}: one more byte gives "${verdict}"`, () => {
    assert.equal(decide(fitting), 'fits');
    assert.equal(decide({ ...fitting, ...change }), verdict);
  });
}
