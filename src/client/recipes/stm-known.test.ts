// Which values one `stm` retry may pass on to the next.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newKeyValue } from '../../wire/gen/mvccpb.js';
import { KeyValue } from '../calls/key-value.js';
import { afterCommit, isUsable, messageOf } from './stm-known.js';

const value = Uint8Array.of(1);
const old = (key) =>
  newKeyValue({ key, value, createRevision: 2, modRevision: 4, version: 3, lease: 9n });

test('values are usable if they cover the reads and are as new as the conflict', () => {
  const known = { revision: 5, found: new Map([['a', undefined]]), commits: 0 };
  assert.equal(isUsable(known, ['a'], 5), true);
  assert.equal(isUsable(known, ['a'], 6), false);
  assert.equal(isUsable(known, ['a', 'b'], 5), false);
  assert.equal(isUsable(undefined, [], 0), false);
});

test('one read serves four commits', () => {
  let known = { revision: 5, found: new Map(), commits: 0 };
  for (let i = 0; i < 4; i++) {
    assert.equal(isUsable(known, [], 5), true);
    known = afterCommit(known, { revision: 6 + i, compared: [], writes: new Map() });
  }
  assert.equal(isUsable(known, [], 5), false);
});

test('a commit makes only the compared keys certain', () => {
  const found = new Map(['kept', 'updated', 'deleted', 'unread'].map((key) => [key, old(key)]));
  found.set('created', undefined);
  const writes = new Map([
    ['updated', { message: newKeyValue({ key: 'updated' }) }],
    ['created', { message: newKeyValue({ key: 'created', value, lease: 7n }) }],
    ['deleted', { message: undefined }],
    ['blind', { message: newKeyValue({ key: 'blind' }) }],
  ]);
  const compared = ['kept', 'updated', 'created', 'deleted', 'unknown'];
  const known = afterCommit({ revision: 5, found, commits: 0 }, { revision: 8, compared, writes });
  assert.equal(known.revision, 8);
  const created = { value, createRevision: 8, modRevision: 8, version: 1, lease: 7n };
  assert.deepEqual(Object.fromEntries(known.found), {
    kept: old('kept'),
    updated: newKeyValue({ key: 'updated', createRevision: 2, modRevision: 8, version: 4 }),
    created: newKeyValue({ key: 'created', ...created }),
    deleted: undefined,
  });
});

test("a scope's key is stored with its prefix", () => {
  assert.deepEqual(messageOf('s/a', new KeyValue(old('s/a'), 's/')), old('s/a'));
  assert.equal(messageOf('s/a', undefined), undefined);
});
