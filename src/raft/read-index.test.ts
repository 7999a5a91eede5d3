// Linearizable reads through the core: who asks, who answers, and when.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  at,
  BOOT_INDEX,
  bytes,
  kinds,
  next,
  openCluster,
  openMember,
  settle,
  turn,
} from '../../test/harness/raft/raft-member.js';
import { ConfChangeType, newConfChange } from '../wire/gen/raftpb.js';
import { Kind, message } from './messages.js';

test('reads: at once for a sole voter, by a round of heartbeats otherwise', () => {
  const sole = at(openCluster(1), 0);
  sole.raft.readIndex(bytes('r'));
  turn(sole);
  assert.deepEqual(sole.readStates, [{ index: sole.raft.committedIndex, context: 'r' }]);

  const members = openCluster(3);
  const leader = at(members, 0);
  leader.raft.readIndex(bytes('one'));
  leader.raft.readIndex(bytes('two'));
  const heartbeats = turn(leader).filter((one) => one.to === 2n);
  assert.deepEqual(
    heartbeats.map((one) => Buffer.from(one.context ?? []).toString('hex')),
    ['0100000000000000', '0200000000000000'],
  );
  assert.equal(leader.readStates.length, 0);
  // The second one alone confirms both.
  at(members, 1).raft.step(at(heartbeats, 1));
  for (const answer of turn(at(members, 1))) leader.raft.step(answer);
  turn(leader);
  assert.deepEqual(
    leader.readStates.map((one) => one.context),
    ['one', 'two'],
  );
});

test('reads of a follower go to the leader and come back to it', () => {
  const members = openCluster(3);
  const follower = at(members, 2);
  follower.raft.readIndex(bytes('far'));
  settle(members);
  const index = at(members, 0).raft.committedIndex;
  assert.deepEqual(follower.readStates, [{ index, context: 'far' }]);
  assert.deepEqual(at(members, 0).readStates, []);
});

test('reads wait for the first commit of the term, and survive until it', () => {
  const members = openCluster(3);
  const [, second] = members;
  assert.ok(second !== undefined);
  at(members, 0).raft.transferLeadership(2n);
  settle(members, (one) => one.type === Kind.appResp);
  assert.equal(second.raft.role, 'StateLeader');
  second.raft.readIndex(bytes('early'));
  settle(members, (one) => one.type === Kind.appResp);
  assert.equal(second.readStates.length, 0);
  second.raft.tick();
  settle(members);
  assert.deepEqual(second.readStates, [{ index: second.raft.committedIndex, context: 'early' }]);
});

test('the only voter, too, waits for the first commit of its term', () => {
  const sole = openMember(1n, [1n]);
  // Of a leader that has left.
  sole.raft.step({ ...message(Kind.heartbeat, 1n), from: 2n, term: 4 });
  turn(sole);
  sole.raft.campaign();
  const vote = next(sole)?.append ?? assert.fail('its vote is written');
  sole.raft.appended(vote);
  assert.equal(sole.raft.role, 'StateLeader');
  // What lies in its log may have been acknowledged by the leader before.
  sole.raft.readIndex(bytes('early'));
  const first = next(sole) ?? assert.fail('its first entry is written');
  assert.deepEqual(first.readStates, []);
  if (first.append !== undefined) sole.raft.appended(first.append);
  turn(sole);
  assert.deepEqual(sole.readStates, [{ index: BOOT_INDEX + 1, context: 'early' }]);
});

test('a leader that was removed asks the only voter that is left', () => {
  const members = openCluster(2);
  const leader = at(members, 0);
  const change = newConfChange({ type: ConfChangeType.removeNode, nodeId: 1n });
  leader.raft.proposeConfChange(change);
  settle(members);
  leader.raft.applyConfChange(change);
  settle(members);
  leader.raft.readIndex(bytes('r'));
  const asked = turn(leader);
  assert.equal(kinds(asked), '2 MsgHeartbeat');
  assert.deepEqual(leader.readStates, []);
  at(members, 1).raft.step(at(asked, 0));
  for (const answer of turn(at(members, 1))) leader.raft.step(answer);
  turn(leader);
  assert.equal(leader.readStates.length, 1);
});

test('lease reads ask nobody', () => {
  const members = openCluster(3, { leaseReads: true });
  const leader = at(members, 0);
  leader.raft.readIndex(bytes('r'));
  assert.equal(kinds(turn(leader)), '');
  assert.equal(leader.readStates.length, 1);
});

test('a read answer that is none is refused, in words', () => {
  const follower = at(openCluster(2), 1);
  const answer = message(Kind.readIndexResp, 2n);
  answer.from = 1n;
  answer.term = follower.raft.term;
  follower.raft.step(answer);
  turn(follower);
  assert.deepEqual(follower.readStates, []);
  assert.match(
    follower.lines.at(-1) ?? '',
    /error 2 invalid format of MsgReadIndexResp from 1, ent/,
  );
});

test('a heartbeat answer echoes what came, whatever it is', () => {
  const follower = at(openCluster(2), 1);
  for (const context of [bytes('abc'), new Uint8Array(0), undefined, new Uint8Array(300).fill(7)]) {
    const heartbeat = message(Kind.heartbeat, 2n);
    heartbeat.from = 1n;
    heartbeat.term = follower.raft.term;
    heartbeat.context = context;
    follower.raft.step(heartbeat);
    assert.deepEqual(at(turn(follower), 0).context, context);
  }
});

test('with readsSkipLearners, a learner receives only the regular heartbeats', () => {
  for (const readsSkipLearners of [false, true]) {
    const leader = at(openCluster(2, { readsSkipLearners }), 0);
    leader.raft.applyConfChange(newConfChange({ type: ConfChangeType.addLearnerNode, nodeId: 3n }));
    turn(leader);
    const recipients = (): bigint[] => turn(leader).map(({ to }) => to);
    leader.raft.readIndex(bytes('r'));
    assert.deepEqual(recipients(), readsSkipLearners ? [2n] : [2n, 3n]);
    leader.raft.tick();
    assert.deepEqual(recipients(), [2n, 3n]);
  }
});

test('with readsCountSender, a read needs no heartbeats only if its sender completes a quorum', () => {
  const answer = (voters: number, from: bigint, readsCountSender = true): string => {
    const leader = at(openCluster(voters, { readsCountSender }), 0);
    leader.raft.applyConfChange(newConfChange({ type: ConfChangeType.addLearnerNode, nodeId: 9n }));
    turn(leader);
    const entries = [{ type: undefined, term: 0, index: 0, data: bytes('r') }];
    leader.raft.step({ ...message(Kind.readIndex, 1n), from, entries });
    return kinds(turn(leader).slice(0, 1));
  };
  assert.equal(answer(3, 3n), '3 MsgReadIndexResp');
  assert.equal(answer(2, 2n), '2 MsgReadIndexResp');
  assert.equal(answer(3, 3n, false), '2 MsgHeartbeat');
  assert.equal(answer(4, 3n), '2 MsgHeartbeat');
  // The leader itself, a learner, and a stranger.
  for (const from of [1n, 9n, 7n]) assert.equal(answer(3, from), '2 MsgHeartbeat');
});
