// What a member that was restored alone asks while it serves, and which responses stop it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  memberList,
  PATHS,
  reportingPeer,
  ScriptedPeers,
  standingOf,
  urlOf,
} from '../../../test/doubles/scripted-peers.js';
import { watchLoneRestore } from './lone-restore-watch.js';

const READ = '/downgrade/enabled';
const HASH = '/members/hashkv';
const OWN_CLUSTER = 0xc2n;
const quorumOf = (...list) => ({
  '/members': memberList(...list),
  [READ]: { body: 'false' },
  [HASH]: { body: '{}' },
});

function watch(peers, restore = {}) {
  const world = new ScriptedPeers(peers);
  world.disk.makeDirectory(PATHS.memberDir);
  const ports = {
    ...world.ports,
    clusterId: OWN_CLUSTER,
    dialingUrls: new Set(),
    memberCount: () => 1,
    onFatal: (error) => world.done(error.message),
  };
  const position = { clusterId: '', term: 1, index: 1, revision: 7 };
  const urls = { kind: 'serving', urls: [urlOf(1)], otherUrls: [urlOf(2)], position, ...restore };
  return { world, ports, pending: watchLoneRestore(ports, urls) };
}

test('a later quorum that lists its address stops it once, with a verdict', () => {
  for (const ids of [[2], [3], [2, 3]]) {
    const { world, ports } = watch({});
    world.time.advance(10_000);
    ports.dialingUrls.add(urlOf(3));
    for (const id of ids) world.peers[id] = quorumOf(`1 ${id}`);
    assert.match(world.result(), /serves as a second cluster: cluster c1 \(n1, n\d\) has a quorum/);
    assert.match(world.read('/data/member/start-refused'), /serves as a second cluster/);
  }
});

test('a quorum that lacks the restored data is only reported, once', () => {
  const withHash = (response) => watch({ 2: { ...quorumOf('1 2'), [HASH]: response } }).world;
  const world = withHash(({ body }) => {
    assert.equal(Buffer.from(body).toString(), '{"revision":7}');
    return { status: 400, body: 'mvcc: required revision is a future revision' };
  });
  world.time.advance(100);
  world.assertIdle();
  assert.deepEqual(world.results, []);
  assert.match(world.lines.at(-1), /cluster c1 .* data is older/);

  const compacted = { status: 400, body: 'mvcc: required revision has been compacted' };
  for (const response of [{ body: '{}' }, compacted, { body: '{}', delayMs: 50_000 }])
    assert.match(withHash(response).result(), /serves as a second cluster/);
});

test('a peer that reports its revision computes no hash', () => {
  const at = (revision) => {
    const report = reportingPeer('1 2', standingOf('', { revision }));
    return watch({ 2: { [READ]: {}, ...report } }).world;
  };
  assert.match(at(7).result(), /serves as a second cluster/);
  const world = at(6);
  world.time.advance(100);
  assert.deepEqual(world.results, []);
  assert.match(
    world.lines.join(),
    /may have writes that the other lacks.*older: stop its members until they have joined this one\. /,
  );
});

test('a failed hash is repeated after five seconds, and a hung one delays no other peer', () => {
  for (const [response, count] of [
    [{ status: 500 }, 2],
    [{ delayMs: 700_000 }, 1],
  ]) {
    const peers = { 2: { ...quorumOf('1 2'), [HASH]: response } };
    const { world } = watch(peers, { otherUrls: [2, 3].map(urlOf) });
    world.time.advance(10_000);
    assert.equal(world.asked.filter((request) => request.endsWith(HASH)).length, count);
    assert.deepEqual(world.results, []);
    world.peers[3] = quorumOf('1 3');
    assert.match(world.result(), /second cluster/);
  }
});

test('nothing less stops it, and it keeps asking', () => {
  for (const [name, peer] of Object.entries({
    'no quorum': { ...quorumOf('1 2'), [READ]: { status: 500 } },
    hung: { ...quorumOf('1 2'), [READ]: { delayMs: 60_000 } },
    'stopped meanwhile': { [READ]: {} },
    'restarted meanwhile': { [READ]: {}, '/members': { status: 503 } },
    'stopped before the hash': { ...quorumOf('1 2'), [HASH]: undefined },
    'a failed hash': { ...quorumOf('1 2'), [HASH]: { status: 400, body: 'I/O error' } },
    unrelated: quorumOf('2 3'),
    'its own cluster': quorumOf('1 2', OWN_CLUSTER),
    'a single member': quorumOf('1'),
  })) {
    const { world } = watch({ 2: peer });
    world.time.advance(10_000);
    assert.deepEqual(world.results, [], name);
    world.peers[2] = quorumOf('1 2');
    assert.match(world.result(), /second cluster/, name);
  }
});

test('it names its configured address five times a second, also beside a hung peer', () => {
  const named = [];
  const peers = {
    2: { [READ]: ({ headers }) => void named.push(headers.join()) },
    3: { [READ]: { delayMs: 60_000 } },
  };
  const { world } = watch(peers, { urls: [urlOf(4)], otherUrls: [2, 3].map(urlOf) });
  world.time.advance(1999);
  assert.deepEqual(named, Array(10).fill(`X-Peerurls,${urlOf(4)}`));
  assert.equal(world.asked.length, 11);
});

test('it ends with a second member, after an hour, and at a stop', () => {
  const grown = watch({});
  grown.world.time.advance(100);
  grown.ports.memberCount = () => 2;
  grown.world.time.advance(100);
  grown.world.assertIdle();

  const { world } = watch({});
  world.time.advance(3_600_000);
  world.assertIdle();
  assert.equal(world.asked.length, 18_000);

  for (const path of [READ, '/members', HASH]) {
    const stopped = watch({ 2: { ...quorumOf('1 2'), [path]: { delayMs: 1000 } } });
    stopped.world.assertCancels(stopped.pending, 100);
  }
});

test('a copy whose original starts later serves on, and stops asking', () => {
  const { world } = watch({ 1: quorumOf('1 2'), 2: quorumOf('1 2') });
  world.time.advance(100);
  world.assertIdle();
  assert.deepEqual([world.results, world.lines], [[], []]);
});
