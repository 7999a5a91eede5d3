// The core as its driver sees it: the outputs of a turn, what may leave when, the network's edge.
//
// What scenarios and the comparison with Go's core exercise is not repeated here.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  at,
  BOOT_INDEX,
  bytes,
  hexOf,
  kinds,
  type Member,
  openCluster,
  openMember,
  settle,
  text,
  turn,
} from '../../test/harness/raft/raft-member.js';
import { decodeMessage, type Message, newConfChange, newMessage } from '../wire/gen/raftpb.js';
import { entry, Kind, kindName, message } from './messages.js';
import {
  MemoryStableLog,
  peerMessageComplaint,
  type RaftOptions,
  type StorageAppend,
  StepRefusals,
} from './raft.js';

test('a new cluster of one: bootstrap entries, election, first commit', () => {
  const member = openMember(1n, []);
  member.raft.bootstrap([{ id: 1n, context: bytes('a') }]);
  const first = member.raft.ready();
  assert.deepEqual(first.append?.hardState, { term: 1, vote: 0n, commit: 1 });
  assert.equal(first.append?.entries.length, 1);
  // Committed, but not durable: it is not to be applied yet.
  assert.equal(first.apply, undefined);
  member.raft.campaign();
  assert.match(member.lines.at(-1) ?? '', /cannot campaign at term 1 since there are still/);
  member.raft.appended(first.append as StorageAppend);
  const apply = member.raft.ready().apply;
  assert.ok(apply !== undefined);
  member.raft.applyConfChange(newConfChange({ type: 0, nodeId: 1n }));
  member.raft.applied(apply);
  member.raft.campaign();
  turn(member);
  assert.deepEqual(
    [member.raft.role, member.raft.term, member.raft.committedIndex, member.raft.appliedIndex],
    ['StateLeader', 2, 2, 2],
  );
});

test('a sole voter: a batch of proposals is one write, one acknowledgement, one apply', () => {
  const member = at(openCluster(1), 0);
  const before = member.raft.lastIndex;
  assert.equal(member.raft.proposeBatch([bytes('a'), bytes('b'), bytes('c')]), true);
  const ready = member.raft.ready();
  assert.equal(ready.append?.entries.length, 3);
  assert.equal(ready.append?.mustSync, true);
  assert.deepEqual(
    ready.append?.responses.map((one) => kindName(one.type)),
    ['MsgAppResp', 'MsgStorageAppendResp'],
  );
  assert.equal(member.raft.committedIndex, before);
  member.raft.appended(ready.append as StorageAppend);
  const second = member.raft.ready();
  assert.equal(second.append?.mustSync, false);
  assert.equal(second.append?.hardState?.commit, before + 3);
  assert.deepEqual(
    second.apply?.entries.map((one) => text(one.data)),
    ['a', 'b', 'c'],
  );
  assert.equal(member.raft.proposeBatch([]), true);
});

test('what promises leaves only with the durable write', () => {
  const [leader, follower] = openCluster(2) as [Member, Member];
  assert.equal(leader.raft.propose(bytes('x')), true);
  const append = at(turn(leader), 0);
  follower.raft.step(append);
  const ready = follower.raft.ready();
  assert.equal(kinds(ready.messages), '');
  assert.equal(kinds(ready.append?.messages ?? []), '1 MsgAppResp');
  const vote = message(Kind.vote, 2n);
  vote.from = 1n;
  vote.term = leader.raft.term + 1;
  vote.logTerm = leader.raft.term;
  vote.index = leader.raft.lastIndex;
  vote.context = bytes('CampaignTransfer');
  follower.raft.step(vote);
  const granted = follower.raft.ready();
  assert.equal(kinds(granted.messages), '');
  assert.equal(kinds(granted.append?.messages ?? []), '1 MsgVoteResp');
  assert.equal(granted.append?.mustSync, true);
});

test('entries of an older term are not committed by counting them', () => {
  const members = openCluster(3, { checkQuorum: false });
  const [leader, second] = members as [Member, Member];
  leader.raft.propose(bytes('old'));
  // It reaches the second member, but the answers are lost, and so is the leader.
  settle(members, (one) => one.to === 3n || one.type === Kind.appResp);
  const committed = second.raft.committedIndex;
  second.raft.forgetLeader();
  second.raft.campaign();
  // The new leader replicates the old entry alone; its own empty one never arrives.
  const isOwn = (one: Message) =>
    one.entries.some(({ term }) => term === second.raft.term) || one.index > committed + 1;
  settle(members, (one) => one.to === 1n || isOwn(one));
  assert.equal(second.raft.role, 'StateLeader');
  const answer = message(Kind.appResp, 2n);
  answer.from = 3n;
  answer.term = second.raft.term;
  answer.index = committed + 1;
  second.raft.step(answer);
  assert.equal(second.raft.committedIndex, committed);
  answer.index = second.raft.lastIndex;
  second.raft.step(answer);
  assert.equal(second.raft.committedIndex, second.raft.lastIndex);
});

