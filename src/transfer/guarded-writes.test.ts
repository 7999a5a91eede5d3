// The comparisons of flat and nested transactions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CompareResult, CompareTarget } from '../wire/gen/etcdserverpb.js';
import { guardWrites } from './guarded-writes.js';

const CHANGES = [
  { key: 'new', modRevisionMax: 0 },
  { key: 'old', modRevisionMax: 7 },
];
const PUT = { requestPut: { key: 'new' } };
const DELETE = { requestDeleteRange: { key: 'old' } };
const STATE = { requestPut: { key: 'state' } };

function textOf({ key, target, result, modRevision }) {
  assert.deepEqual([target, result], [CompareTarget.mod, CompareResult.less]);
  return `${key}<${modRevision}`;
}

test('puts and deletes are compared, and the state is not', () => {
  const { compare, success } = guardWrites([PUT, DELETE, STATE], CHANGES, 'absent/');
  assert.deepEqual(
    [compare.map(textOf), success],
    [
      ['new<1', 'old<8'],
      [PUT, DELETE, STATE],
    ],
  );
});

test('each nested transaction compares its own keys, and fails on a key of its own', () => {
  const nested = [[PUT], [DELETE, STATE]].map((success) => ({ requestTxn: { success } }));
  const { compare, success } = guardWrites(nested, CHANGES, 'absent/');
  const described = success.map(({ requestTxn: { compare, failure } }) => {
    const { key, ignoreValue } = failure[0].requestPut;
    return `${compare.map(textOf)} ${key} ${ignoreValue}`;
  });
  assert.deepEqual([compare, described], [[], ['new<1 absent/0 true', 'old<8 absent/1 true']]);
});
