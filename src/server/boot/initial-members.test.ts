// The evidence on which a member with --initial-cluster-wait bootstraps.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  CLUSTER_ID,
  memberList,
  membersOf,
  reportingPeer,
  ScriptedPeers,
  standingOf,
  urlOf,
} from '../../../test/doubles/scripted-peers.js';
import { BOOTSTRAPPING } from '../../peer/ports.js';
import { awaitInitialMembers } from './initial-members.js';

const WAITING = { status: 503, body: BOOTSTRAPPING };
const STARTED = /member \d has already been bootstrapped/;

function start(second, third) {
  const world = new ScriptedPeers({ 2: { '/members': second }, 3: { '/members': third } });
  const founding = { localId: 1n, clusterId: CLUSTER_ID, members: membersOf('1r 2r 3r') };
  const pending = awaitInitialMembers(world.ports, founding, (error, hasRunningPeer) =>
    world.done(error ?? (hasRunningPeer ? 'joins' : 'bootstraps')),
  );
  return { world, pending };
}

test('every other initial member must wait too, or list this member as unstarted', () => {
  const listAt = (text, ...ids) =>
    memberList([{ ...membersOf(text)[0], peerUrls: ids.map(urlOf) }]);
  const recovered = reportingPeer('3', standingOf('origin:9'), 7n);
  for (const [name, second, third, expected] of [
    ['all wait', WAITING, WAITING, 'bootstraps'],
    ['the slowest response that counts', WAITING, { ...WAITING, delayMs: 2000 }, 'bootstraps'],
    ['the first runs', memberList('1u 2 3'), WAITING, 'joins'],
    ['the last runs', WAITING, memberList('1u 2 3'), 'joins'],
    [
      'also listed under another ID',
      WAITING,
      memberList([...membersOf('1u'), { ...membersOf('7u')[0], peerUrls: [urlOf(1)] }]),
      'joins',
    ],
    ['it has served', WAITING, memberList('1 2 3'), STARTED],
    ['it has served, and a peer is down', undefined, memberList('1 2 3'), STARTED],
    ['it has served at another URL', WAITING, listAt('1', 9), STARTED],
    ['its URL has served', WAITING, listAt('7', 9, 1), STARTED],
    ['a recovered cluster', WAITING, recovered['/members'], /runs the restored cluster 7/],
  ])
    assertOutcome(start(second, third).world.result(), expected, name);
});

test('without evidence it asks again, logs each reason once, and can be cancelled', () => {
  const other = { ...membersOf('7u')[0], peerUrls: [urlOf(1)] };
  const lists = [memberList('2 3'), memberList([other]), memberList('1u 2 3', 7n)];
  lists.push(memberList([{ ...membersOf('7')[0], peerUrls: [urlOf(1)] }], 7n));
  for (const third of [undefined, { status: 503 }, ...lists]) {
    const { world, pending } = start(WAITING, third);
    world.assertCancels(pending, 600);
    assert.deepEqual(world.asked, ['2 /members', '3 /members', '3 /members', '3 /members']);
    assert.deepEqual(world.lines, ['waiting for an initial member']);
  }
});

test('the log repeats whom it awaits every half minute, and each new reason at once', () => {
  const { world } = start(WAITING, undefined);
  world.time.advance(29_000);
  assert.equal(world.lines.length, 1);
  world.time.advance(2000);
  assert.equal(world.lines.length, 2);
  world.peers[3] = { '/members': memberList('2 3') };
  world.time.advance(1000);
  assert.equal(world.lines.length, 3);
});

test('the member announces that it waits, and bootstraps when the last one arrives', () => {
  const world = new ScriptedPeers();
  const founding = { localId: 1n, clusterId: CLUSTER_ID, members: membersOf('1r 2r') };
  const announce = () =>
    world.time.after(900, () => Object.assign(world.peers, { 2: { '/members': WAITING } }));
  awaitInitialMembers({ ...world.ports, announce }, founding, world.done);
  assert.equal(world.result(), undefined);
});
