// What a log entry asks for.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { range } from '../../../test/doubles/mvcc-requests.js';
import { entriesOf, putOf, txnOf } from '../../../test/doubles/salvage-world.js';
import { EntryType } from '../../wire/gen/raftpb.js';
import { isConditional, operationsOf, requestOf } from './logged-requests.js';

test('requestOf decodes only a normal entry with a valid request', () => {
  const entry = entriesOf([putOf('a')])[2];
  for (const [change, key] of [
    [{}, 'a'],
    [{ type: undefined }, 'a'],
    [{ type: EntryType.confChange }, undefined],
    [{ data: undefined }, undefined],
    [{ data: entry.data.subarray(0, -1) }, undefined],
  ])
    assert.equal(requestOf({ ...entry, ...change }).put?.key, key);
});

test('operationsOf lists the revisions that ranges name', () => {
  const ranges = [0, 1, 2].map((revision) => range('a', '', { revision }));
  assert.deepEqual(operationsOf(txnOf(...ranges)).readRevisions, [1, 2]);
});

test('a put is conditional if it uses a lease or the previous state of its key', () => {
  const options = [{}, { lease: 1n }, { ignoreValue: true }, { ignoreLease: true }];
  assert.deepEqual(
    options.map((more) => isConditional(putOf('a', '', more))),
    [false, true, true, true],
  );
});
