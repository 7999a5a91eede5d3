// Which lease at the source counts as a migration's anchor, and when it is kept, replaced or dropped.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, ScriptedCluster } from '../../test/doubles/scripted-cluster.js';
import { Anchors } from './anchor.js';

const TTL = 2_592_127;
const DAY = 86_400;
const idOf = (series, revision) => BigInt(series) * 2n ** 40n + BigInt(revision);
const STORED = idOf(5, 10).toString(16);
const nameOf = (id) => `${id >> 40n === 5n ? 'same' : 'new'}@${id % 2n ** 40n}`;

/** Each lease is its series, its revision, and optionally its remaining and its granted TTL. */
function start(leases, options = {}) {
  const cluster = new ScriptedCluster();
  for (const [series, revision, ttl = TTL, granted = TTL] of leases)
    cluster.leases.set(idOf(series, revision), { ttl, grantedTtl: BigInt(granted) });
  const warnings = [];
  const warn = (message) => warnings.push(message);
  const anchors = new Anchors({ source: cluster.remote, writer: 'w', warn, ...options });
  const leaseNames = () => [...cluster.leases.keys()].map(nameOf).join(' ');
  /** Returns the saved anchor, and the leases that remain. */
  const renew = async (renewal) => {
    const saved = [];
    const save = async (id) => saved.push(id === undefined ? 'none' : nameOf(BigInt(`0x${id}`)));
    await anchors.renew({
      stored: STORED,
      revision: 20,
      isSameSource: async () => true,
      save,
      ...renewal,
    });
    return [...saved, leaseNames()];
  };
  return { cluster, anchors, warnings, renew, leaseNames };
}

for (const [name, leases, found] of [
  [
    'the stored lease',
    [
      [5, 11],
      [5, 10],
    ],
    10,
  ],
  [
    'a later one of its series',
    [
      [5, 11, 1, 60],
      [5, 12],
      [5, 13, 1, 60],
    ],
    12,
  ],
  ['no earlier one', [[5, 9]], 'missing'],
  ['none of another series', [[6, 11]], 'missing'],
  ["not another client's lease with that ID", [[5, 10, 60, 60]], 'missing'],
]) {
  test(`the anchor is ${name}`, async () => {
    const anchor = await start(leases).anchors.find(STORED);
    assert.equal(anchor.revision ?? anchor.kind, found);
  });
}

test('an anchor is unknown if none is stored or leases are denied, which is reported once', async () => {
  const { cluster, anchors, warnings } = start([[5, 10]]);
  assert.deepEqual(await anchors.find(undefined), { kind: 'unknown' });
  cluster.fail('leaseLeases', errorOf('permissionDenied'));
  assert.equal((await anchors.find(STORED)).kind, 'found');
  cluster.leases.clear();
  for (const _ of [1, 2]) assert.deepEqual(await anchors.find(STORED), { kind: 'unknown' });
  assert.equal(warnings.length, 1);
  for (const error of [errorOf('noLeader'), new TypeError('a bug')]) {
    cluster.fail('leaseTimeToLive', error);
    await assert.rejects(anchors.find(STORED), error);
  }
});

const sameSource = (...results) => ({ isSameSource: async () => results.shift() });

for (const [name, leases, renewal, saved, options] of [
  ['grants the first anchor', [], () => ({ stored: undefined }), 'new@20'],
  ['starts a series if the anchor is missing', [], () => ({}), 'new@20'],
  ['continues the series at a later revision', [[5, 10]], () => ({ revision: 11 }), 'same@11'],
  [
    'keeps an anchor at the same revision',
    [[5, 10, TTL - DAY + 1]],
    () => ({ revision: 10 }),
    'same@10',
  ],
  ['keeps a later anchor', [[5, 30]], () => ({}), 'same@30'],
  ['replaces one that is a day old', [[5, 10, TTL - DAY]], () => ({ revision: 10 }), 'new@10'],
  [
    'starts a series for --resync',
    [[5, 10]],
    () => ({ revision: 10, startsSeries: true }),
    'new@10',
  ],
  [
    'removes the anchor if leases are off',
    [[5, 10]],
    () => ({}),
    'none',
    { leasesAtSource: false },
  ],
  ['grants nothing at another source', [[5, 10]], () => sameSource(false, true), 'same@10'],
  [
    'revokes a grant that has reached another source',
    [[5, 10]],
    () => sameSource(true, false),
    'same@10',
  ],
  [
    'accepts a grant that an earlier attempt has made',
    [
      [5, 10],
      [5, 20],
    ],
    () => ({}),
    'same@20',
  ],
]) {
  test(`a renewal ${name}`, async () => {
    const { renew, warnings } = start(leases, options);
    assert.deepEqual(await renew(renewal()), [saved, saved === 'none' ? '' : saved]);
    assert.deepEqual(warnings, []);
  });
}

for (const [method, reason, outcome, warningCount] of [
  ['leaseGrant', 'noSpace', ['same@10', 'same@10'], 1],
  ['leaseTimeToLive', 'permissionDenied', ['none', 'same@10'], 1],
  ['leaseRevoke', 'permissionDenied', ['same@20', 'same@10 same@20'], 1],
  ['leaseRevoke', 'leaseNotFound', ['same@20', 'same@10 same@20'], 0],
]) {
  test(`a renewal survives ${reason} from ${method}`, async () => {
    const { cluster, renew, warnings } = start([[5, 10]]);
    cluster.fail(method, errorOf(reason));
    assert.deepEqual([await renew({}), warnings.length], [outcome, warningCount]);
  });
}

for (const [outcome, readSaved, remaining] of [
  ['was not applied', async () => STORED, 'same@10'],
  ['was applied', async () => idOf(5, 20).toString(16), 'same@20'],
  ['has an unknown outcome', () => Promise.reject(errorOf('noLeader')), 'same@10 same@20'],
]) {
  test(`a failed save that ${outcome} leaves ${remaining}`, async () => {
    const { renew, leaseNames } = start([[5, 10]]);
    const error = new Error('not saved');
    await assert.rejects(renew({ save: () => Promise.reject(error), readSaved }), error);
    assert.equal(leaseNames(), remaining);
  });
}

test('the ID of a new series is a positive int64', async () => {
  const { cluster, renew } = start([]);
  await renew({});
  assert.deepEqual(
    [...cluster.leases.keys()].map((id) => id > 0n && id < 2n ** 63n),
    [true],
  );
});

test('an anchor holds a revision that a restore has raised', async () => {
  for (const revision of [2 ** 40, 44_985_741_080_501, Number.MAX_SAFE_INTEGER]) {
    const { anchors, renew } = start([[5, 10]]);
    let stored = '';
    await renew({
      revision,
      save: async (id) => {
        stored = id;
      },
    });
    assert.equal((await anchors.find(stored)).revision, revision);
  }
  const { anchors } = start([[5, 10, TTL, TTL + 2 ** 13]]);
  assert.equal((await anchors.find(STORED)).kind, 'missing');
});
