// How much a leader sends and to whom: limits, snapshots, entries that are no longer in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  at,
  BOOT_INDEX,
  bytes,
  kinds,
  type Member,
  next,
  openCluster,
  openMember,
  settle,
  turn,
} from '../../test/harness/raft/raft-member.js';
import {
  type Message,
  newConfState,
  newSnapshot,
  newSnapshotMetadata,
} from '../wire/gen/raftpb.js';
import { Kind, message } from './messages.js';
import { type MemoryStableLogOptions, type StorageAppend } from './raft.js';

test('the uncommitted limit drops proposals until earlier ones are applied', () => {
  const members = openCluster(3, { uncommittedBytesMax: 10 });
  const leader = at(members, 0);
  assert.equal(leader.raft.propose(new Uint8Array(50)), true, 'one is taken however big');
  assert.equal(leader.raft.propose(new Uint8Array(1)), false);
  assert.equal(leader.raft.propose(new Uint8Array(0)), true, 'an empty one always');
  settle(members);
  assert.equal(leader.raft.propose(new Uint8Array(6)), true);
  assert.equal(leader.raft.propose(new Uint8Array(4)), true);
  assert.equal(leader.raft.propose(new Uint8Array(1)), false);
});

test('an append carries what fits; the rest follows the answer, or the next broadcast', () => {
  const members = openCluster(2, { messageBytesMax: 140 });
  const leader = at(members, 0);
  assert.equal(leader.raft.proposeBatch(Array.from({ length: 5 }, () => new Uint8Array(60))), true);
  const [append] = turn(leader);
  assert.equal(append?.entries.length, 2);
  at(members, 1).raft.step(append as Message);
  for (const answer of turn(at(members, 1))) leader.raft.step(answer);
  assert.deepEqual(
    turn(leader).map((one) => one.entries.length),
    [2, 1],
  );
});

test('the window in bytes stops appends until an answer', () => {
  const members = openCluster(2, { messageBytesMax: 100, inflightBytesMax: 150 });
  const leader = at(members, 0);
  for (let i = 0; i < 4; i++) leader.raft.propose(new Uint8Array(80));
  const appends = turn(leader);
  assert.deepEqual(
    appends.map((one) => one.entries.length),
    [1, 1],
  );
  for (const one of appends) at(members, 1).raft.step(one);
  for (const answer of turn(at(members, 1)).slice(0, 1)) leader.raft.step(answer);
  assert.deepEqual(turn(leader).filter((one) => one.entries.length > 0).length, 1);
});

test('snapshot reports: after either end the member is probed, but only once it is heard of', () => {
  for (const isOk of [true, false]) {
    const members = openCluster(3);
    const [leader, , third] = members as [Member, Member, Member];
    leaveBehind(members, 3n);
    third.raft.tick();
    leader.raft.tick();
    settle(members, (one) => one.type === Kind.snap);
    const progress = () => at(leader.raft.members, 2);
    assert.equal(progress().state, 'StateSnapshot');
    const { pendingSnapshot } = progress();
    leader.raft.reportSnapshot(3n, isOk);
    assert.equal(progress().state, 'StateProbe');
    assert.equal(progress().next, isOk ? pendingSnapshot + 1 : progress().match + 1);
    assert.equal(progress().isPaused(), true);
    leader.raft.reportSnapshot(3n, isOk);
    leader.raft.propose(bytes('more'));
    assert.equal(kinds(turn(leader)), '2 MsgApp');
    leader.raft.tick();
    settle(members);
    assert.equal(progress().state, 'StateReplicate');
    assert.equal(third.raft.committedIndex, leader.raft.committedIndex);
  }
});

/** The others commit something that `id` does not get, and forget it. */

function leaveBehind(members: readonly Member[], id: bigint): void {
  const leader = at(members, 0);
  leader.raft.propose(bytes('a'));
  leader.raft.propose(bytes('b'));
  settle(members, (one) => one.to === id);
  leader.raft.reportUnreachable(id);
  const index = leader.raft.appliedIndex;
  leader.log.createSnapshot({ index, confState: leader.raft.confState(), data: undefined });
  leader.log.compact(index);
}

