// Which cluster versions a new member may join, and which member lists it accepts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  memberList,
  membersOf,
  ScriptedPeers,
  versions,
} from '../../../test/doubles/scripted-peers.js';
import { askReport } from '../origin/peer-report.js';
import { askWhetherFit } from './other-members.js';

const asking = (world) => ({ ...world.ports, timeoutMs: 100 });
const peer = (cluster, downgrade = 'false\n', server = '3.7.0') => ({
  '/version': versions(cluster, server),
  '/downgrade/enabled': { body: downgrade, delayMs: 5 },
});

function start(peers, others = '2 3', isLearner = false) {
  const world = new ScriptedPeers(peers);
  const pending = askWhetherFit(
    asking(world),
    { others: membersOf(others), isLearner },
    world.done,
  );
  return { world, pending };
}

test('some member must report a suitable cluster version, and none another one', () => {
  for (const [name, peers, expected] of [
    ['the same', { 2: peer('3.7.0') }, undefined],
    ['the oldest supported', { 3: peer('3.5.0') }, undefined],
    ['undecided', { 2: peer('3.0.0') }, undefined],
    ['newer', { 2: peer('3.7.0'), 3: peer('3.8.0') }, /its version is 3.8.0$/],
    ['etcd 2', { 2: peer('2.3.0') }, /its version is 2.3.0$/],
    ['too old', { 2: peer('3.4.0'), 3: peer('3.3.0') }, /is 3.4.0, and members older/],
    ['an old server', { 2: peer('3.0.0', 'false', '3.4.9') }, /is 3.4.9, and members older/],
    ['a newer server', { 2: peer('3.7.0', 'false', '3.8.0') }, undefined],
    ['no server version', { 2: peer('3.7.0', 'false', '') }, undefined],
    ['downgrade to this version', { 2: peer('3.8.0', 'true\n') }, undefined],
    ['downgrade from this version', { 2: peer('3.7.0', 'true') }, /its version is 3.7.0$/],
    ['downgrade from far above', { 2: peer('3.9.0', 'true') }, /its version is 3.9.0$/],
    ['the first flag counts', { 2: peer('3.7.0', 'false'), 3: peer('3.7.0', 'true') }, undefined],
    ['an error is no flag', { 2: peer('3.8.0', 'timeout'), 3: peer('3.8.0', 'true') }, undefined],
    ['no version', { 2: peer('not_decided') }, /no other member reported/],
    ['unreachable', {}, /any member: http:..10.0.0.2:2380: refused; http:..10.0.0.3:2380: refused/],
  ])
    assertOutcome(start(peers).world.result(), expected, name);
  assert.match(start({}, '').world.result(), /no other member reported/);
});

test('the downgrade flag is requested only if the started voters are a quorum', () => {
  for (const [others, isLearner, expected] of [
    ['2', true, true],
    ['2', false, false],
    ['2 3', false, true],
    ['2 3u', false, false],
    ['2 3u', true, false],
    ['2 3l', false, false],
    ['2 3l 4l', true, true],
    ['2 3 4u', true, true],
    ['2 3 4u', false, false],
  ]) {
    const { world } = start({}, others, isLearner);
    world.result();
    assert.equal(world.asked.includes('2 /downgrade/enabled'), expected, `${others} ${isLearner}`);
  }
});

test('a cancelled version check leaves no request behind', () => {
  const { world, pending } = start({});
  world.assertCancels(pending);
});

test('a member list needs a cluster ID of 64 bits', () => {
  for (const [fields, expected] of [
    [{ clusterId: 'F'.repeat(16) }, 2n ** 64n - 1n],
    [{ clusterId: 'f'.repeat(17) }, undefined],
    [{ clusterId: undefined }, undefined],
    [{ body: '{}' }, undefined],
  ]) {
    const world = new ScriptedPeers({ 2: { '/members': { ...memberList('2'), ...fields } } });
    askReport(asking(world), membersOf('2')[0].peerUrls, world.done);
    assert.equal(world.result()?.clusterId, expected);
  }
});
