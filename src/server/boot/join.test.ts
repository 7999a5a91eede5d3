// When a member with --initial-cluster-state=existing takes its place in a running cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  CLUSTER_ID,
  memberList,
  membersOf,
  ScriptedPeers,
  versions,
} from '../../../test/doubles/scripted-peers.js';
import { joinCluster } from './join.js';

const REPLICA = { readReplica: {} };

const peer = (members, delayMs = 1, version = versions()) => ({
  '/members': { ...memberList(members), delayMs },
  '/version': version,
});

function start(peers, { told = '1r 2r 3r', startedAs, ...options } = {}) {
  const world = new ScriptedPeers(peers, options);
  return {
    world,
    pending: joinCluster({ ...world.ports, startedAs }, membersOf(told), world.done),
  };
}

test('the first list that matches the flags decides', () => {
  const GOOD = '1u 2 3';
  for (const [name, peers, options, expected] of [
    ['unstarted voter', { 2: peer(GOOD) }, {}, GOOD],
    ['two good lists at once', { 2: peer(GOOD), 3: peer('1ul 2 3') }, {}, GOOD],
    [
      'a second list during the version check',
      { 2: peer(GOOD, 1, { ...versions(), delayMs: 9 }), 3: peer('1 2 3', 2) },
      {},
      GOOD,
    ],
    ['the other peer hangs', { 2: peer(GOOD, 9000), 3: peer(GOOD) }, {}, GOOD],
    ['a lagging peer first', { 2: peer('2 3'), 3: peer(GOOD, 10_000) }, {}, GOOD],
    ['too late', { 3: peer(GOOD, 10_001) }, {}, /could not retrieve cluster information/],
    ['only its own URL responds', { 1: peer(GOOD) }, {}, /could not retrieve/],
    ['no other member in the flags', {}, { told: '1r' }, /could not retrieve/],
    ['empty list', { 2: peer('') }, {}, /failed to get raft cluster member/],
    ['the first error counts', { 2: peer('2 3'), 3: peer('2 3 4', 5) }, {}, /count is unequal/],
    ['not listed', { 2: peer('2 3 4') }, {}, /no match found/],
    ['lost its data', { 2: peer('1 2 3') }, {}, /member 1 has already been bootstrapped/],
    ['interrupted first start', { 2: peer('1 2 3') }, { startedAs: 1n }, '1 2 3'],
    ['log of another member', { 2: peer('1 2 3') }, { startedAs: 9n }, /already been bootstrapped/],
    ['its name is not in the flags', { 2: peer(GOOD) }, { name: 'x' }, /no other member$/],
    ['replica as a voter', { 2: peer(GOOD) }, REPLICA, /member 1 is a voter/],
    ['replica as a learner', { 2: peer('1ul 2 3') }, REPLICA, '1ul 2 3'],
    ['newer cluster', { 2: peer(GOOD, 1, versions('3.8.0')) }, {}, /its version is 3.8.0/],
    ['learners at the limit', { 2: peer('1ul 2 3l') }, { learnersMax: 2 }, '1ul 2 3l'],
    ['learners over the limit', { 2: peer('1ul 2 3l') }, { learnersMax: 1 }, /too many learner/],
  ]) {
    const joined = (members) => ({
      localId: 1n,
      clusterId: CLUSTER_ID,
      members: membersOf(members),
      isJoining: true,
    });
    assertOutcome(
      start(peers, options).world.result(),
      expected instanceof RegExp ? expected : joined(expected),
      name,
    );
  }
});

test('the member does not ask itself for the version', () => {
  const { world } = start({ 2: peer('1u 2') }, { told: '1r 2r' });
  assert.equal(world.result().localId, 1n);
  assert.deepEqual(world.asked, ['2 /members', '2 /version']);
});

test('a cancelled join leaves no request behind', () => {
  for (const delayMs of [undefined, 0, 1]) {
    const { world, pending } = start({ 2: peer('1u 2 3') });
    world.assertCancels(pending, delayMs);
  }
});
