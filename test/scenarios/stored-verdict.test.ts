// A member that has stopped itself stays stopped until the operator decides.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskError } from '../../src/host/host.js';
import { connectNobody } from '../../src/sim/world/no-peers.js';
import { writeMarkerFile } from '../../src/storage/small-file.js';
import { MessageType, newMessage } from '../../src/wire/gen/raftpb.js';
import { startedCluster } from '../harness/virtual/cluster-on-virtual-time.js';
import { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

const VERDICT = '/data/member/start-refused';

/** A healthy single-member cluster, and a function that makes a foreign leader contact it. */
function contacted() {
  const member = new MemberOnVirtualTime();
  const hosts = [];
  member.connectPeers = (host) => {
    hosts.push(host);
    return connectNobody(host);
  };
  member.start();
  member.put('a', 'kept');
  const to = member.running().localId;
  const heartbeat = newMessage({ type: MessageType.heartbeat, from: 7n, to, term: 9 });
  return { member, contact: () => hosts[0].receive(heartbeat) };
}

test('a healthy member that a wrong leader has stopped starts again once the file is deleted', () => {
  const { member, contact } = contacted();
  contact();
  member.abandon();
  member.start();
  assert.match(member.refusal, /another history than that of leader 7/);
  member.disk.removeNow(/delete (\S+)$/.exec(member.refusal)[1]);
  member.start();
  assert.equal(member.get('a'), 'kept');
});

test('a disk without space for the reason still refuses the start', () => {
  const { member, contact } = contacted();
  const open = member.disk.open.bind(member.disk);
  member.disk.open = (path, options) => {
    const file = open(path, options);
    if (path !== VERDICT) return file;
    file.writeNow = () => {
      throw new DiskError('ENOSPC', 'write', path);
    };
    return file;
  };
  contact();
  assert.match(member.fatal.message, /another history.*Disable automatic restarts.*ENOSPC/);
  member.abandon();
  member.start();
  assert.match(member.refusal, /stopped itself in an earlier run/);
});

test('a member that has lost acknowledged entries does not restart to vote without them', () => {
  const cluster = startedCluster(undefined, { waitsForInitialMembers: false });
  cluster.leader().put('a', 'acknowledged');
  const member = cluster.follower();
  member.time.advance(200);
  member.stop();
  member.disk.removeTreeNow('/data');
  member.askPeer = undefined;
  member.start();
  assert.match(member.fatal.message, /^tocommit\(\d+\) is out of range/);
  member.abandon();
  member.start();
  assert.match(member.refusal, /lacks entries that it acknowledged.*member join/);
});

const ADVICE = 'run etcdutl recover on it, or start this copy with --force-new-cluster.';
for (const [name, text, starts] of [
  ['on a copy, in any wording', 'copy: some reason', true],
  ['of 0.7.0 on a copy', ADVICE, true],
  ['of another kind that quotes the advice', `unsafe: ${ADVICE}`, false],
  ['of 0.7.0 on another history', 'another history', false],
]) {
  test(`--force-new-cluster ${starts ? 'ends' : 'keeps'} a verdict ${name}`, () => {
    const options = {};
    const member = new MemberOnVirtualTime(options);
    member.start();
    member.put('a', 'kept');
    member.stop();
    writeMarkerFile(member.disk, VERDICT, text);
    member.start();
    assert.match(member.refusal, /in an earlier run: (?!copy|unsafe)/);
    options.forceNewCluster = true;
    member.start();
    if (starts) assert.equal(member.get('a'), 'kept');
    assert.equal(member.disk.stat(VERDICT) === undefined, starts);
  });
}
