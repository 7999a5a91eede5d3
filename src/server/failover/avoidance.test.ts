// --avoid-leadership: when a member campaigns and hands over, and how the others rank it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  failoverContext,
  LAST_INDEX,
  MEASURED,
  TERM,
} from '../../../test/doubles/failover-context.js';
import {
  decodeCandidacy,
  encodeCandidacy,
  encodeLinkReport,
  LINK_REPORT,
} from '../../peer/link-report.js';
import { MessageType, newMessage } from '../../wire/gen/raftpb.js';
import { campaignOrder } from './campaign-order.js';
import { Failover } from './failover.js';

const TWO = { reaches: { 1: 1000, 3: MEASURED } };
const THREE = { reaches: { 1: 1000, 2: 1000 } };
const GO = { isGo: true };
const FLAGGED = { 2: { ...TWO, avoids: true }, 3: { ...THREE, avoids: true } };
const only = (two) => ({ ...FLAGGED, 2: two });

function start(settings = {}) {
  const member = failoverContext({ lead: 1n, avoidsLeadership: true, ...settings });
  const { raft, time, context, recorded } = member;
  const since = { 2: time.monotonicUs(), 3: time.monotonicUs() };
  context.transport.activeSinceUs = (id) => since[id];
  Object.assign(raft, { pendingConfIndex: 9, appliedIndex: 9, termAt: () => TERM });
  raft.setElectionTimeout = (ticks) => Object.assign(raft, { timeout: ticks });
  const failover = new Failover(context, () => false);
  const observe = (type, from, more) => failover.observe(newMessage({ type, from, ...more }));
  /** Returns the first transfer and its tick. */
  const run = (peers, ticksMax = 300) => {
    for (let tick = 1; tick <= ticksMax; tick++) {
      time.advance(100);
      failover.tick();
      for (const [id, { isGo, avoids = false, ...fields }] of Object.entries(peers)) {
        observe(MessageType.heartbeatResp, BigInt(id));
        const candidacy = encodeCandidacy({ avoidsLeadership: avoids, electionTimeoutMs: 1000 });
        const bytes = encodeLinkReport(member.report(fields));
        if (!isGo) observe(LINK_REPORT, BigInt(id), { context: bytes, ...candidacy });
      }
      const to = recorded.pop()?.['transferee-member-id'];
      if (to !== undefined) return `${to} at ${tick}`;
    }
    return undefined;
  };
  const handOver = (from, term = TERM - 1) => observe(MessageType.timeoutNow, from, { term });
  return { ...member, since, failover, observe, run, handOver };
}

const set = (fields) => (it) => Object.assign(it.raft, fields);
for (const [name, peers, prepare, expected] of [
  ['to a healthy voter', only(TWO), undefined, '2 at 11'],
  ['to Go etcd, once its reports are overdue', only(GO), undefined, '2 at 20'],
  ['not if all have the flag', FLAGGED],
  ['not to an impaired voter', only({ ...TWO, impaired: 1 })],
  ['not to a voter that reaches fewer', only({ reaches: { 1: 1000 } })],
  ['not to a voter with slow links', only({ reaches: { 1: 51_000, 3: 51_000 } })],
  ['to one just below that', only({ reaches: { 1: 50_999, 3: 60_000 } }), undefined, '2 at 11'],
  ['not to a silent Go etcd', { 3: FLAGGED[3] }],
  ['not to a voter that lags', only(TWO), (it) => it.raft.members[1].match--],
  ['not during a transfer', only(TWO), set({ leadTransferee: 3n })],
  ['not during a membership change', only(TWO), set({ pendingConfIndex: 10 })],
  ['not after move-leader to itself', only(TWO), (it) => it.failover.onChosen(1n)],
  ['after a failed move-leader', only(TWO), (it) => it.failover.onChosen(3n), '2 at 11'],
  ['not after move-leader', only({ ...TWO, chosenTerm: TERM }), (it) => it.handOver(2n)],
  ['if it won the chosen term by itself', only({ ...TWO, chosenTerm: TERM }), undefined, '2 at 11'],
  ['later to the voter that handed over', only(TWO), (it) => it.handOver(2n), '2 at 101'],
  ['first to another one', { 2: TWO, 3: THREE }, (it) => it.handOver(2n), '3 at 11'],
  ['not after a transfer from Go etcd', { 2: GO, 3: THREE }, (it) => it.handOver(2n)],
])
  test(`a leader with the flag hands over ${name}`, () => {
    const member = start();
    prepare?.(member);
    assert.equal(member.run(peers), expected);
    assert.deepEqual(member.calls, expected ? [`transfer to ${expected[0]}`, 'turn'] : []);
  });

