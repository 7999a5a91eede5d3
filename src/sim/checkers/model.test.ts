// The judge itself: etcd's rules for reads, writes and transactions on a few keys, worked out by
// hand from the real server's behaviour.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  newCompare,
  newDeleteRangeRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type RangeRequest,
  SortOrder,
  type TxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import { Model, rangeOf } from './model.js';
import { hashOf } from './model-hash.js';
import { evaluate } from './model-txn.js';

const bytes = (text: string): Uint8Array => Uint8Array.from(text, (c) => c.charCodeAt(0));

function put(model: Model, key: string, value: string): void {
  const message = newPutRequest({ key, value: bytes(value) });
  run(model, { kind: 'put', message });
}

function run(model: Model, request: Parameters<typeof evaluate>[0]) {
  const evaluation = evaluate(request, model.at(model.revision), model.revision);
  assert.ok(evaluation !== undefined, 'not refused');
  if (evaluation.changes.length > 0) model.commit(evaluation.changes);
  return evaluation.response.message;
}

/** a at 2 and 5, b at 3, c at 4; b deleted at 6. */
function small(): Model {
  const model = new Model();
  put(model, 'a', '1');
  put(model, 'b', '1');
  put(model, 'c', '1');
  put(model, 'a', '2');
  run(model, { kind: 'delete-range', message: newDeleteRangeRequest({ key: 'b' }) });
  return model;
}

test('ranges: span, limit, order, filters, counts and old revisions', () => {
  const model = small();
  const all = { key: 'a', rangeEnd: '\0' };
  const rows: [Partial<RangeRequest>, number, string, number, boolean][] = [
    [{ key: 'a' }, 6, 'a', 1, false],
    [{ key: 'b' }, 6, '', 0, false],
    [all, 6, 'ac', 2, false],
    [all, 5, 'abc', 3, false],
    [all, 3, 'ab', 2, false],
    [{ key: 'a', rangeEnd: 'c' }, 5, 'ab', 2, false],
    [{ ...all, limit: 2 }, 5, 'ab', 3, true],
    [{ ...all, limit: 3 }, 5, 'abc', 3, false],
    [{ ...all, limit: 1, sortOrder: SortOrder.descend }, 5, 'c', 3, true],
    [{ ...all, minModRevision: 4 }, 5, 'ac', 3, false],
    [{ ...all, maxModRevision: 4 }, 5, 'bc', 3, false],
    [{ ...all, minCreateRevision: 3, maxCreateRevision: 3 }, 5, 'b', 3, false],
    [{ ...all, countOnly: true }, 5, '', 3, false],
  ];
  for (const [request, revision, keys, count, more] of rows) {
    const answer = rangeOf(model.at(revision), newRangeRequest(request));
    assert.deepEqual(
      [answer.kvs.map(({ key }) => key).join(''), answer.count, answer.more],
      [keys, count, more],
      JSON.stringify({ request, revision }),
    );
  }
});

test('a key that comes back begins again', () => {
  const model = small();
  put(model, 'b', '2');
  assert.deepEqual(model.at(7).stateOf('b'), {
    createRevision: 7,
    modRevision: 7,
    version: 1,
    value: bytes('2'),
  });
  assert.equal(model.at(7).stateOf('a')?.version, 2);
  assert.equal(model.at(4).stateOf('a')?.version, 1);
});

test('puts and deletions answer what was, and may change nothing', () => {
  const model = small();
  const message = newPutRequest({ key: 'x', ignoreValue: true });
  assert.equal(evaluate({ kind: 'put', message }, model.at(6), 6), undefined);
  const none = newDeleteRangeRequest({ key: 'x', rangeEnd: '\0' });
  const evaluation = evaluate({ kind: 'delete-range', message: none }, model.at(6), 6);
  assert.deepEqual(evaluation?.changes, []);
  const both = run(model, {
    kind: 'delete-range',
    message: newDeleteRangeRequest({ key: '\0', rangeEnd: '\0', prevKv: true }),
  });
  assert.ok('deleted' in both && both.deleted === 2 && both.prevKvs[1]?.key === 'c');
  assert.equal(model.revision, 7);
});

