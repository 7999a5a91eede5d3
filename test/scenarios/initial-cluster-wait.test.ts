// --initial-cluster-wait: a member without data bootstraps only on evidence that it has never run.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ClusterOnVirtualTime,
  startedCluster,
  urlOf,
} from '../harness/virtual/cluster-on-virtual-time.js';

const NAMES = ['a', 'b', 'c'];

function runningCluster(): ClusterOnVirtualTime {
  const cluster = startedCluster(NAMES);
  assert.equal(cluster.leader().put('k', 'kept').kind, 'put');
  cluster.time.advance(200);
  return cluster;
}

test('the initial members bootstrap when the last one has started', () => {
  const cluster = new ClusterOnVirtualTime(NAMES);
  const [a, b, c] = NAMES.map((name) => cluster.member(name));
  a.begin();
  b.begin();
  cluster.time.advance(30_000);
  assert.deepEqual([a.disk.stat('/data'), b.disk.stat('/data')], [undefined, undefined]);
  c.begin();
  c.runUntil(() => a.isReady && b.isReady && c.isReady);
});

for (const [state, response] of [
  ['unreachable', undefined],
  ['loading their data', { status: 503, body: Buffer.from('the member is starting\n') }],
] as const) {
  test(`a member that lost its data waits while its peers are ${state}`, () => {
    const cluster = runningCluster();
    cluster.member('a').abandon();
    const empty = cluster.renew('a');
    const { askPeer } = empty;
    let isBack = false;
    empty.askPeer = (request, done) =>
      isBack
        ? askPeer(request, done)
        : cluster.time.after(1, () => done(response && { ...response, header: () => undefined }));
    empty.begin();
    cluster.time.advance(30_000);
    assert.deepEqual([empty.refusal, empty.disk.stat('/data')], [undefined, undefined]);
    isBack = true;
    empty.runUntil(() => empty.refusal !== undefined);
    assert.match(empty.refusal, /has already been bootstrapped/);
    assert.equal(empty.disk.stat('/data'), undefined);
  });
}

test('a majority without data does not bootstrap while the member with data is down', () => {
  const cluster = runningCluster();
  for (const member of cluster.members.values()) member.abandon();
  cluster.renew('c', cluster.member('c').disk);
  const empty = ['a', 'b'].map((name) => cluster.renew(name));
  for (const member of empty) member.begin();
  cluster.time.advance(30_000);
  for (const member of empty) assert.equal(member.disk.stat('/data'), undefined);
});

test('a member does not bootstrap beside a cluster with other initial members', () => {
  const cluster = runningCluster();
  const initialCluster = new Map([...NAMES, 'd'].map((name) => [name, [urlOf(name)]]));
  const added = cluster.add('d', { initialCluster });
  added.begin();
  cluster.time.advance(30_000);
  assert.equal(added.disk.stat('/data'), undefined);
  assert.match(added.lines.join(), /runs cluster \w+, but these flags would bootstrap cluster \w+/);
});