test('a transfer from Go etcd was a stop if it disconnects within five election timeouts', () => {
  const outcomes = [49, 50].map((ticks) => {
    const { run, handOver, since } = start();
    handOver(2n);
    run({ 2: GO, 3: THREE }, ticks);
    since[2] = undefined;
    return run({ 3: THREE });
  });
  assert.deepEqual(outcomes, ['3 at 1', undefined]);
});

test('each attempt doubles the wait, until the member has followed for 600 election timeouts', () => {
  const { run, raft } = start();
  const waits = [1, 2, 3, 4].map(() => run(only(TWO), 500));
  assert.deepEqual(waits, ['2 at 11', '2 at 101', '2 at 201', '2 at 401']);
  const afterFollowing = (ticks) => {
    run(only(TWO), 5);
    raft.lead = 2n;
    run(only(TWO), ticks);
    Object.assign(raft, { lead: 1n, term: raft.term + 1 });
    return run(only(TWO), 2000);
  };
  assert.deepEqual([5999, 6000].map(afterFollowing), ['2 at 801', '2 at 11']);
});

test('a transfer back to the member, or a short time as a follower, resets no wait', () => {
  const { run, raft, handOver } = start();
  const followThenLead = () => {
    raft.lead = 2n;
    run(only(TWO), 4000);
    handOver(2n, raft.term);
    Object.assign(raft, { lead: 1n, term: raft.term + 1 });
    return run(only(TWO), 500);
  };
  assert.deepEqual([1, 2, 3].map(followThenLead), ['2 at 101', '2 at 201', '2 at 401']);
});

test('of two due voters, the one with fewer attempts is next', () => {
  const { run } = start();
  run(only(TWO));
  run(FLAGGED);
  assert.equal(run({ 2: TWO, 3: THREE }), '3 at 2');
});

test('a voter that had the flag and returns as Go etcd is a successor', () => {
  const { run, since, time } = start();
  run(FLAGGED);
  since[2] = time.monotonicUs() + 1;
  assert.equal(run(only(GO)), '2 at 21');
});

const campaign = (type, logTerm, index) => (it) => it.observe(type, 3n, { logTerm, index });
const older = campaign(MessageType.preVote, TERM, LAST_INDEX - 1);
const terms = (count, ticks) => (it) => {
  for (let i = 0; i < count; i++) it.run({}, ticks, it.raft.term++);
};
for (const [name, prepare, yields] of [
  ['another voter can win', () => {}, true],
  ['that voter has the flag', (it) => it.run(FLAGGED, 1), false],
  ['it is disconnected', (it) => delete it.since[3], false],
  ['it has a shorter log', older, false],
  ['it has an older term', campaign(MessageType.vote, TERM - 1, LAST_INDEX + 1), false],
  ['it has the same log', campaign(MessageType.preVote, TERM, LAST_INDEX), true],
  ['it has a newer term', campaign(MessageType.vote, TERM + 1, LAST_INDEX - 1), true],
  ['it has a shorter log and reports', (it) => [older(it), it.run({ 3: THREE }, 1)], false],
  ['it had a shorter log', (it) => [older(it), it.observe(MessageType.heartbeat, 2n)], true],
  ['three terms were short', terms(2, 1), true],
  ['four terms were short', terms(3, 98), false],
  ['four terms were long', terms(3, 100), true],
])
  test(`a follower with the flag times out ${yields ? 'last' : 'as usual'} if ${name}`, () => {
    const member = start({ lead: 2n });
    member.run({}, 1);
    prepare(member);
    member.raft.lead = 0n;
    member.run({}, 1);
    assert.equal(member.raft.timeout, yields ? 27 : 17);
  });

