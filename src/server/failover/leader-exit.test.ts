// When followers agree that the leader has exited, and in which order they campaign.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failoverContext, LAST_INDEX, TERM } from '../../../test/doubles/failover-context.js';
import { LeaderExit } from './leader-exit.js';
import { Links } from './links.js';

function follower(voters = 3, settings = {}) {
  const member = failoverContext({ voters, ...settings });
  const links = new Links(member.context);
  const exit = new LeaderExit(member.context, links);
  member.time.advance(1000);
  const notice = (id, fields = {}) =>
    exit.onNotice({ id: BigInt(id), term: TERM, lastIndex: LAST_INDEX, ...fields });
  return { ...member, links, exit, notice };
}

for (const [voters, observers, forgets] of [
  [3, [1], false],
  [3, [1, 1], false],
  [3, [1, 3], true],
  [3, [3, 1], true],
  [4, [1, 3], false],
  [4, [1, 3, 4], true],
  [5, [1, 3, 3], false],
  [5, [1, 3, 4], true],
  [5, [3, 4, 5], false],
  [7, [1, 3, 4], false],
  [7, [1, 3, 4, 5], true],
]) {
  test(`of ${voters} voters, notices of ${observers} ${forgets ? 'end' : 'keep'} the leadership`, () => {
    const { notice, calls, recorded } = follower(voters);
    for (const id of observers) notice(id);
    const evidence = { 'leader-member-id': '2', 'observed-by': observers.map(String) };
    assert.deepEqual(calls, forgets ? ['forget', 'turn'] : []);
    assert.deepEqual(recorded, forgets ? [{ action: 'leader-exited', ...evidence }] : []);
  });
}

for (const [name, first, meanwhile, forgets] of [
  ['counts for an election timeout', 3, ({ time }) => time.advance(1000), true],
  ['expires after that', 3, ({ time }) => time.advance(1001), false],
  ['of this member expires too', 1, ({ time }) => time.advance(1001), false],
  ['of an earlier term does not count', 3, ({ raft }) => raft.term++, false],
  ['of this member ends with a heartbeat', 1, ({ exit }) => exit.onLeaderMessage(), false],
  ['of another member outlasts a heartbeat', 3, ({ exit }) => exit.onLeaderMessage(), true],
  ['has no effect without a leader', 3, ({ raft }) => Object.assign(raft, { lead: 0n }), false],
]) {
  test(`a notice ${name}`, () => {
    const member = follower();
    member.notice(first);
    meanwhile(member);
    member.notice(first === 1 ? 3 : 1, { term: member.raft.term });
    assert.equal(member.calls.includes('forget'), forgets);
  });
}

for (const [name, id, lastIndexes, tripsUs, delayMs] of [
  ['the longest log campaigns first', 1n, { 1: 9, 3: 8, 4: 8 }, {}, 5],
  ['the second log waits a heartbeat', 1n, { 1: 8, 3: 9, 4: 7 }, {}, 105],
  ['the third log waits two', 1n, { 1: 7, 3: 9, 4: 8 }, {}, 205],
  ['of equal logs the lowest ID is first', 1n, { 4: 9, 3: 9, 1: 9 }, {}, 5],
  ['of equal logs the highest ID is last', 4n, { 4: 9, 1: 9, 3: 9 }, {}, 205],
  ['a notice that arrives after the quorum counts', 1n, { 1: 8, 3: 7, 4: 7, 5: 9 }, {}, 105],
  ['the slowest link extends the wait', 1n, { 1: 8, 3: 9, 4: 7 }, { 3: 2000, 4: 20_000 }, 205],
]) {
  test(`after a leader's exit, ${name}`, () => {
    const { raft, links, report, notice, time, calls } = follower(5);
    raft.id = id;
    for (const [peer, tripUs] of Object.entries(tripsUs))
      links.receive(BigInt(peer), report({ tripUs }));
    const order = id === 4n ? [4, 1, 3] : Object.keys(lastIndexes);
    for (const peer of order) notice(peer, { lastIndex: lastIndexes[peer] });
    time.advance(delayMs - 1);
    assert.deepEqual(calls, ['forget', 'turn']);
    time.advance(1);
    assert.deepEqual(calls, ['forget', 'turn', 'campaign', 'turn']);
  });
}

