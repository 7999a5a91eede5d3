// A misconfigured peer is logged on both sides, at once and then once a minute.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type PeerMember, PeerWorld } from '../../test/doubles/peer-world.js';
import { MessageType, newMessage } from '../wire/gen/raftpb.js';

const REJECTED = 'warn request sent was rejected by remote peer; check its peer URL and its log';

function logged(member: PeerMember, start: string) {
  const lines = member.lines.filter((line) => line.startsWith(`${start} {`));
  return lines.map((line) => JSON.parse(line.slice(start.length)));
}

function members() {
  const world = new PeerWorld();
  return { world, a: world.member(1n), b: world.member(2n) };
}

test('a cluster ID mismatch', () => {
  const { world, a, b } = members();
  b.clusterId = 0xc2n;
  a.meet(b);
  a.transport.send([newMessage({ type: MessageType.heartbeat, from: 1n, to: 2n })]);
  world.time.advance(59_000);
  const ids = (member: PeerMember, start: string): string[] =>
    logged(member, start).map(
      (f) => `${f['local-member-cluster-id']} ${f['remote-peer-cluster-id']}`,
    );
  assert.deepEqual(ids(b, 'warn request cluster ID mismatch'), ['c2 c1']);
  const stream = 'warn request sent was ignored by remote peer due to cluster ID mismatch';
  assert.deepEqual(ids(a, stream), ['c1 c2']);
  assert.deepEqual(ids(a, 'error request sent was ignored due to cluster ID mismatch'), ['c1 c2']);
  world.time.advance(2000);
  assert.ok(logged(a, stream)[1]['left-out'] > 1000);
  assert.equal(logged(b, 'warn request cluster ID mismatch').length, 2);
});

test('a peer URL that leads to another member', () => {
  const { world, a, b } = members();
  b.meet(a);
  a.transport.setPeers([{ id: 3n, peerUrls: [b.url] }]);
  world.time.advance(1000);
  const [received] = logged(b, 'warn ignored streaming request; ID mismatch');
  assert.equal(received['remote-peer-id-header'], '3');
  const [sent] = logged(a, REJECTED);
  assert.deepEqual([sent['remote-peer-url'], sent.error], [b.url, 'to field mismatch']);
});

test('a sender that is not a member, or has been removed', () => {
  const { world, a, b } = members();
  a.meet(b);
  world.time.advance(1000);
  assert.equal(logged(b, 'warn failed to find remote peer in cluster').length, 1);
  assert.equal(logged(a, REJECTED)[0].error, 'error sender not found');
  b.removed.add(1n);
  world.time.advance(1000);
  assert.equal(logged(b, 'warn rejected stream from remote peer because it was removed').length, 1);
});

test('a peer URL that is invalid, or has the wrong scheme', () => {
  for (const url of ['http://m2', 'https://m2:2380']) {
    const { world, a } = members();
    a.transport.setPeers([{ id: 2n, peerUrls: [url] }]);
    world.time.advance(12_000);
    assert.equal(logged(a, 'warn prober detected unhealthy status').length, 1, url);
  }
});

test('incompatible and malformed versions', () => {
  const { world, a, b } = members();
  for (const version of ['2.3.0', 'x']) {
    const headers = [['X-Server-Version', version] as const];
    a.raftHttp.ask(
      { url: b.url, method: 'POST', path: '/raft', headers, timeoutMs: 100 },
      () => {},
    );
  }
  world.time.advance(100);
  const [old] = logged(b, 'warn failed version compatibility check');
  assert.equal(old['remote-peer-server-version'], '2.3.0');
  const [malformed] = logged(b, 'warn rejected request from remote peer');
  assert.equal(malformed.error, 'invalid version header');
});

test('members that agree log no warning', () => {
  const { world, a, b } = members();
  a.meet(b);
  b.meet(a);
  world.time.advance(10_000);
  assert.deepEqual(
    [...a.lines, ...b.lines].filter((line) => /^(warn|error)/.test(line)),
    [],
  );
});

test('a process with another history is logged, unless the host reports that member itself', () => {
  const start =
    "warn rejected a second process that has a connected member's ID and another history";
  for (const isReported of [false, true]) {
    const { world, a, b } = members();
    Object.assign(b, { onGreeting: () => false, blocks: () => isReported });
    a.meet(b);
    world.time.advance(1000);
    assert.deepEqual(
      logged(b, start).map((fields) => fields['remote-peer-server-name']),
      isReported ? [] : ['1'],
    );
  }
});