test('an append that became durable late, after a newer leader replaced it, does not count', () => {
  const member = openMember(1n, [1n, 2n, 3n]);
  const appendFrom = (from: bigint, term: number, index: number, count: number) => {
    const append = message(Kind.app, 1n);
    append.from = from;
    append.term = term;
    append.index = index;
    append.logTerm = 1;
    append.entries = Array.from({ length: count }, (_, place) => ({
      ...entry(undefined, bytes('e')),
      term,
      index: index + 1 + place,
    }));
    member.raft.step(append);
    const { append: work } = member.raft.ready();
    assert.ok(work !== undefined);
    return work;
  };
  const old = appendFrom(2n, 1, BOOT_INDEX, 2);
  const newer = appendFrom(3n, 2, BOOT_INDEX, 2);
  assert.ok(
    member.lines.includes(`info replace the unstable entries from index ${BOOT_INDEX + 1}`),
  );
  member.raft.appended(old);
  assert.match(member.lines.at(-1) ?? '', /ignored entry appends from a MsgStorageAppendResp/);
  assert.equal(member.log.term(BOOT_INDEX + 1), 1);
  member.raft.appended(newer);
  assert.equal(member.log.term(BOOT_INDEX + 1), 2);
});

test('a follower forwards proposals; the leader stamps a message delivered twice twice', () => {
  const members = openCluster(3);
  const [leader, follower] = members as [Member, Member];
  assert.equal(follower.raft.propose(bytes('p')), true);
  const forwarded = at(turn(follower), 0);
  assert.equal(hexOf(forwarded), '0802100118023a03220170');
  leader.raft.step(forwarded);
  leader.raft.step(forwarded);
  settle(members);
  assert.deepEqual(leader.applied, ['p', 'p']);
  const last = leader.log.lastIndex();
  const entries = leader.log.entries(last - 1, last + 1, Infinity);
  assert.ok(typeof entries !== 'string');
  assert.deepEqual(
    entries.map((one) => one.index),
    [last - 1, last],
  );
});

test('proposals are dropped without a leader, and while the leadership is handed over', () => {
  const lonely = openMember(1n, [1n, 2n]);
  assert.equal(lonely.raft.propose(bytes('x')), false);
  assert.equal(lonely.raft.step(proposalTo(1n)), StepRefusals.proposalDropped);
  const members = openCluster(3);
  const leader = at(members, 0);
  leader.raft.propose(bytes('y'));
  leader.raft.transferLeadership(2n);
  assert.equal(leader.raft.leadTransferee, 2n);
  assert.equal(leader.raft.propose(bytes('z')), false);
  settle(members);
  assert.equal(at(members, 1).raft.role, 'StateLeader');
});

function proposalTo(to: bigint): Message {
  const proposal = message(Kind.prop, to);
  proposal.from = 2n;
  proposal.entries = [entry(undefined, bytes('x'))];
  return proposal;
}

test('the filter of step: local kinds and strangers', () => {
  const member = at(openCluster(2), 0);
  const from = (kind: number, sender: bigint) => {
    const one = message(kind, 1n);
    one.from = sender;
    return one;
  };
  assert.equal(member.raft.step(from(Kind.hup, 2n)), StepRefusals.localMessage);
  assert.equal(member.raft.step(from(Kind.storageAppendResp, 2n)), StepRefusals.localMessage);
  assert.equal(member.raft.step(from(Kind.appResp, 9n)), StepRefusals.peerNotFound);
  assert.equal(member.raft.step(from(99, 9n)), undefined);
});

test('the network edge: what no peer may send', () => {
  const good = message(Kind.heartbeat, 1n);
  good.from = 2n;
  assert.equal(peerMessageComplaint(good, 1n), undefined);
  const table: [string, (one: Message) => void][] = [
    ['local-only message type', (one) => (one.type = Kind.hup)],
    ['local-only message type', (one) => (one.type = Kind.storageApplyResp)],
    ['no sender', (one) => (one.from = 0n)],
    ['sender or recipient is a local storage thread', (one) => (one.from = 2n ** 64n - 1n)],
    ['sender is the local member', (one) => (one.from = 1n)],
    ['recipient is another member', (one) => (one.to = 3n)],
    ['term or index is 2^53 or more', (one) => (one.term = 2 ** 53)],
    ['term or index is 2^53 or more', (one) => (one.commit = 2 ** 60)],
    [
      'term or index is 2^53 or more',
      (one) => one.entries.push({ ...entry(undefined, undefined), index: 2 ** 53 }),
    ],
  ];
  for (const [complaint, spoil] of table) {
    const bad = message(Kind.heartbeat, 1n);
    bad.from = 2n;
    spoil(bad);
    assert.equal(peerMessageComplaint(bad, 1n), complaint);
  }
  for (const type of [Kind.prop, Kind.readIndex, Kind.transferLeader]) {
    const entries = [entry(undefined, bytes('x'))];
    const returned = { ...good, from: 1n, type, entries };
    assert.equal(peerMessageComplaint(returned, 1n), undefined, 'passed on by who led before');
  }
  const nothing = { ...good, type: Kind.prop };
  assert.equal(peerMessageComplaint(nothing, 1n), 'proposal has no entries');
  const entriesAt = (...indexes: number[]) =>
    indexes.map((index) => ({ ...entry(undefined, undefined), index }));
  const append = { ...good, type: Kind.app, index: 4, entries: entriesAt(5, 6) };
  assert.equal(peerMessageComplaint(append, 1n), undefined);
  for (const entries of [entriesAt(6), entriesAt(5, 7), entriesAt(5, 5)]) {
    const gap = peerMessageComplaint({ ...append, entries }, 1n);
    assert.equal(gap, 'entries are not contiguous');
  }
  // The decoder refuses them before that: term, logTerm and index of 2^53.
  for (const tag of ['20', '28', '30']) {
    const encoded = Buffer.from(`0803${tag}8080808080808010`, 'hex');
    assert.throws(() => decodeMessage(encoded), /2\^53/);
  }
});

