// What the metadata of a key proves about its history.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kv } from '../../test/doubles/scripted-cluster.js';
import {
  areWitnesses,
  canBecome,
  hashKey,
  isAmongNewest,
  wasWrittenAt,
  withChange,
} from './witnesses.js';

test('the hash of a key is stable, because positions store it', () => {
  assert.deepEqual(['', '/a/b'].map(hashKey), [5566756523122117, 2456914560613388]);
});

test('the witnesses are the four newest keys that exist', () => {
  let newest = [];
  const write = (key, ...rest) => {
    newest = withChange(newest, key, kv(key, ...rest));
    return newest.map((witness) => witness[2]);
  };
  assert.equal(isAmongNewest(newest, kv('x', 1)), true);
  for (const revision of [5, 3, 7]) write(`k${revision}`, revision);
  assert.equal(isAmongNewest(newest, kv('x', 2)), true);
  assert.deepEqual(write('k4', 4), [7, 5, 4, 3]);
  assert.deepEqual(
    [3, 4].map((at) => isAmongNewest(newest, kv('x', at))),
    [false, true],
  );
  assert.deepEqual(write('k6', 6), [7, 6, 5, 4]);
  assert.deepEqual(write('k5', 5, 8), [8, 7, 6, 4]);
  assert.deepEqual(write('k7', 0, 9, { version: 0 }), [8, 6, 4]);
});

for (const [name, later, isPossible] of [
  ['is unchanged', kv('k', 4, 8, { version: 3 }), true],
  ['has another value', kv('k', 4, 8, { version: 3, value: 'x' }), false],
  ['has another version', kv('k', 4, 8, { version: 4 }), false],
  ['has another mod revision', kv('k', 4, 7, { version: 3 }), false],
  ['was written at revision 10', kv('k', 4, 10, { version: 4 }), false],
  ['has another create revision', kv('k', 5, 8, { version: 3 }), false],
  ['was created at revision 10', kv('k', 10), false],
  ['was created again later', kv('k', 11), true],
  ['was written once since', kv('k', 4, 11, { version: 4, value: 'x' }), true],
  ['was written in each revision since', kv('k', 4, 12, { version: 5 }), true],
  ['was written more often', kv('k', 4, 12, { version: 6 }), false],
  ['was written without a new version', kv('k', 4, 12, { version: 3 }), false],
]) {
  test(`a key witnessed at revision 10 that ${name} is ${isPossible ? '' : 'im'}possible`, () => {
    const [witness] = withChange([], 'k', kv('k', 4, 8, { version: 3 }));
    assert.equal(canBecome(witness, 10, later), isPossible);
  });
}

test('a key shows its first and last put, and all between if no revision is missing', () => {
  const puts = (version) =>
    [3, 4, 5, 6, 7, 8].filter((at) => wasWrittenAt(kv('k', 4, 7, { version }), at));
  assert.deepEqual(
    [puts(3), puts(4)],
    [
      [4, 7],
      [4, 5, 6, 7],
    ],
  );
});

test('a stored witness is five integers', () => {
  const valid = [1, 2, 3, 4, 5];
  const lists = [[], [valid], [valid, [1, 2, 3, 4]], [[1, 2, 3, 4, '5']]];
  assert.deepEqual(lists.map(areWitnesses), [true, true, false, false]);
});
