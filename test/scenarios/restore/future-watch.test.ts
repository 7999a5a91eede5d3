// A watch that starts beyond the next revision, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { startedCluster } from '../../harness/virtual/cluster-on-virtual-time.js';
import { GrpcOfMember } from '../grpc-of-member.js';
import { join } from '../member-changes.js';

/** Longer than a read index may take. */
const OUTAGE_MS = 20_000;

/** Three voters, whose revision a forced start has raised. */
function raisedCluster() {
  const cluster = startedCluster(['a']);
  const { disk } = cluster.member('a');
  cluster.member('a').put('k', 'v');
  cluster.member('a').stop();
  cluster.add('a', { forceNewCluster: true }, disk).start();
  for (const name of ['b', 'c']) {
    cluster.time.advance(5100);
    join(cluster, name, false);
  }
  assert.ok(revisionOf(cluster.follower()) > 1e11);
  return cluster;
}

function revisionOf(member): number {
  return member.running().state.store.currentRevision;
}

/** One stream with a watcher for each start revision. */
function watchFrom(member, ...startRevisions: number[]) {
  const stream = new GrpcOfMember(member).open('etcdserverpb.Watch/Watch');
  const send = (request) => stream.send(encodeWatchRequest(newWatchRequest(request)));
  const add = (startRevision: number) =>
    send({ createRequest: newWatchCreateRequest({ key: 'k', startRevision }) });
  for (const startRevision of startRevisions) add(startRevision);
  const responses = () => stream.messages.map((message) => decodeWatchResponse(message));
  return {
    add,
    cancel: (watchId: bigint) => send({ cancelRequest: { watchId } }),
    compacted: () => responses().flatMap((one) => (one.compactRevision > 0 ? [one.watchId] : [])),
    revisions: () => responses().flatMap(({ events }) => events.map(({ kv }) => kv.modRevision)),
  };
}

test('a raised cluster cancels the watchers beyond its next revision, and only those', () => {
  const cluster = raisedCluster();
  for (const member of cluster.members.values()) {
    member.get('k');
    const next = revisionOf(member) + 1;
    const watch = watchFrom(member, next + 1, next, 0, next + 1e11);
    cluster.time.advance(100);
    assert.deepEqual(watch.compacted(), [0n, 3n]);
    watch.add(next + 1);
    cluster.time.advance(100);
    assert.deepEqual(watch.compacted(), [0n, 3n, 4n]);
    member.put('k', 'v');
    member.put('k', 'v');
    cluster.time.advance(100);
    assert.deepEqual(watch.revisions(), [next, next, next + 1, next + 1]);
  }
});

test('a lagging follower cancels nothing until it is current', () => {
  const cluster = raisedCluster();
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  cluster.cut(follower);
  for (let count = 0; count < 3; count++) leader.put('k', 'v');
  const next = revisionOf(leader) + 1;
  const watch = watchFrom(follower, next, next + 1, next + 1);
  cluster.time.advance(OUTAGE_MS);
  assert.deepEqual(watch.compacted(), []);
  watch.cancel(2n);
  cluster.mend();
  cluster.time.advance(OUTAGE_MS);
  assert.deepEqual(watch.compacted(), [1n]);
  follower.put('k', 'v');
  cluster.time.advance(100);
  assert.deepEqual(watch.revisions(), [next]);
});

test('a cluster that was never raised keeps a future watch, without a read index', () => {
  const cluster = startedCluster();
  const follower = cluster.follower();
  follower.put('k', 'v');
  follower.compact(2);
  follower.running().read = () => assert.fail('it requests a read index');
  const watch = watchFrom(follower, 4, 1e12);
  cluster.time.advance(100);
  for (let count = 0; count < 2; count++) follower.put('k', 'v');
  cluster.time.advance(100);
  assert.deepEqual([watch.compacted(), watch.revisions()], [[], [4]]);
});
