// Which keys a loss puts at risk, and the limits of their lists.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { del, put, txn } from '../../../test/doubles/mvcc-requests.js';
import { deleteOf, entriesOf, grantOf, putOf, txnOf } from '../../../test/doubles/salvage-world.js';
import { newCompare, newInternalRaftRequest } from '../../wire/gen/etcdserverpb.js';
import { AffectedKeys } from './affected-keys.js';
import { settleAuthentication } from './authentication.js';
import { LISTED_MAX } from './damage.js';
import { changesAccess, isConditional, requestOf } from './logged-requests.js';

const textOf = (keys) =>
  keys
    .list()
    .map(({ key, risk }) => `${key} ${risk}`)
    .join();
const logOf = (requests) => {
  const entries = entriesOf(requests);
  return { lastIndex: entries.length, entries: ({ from, to }) => entries.slice(from - 1, to) };
};

/** Serves `records` in key order, and counts the ranges. */
function databaseOf(records) {
  const database = { rangesCount: 0, state: { lessor: { exists: (id) => id === 1n } } };
  database.range = async (from, end, { keysOnly, limit }) => {
    database.rangesCount++;
    const found = records.filter(({ key }) => (end ? key >= from : key === from)).slice(0, limit);
    return found.map((record) => ({ lease: 0n, ...record, ...(keysOnly && { lease: 0n }) }));
  };
  return database;
}

test('a key or range is listed once, and each risk has its own limit', () => {
  const keys = new AffectedKeys();
  for (const rangeEnd of [undefined, '', 'b']) keys.add({ key: 'a', rangeEnd }, 'replayed');
  assert.deepEqual(keys.list(), [
    { key: 'a', risk: 'replayed' },
    { key: 'a', rangeEnd: 'b', risk: 'replayed' },
  ]);
  for (let i = 0; i < LISTED_MAX; i++) keys.add({ key: `${i}` }, 'older');
  assert.deepEqual([keys.list().length, [...keys.truncated]], [LISTED_MAX + 2, []]);
  keys.add({ key: 'more' }, 'older');
  assert.deepEqual([keys.list().length, [...keys.truncated]], [LISTED_MAX + 2, ['older']]);
});

test('a named key is at risk unless it was written after its own gap, or cannot be stale', async () => {
  const log = logOf([
    putOf('a'),
    putOf('b'),
    putOf('legible'),
    deleteOf('c'),
    deleteOf('range', 'z'),
    putOf('gone'),
  ]);
  const gaps = [
    { to: 5, indexes: { from: 3, to: 5 } },
    { to: 9, indexes: { from: 6, to: 8 } },
  ];
  const revisions = { a: 5, b: 6, c: 8, legible: 9 };
  const database = databaseOf(
    Object.entries(revisions).map(([key, modRevision]) => ({ key, modRevision })),
  );
  const named = async (plan) => {
    const keys = new AffectedKeys();
    await keys.addNamed(
      database,
      { gaps, legibleKeys: ['legible'], staleRevision: 9, ...plan },
      log,
    );
    return textOf(keys);
  };
  assert.equal(await named({}), 'legible changed,a changed,c changed,gone missing');
  assert.equal(await named({ staleRevision: 7 }), 'a changed,gone missing');
  assert.equal(await named({ gaps: [] }), '');
});

test('the WAL is not searched beyond 100,000 named keys', async () => {
  const legibleKeys = Array.from({ length: 100_000 }, (_, i) => `${i}`);
  const plan = { gaps: [{ to: 5, indexes: { from: 3, to: 4 } }], legibleKeys, staleRevision: 0 };
  // The first range ends the call, because one for each key would be slow.
  const database = { range: () => Promise.reject(new RangeError('enough')) };
  for (const [requests, expected] of [
    [[], []],
    [[putOf('a')], ['missing', 'changed']],
  ]) {
    const keys = new AffectedKeys();
    await assert.rejects(keys.addNamed(database, plan, logOf(requests)), RangeError);
    assert.deepEqual([...keys.truncated], expected);
  }
});

test('stored keys are read only while a list can grow', async () => {
  const records = Array.from({ length: 2100 }, (_, i) => ({
    key: `${10_000 + i}`,
    modRevision: i + 1,
    lease: BigInt(i % 20),
  }));
  for (const [loss, expected] of [
    [{ staleRevision: 0, lacksLeases: false }, [0, 0]],
    [{ staleRevision: 1, lacksLeases: false }, [1, 4]],
    [{ staleRevision: 2000, lacksLeases: false }, [LISTED_MAX, 2]],
    [{ staleRevision: 0, lacksLeases: true }, [LISTED_MAX, 18]],
  ]) {
    const [keys, database] = [new AffectedKeys(), databaseOf(records)];
    await keys.addStored(database, loss);
    assert.deepEqual([keys.list().length, database.rangesCount], expected);
  }
});

test('which requests depend on earlier data, and which change access', () => {
  const conditional = [
    putOf('a', '', { lease: 1n }),
    putOf('a', '', { ignoreLease: true }),
    txnOf(put('a'), put('b', '', { ignoreValue: true })),
    { ...deleteOf('a'), header: { username: 'u' } },
    { txn: txn([], { compare: [newCompare({ key: 'a' })] }) },
  ];
  for (const request of [...conditional, putOf('a'), txnOf(del('a')), grantOf(1n)])
    assert.equal(isConditional(request), conditional.includes(request));
  const kinds = Object.keys(newInternalRaftRequest()).filter((kind) =>
    changesAccess({ [kind]: {} }),
  );
  const changing = /^(alarm|auth(En|Dis)able|auth(User|Role)(Add|Delete|Change|Grant|Revoke))/;
  assert.deepEqual(
    kinds,
    Object.keys(newInternalRaftRequest()).filter((kind) => changing.test(kind)),
  );
});

test('only a normal v3 entry has a request', () => {
  const entry = entriesOf([putOf('a')])[2];
  assert.equal(requestOf({ ...entry, type: undefined }).put.key, 'a');
  const v2 = Buffer.from('\x08\x01\x12\x03PUT');
  for (const other of [
    { type: 1 },
    { data: undefined },
    { data: entry.data.subarray(0, -1) },
    { data: v2 },
  ])
    assert.deepEqual(requestOf({ ...entry, ...other }), newInternalRaftRequest());
});

const LOGIN = { authenticate: { name: 'u', password: '', simpleToken: '' } };

for (const [
  title,
  { hasRoot = false, requests = [], mayLackEntries = false, ...plan },
  expected,
] of [
  ['nothing is in doubt', { hasRoot: true, requests: [LOGIN] }, 'disabled'],
  ['a login, and a doubt', { hasRoot: true, requests: [LOGIN], doubts: ['x'] }, 'turned-off'],
  [
    'a request to enable it, and lost entries',
    { requests: [{ authEnable: {} }], mayLackEntries: true },
    'turned-off',
  ],
  ['lost entries', { mayLackEntries: true }, 'disabled'],
  [
    'lost entries and users',
    { mayLackEntries: true, incompleteBuckets: ['authUsers'] },
    'turned-off',
  ],
]) {
  test(`authentication: ${title}`, () => {
    let isTurnedOff = false;
    const auth = {
      isEnabled: false,
      hasRole: () => hasRoot,
      disable: () => {
        isTurnedOff = true;
      },
    };
    const evidence = {
      plan: { incompleteBuckets: [], doubts: [], ...plan },
      log: logOf(requests),
      mayLackEntries,
    };
    assert.deepEqual(
      [settleAuthentication({ auth }, evidence, true), isTurnedOff],
      [expected, expected === 'turned-off'],
    );
  });
}
