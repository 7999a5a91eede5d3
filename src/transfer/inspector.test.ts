// Which revisions an inspection reads, and when it refuses or finds that its plan is outdated.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, kv, ScriptedCluster } from '../../test/doubles/scripted-cluster.js';
import { Inspector } from './inspector.js';
import { Mirror } from './mirror.js';
import { PositionStore } from './position-store.js';
import { Outdated } from './transfer-error.js';

const PREFIXES = { prefix: 's/', destinationPrefix: 'd/' };
const POSITION = { source: 'a', ...PREFIXES, revision: 10, copying: false, anchor: 'f' };
const ANCHOR = { kind: 'found', revision: 10 };

/** The source has two keys. The destination has neither, but one of its own. */
async function start() {
  const [source, destination] = [new ScriptedCluster(), new ScriptedCluster()];
  source.kvs = [kv('s/a', 11), kv('s/b', 12), kv('x', 2)];
  destination.kvs = [kv('d/extra', 3)];
  const options = {
    source: source.remote,
    destination: destination.remote,
    ...PREFIXES,
    stateKey: 'state',
    deletesExtra: true,
  };
  const store = new PositionStore(options);
  const anchors = { find: async (id) => (id === 'f' ? ANCHOR : { kind: 'unknown' }) };
  const inspector = new Inspector({ ...options, store, anchors, mirror: new Mirror(options) });
  await store.load();
  return { source, destination, store, inspector };
}

function failAt(cluster, revision, error) {
  cluster.onRequest = (_method, request) => {
    if (request.revision === revision) throw error;
  };
}

test('an inspection reads the given source revision, and the destination as it was loaded', async () => {
  const { source, destination, inspector } = await start();
  assert.deepEqual(inspector.counts, { total: 0, compared: 0 });
  const revisions = [source, destination].map((cluster) => {
    const seen = new Set();
    cluster.header.revision++;
    cluster.onRequest = (_method, { rangeEnd, revision }) => void (rangeEnd && seen.add(revision));
    return seen;
  });
  const { plan, continuity, ...rest } = await inspector.inspect(undefined, 20);
  assert.deepEqual(revisions, [new Set([20]), new Set([100])]);
  assert.deepEqual([plan.written, plan.deleted, continuity], [2, 1, undefined]);
  assert.deepEqual([rest.revision, rest.source, rest.sample.mark.index], [20, 'a', 200]);
  assert.deepEqual(inspector.counts, { total: 2, compared: 2 });
});

test('the anchor is looked up only if the keys prove nothing', async () => {
  const { inspector } = await start();
  const anchorAt = async (revision) =>
    (await inspector.inspect(POSITION, revision)).continuity.anchor;
  assert.deepEqual([await anchorAt(10), await anchorAt(20)], [{ kind: 'unknown' }, ANCHOR]);
});

test('the inspection of a position reads its horizon, and keeps extra keys', async () => {
  const { inspector } = await start();
  const { revision, plan } = await inspector.inspectHorizon({ ...POSITION, target: 12 });
  assert.deepEqual([revision, plan.deleted], [12, 0]);
});

test('only a revision that the source lacks ends that inspection without an error', async () => {
  const { source, destination, inspector } = await start();
  for (const reason of ['compacted', 'futureRev']) {
    failAt(source, 10, errorOf(reason));
    assert.equal(await inspector.inspectHorizon(POSITION), undefined);
  }
  failAt(source, 10, errorOf('permissionDenied'));
  await assert.rejects(inspector.inspectHorizon(POSITION), { reason: 'permissionDenied' });
  source.onRequest = () => {};
  failAt(destination, 100, errorOf('compacted'));
  await assert.rejects(inspector.inspectHorizon(POSITION), { reason: 'compacted' });
});

test('a refusal has the plan for the current revision, and a compaction does not lift it', async () => {
  const { source, destination, inspector } = await start();
  const contradicted = { ...POSITION, revision: 11, keys: 0 };
  source.onRequest = (_method, { revision }) => {
    if (revision !== 100) return;
    destination.header.revision = 101;
    failAt(destination, 100, errorOf('compacted'));
  };
  const refusal = await inspector.inspectHorizon(contradicted).catch((error) => error);
  assert.deepEqual([refusal.kind, refusal.plan.deleted], ['history', 1]);
  assert.match(refusal.message, /it created "d\/a" at revision 11/);
  failAt(source, 100, errorOf('permissionDenied'));
  await assert.rejects(inspector.inspectHorizon(contradicted), { reason: 'permissionDenied' });
});

for (const [name, change, keys] of [
  ['is unchanged', () => {}, ['d/a', 'd/b', 'd/extra']],
  ['has another value', (source) => source.write('s/b', 'x'), ['d/a', Outdated]],
  ['has lost its last key', (source) => source.write('s/b', undefined), ['d/a', Outdated]],
  ['has another key', (source) => source.write('s/c', 'x'), ['d/a', 'd/b', Outdated]],
]) {
  test(`a second scan follows the plan only while the source ${name}`, async () => {
    const { source, inspector } = await start();
    const { plan } = await inspector.inspect(undefined, 20);
    change(source);
    const seen = [];
    try {
      for await (const pairs of inspector.pairs(20, 0, plan))
        seen.push(...pairs.map(({ key }) => key));
    } catch (error) {
      seen.push(error.constructor);
    }
    assert.deepEqual(seen, keys);
  });
}
