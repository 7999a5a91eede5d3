// Who owns a destination key, and whether a synchronization writes, deletes or keeps it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kv } from '../../test/doubles/scripted-cluster.js';
import { changeOf, isConflict, Plan, pairKeys } from './comparison.js';
import { hashKey } from './witnesses.js';

/** The migration has written destination revisions 10 to 19. */
async function pairsOf(originals, copies) {
  async function* scan(kvs) {
    for (let at = 0; at < kvs.length; at += 2) yield kvs.slice(at, at + 2);
  }
  const pairs = [];
  for await (const page of pairKeys({ originals: scan(originals), copies: scan(copies) }, [
    [10, 19],
  ]))
    pairs.push(...page);
  return pairs;
}

test('the keys of both clusters are merged in order', async () => {
  const [originals, copies] = ['bcf', 'acdeg'].map((keys) => [...keys].map((key) => kv(key, 1)));
  const pairs = await pairsOf(originals, copies);
  assert.deepEqual(
    pairs.map(({ key, original, copy }) => key + (original?.key ?? '-') + (copy?.key ?? '-')),
    ['a-a', 'bb-', 'ccc', 'd-d', 'e-e', 'ff-', 'g-g'],
  );
});

const SOURCE = kv('k', 3);
const OTHER = { value: 'x' };
const COUNTS = ['written', 'overwritten', 'deleted', 'deletedOwn', 'extra'];

for (const [name, original, copy, counts, conflicts, deletesExtra = false] of [
  ['a missing copy', SOURCE, undefined, 'written', false],
  ['an equal copy', SOURCE, kv('k', 10), '', false],
  ["a client's key that the migration has rewritten", SOURCE, kv('k', 5, 19), '', false],
  ['an outdated copy', SOURCE, kv('k', 5, 19, OTHER), 'written overwritten', false],
  ['a copy that a client has rewritten', SOURCE, kv('k', 10, 20), '', false],
  ['a copy that a client has changed', SOURCE, kv('k', 10, 20, OTHER), 'written overwritten', true],
  ['a copy with a lease', SOURCE, kv('k', 10, 20, { lease: 1n }), 'written overwritten', true],
  ["a client's equal key", SOURCE, kv('k', 20), 'written', false],
  ["a client's different key", SOURCE, kv('k', 20, 20, OTHER), 'written overwritten', true],
  ['the copy of a deleted key', undefined, kv('k', 10), 'deleted deletedOwn', false],
  ['a changed copy of a deleted key', undefined, kv('k', 10, 20), 'deleted deletedOwn', true],
  ["a client's extra key", undefined, kv('k', 20), 'extra', false],
  ['an extra key with --delete-extra', undefined, kv('k', 20), 'deleted extra', false, true],
]) {
  test(`${name} counts as "${counts}" and is ${conflicts ? 'a' : 'no'} conflict`, async () => {
    const [pair] = await pairsOf(original ? [original] : [], copy ? [copy] : []);
    const plan = new Plan(deletesExtra);
    plan.add(pair);
    const isChanged = /written|deleted/.test(counts);
    assert.deepEqual(
      COUNTS.map((count) => plan[count]),
      COUNTS.map((count) => Number(counts.split(' ').includes(count))),
    );
    assert.deepEqual([plan.sourceKeys, plan.destinationKeys], [original ? 1 : 0, copy ? 1 : 0]);
    assert.deepEqual([plan.isEmpty, plan.isDestructive], [!isChanged, /over|deleted/.test(counts)]);
    assert.deepEqual([...plan.extraKeys], /extra/.test(counts) ? [hashKey('k')] : []);
    assert.deepEqual(
      changeOf(pair, deletesExtra),
      isChanged ? { key: 'k', value: original?.value } : undefined,
    );
    assert.equal(isConflict(pair, 0), conflicts);
    assert.deepEqual([isConflict(pair, 19), isConflict(pair, 20)], [conflicts, false]);
  });
}

test('a plan summarizes the source, and recognizes exactly its keys', async () => {
  const originals = [kv('a', 2, 9, { version: 7 }), kv('b', 3, 3, { lease: 4n }), kv('c', 4)];
  const plan = new Plan(false);
  assert.equal(plan.versionMax, 0);
  for (const pair of await pairsOf(originals, [
    kv('a', 10),
    kv('b', 10, 10, OTHER),
    kv('c', 10),
    kv('d', 10),
  ]))
    plan.add(pair);
  assert.deepEqual([plan.versionMax, plan.newest.map((it) => it[2])], [7, [9, 4, 3]]);
  assert.deepEqual(
    [plan.written, plan.deleted, plan.isDestructive, plan.isEmpty],
    [1, 1, true, false],
  );
  const third = [kv('c', 4), kv('x', 4), kv('c', 4, 5), kv('c', 4, 4, OTHER), undefined];
  assert.deepEqual(
    third.map((it) => plan.has(2, it)),
    [true, false, false, false, false],
  );
  assert.deepEqual([plan.has(3, undefined), plan.has(3, kv('c', 4))], [true, false]);
});
