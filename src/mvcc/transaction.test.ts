// Transactions: comparisons, checks, execution, and what they answer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { del, nested, ok, put, range, told, txn, world } from '../../test/doubles/mvcc-requests.js';
import { fromLatin1 } from '../base/bytes.js';
import { type EtcdError, Errors } from '../base/errors.js';
import { newCompare, newDeleteRangeRequest, type TxnRequest } from '../wire/gen/etcdserverpb.js';
import type { TxnResult } from './answers.js';
import { keyValuesOf } from './response.js';

test('txn: one revision, sub revisions in order, ranges see what was written before them', () => {
  const w = world();
  ok(w.put('x', '0'));
  const result = w.txn(
    txn([
      range('x'),
      put('a', '1'),
      range('a'),
      put('b', '2'),
      del('x', '', { prevKv: true }),
      range('x'),
    ]),
  );
  assert.deepEqual(told(result), [
    'txn',
    true,
    [
      ['range', 2, 'x'],
      ['put', 3],
      ['range', 3, 'a'],
      ['put', 3],
      ['delete', 3, 1],
      ['range', 3, ''],
    ],
  ]);
  assert.equal(ok(result).revision, 3);
  assert.deepEqual(
    w.published.at(-1)?.changes.map((change) => `${change.key}${change.tombstone ? ' gone' : ''}`),
    ['a', 'b', 'x gone'],
  );
});

test('txn: without a change there is no new revision', () => {
  const w = world();
  ok(w.put('x', '0'));
  const result = w.txn(txn([del('nothing'), range('x'), nested(txn([]))]));
  assert.deepEqual(told(result), [
    'txn',
    true,
    [
      ['delete', 2, 0],
      ['range', 2, 'x'],
      ['txn', true, []],
    ],
  ]);
  assert.equal(w.store.currentRevision, 2);
  assert.equal(w.published.length, 1);
});

test('txn: comparisons', () => {
  const w = world();
  w.leases.known.add(3n);
  ok(w.put('a', 'm', { lease: 3n }));
  ok(w.put('a', 'm', { lease: 3n }));
  ok(w.put('b', 'z'));
  const value = fromLatin1('m');
  // Result: 0 equal, 1 greater, 2 less, 3 not equal. Target: 0 version, 1 create, 2 mod, 3 value, 4
  // lease.
  const rows: [Parameters<typeof newCompare>[0], boolean][] = [
    [{ key: 'a', target: 0, version: 2 }, true],
    [{ key: 'a', target: 0, version: 1, result: 1 }, true],
    [{ key: 'a', target: 0, version: 2, result: 2 }, false],
    [{ key: 'a', target: 0, version: 2, result: 3 }, false],
    [{ key: 'a', target: 1, createRevision: 2 }, true],
    [{ key: 'a', target: 2, modRevision: 3 }, true],
    [{ key: 'a', target: 3, value }, true],
    [{ key: 'a', target: 3, value: fromLatin1('mm'), result: 2 }, true],
    [{ key: 'a', target: 3, result: 1 }, true],
    [{ key: 'a', target: 4, lease: 3n }, true],
    [{ key: 'b', target: 4, lease: 0n }, true],
    [{ key: 'none', target: 0, version: 0 }, true],
    [{ key: 'none', target: 4 }, true],
    [{ key: 'none', target: 4, lease: 1n, result: 2 }, true],
    [{ key: 'none', target: 3, value }, false],
    [{ key: 'none', target: 3, value, result: 3 }, false],
    [{ key: 'a', rangeEnd: '\0', target: 2, modRevision: 2, result: 1 }, true],
    [{ key: 'a', rangeEnd: '\0', target: 2, modRevision: 3, result: 1 }, false],
    [{ key: 'a', rangeEnd: 'b', target: 3, value }, true],
    [{ key: 'a', rangeEnd: 'c', target: 3, value }, false],
    [{ key: 'b', rangeEnd: 'a', target: 2 }, true],
    [{ key: 'a', target: 2, version: 3 }, false],
    [{ key: 'a', target: 9, version: 3 }, true],
    [{ key: 'a', target: 9, result: 3 }, false],
    [{ key: 'a', target: 0, version: 77, result: 9 }, true],
  ];
  for (const [compare, expected] of rows) {
    const request = txn([range('a')], { compare: [newCompare(compare)], failure: [] });
    const name = `${compare?.key} target ${compare?.target} result ${compare?.result}`;
    assert.equal(ok(w.txn(request)).succeeded, expected, name);
    assert.equal(ok(w.readOnlyTxn(request)).succeeded, expected, name);
  }
});

test('txn: nested ones are decided on the state before all', () => {
  const w = world();
  const exists = newCompare({ key: 'a', target: 0, version: 0, result: 1 });
  const inner = txn([put('yes')], { compare: [exists], failure: [put('no')] });
  const result = w.txn(txn([put('a'), nested(inner), range('\0', '\0')]));
  assert.deepEqual(told(result), [
    'txn',
    true,
    [
      ['put', 2],
      ['txn', false, [['put', 2]]],
      ['range', 2, 'ano'],
    ],
  ]);
});