test('two voters report if either has the flag', () => {
  for (const [own, avoids] of [
    [true, false],
    [false, true],
  ]) {
    const { run, sent, failover } = start({ voters: 2, lead: 2n, avoidsLeadership: own });
    run({ 2: { avoids, impaired: 1 } }, 5);
    const expected = { avoidsLeadership: own, electionTimeoutMs: 1000 };
    assert.deepEqual(sent.map(decodeCandidacy), [expected]);
    assert.deepEqual([failover.avoidsLeadership(2n), failover.canServe(2n)], [avoids, false]);
  }
  assert.equal(decodeCandidacy(newMessage()), undefined);
});

test('a leader with slow links transfers to a voter with the flag last', () => {
  const slow = (id, avoids) => ({ tripUs: 60_000, avoids, reaches: { 1: 60_000, [id]: 1000 } });
  const outcome = (two, three) =>
    start({ avoidsLeadership: false }).run({ 2: slow(3, two), 3: slow(2, three) });
  assert.deepEqual(
    [outcome(false, false), outcome(true, false), outcome(true, true)],
    ['2 at 81', '3 at 81', '2 at 81'],
  );
});

test('a voter with the flag waits two reports, and only for a better voter without it', () => {
  const two = { tripUs: 60_000, avoids: true, reaches: { 1: 60_000, 3: 1000 } };
  const far = { tripUs: 60_000, reaches: { 1: 60_000, 2: 60_000 } };
  const near = { ...far, reaches: { 1: 60_000, 2: 1000 } };
  const outcomes = [far, near].map((three) => {
    const { run } = start({ avoidsLeadership: false });
    run({ 2: two, 3: far }, 40);
    return run({ 2: two, 3: three });
  });
  assert.deepEqual(outcomes, ['2 at 41', '2 at 51']);
});

test('a voter keeps up while its responses and its log are at most three ticks old', () => {
  const { run, raft, failover } = start({ avoidsLeadership: false });
  run({ 2: TWO, 3: THREE }, 5);
  raft.committedIndex++;
  raft.members[2].match++;
  const states = [1, 2, 3, 4].map(() => {
    run({ 2: TWO }, 1);
    return [2n, 3n].map((id) => Number(failover.keepsUp(id))).join('');
  });
  assert.deepEqual(states, ['11', '11', '01', '00']);
});

const [USUAL, AVOIDS, PATIENT] = [
  [false, 1000],
  [true, 1000],
  [false, 5000],
].map(([avoidsLeadership, electionTimeoutMs]) => ({ avoidsLeadership, electionTimeoutMs }));
for (const [name, logs, candidacies, expected] of [
  ['the flag comes last', [9, 9, 9], [AVOIDS, PATIENT, USUAL], '321'],
  ['a log that alone can win comes first', [9, 8], [AVOIDS, USUAL], '12'],
  ['the longest log waits if another can win', [9, 8, 8, 7], [AVOIDS, USUAL, USUAL, USUAL], '2314'],
  ['beside 1.0.0, only the log and the ID count', [9, 9, 9], [AVOIDS, undefined, USUAL], '123'],
])
  test(`in an immediate election, ${name}`, () => {
    const voters = logs.map((lastIndex, i) => ({
      id: BigInt(i + 1),
      lastIndex,
      candidacy: candidacies[i],
    }));
    assert.equal(campaignOrder(voters, Math.min(3, logs.length)).join(''), expected);
  });
