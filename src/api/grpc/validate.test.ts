// Request checks: words and order as etcd has them; keys that a branch would write twice.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import { createPrng } from '../../host/prng.js';
import {
  newCompare,
  newDeleteRangeRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
} from '../../wire/gen/etcdserverpb.js';
import { validatePut, validateRange, validateTxn } from './validate.js';

const put = (key: string): RequestOp => newRequestOp({ requestPut: newPutRequest({ key }) });
const del = (key: string, rangeEnd = ''): RequestOp =>
  newRequestOp({ requestDeleteRange: newDeleteRangeRequest({ key, rangeEnd }) });
const txn = (success: RequestOp[], failure: RequestOp[] = []): RequestOp =>
  newRequestOp({ requestTxn: newTxnRequest({ success, failure }) });

test('range', () => {
  const rows: [Partial<RangeRequest>, unknown][] = [
    [{ key: 'a' }, undefined],
    [{}, Errors.emptyKey],
    [{ sortOrder: 9 }, Errors.emptyKey],
    [{ key: 'a', sortOrder: 3 }, Errors.invalidSortOption],
    [{ key: 'a', sortOrder: -1 }, Errors.invalidSortOption],
    [{ key: 'a', sortTarget: 5 }, Errors.invalidSortOption],
    [{ key: 'a', sortOrder: 2, sortTarget: 4 }, undefined],
  ];
  for (const [request, expected] of rows) {
    assert.equal(validateRange(newRangeRequest(request)), expected, JSON.stringify(request));
  }
});

test('put', () => {
  const value = new Uint8Array(1);
  const rows: [Partial<PutRequest>, unknown][] = [
    [{ key: 'a', value }, undefined],
    [{ value }, Errors.emptyKey],
    [{ key: 'a', value, ignoreValue: true }, Errors.valueProvided],
    [{ key: 'a', lease: 7n, ignoreLease: true }, Errors.leaseProvided],
    [{ key: 'a', ignoreValue: true, ignoreLease: true }, undefined],
  ];
  for (const [request, expected] of rows) {
    assert.equal(validatePut(newPutRequest(request)), expected);
  }
});

test('the budget of operations shrinks with each level', () => {
  const nested = (count: number): RequestOp =>
    txn(Array.from({ length: count }, (_, i) => put(`k${i}`)));
  const check = (success: RequestOp[]): unknown => validateTxn(newTxnRequest({ success }), 128);
  assert.equal(check([nested(127)]), undefined);
  assert.equal(check([nested(128)]), Errors.tooManyOps);
  assert.equal(check(Array.from({ length: 129 }, (_, i) => put(`k${i}`))), Errors.tooManyOps);
  assert.equal(check([newRequestOp()]), Errors.keyNotFound);
  const compare = [newCompare()];
  assert.equal(validateTxn(newTxnRequest({ compare }), 128), Errors.emptyKey);
});

test('keys written twice in one branch', () => {
  const rows: [string, RequestOp[], boolean][] = [
    ['two puts', [put('a'), put('a')], true],
    ['put and delete', [put('a'), del('a')], true],
    ['put inside a deleted range', [del('a', 'c'), put('b')], true],
    ['put at the end of a range', [del('a', 'c'), put('c')], false],
    ['overlapping deletes', [del('a', 'c'), del('b', 'd')], false],
    ['delete from the key on covers nothing', [del('a', '\0'), put('b')], false],
    ['both branches of a nested one', [txn([put('a')], [put('a')])], false],
    ['nested against its level', [txn([put('a')]), put('a')], true],
    ['two nested siblings', [txn([put('a')]), txn([put('a')])], true],
    ['sibling delete before put', [txn([del('a')]), txn([put('a')])], true],
    ['sibling put before delete', [txn([put('a')]), txn([del('a')])], false],
    ['deep inside', [txn([txn([put('a'), put('a')])])], true],
  ];
  for (const [name, success, isDouble] of rows) {
    const refusal = validateTxn(newTxnRequest({ success }), 128);
    assert.equal(refusal, isDouble ? Errors.duplicateKey : undefined, name);
  }
});

test('a put conflicts with exactly the deletes that cover it, in any order and nesting', () => {
  const random = createPrng(1);
  const letter = () => 'abcdefgh'[random.below(8)];
  for (let round = 0; round < 3000; round++) {
    const ranges = Array.from({ length: 1 + random.below(5) }, () => [
      letter(),
      ['', '\0', letter(), letter()][random.below(4)],
    ]);
    const key = letter();
    const deletes = ranges.map(([from, end]) =>
      random.below(2) ? del(from, end) : txn([del(from, end)]),
    );
    const isCovered = ranges.some(([from, end]) =>
      end === '' ? key === from : from <= key && key < end,
    );
    const refusal = validateTxn(newTxnRequest({ success: [...deletes, put(key)] }), 128);
    assert.equal(
      refusal,
      isCovered ? Errors.duplicateKey : undefined,
      JSON.stringify([key, ranges]),
    );
  }
});

test('checking 64,000 puts against 64,000 deletes does not compare every pair', () => {
  let count = 0;
  const nested = (depth, make) =>
    depth === 0
      ? make(`k${count++}`)
      : txn(Array.from({ length: 40 }, () => nested(depth - 1, make)));
  const request = newTxnRequest({ success: [nested(3, del), nested(3, put)] });
  const before = process.cpuUsage();
  assert.equal(validateTxn(request, 128), undefined);
  // Every pair would take about a minute.
  assert.ok(process.cpuUsage(before).user < 10e6);
});
