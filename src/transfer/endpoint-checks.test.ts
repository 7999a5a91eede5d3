// Whether two endpoints are one cluster, and whether they are a source and its copy in the wrong order.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, kv, ScriptedCluster } from '../../test/doubles/scripted-cluster.js';
import { defaultStateKey, directionOf, isLoop } from './endpoint-checks.js';

/** Two views of one cluster, unless a test changes that. */
function start(prefix = 'a/', destinationPrefix = 'a/b/') {
  const [source, destination] = [new ScriptedCluster(), new ScriptedCluster()];
  destination.leases = source.leases;
  for (const cluster of [source, destination]) cluster.kvs = [kv('a/b/k', 5)];
  const options = {
    source: source.remote,
    destination: destination.remote,
    prefix,
    destinationPrefix,
  };
  return { source, destination, options };
}

const has =
  (...kvs) =>
  ({ destination }) =>
    Object.assign(destination, { kvs });
const header =
  (fields) =>
  ({ destination }) =>
    Object.assign(destination.header, fields);
const writesMeanwhile = ({ source, destination }) => {
  destination.onRequest = (method) => {
    if (method !== 'range') return;
    for (const cluster of [destination, source]) cluster.write('a/b/k', 'x');
  };
};

for (const [name, change, expected, prefixes = []] of [
  ['the destination prefix is inside the source prefix', () => {}, true],
  ['the source prefix is inside the destination prefix', () => {}, true, ['a/b/', 'a/']],
  ['the prefixes are disjoint', () => {}, false, ['a/', 'b/a/']],
  ['the shared prefix is empty', () => {}, true, ['a/', 'a/c/']],
  ['the cluster IDs differ', header({ clusterId: 0xbn }), false],
  ['the destination is behind', header({ revision: 99 }), false],
  ['the destination is ahead', header({ revision: 101 }), false],
  ['the key counts differ', has(kv('a/b/k', 5), kv('a/b/l', 5)), false],
  ['the keys differ', has(kv('a/b/j', 5)), false],
  ['the mod revisions differ', has(kv('a/b/k', 5, 6)), false],
  ['the values differ', has(kv('a/b/k', 5, 5, { value: 'x' })), false],
  ['only keys outside the shared prefix differ', has(kv('a/a', 5), kv('a/b/k', 5)), true],
  ['the same with swapped prefixes', has(kv('a/a', 5), kv('a/b/k', 5)), true, ['a/b/', 'a/']],
  ['a client writes between the reads', writesMeanwhile, true],
  ['only the leases differ', (it) => Object.assign(it.destination, { leases: new Map() }), false],
]) {
  test(`a migration is ${expected ? 'a' : 'no'} loop if ${name}`, async () => {
    const clusters = start(...prefixes);
    change(clusters);
    assert.equal(await isLoop(clusters.options), expected);
    assert.equal(clusters.destination.leases.size, 0);
  });
}

test('a probe lease that expires before the source responds is granted again', async () => {
  const { source, destination, options } = start();
  source.onRequest = (method) => {
    if (method !== 'leaseTimeToLive') return;
    source.leases.clear();
    source.onRequest = () => {};
  };
  assert.equal(await isLoop(options), true);
  destination.fail('leaseRevoke', errorOf('permissionDenied'));
  await assert.rejects(isLoop(options), { reason: 'permissionDenied' });
});

const REVERSE = { prefix: 'a/b/', destinationPrefix: 'a/', source: 'a' };

for (const [name, key, value, direction] of [
  ['no position', 'other', REVERSE, 'forward'],
  ['the reverse position', 'state', REVERSE, 'swapped'],
  ['the reverse position under its default key', defaultStateKey('a/b/', 'a/'), REVERSE, 'swapped'],
  ['a position from a third cluster', 'state', { ...REVERSE, source: 'b' }, 'forward'],
  ['a position from another prefix', 'state', { ...REVERSE, prefix: 'x/' }, 'forward'],
  ['a position to another prefix', 'state', { ...REVERSE, destinationPrefix: 'x/' }, 'forward'],
  ['a value that is not JSON', 'state', undefined, 'forward'],
]) {
  test(`with ${name} at the source, the direction is ${direction}`, async () => {
    const { source, options } = start();
    source.write(key, JSON.stringify(value) ?? '{');
    assert.equal(await directionOf(options, 'state'), direction);
  });
}

test('the direction is unknown if the source denies the read, and other errors are passed on', async () => {
  const { source, options } = start();
  source.fail('range', errorOf('permissionDenied'));
  assert.equal(await directionOf(options, 'state'), 'unknown');
  source.fail('range', errorOf('noLeader'));
  await assert.rejects(directionOf(options, 'state'), { reason: 'noLeader' });
});