test('comparisons: targets, relations, ranges and missing keys', () => {
  const view = small();
  const { mod, version, create, value } = CompareTarget;
  const { equal, greater, less, notEqual } = CompareResult;
  const rows: [Partial<Compare>, boolean][] = [
    [{ key: 'a', target: mod, result: equal, modRevision: 5 }, true],
    [{ key: 'a', target: mod, result: greater, modRevision: 5 }, false],
    [{ key: 'a', target: version, result: less, version: 3 }, true],
    [{ key: 'a', target: create, result: notEqual, createRevision: 2 }, false],
    [{ key: 'a', target: value, result: equal, value: bytes('2') }, true],
    [{ key: 'a', target: value, result: less, value: bytes('1') }, false],
    [{ key: 'b', target: create, result: equal, createRevision: 0 }, true],
    [{ key: 'b', target: value, result: notEqual, value: bytes('1') }, false],
    [{ key: 'a', rangeEnd: 'd', target: version, result: greater, version: 0 }, true],
    [{ key: 'a', rangeEnd: 'd', target: version, result: equal, version: 1 }, false],
  ];
  for (const [compare, holds] of rows) {
    const message = newTxnRequest({ compare: [newCompare(compare)] });
    const evaluation = evaluate({ kind: 'txn', message }, view.at(6), 6);
    const answer = evaluation?.response.message;
    assert.ok(answer !== undefined && 'succeeded' in answer);
    assert.equal(
      answer.succeeded,
      holds,
      JSON.stringify(compare, (_, v) => v?.toString?.() ?? v),
    );
  }
});

test('a transaction sees its own changes, but decides before them', () => {
  const model = small();
  const isFresh = newCompare({ key: 'n', target: CompareTarget.version, version: 0 });
  const nested: TxnRequest = newTxnRequest({
    compare: [isFresh],
    success: [newRequestOp({ requestRange: newRangeRequest({ key: 'n' }) })],
  });
  const message = newTxnRequest({
    success: [
      newRequestOp({ requestPut: newPutRequest({ key: 'n', value: bytes('1') }) }),
      newRequestOp({ requestTxn: nested }),
      newRequestOp({ requestDeleteRange: newDeleteRangeRequest({ key: 'a' }) }),
      newRequestOp({ requestRange: newRangeRequest({ key: 'a', rangeEnd: '\0' }) }),
    ],
  });
  const answer = run(model, { kind: 'txn', message });
  assert.ok('responses' in answer);
  const [, inner, , range] = answer.responses;
  assert.equal(inner?.responseTxn?.succeeded, true);
  assert.equal(inner?.responseTxn?.responses[0]?.responseRange?.kvs[0]?.modRevision, 7);
  assert.deepEqual(
    range?.responseRange?.kvs.map(({ key }) => key),
    ['c', 'n'],
  );
  assert.equal(model.revision, 7, 'one revision for all of it');
  assert.deepEqual(
    model
      .recordsUpTo(7)
      .slice(-2)
      .map(({ key, main, sub }) => [key, main, sub]),
    [
      ['n', 7, 0],
      ['a', 7, 1],
    ],
  );
});

test('a transaction may look back, but not ahead', () => {
  const model = small();
  const rangesAt = (revision: number) => {
    const requestRange = newRangeRequest({ key: 'a', revision });
    const requestPut = newPutRequest({ key: 'a', value: bytes('3') });
    const success = [newRequestOp({ requestPut }), newRequestOp({ requestRange })];
    return evaluate({ kind: 'txn', message: newTxnRequest({ success }) }, model.at(6), 6);
  };
  const valueAt = (revision: number): Uint8Array | undefined => {
    const answer = rangesAt(revision)?.response.message;
    assert.ok(answer !== undefined && 'responses' in answer);
    return answer.responses[1]?.responseRange?.kvs[0]?.value;
  };
  assert.deepEqual([0, 6, 4].map(valueAt), ['3', '2', '1'].map(bytes));
  assert.equal(rangesAt(7), undefined);
});

test('the hash covers history, and knows what a compaction takes', () => {
  const [model, twin] = [small(), small()];
  assert.equal(hashOf(model, 6, -1), hashOf(twin, 6, -1));
  assert.notEqual(hashOf(model, 6, -1), hashOf(model, 5, -1));
  assert.notEqual(hashOf(model, 6, 5), hashOf(model, 6, -1), 'the first a is taken');
  assert.notEqual(hashOf(model, 6, 6), hashOf(model, 6, 5), 'the tombstone at 6 is left out');
  run(model, { kind: 'delete-range', message: newDeleteRangeRequest({ key: 'a', rangeEnd: 'z' }) });
  assert.equal(hashOf(model, 7, 6), undefined, 'nothing is live: nothing is claimed');
});