test('messages go out as a Go 3.7 member writes them', () => {
  const table: [string, string][] = [];
  const note = (one: Message) => table.push([kindName(one.type), hexOf(one)]);
  const [leader, follower] = [openMember(1n, [1n, 2n]), openMember(2n, [1n, 2n])];
  leader.raft.campaign();
  settle([leader, follower], (one) => {
    note(one);
    return false;
  });
  leader.raft.tick();
  leader.raft.readIndex(bytes('\0\0\0\0\0\0\0\t'));
  settle([leader, follower], (one) => {
    note(one);
    return false;
  });
  assert.deepEqual(table, [
    // 1→2 term 1, last entry 1/3
    ['MsgVote', '080510021801200128013003'],
    ['MsgVoteResp', '0806100118022001'],
    ['MsgApp', '0803100218012001280130033a04100118044003'],
    ['MsgAppResp', '08041001180220013004'],
    ['MsgApp', '0803100218012001280130044004'],
    ['MsgAppResp', '08041001180220013004'],
    // A commit index is written even if it is 0, a context only if there is one.
    ['MsgHeartbeat', '08081002180120014004'],
    ['MsgHeartbeat', '0808100218012001400462080100000000000000'],
    ['MsgHeartbeatResp', '0809100118022001'],
    ['MsgHeartbeatResp', '080910011802200162080100000000000000'],
  ]);
});

test('a refusal of an append writes its zeros', () => {
  const member = openMember(2n, [1n, 2n]);
  const append = message(Kind.app, 2n);
  append.from = 1n;
  append.term = 2;
  append.index = 9;
  append.logTerm = 0;
  member.raft.step(append);
  const [refusal] = turn(member);
  assert.ok(refusal !== undefined);
  // Nothing of ours has a term ≤ 0 down to the compacted part: hint 2 of an unknown term.
  assert.equal(hexOf(refusal), '08041001180220022800300950015802');
});

test('wrong options stop the program, in etcd\u2019s words', () => {
  const table: [Partial<RaftOptions>, string][] = [
    [{ id: 0n }, 'cannot use none as id'],
    [{ id: 2n ** 64n - 1n }, 'cannot use local target as id'],
    [{ heartbeatTicks: 0 }, 'heartbeat tick must be greater than 0'],
    [{ electionTicks: 1 }, 'election tick must be greater than heartbeat tick'],
    [{ inflightMessagesMax: 0 }, 'max inflight messages must be greater than 0'],
    [{ inflightBytesMax: 5 }, 'max inflight bytes must be >= max message size'],
    [
      { leaseReads: true, checkQuorum: false },
      'CheckQuorum must be enabled when ReadOnlyOption is ReadOnlyLeaseBased',
    ],
  ];
  for (const [options, complaint] of table) {
    assert.throws(() => openMember(1n, [1n], options), { message: complaint });
  }
});

test('a hard state that does not fit the log stops the program', () => {
  const log = new MemoryStableLog({});
  log.restore({ hardState: { term: 1, vote: 0n, commit: 5 } });
  assert.throws(() => openMember(1n, [], { log }), /1 state\.commit 5 is out of range \[0, 0\]/);
});

test('only a follower that responds gets more than 512 unacknowledged appends', () => {
  const members = openCluster(3, { checkQuorum: true, inflightMessagesMax: 4096 });
  const { raft } = at(members, 0);
  const respond = (from: bigint) =>
    raft.step(newMessage({ type: Kind.heartbeatResp, from, to: 1n, term: raft.term }));
  const inflightAfter = (proposals: number) => {
    for (let i = 0; i < 30; i++) {
      respond(2n);
      raft.tick();
    }
    for (let i = 0; i < proposals; i++) raft.proposeBatch([bytes('a')]);
    return raft.members.slice(1).map(({ inflights }) => inflights.count());
  };
  assert.deepEqual(inflightAfter(511), [511, 511]);
  assert.deepEqual(inflightAfter(1), [512, 512]);
  assert.deepEqual(inflightAfter(10), [522, 512]);
  respond(3n);
  assert.equal(raft.members[2].next, raft.lastIndex + 1);
});