test('txn: a refusal writes nothing', () => {
  const w = world();
  ok(w.put('a'));
  ok(w.put('b'));
  const refused: [TxnRequest, EtcdError][] = [
    [txn([put('x'), put('y', '', { lease: 4n })]), Errors.leaseNotFound],
    [txn([put('x'), put('y', '', { ignoreValue: true })]), Errors.keyNotFound],
    [txn([put('x'), nested(txn([put('y', '', { ignoreLease: true })]))]), Errors.keyNotFound],
    [txn([put('x'), range('x', '', { revision: 4 })]), Errors.futureRev],
    [txn([put('x'), range('x', '', { revision: -2 })]), Errors.compacted],
  ];
  for (const [request, error] of refused) assert.equal(w.txn(request), error);
  assert.equal(ok(w.txn(txn([range('x', '', { revision: -1 })]))).succeeded, true);
  assert.equal(w.compact(0), undefined);
  assert.equal(w.txn(txn([put('x'), range('x', '', { revision: -1 })])), Errors.compacted);
  assert.equal(w.readOnlyTxn(txn([range('x', '', { revision: -1 })])), Errors.compacted);
  assert.equal(w.store.currentRevision, 3);
  assert.deepEqual(w.texts('\0', '\0'), ['a=', 'b=']);
  const other = txn([], { compare: [newCompare({ key: 'a' })], failure: [put('c')] });
  const bad = txn([put('y', '', { lease: 4n })], {
    ...other,
    success: [put('y', '', { lease: 4n })],
  });
  assert.equal(ok(w.txn(bad)).succeeded, false, 'a bad operation not taken is harmless');
});

test('txn: a key deleted and put in one revision', () => {
  const w = world();
  ok(w.put('a', '1'));
  ok(w.txn(txn([del('a', '\0'), put('a', '2')])));
  const kv = keyValuesOf(ok(w.range('a')))[0];
  assert.deepEqual([kv.createRevision, kv.modRevision, kv.version], [3, 3, 1]);
  ok(w.txn(txn([nested(txn([put('a', '3')])), nested(txn([del('a')]))])));
  assert.deepEqual(w.texts('a'), []);
  assert.deepEqual(w.texts('a', '', { revision: 3 }), ['a=2']);
});

test('txn: ranges are skipped where nobody waits', () => {
  const w = world();
  ok(w.put('a'));
  const result = ok(w.txn(txn([range('a'), put('b'), range('a')]), true));
  assert.deepEqual(told(result), [
    'txn',
    true,
    [
      ['range', 2, ''],
      ['put', 3],
      ['range', 3, ''],
    ],
  ]);
});

test('txn: 40,000 keys are deleted in slices while others read before it', () => {
  const w = world({ lookUs: 400 });
  for (let i = 0; i < 40_000; i++) ok(w.put(`k${i}`, 'v'));
  const before = w.store.currentRevision;
  let result: TxnResult | EtcdError | undefined;
  w.store.txn(
    txn([put('new'), del('k', 'l'), range('\0', '\0')]),
    { skipRanges: false },
    (answer) => {
      result = answer;
    },
  );
  let reads = 0;
  while (result === undefined) {
    assert.equal(w.store.currentRevision, before);
    const answer = ok(w.range('k77', '', {}));
    assert.deepEqual([answer.kvsCount, answer.revision], [1, before]);
    assert.equal(ok(w.range('\0', '\0', { countOnly: true })).count, 40_000);
    reads++;
    const until = w.time.monotonicUs();
    w.time.advance(0);
    if (result === undefined && w.time.monotonicUs() === until) w.time.settle();
    if (reads > 40_000) assert.fail('does not end');
  }
  assert.deepEqual(told(result), [
    'txn',
    true,
    [
      ['put', before + 1],
      ['delete', before + 1, 40_000],
      ['range', before + 1, 'new'],
    ],
  ]);
  assert.equal(w.published.at(-1)?.changes.length, 40_001);
  w.restart();
});

test('txn: a crash in the middle of a long one leaves nothing of it', () => {
  const w = world({ lookUs: 1000 });
  for (let i = 0; i < 2000; i++) ok(w.put(`k${i}`));
  w.commit();
  const order: string[] = [];
  w.store.deleteRange(newDeleteRangeRequest({ key: 'k', rangeEnd: 'l' }), () => order.push('done'));
  assert.deepEqual(order, []);
  w.backend.commit(() => order.push('durable'));
  w.restart();
  assert.equal(order.length, 0);
  assert.equal(w.store.keysCount, 2000);
  assert.equal(w.store.currentRevision, 2001);
  w.store.deleteRange(newDeleteRangeRequest({ key: 'k', rangeEnd: 'l' }), () => {
    order.push(`done, ${w.published.at(-1)?.revision} is published`);
  });
  w.backend.commit(() => order.push('durable'));
  w.time.settle();
  assert.deepEqual(order, ['done, 2002 is published', 'durable']);
  w.restart();
  assert.equal(w.store.keysCount, 0);
});
