// The stored position: who may advance it, which revisions count as the migration's, and what is valid.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, ScriptedCluster } from '../../test/doubles/scripted-cluster.js';
import { newRequestOp } from '../wire/gen/etcdserverpb.js';
import { Checkpoint, runOf, Superseded } from './checkpoint.js';

const POSITION = {
  source: 'a',
  prefix: '',
  destinationPrefix: '',
  revision: 1,
  copying: false,
  writer: 'w',
};
const pack = (changes) => changes.map((requestPut) => newRequestOp({ requestPut }));

async function start(cluster = new ScriptedCluster()) {
  const checkpoint = new Checkpoint(cluster.remote, 'state');
  const stored = await checkpoint.load();
  const commit = (fields = {}) => checkpoint.commit({ ...POSITION, ...fields }, pack);
  return { cluster, checkpoint, stored, commit };
}

test('a run includes its first and its last revision', () => {
  const runs = [
    [2, 3],
    [5, 5],
    [7, 8],
  ];
  const firsts = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((revision) => runOf(runs, revision)?.[0] ?? '-');
  assert.equal(firsts.join(''), '-22-5-77-');
});

test("the runs are exactly the migration's revisions, also for the next process", async () => {
  const { cluster, checkpoint, commit } = await start();
  const pattern = 'mm-m--mmm-m';
  cluster.header.revision = 7;
  assert.deepEqual(await checkpoint.allRuns(0), []);
  for (const writer of pattern) await (writer === 'm' ? commit() : cluster.write('other', 'x'));
  const writers = (isOwn) => Array.from(pattern, (_, i) => (isOwn(8 + i) ? 'm' : '-')).join('');
  assert.equal(checkpoint.storedRunCount, 2);
  for (const each of [checkpoint, (await start(cluster)).checkpoint]) {
    const runs = await each.allRuns(0);
    assert.deepEqual([writers((at) => runOf(runs, at)), each.storedRunCount], [pattern, 2]);
  }
  assert.equal(
    writers((at) => checkpoint.wrote([at, at])),
    pattern,
  );
  assert.deepEqual([checkpoint.wrote([14, 16]), checkpoint.wrote([14, 18])], [true, false]);
  checkpoint.forgetBefore(16);
  assert.equal(
    writers((at) => checkpoint.wrote([at, at])),
    '------mmm-m',
  );
  checkpoint.forgetBefore(19);
  await commit();
  await checkpoint.load();
  assert.equal(checkpoint.wrote([19, 19]), false);
});

for (const [name, change] of [
  [
    'another process has advanced it',
    async (cluster) => (await start(cluster)).commit({ writer: 'x' }),
  ],
  ['it was deleted', (cluster) => cluster.write('state')],
]) {
  test(`a position is superseded once ${name}`, async () => {
    const { cluster, checkpoint, commit } = await start();
    await commit();
    assert.equal(await checkpoint.checkCurrent(), 101);
    await change(cluster);
    await assert.rejects(checkpoint.checkCurrent(), Superseded);
    await assert.rejects(commit(), Superseded);
    assert.equal(cluster.header.revision, 102);
  });
}

test('a transaction whose response was lost is recognized and not applied again', async () => {
  const { cluster, checkpoint, commit } = await start();
  await (await start(cluster)).commit();
  cluster.write('other', 'x');
  await commit();
  assert.deepEqual([checkpoint.modRevision, cluster.header.revision], [101, 102]);
  cluster.fail('txn', errorOf('noSpace'));
  await assert.rejects(commit(), { reason: 'noSpace' });
});

const VALID = { version: 1, ...POSITION, evidenceBy: 'w', run: [0, 0], keys: 3 };

for (const fields of [
  { version: 2 },
  { revision: '1' },
  { run: undefined },
  { run: ['0', 0] },
  { run: [0] },
  { target: 1.5 },
  { keys: null },
  { versionMax: '1' },
  { prefix: 1 },
  { copying: 0 },
  { anchor: '8000000000000000' },
  { newest: [[1]] },
  { raft: {} },
]) {
  test(`a value with ${JSON.stringify(Object.entries(fields))} is not a position, and is not overwritten`, async () => {
    const cluster = new ScriptedCluster();
    cluster.write('state', JSON.stringify({ ...VALID, ...fields }));
    await assert.rejects(start(cluster), /does not hold a migrate position/);
  });
}

test('the evidence is dropped if release 0.2.0 has advanced the position', async () => {
  const keysWith = async (writer) => {
    const cluster = new ScriptedCluster();
    const raft = { term: 1, index: 1, revision: 1, voters: [] };
    cluster.write('state', JSON.stringify({ ...VALID, writer, raft, anchor: '7fffffffffffffff' }));
    return (await start(cluster)).stored.keys;
  };
  assert.deepEqual([await keysWith('w'), await keysWith('old')], [3, undefined]);
});

test('the state is the position and its runs', async () => {
  const { checkpoint } = await start();
  const keys = ['state', checkpoint.keyOf([1, 2]), 'state/other', 'states'];
  assert.deepEqual(
    keys.map((key) => checkpoint.contains(key)),
    [true, true, false, false],
  );
});

test('a run of several revisions is stored, and other keys beside the runs are ignored', async () => {
  const { cluster, checkpoint, commit } = await start();
  cluster.write('state/runs/note', '');
  for (const _ of [1, 2]) await commit();
  cluster.write('other', 'x');
  for (const _ of [1, 2]) await commit();
  assert.deepEqual(await checkpoint.storedRuns(), [[102, 103]]);
});
