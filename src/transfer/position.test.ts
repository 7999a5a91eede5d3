// How watch events advance a migration's position.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kv } from '../../test/doubles/scripted-cluster.js';
import { advanced, horizonOf, isSettled } from './position.js';

const AT_10 = { revision: 10, copying: false, keys: 5, versionMax: 2, newest: [], writer: 'w' };
const event = (version) => ({ key: 'k', origin: kv('k', 3, 11, { version }) });

for (const [position, horizon, settled] of [
  [{ revision: 0, copying: false }, 0, true],
  [{ revision: 10, copying: true }, 10, false],
  [{ revision: 10, copying: false, target: 11 }, 11, false],
  [{ revision: 10, copying: true, target: 9 }, 10, false],
]) {
  test(`${JSON.stringify(position)} has horizon ${horizon} and is ${settled ? '' : 'not '}settled`, () => {
    assert.deepEqual([horizonOf(position), isSettled(position)], [horizon, settled]);
  });
}

for (const [name, versions, keys, versionMax, witnesses] of [
  ['a creation', [1], 6, 2, 1],
  ['an update', [2], 5, 2, 1],
  ['a new highest version', [3, 2], 5, 3, 1],
  ['a deletion', [0], 4, 2, 0],
  ['a creation and its deletion', [1, 0], 5, 2, 0],
]) {
  test(`${name} leaves ${keys} keys`, () => {
    const after = advanced(AT_10, { changes: versions.map(event), revision: 11 });
    assert.deepEqual(
      { ...after, newest: after.newest.length },
      { ...AT_10, revision: 11, target: undefined, keys, versionMax, newest: witnesses },
    );
  });
}

test('a split revision is the target until its last part', () => {
  const part = advanced(AT_10, { changes: [event(1)], partOf: 11 });
  const whole = advanced(part, { changes: [], revision: 11, partOf: 11 });
  assert.deepEqual(
    [part.revision, part.target, whole.revision, whole.target],
    [10, 11, 11, undefined],
  );
});

test('changes without a revision leave the position, and it never goes back', () => {
  assert.equal(advanced(AT_10, { changes: [{ key: 'k' }] }), AT_10);
  assert.throws(() => advanced(AT_10, { changes: [], revision: 10 }), /only advances/);
  const copying = { ...AT_10, copying: true };
  assert.throws(() => advanced(copying, { changes: [], revision: 11 }), /a complete copy/);
});

test('a position without evidence counts from zero', () => {
  const { keys, versionMax } = advanced({ revision: 10 }, { changes: [], revision: 11 });
  assert.deepEqual([keys, versionMax], [0, 0]);
});