const USUAL = { avoidsLeadership: false, electionTimeoutMs: 1000 };
const FLAG = { avoidsLeadership: true };
for (const [name, own, theirs, theirIndex, delayMs] of [
  ['a member with --avoid-leadership is last', FLAG, USUAL, LAST_INDEX, 105],
  ['it is first if only its log can win', FLAG, USUAL, LAST_INDEX - 1, 5],
  ['it is first beside one that has the flag too', FLAG, { ...USUAL, ...FLAG }, LAST_INDEX, 5],
  ['a longer election timeout is last', { electionTicks: 30 }, USUAL, LAST_INDEX, 105],
]) {
  test(`after a leader's exit, ${name}`, () => {
    const { links, report, notice, time, calls } = follower(3, own);
    links.receive(3n, report({ tripUs: 0 }), theirs);
    notice(1);
    notice(3, { lastIndex: theirIndex });
    time.advance(delayMs - 1);
    assert.deepEqual(calls, ['forget', 'turn']);
    time.advance(1);
    assert.deepEqual(calls, ['forget', 'turn', 'campaign', 'turn']);
  });
}

for (const [name, afterMs, event] of [
  ['a leader is known', 0, ({ raft }) => Object.assign(raft, { lead: 3n })],
  ['a leader is known while it waits', 50, ({ raft }) => Object.assign(raft, { lead: 3n })],
  ['another member has started an election', 50, ({ raft }) => raft.term++],
  ['a heartbeat has withdrawn its notice', 0, ({ exit }) => exit.onLeaderMessage()],
  ['it stops', 50, ({ exit }) => exit.stop()],
]) {
  test(`a follower does not campaign if ${name}`, () => {
    const member = follower();
    member.notice(1);
    member.notice(3, { lastIndex: LAST_INDEX + 1 });
    member.time.advance(afterMs);
    event(member);
    member.time.advance(5000);
    assert.deepEqual(member.calls, ['forget', 'turn']);
  });
}

test('a second agreement replaces the pending campaign', () => {
  const { notice, raft, time, calls } = follower();
  notice(1);
  notice(3);
  raft.lead = 2n;
  notice(1);
  time.advance(5000);
  assert.equal(calls.filter((call) => call === 'campaign').length, 1);
});

test('an election is early by what remains of the timeout since the last notice', () => {
  const { exit, notice, time } = follower();
  assert.equal(exit.earlyUs, 0);
  notice(3);
  time.advance(300);
  assert.equal(exit.earlyUs, 700_000);
  time.advance(701);
  assert.equal(exit.earlyUs, 0);
});

for (const [name, steps, forgets] of [
  ['with a notice from the same silence', ['heard', 'other', 'own'], true],
  ['with a later notice', ['heard', 'own', 'other'], true],
  ['with a notice from before its last data', ['other', 'heard', 'own'], false],
  ['if its data arrives before the quorum', ['heard', 'own', 'heard', 'other'], false],
]) {
  test(`an unreachable leader is ${forgets ? 'forgotten' : 'kept'} ${name}`, () => {
    const { context, time, notice, recorded } = follower();
    let silentSinceUs = 0;
    context.transport.heardUs = () => silentSinceUs;
    for (const step of steps) {
      time.advance(10);
      if (step === 'heard') silentSinceUs = time.monotonicUs();
      else if (step === 'own') notice(1, { silentSinceUs });
      else notice(3);
    }
    assert.equal(recorded[0]?.action, forgets ? 'leader-unreachable' : undefined);
  });
}
