// Which process owns the position, and which runs may be deleted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kv, ScriptedCluster } from '../../test/doubles/scripted-cluster.js';
import { STATE_PREFIX, Superseded } from './checkpoint.js';
import { PositionStore } from './position-store.js';
import { Outdated } from './transfer-error.js';

const POSITION = { source: 'a', prefix: '', destinationPrefix: '', revision: 1, copying: false };

async function start(cluster, writer) {
  const options = {
    destination: cluster.remote,
    destinationPrefix: '',
    stateKey: 'state',
    operationsMax: 128,
  };
  const store = new PositionStore({ ...options, writer });
  await store.load();
  return { store, claim: (fields = {}) => store.claim({ ...POSITION, writer, ...fields }) };
}

test('a process that has lost the position never takes it back', async () => {
  const cluster = new ScriptedCluster();
  const first = await start(cluster, 'first');
  await first.claim();
  assert.equal((await first.store.load()).writer, 'first');
  await (await start(cluster, 'second')).claim();
  await assert.rejects(first.store.load(), Superseded);
  await assert.rejects(first.claim(), Superseded);
  assert.equal(cluster.header.revision, 102);
});

test('a takeover between the check and the load is detected', async () => {
  const cluster = new ScriptedCluster();
  const { store, claim } = await start(cluster, 'first');
  await claim();
  const taken = new TextDecoder().decode(cluster.kvs[0].value).replaceAll('first', 'second');
  cluster.onRequest = (_method, { key, keysOnly }) => {
    if (key === 'state' && !keysOnly) cluster.write('state', taken);
  };
  await assert.rejects(store.load(), Superseded);
});

test('an older position of the same process, as after a restore, is refused', async () => {
  const cluster = new ScriptedCluster();
  const { store, claim } = await start(cluster, 'first');
  await claim();
  const { kvs } = cluster;
  await store.save();
  cluster.kvs = kvs;
  await assert.rejects(store.load(), Superseded);
});

test('a claim of an outdated position fences the earlier process, and keeps its progress', async () => {
  const cluster = new ScriptedCluster();
  const [first, second] = [await start(cluster, 'first'), await start(cluster, 'second')];
  await first.claim({ revision: 9 });
  await assert.rejects(second.claim({ revision: 5 }), Outdated);
  const { revision, writer } = await second.store.load();
  assert.deepEqual([revision, writer, cluster.header.revision], [9, 'second', 102]);
  await assert.rejects(first.store.save(), Superseded);
});

test('a failed claim is not mistaken for a takeover', async () => {
  const cluster = new ScriptedCluster();
  const error = new TypeError('a bug');
  cluster.fail('txn', error);
  await assert.rejects((await start(cluster, 'w')).claim(), error);
});

const pack = (changes) => changes.map((requestPut) => ({ requestPut }));

test('evidence that is renewed during a transaction is kept', async () => {
  const cluster = new ScriptedCluster();
  const { store, claim } = await start(cluster, 'w');
  await claim();
  cluster.onRequest = () => store.amend({ anchor: 'f' });
  await store.commit({ changes: [], revision: 2 }, pack);
  assert.deepEqual([store.position.revision, store.position.anchor], [2, 'f']);
});

test("no migration's state counts as a destination key", async () => {
  const cluster = new ScriptedCluster();
  for (const key of ['a', `${STATE_PREFIX}other`, 'state/runs/1-2']) cluster.write(key, 'v');
  const keys = [];
  for await (const kvs of (await start(cluster, 'w')).store.destinationKeys({}))
    keys.push(...kvs.map(({ key }) => key));
  assert.deepEqual(keys, ['a']);
});

for (const [runCount, remaining] of [
  [255, 255],
  [256, 2],
]) {
  test(`of ${runCount} runs, ${remaining} remain: pruning keeps those that created or last wrote a key`, async () => {
    const cluster = new ScriptedCluster();
    cluster.write('k', 'created');
    cluster.write('k', 'changed');
    cluster.write('k', 'changed again');
    const runKey = (revision) => `state/runs/${revision}-${revision}`;
    for (let revision = 1; revision <= runCount; revision++) cluster.write(runKey(revision), '');
    const { store, claim } = await start(cluster, 'w');
    await claim();
    await store.commit({ changes: [] }, pack);
    const runs = cluster.kvs.map(({ key }) => key).filter((key) => key.includes('/runs/'));
    assert.deepEqual([runs.length, store.checkpoint.storedRunCount], [remaining, remaining]);
    assert.ok(runs.includes(runKey(101)) && runs.includes(runKey(103)));
  });
}

test("a check waits for a transaction in flight, whose write it would take for another process's", async () => {
  const cluster = new ScriptedCluster();
  const { store, claim } = await start(cluster, 'w');
  await claim();
  cluster.respondsLate = true;
  const committing = store.commit({ changes: [] }, pack);
  assert.equal(await store.checkCurrent(), 102);
  await committing;
});

for (const [keyCount, growth] of [
  [64, 256],
  [2400, 300],
]) {
  test(`with ${keyCount} keys, the next pruning waits for ${growth} more runs`, async () => {
    const cluster = new ScriptedCluster();
    cluster.kvs = Array.from({ length: keyCount }, (_, i) => kv(`k${1000 + i}`, 5));
    cluster.write('state/runs/5-5', '');
    const { store, claim } = await start(cluster, 'w');
    await claim();
    const prunesAt = async (storedRunCount) => {
      store.checkpoint.storedRunCount = storedRunCount;
      await store.commit({ changes: [] }, pack);
      return store.checkpoint.storedRunCount === 1;
    };
    const results = [await prunesAt(256), await prunesAt(growth), await prunesAt(1 + growth)];
    assert.deepEqual(results, [true, false, true]);
  });
}