test('a snapshot is handed out, and nothing is applied until it is durable', () => {
  const members = openCluster(3);
  const [leader, , third] = members as [Member, Member, Member];
  leaveBehind(members, 3n);
  leader.raft.tick();
  settle(members, (one) => one.type === Kind.snap);
  leader.raft.reportSnapshot(3n, false);
  const install = message(Kind.snap, 3n);
  install.from = 1n;
  install.term = leader.raft.term;
  install.snapshot = leader.log.snapshot();
  third.raft.step(install);
  const ready = third.raft.ready();
  assert.equal(ready.append?.snapshot?.metadata?.index, leader.raft.appliedIndex);
  assert.equal(ready.apply, undefined);
  assert.equal(ready.append?.hardState?.commit, leader.raft.appliedIndex);
  assert.equal(kinds(ready.append?.messages ?? []), '1 MsgAppResp');
  assert.equal(third.raft.appliedIndex < leader.raft.appliedIndex, true);
  third.raft.appended(ready.append as StorageAppend);
  assert.equal(third.raft.appliedIndex, leader.raft.appliedIndex);
  assert.equal(third.log.firstIndex(), leader.raft.appliedIndex + 1);
});

test('a snapshot that is not there now is not sent, and asked for again', () => {
  let isThere = false;
  const ids = [1n, 2n];
  const metadata = newSnapshotMetadata({
    index: BOOT_INDEX + 2,
    term: 1,
    confState: newConfState({ voters: ids }),
  });
  const leader = openMember(
    1n,
    ids,
    { checkQuorum: false },
    { snapshot: () => (isThere ? newSnapshot({ metadata }) : undefined) },
  );
  const follower = openMember(2n, ids);
  leader.raft.campaign();
  settle([leader, follower]);
  leader.raft.propose(bytes('a'));
  settle([leader, follower], (one) => one.to === 2n && one.entries.length > 0);
  leader.log.compact(leader.log.lastIndex());
  leader.raft.reportUnreachable(2n);
  leader.raft.tick();
  settle([leader, follower]);
  assert.match(leader.lines.at(-1) ?? '', /because snapshot is temporarily unavailable$/);
  isThere = true;
  leader.raft.tick();
  assert.equal(kinds(turn(leader)), '2 MsgHeartbeat');
  const answer = message(Kind.heartbeatResp, 1n);
  answer.from = 2n;
  answer.term = leader.raft.term;
  leader.raft.step(answer);
  assert.equal(kinds(turn(leader)), '2 MsgSnap');
});

test('entries that left memory: the member waits until they are read back', () => {
  const reads: { from: number; end: number; done: (entries: readonly never[]) => void }[] = [];
  let onLoaded = () => undefined as void;
  const options: MemoryStableLogOptions = {
    entriesBytesMax: 1,
    readOlder: (from, end, done) => {
      reads.push({ from, end, done: done as (entries: readonly never[]) => void });
    },
    onLoaded: () => onLoaded(),
  };
  const ids = [1n, 2n];
  const leader = openMember(1n, ids, { checkQuorum: false }, options);
  const follower = openMember(2n, ids, { checkQuorum: false });
  onLoaded = () => leader.raft.logLoaded();
  leader.raft.campaign();
  settle([leader, follower]);
  const kept: unknown[] = [];
  for (const data of ['a', 'b', 'c']) {
    leader.raft.propose(bytes(data));
    for (let ready = next(leader); ready !== undefined; ready = next(leader)) {
      kept.push(...(ready.append?.entries ?? []));
      if (ready.append !== undefined) leader.raft.appended(ready.append);
    }
  }
  leader.raft.reportUnreachable(2n);
  leader.raft.tick();
  settle([leader, follower]);
  assert.equal(reads.length, 1, 'asked once, however often the follower was heard of');
  assert.deepEqual(follower.applied, []);
  const [read] = reads.splice(0);
  read?.done(kept.slice(0, 2) as never[]);
  settle([leader, follower]);
  // What was read back arrives, is committed, and its apply needs no further read.
  assert.deepEqual(follower.applied, ['a', 'b', 'c']);
  assert.deepEqual(leader.applied, ['a', 'b', 'c']);
});

test('committed entries that left memory are applied once they are read back', () => {
  const reads: ((entries: readonly never[]) => void)[] = [];
  const member = openMember(
    1n,
    [1n],
    { committedBytesMax: 1 },
    {
      entriesBytesMax: 1,
      readOlder: (_from, _end, done) => {
        reads.push(done as (entries: readonly never[]) => void);
      },
    },
  );
  member.raft.campaign();
  turn(member);
  member.raft.proposeBatch([bytes('a'), bytes('b')]);
  const { append } = member.raft.ready();
  assert.ok(append !== undefined);
  member.raft.appended(append);
  assert.equal(member.raft.ready().apply, undefined);
  assert.equal(member.raft.hasReady(), false, 'nothing to spin on while the read is under way');
  assert.equal(reads.length, 1);
  reads[0]?.(append.entries.slice(0, 1) as never[]);
  member.raft.logLoaded();
  turn(member);
  assert.deepEqual(member.applied, ['a', 'b']);
});
