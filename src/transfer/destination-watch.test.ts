// Which writes of other clients leave the copy intact.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, kv, ScriptedCluster, settle } from '../../test/doubles/scripted-cluster.js';
import { EXTRA_KEYS_MAX } from './comparison.js';
import { DestinationWatch } from './destination-watch.js';
import { PositionStore } from './position-store.js';
import { hashKey } from './witnesses.js';

/** The comparison has found the copy `d/copy` and another client's `d/extra`. */
async function start(extraKeys = new Set([hashKey('d/extra')])) {
  const cluster = new ScriptedCluster();
  for (const key of ['d/extra', 'd/copy', 'd/copy']) cluster.write(key, 'v');
  const warnings = [];
  const source = new ScriptedCluster();
  source.write('s/copy', 'v');
  const options = {
    source: source.remote,
    prefix: 's/',
    destination: cluster.remote,
    destinationPrefix: 'd/',
    stateKey: 'd/state',
    operationsMax: 128,
  };
  const store = new PositionStore(options);
  await store.load();
  const context = { ...options, store, warn: (message) => warnings.push(message) };
  const watch = new DestinationWatch(context, { plan: { extraKeys }, revision: 101 });
  await store.claim({ revision: 1, copying: false });
  const replicate = (key) =>
    store.commit({ changes: [{ key, value: Uint8Array.of(1) }] }, (all) =>
      all.map((requestPut) => ({ requestPut })),
    );
  return { cluster, stream: cluster.watches[0], watch, warnings, store, replicate };
}

for (const [steps, isIntact, warningCount = 0] of [
  ['', true],
  ['replicate copy, replicate new', true],
  ['put copy', false],
  ['delete copy', false],
  ['put extra', true],
  ['delete extra', true],
  ['put new, put new, put next', true, 1],
  ['replicate extra', true],
  ['replicate extra, put extra', false],
  ['put copy, put extra', false],
  ['put state/runs/1-2', true],
]) {
  test(`after "${steps}" the copy is ${isIntact ? 'intact' : 'damaged'}`, async () => {
    const { cluster, watch, warnings, replicate } = await start();
    for (const [verb, key] of steps.split(', ').map((step) => step.split(' '))) {
      if (verb === 'replicate') await replicate(`d/${key}`);
      else if (verb) cluster.write(`d/${key}`, verb === 'put' ? 'x' : undefined);
    }
    assert.equal(await watch.check(), isIntact ? 'intact' : 'suspect');
    await settle();
    assert.deepEqual(
      [watch.hasSeenDamage, watch.isClosed, cluster.watches[0].isCanceled],
      Array(3).fill(!isIntact),
    );
    assert.equal(warnings.length, warningCount);
  });
}

test('a write outside the prefix needs a progress response; twelve checks without one are suspect', async () => {
  const { cluster, stream, watch, replicate } = await start();
  stream.reportsProgress = false;
  cluster.write('outside', 'x');
  await replicate('d/copy');
  assert.equal(await watch.check(), 'intact');
  cluster.write('outside', 'x');
  stream.push({ canceled: true, events: [], header: cluster.header });
  assert.equal(await watch.check(), 'unknown');
  stream.reportsProgress = true;
  assert.equal(await watch.check(), 'intact');
  stream.reportsProgress = false;
  cluster.write('outside', 'x');
  for (let i = 1; i <= 12; i++) assert.equal(await watch.check(), i < 12 ? 'unknown' : 'suspect');
});

for (const [name, end, warningCount] of [
  ['resumes on another stream', (stream) => stream.onResume(), 0],
  ['fails', (stream) => stream.push(errorOf('compacted')), 1],
  ['has an event without a key', (stream) => stream.push({ events: [{}] }), 0],
]) {
  test(`the copy is suspect, but not known to be damaged, once the watch ${name}`, async () => {
    const { stream, watch, warnings } = await start();
    end(stream);
    await settle();
    assert.deepEqual(
      [await watch.check(), watch.hasSeenDamage, warnings.length],
      ['suspect', false, warningCount],
    );
  });
}

test('a bug in the watch is passed on', async () => {
  const { stream, watch } = await start();
  const error = new TypeError('a bug');
  stream.push(error);
  await settle();
  await assert.rejects(watch.check(), error);
});

test("an event that overtakes the response to its transaction is the migration's own", async () => {
  const { cluster, watch, replicate } = await start();
  cluster.respondsLate = true;
  await replicate('d/copy');
  assert.equal(await watch.check(), 'intact');
});

test('a response with several revisions confirms its last one, and earlier runs are forgotten', async () => {
  const { cluster, stream, watch, store } = await start();
  const claimed = cluster.header.revision;
  stream.reportsProgress = false;
  cluster.header.revision += 2;
  const events = [1, 2].map((later) => ({ kv: kv('d/extra', 101, claimed + later) }));
  stream.push({ events });
  assert.equal(await watch.check(), 'intact');
  assert.equal(store.checkpoint.wrote([claimed, claimed]), false);
});

test('a closed watch ignores the event that it was waiting to check', async () => {
  const { cluster, watch, replicate } = await start();
  cluster.respondsLate = true;
  cluster.onRequest = () => {
    cluster.write('d/copy', 'x');
    settle().then(() => watch.close());
  };
  await replicate('outside');
  await settle();
  assert.deepEqual([watch.isClosed, watch.hasSeenDamage], [true, false]);
});

test('beyond the limit, a new extra key is not remembered, so its next change needs a comparison', async () => {
  const results = [];
  for (const size of [EXTRA_KEYS_MAX - 1, EXTRA_KEYS_MAX]) {
    const { cluster, watch } = await start(
      Object.defineProperty(new Set(), 'size', { value: size }),
    );
    for (const value of ['1', '2']) cluster.write('d/new', value);
    results.push(await watch.check());
  }
  assert.deepEqual(results, ['intact', 'suspect']);
});

test('an event is conditional on the checked revision, a later own write, or the absence of a new key', async () => {
  const { watch, replicate } = await start();
  await replicate('d/copy');
  await settle();
  watch.noteWrite([{ key: 'd/late' }], 200);
  await replicate('d/copy');
  await settle();
  const limitOf = (key, version) => watch.conditional({ key, origin: { version } }).modRevisionMax;
  assert.deepEqual(
    [limitOf('d/copy', 2), limitOf('d/late', 0), limitOf('d/late', 1)],
    [106, 200, 0],
  );
});
