// Which leased keys `make-mirror` copies at its start, and after their copies have expired.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ScriptedCluster, settle } from '../../test/doubles/scripted-cluster.js';
import { Mirror } from './mirror.js';

/** Revisions 101 to 104 write `a` without a lease, and `b`, `c` and `d` with TTLs of 10, 90 and 10 s. */
function start() {
  const [source, destination] = [new ScriptedCluster(), new ScriptedCluster()];
  source.leases.set(1n, { ttl: 9, grantedTtl: 10n }).set(2n, { ttl: 89, grantedTtl: 90n });
  for (const [key, lease] of Object.entries({ a: 0n, b: 1n, c: 2n, d: 1n }))
    source.write(`s/${key}`, 'v', lease);
  const mirror = new Mirror({
    source: source.remote,
    destination: destination.remote,
    prefix: 's/',
    destinationPrefix: '',
    operationsMax: 128,
    warn: assert.fail,
  });
  const copies = () =>
    destination.kvs
      .map(({ key, lease }) => `${key}:${destination.leases.get(lease)?.ttl ?? '-'}`)
      .sort()
      .join(' ');
  /** Only the destination's leases run down, as if the owners renewed those of the source. */
  const pass = async (seconds) => {
    source.nowMs += seconds * 1000;
    destination.pass(seconds);
    await mirror.renewLeases();
    await settle();
  };
  return { source, destination, mirror, copies, pass };
}

test('a start after a revision copies the leased keys up to it', async () => {
  const { mirror, copies } = start();
  assert.equal(await mirror.copyLeased(103), 103);
  assert.equal(copies(), 'b:13 c:93');
});

test('only the keys of an expired lease are copied again, and only once', async () => {
  const { source, mirror, copies, pass } = start();
  void mirror.follow(await mirror.copyAll());
  await pass(5);
  assert.deepEqual([copies(), mirror.written], ['a:- b:13 c:93 d:13', 4]);
  await pass(20);
  assert.deepEqual([copies(), mirror.written], ['a:- b:13 c:93 d:13', 6]);
  source.fail('range', new Error('an event needs no scan'));
  source.write('s/e', 'v', 1n);
  await pass(0);
  assert.deepEqual([copies(), mirror.written], ['a:- b:13 c:93 d:13 e:13', 7]);
});

test('expired copies wait for the transaction in flight', async () => {
  const { source, destination, mirror, copies, pass } = start();
  void mirror.follow(await mirror.copyAll());
  await settle();
  const { txn } = destination.remote;
  const released = new Promise((release) => {
    destination.remote.txn = (request) =>
      new Promise((resolve) => release(() => resolve(destination.remote.txn(request))));
  });
  source.write('s/e', 'v');
  const release = await released;
  destination.remote.txn = txn;
  await pass(20);
  assert.equal(copies(), 'a:- c:93');
  release();
  await settle();
  assert.equal(copies(), 'a:- b:13 c:93 d:13 e:-');
});
