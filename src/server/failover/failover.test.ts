// What a member reports to the other voters, and when its evidence leads to an election or a transfer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failoverContext, MEASURED, TERM } from '../../../test/doubles/failover-context.js';
import { decodeLinkReport, encodeLinkReport, LINK_REPORT } from '../../peer/link-report.js';
import { MessageType, newMessage } from '../../wire/gen/raftpb.js';
import { Failover } from './failover.js';

function start(settings = {}) {
  const member = failoverContext(settings);
  const storage = { isBehind: false };
  const failover = new Failover(member.context, () => storage.isBehind);
  const observe = (type, from, more = {}) => failover.observe(newMessage({ type, from, ...more }));
  const receive = (from, fields) =>
    observe(LINK_REPORT, BigInt(from), { context: encodeLinkReport(member.report(fields)) });
  const tick = (peers = {}, lateMs = 0) => {
    member.time.advance(member.context.heartbeatMs + lateMs);
    failover.tick();
    for (const [id, fields] of Object.entries(peers)) receive(id, fields);
  };
  /** Returns the number of ticks until the next recorded action, or undefined after `ticksMax`. */
  const untilAction = (peers, ticksMax = 200, lateMs = 0) => {
    member.recorded.length = 0;
    for (let ticks = 1; ticks <= ticksMax; ticks++) {
      tick(peers, lateMs);
      if (member.recorded.length > 0) return ticks;
    }
    return undefined;
  };
  /** Takes this field of the link reports sent so far. */
  const reported = (field) =>
    member.sent
      .splice(0)
      .filter(({ type }) => type === LINK_REPORT)
      .map(({ context }) => decodeLinkReport(context)[field]);
  return { ...member, storage, failover, observe, receive, tick, untilAction, reported };
}

const HEALTHY = { 2: { reaches: { 1: 1000, 3: MEASURED } }, 3: { reaches: { 1: 1000, 2: 1000 } } };
const CUT_OFF = { 2: HEALTHY[2] };
const BLOCKED = { 2: { ...HEALTHY[2], lastIndex: 99, appendSilenceUs: 3e6 } };
const SLOW = { 2: { tripUs: 60_000, reaches: { 1: 60_000, 3: 1000 } }, 3: { tripUs: 60_000 } };

for (const [settings, interval] of [
  [{ heartbeatMs: 100, electionTicks: 50 }, 5],
  [{ heartbeatMs: 10, electionTicks: 7 }, 3],
  [{ heartbeatMs: 1000, electionTicks: 10 }, 1],
]) {
  test(`with ${JSON.stringify(settings)}, a voter reports every ${interval} ticks`, () => {
    const { tick, sent } = start(settings);
    for (let ticks = 1; ticks <= 2 * interval; ticks++) {
      tick();
      assert.equal(sent.length, 2 * Math.floor(ticks / interval));
    }
  });
}

for (const [name, incoming] of [
  ['one of two voters', [1n, 2n]],
  ['a learner', [2n, 3n, 4n]],
]) {
  test(`${name} takes no part in fast failover`, () => {
    const { raft, failover, receive, untilAction, sent, calls } = start();
    raft.configuration.incoming = incoming;
    failover.onPeerExit(2n);
    for (const id of incoming) receive(id, { lostTerm: TERM });
    assert.equal(failover.earlyUs, 0);
    untilAction({}, 10);
    assert.deepEqual([sent, calls], [[], []]);
  });
}

for (const [name, exited, then, forgets] of [
  ['another voter confirms it', 2n, (it) => it.receive(3, { lostTerm: TERM }), true],
  ['a follower has exited', 3n, (it) => it.receive(3, { lostTerm: TERM }), false],
  ['the other voter has lost no leader', 2n, (it) => it.receive(3, {}), false],
  ['it has lost an earlier one', 2n, (it) => it.receive(3, { lostTerm: TERM - 1 }), false],
  ['a learner confirms it', 2n, (it) => it.receive(9, { lostTerm: TERM }), false],
  ['the report is malformed', 2n, (it) => it.observe(LINK_REPORT, 3n), false],
  [
    'a heartbeat arrives first',
    2n,
    (it) => [it.observe(MessageType.heartbeat, 2n), it.receive(3, { lostTerm: TERM })],
    false,
  ],
]) {
  test(`after a peer's exit, the leader is ${forgets ? 'forgotten' : 'kept'} if ${name}`, () => {
    const member = start();
    member.failover.onPeerExit(exited);
    assert.deepEqual(member.reported('lostTerm'), exited === 2n ? [TERM, TERM] : []);
    then(member);
    assert.equal(member.calls.includes('forget'), forgets);
    member.failover.stop();
    member.untilAction({}, 5);
    assert.equal(member.calls.includes('campaign'), false);
    assert.deepEqual(member.reported('lostTerm'), [0, 0], 'a notice is sent once');
  });
}

test("a voter's next periodic report does not withdraw its notice", () => {
  const { receive, failover, calls } = start();
  receive(3, { lostTerm: TERM });
  receive(3, {});
  failover.onPeerExit(2n);
  assert.deepEqual(calls, ['forget', 'turn']);
});

for (const [name, before, lead, isReported] of [
  ['after an election timeout', () => {}, 1n, true],
  ['by another member', () => {}, 3n, false],
  ['after an exit', (it) => it.failover.onPeerExit(2n), 1n, false],
  ['after a transfer', (it) => it.observe(MessageType.timeoutNow, 2n, { term: TERM }), 1n, false],
  ['from a removed member', (it) => it.raft.configuration.incoming.splice(1, 1), 1n, false],
]) {
  test(`a takeover ${name} is ${isReported ? '' : 'not '}reported as a timeout`, () => {
    const member = start();
    member.tick();
    before(member);
    member.raft.lead = 0n;
    member.tick();
    Object.assign(member.raft, { lead, term: TERM + 1 });
    member.tick();
    member.tick();
    const timeout = { action: 'leader-timed-out', 'leader-member-id': '2' };
    assert.deepEqual(member.recorded, isReported ? [timeout] : []);
  });
}

test('a leader transfers once a broken link has lasted, and then doubles its patience up to 256 times', () => {
  const { untilAction, calls, recorded, reported, sent } = start({ lead: 1n });
  assert.equal(untilAction(CUT_OFF), 15 + 3);
  assert.deepEqual(calls, ['transfer to 2', 'turn']);
  assert.deepEqual([sent.length, reported('impaired').join('')], [6, '000000']);
  const evidence = { 'transferee-member-id': '2', unreachable: ['3'] };
  assert.deepEqual(recorded, [{ action: 'link-broken', ...evidence }]);
  for (const backoff of [2, 4, 8, 16, 32, 64, 128, 256, 256])
    assert.equal(untilAction(CUT_OFF, 1000), 1 + 3 * backoff);
});

test('the backoff ends after 600 election timeouts without a reason to transfer', () => {
  const ticksAfterCalm = (ticks) => {
    const { untilAction, observe } = start({ lead: 1n });
    untilAction(CUT_OFF);
    untilAction({}, ticks - 15);
    observe(MessageType.heartbeatResp, 3n);
    return untilAction(CUT_OFF);
  };
  assert.deepEqual([5999, 6000].map(ticksAfterCalm), [15 + 6, 15 + 3]);
});

for (const [name, prepare, ticks] of [
  ['a follower does not transfer', (it) => Object.assign(it.raft, { lead: 2n })],
  ['a transfer in flight is not replaced', (it) => Object.assign(it.raft, { leadTransferee: 3n })],
  ['a successor waits', (it) => it.observe(MessageType.timeoutNow, 2n, { term: TERM - 1 }), 115],
  ['a leader that chose itself stays', (it) => it.failover.onChosen(1n)],
  ['one that chose another member does not', (it) => it.failover.onChosen(3n), 18],
  ['a leader that was chosen elsewhere stays', (it) => it.receive(2, { chosenTerm: TERM })],
  ['a choice of an earlier term has ended', (it) => it.receive(2, { chosenTerm: TERM - 1 }), 18],
  [
    'a choice discards the evidence',
    (it) => [it.untilAction(CUT_OFF, 17), it.failover.onChosen(3n)],
    18,
  ],
  ['a new term discards the evidence', (it) => [it.untilAction(CUT_OFF, 17), it.raft.term++], 18],
]) {
  test(`with a broken link, ${name}`, () => {
    const member = start({ lead: 1n });
    prepare(member);
    assert.equal(member.untilAction(CUT_OFF), ticks);
  });
}

test('a heartbeat response or a new echo shows that a link works, and a repeated echo does not', () => {
  const actions = [
    (it) => it.observe(MessageType.heartbeatResp, 3n),
    (it) => it.receive(3, {}),
    (it) => it.receive(3, { echoUs: 5 }),
    (it) => it.observe(MessageType.vote, 3n, { context: encodeLinkReport(it.report()) }),
  ].map((signal) => {
    const member = start({ lead: 1n });
    for (let i = 0; i < 20; i++) {
      member.tick(CUT_OFF);
      signal(member);
    }
    return member.recorded.length;
  });
  assert.deepEqual(actions, [0, 0, 1, 1]);
});

test("an operator's choice is reported at once, to the chosen member, for the next term", () => {
  const { failover, reported } = start();
  failover.onChosen(3n);
  assert.deepEqual(reported('chosenTerm'), [0, TERM + 1]);
});

test('late ticks within the last election timeout excuse slow links', () => {
  assert.equal(start({ lead: 1n }).untilAction(SLOW, 200, 4), 81);
  assert.equal(start({ lead: 1n }).untilAction(SLOW, 200, 5), undefined);
  const { tick, untilAction } = start({ lead: 1n });
  tick(SLOW, 5);
  assert.equal(untilAction(SLOW), 10 + 80);
});

test('with blocked appends the leader starts the election itself, without backoff, and is impaired', () => {
  const { untilAction, sent, calls, reported } = start({ lead: 1n });
  assert.equal(untilAction(BLOCKED), 15 + 3);
  assert.equal(untilAction(BLOCKED), 1 + 3);
  const timeoutNow = newMessage({ type: MessageType.timeoutNow, from: 1n, to: 2n, term: TERM });
  assert.deepEqual([sent.at(-1), calls], [timeoutNow, []]);
  // The reports of ticks 5, 10, 15, 18, 20 and 22.
  assert.equal(reported('impaired').join(''), '000000111111');
  untilAction({}, 6000 + 3);
  assert.equal(reported('impaired').slice(-4).join(''), '1100');
});

test('a member whose storage is behind reports that it is impaired', () => {
  const { storage, untilAction, reported } = start();
  storage.isBehind = true;
  untilAction({}, 5);
  assert.deepEqual(reported('impaired'), [1, 1]);
});

for (const isStopped of [false, true])
  test(`a ${isStopped ? 'stopped follower sends no' : 'follower sends a'} notice of an unreachable leader`, () => {
    const { context, time, failover, tick, reported } = start();
    tick(HEALTHY);
    const heardUs = time.monotonicUs();
    context.transport.heardUs = () => heardUs;
    context.transport.machineProbe = (id) => (_ms, respond) => id === 3n && respond(true);
    tick();
    if (isStopped) failover.stop();
    time.advance(200);
    assert.deepEqual(reported('lostTerm'), isStopped ? [] : [TERM, TERM]);
  });

test('with a report only every second, the first evidence of blocked appends is enough', () => {
  assert.equal(start({ lead: 1n, heartbeatMs: 1000 }).untilAction(BLOCKED), 15);
});

for (const [accepted, ticks] of [
  [0, 18],
  [1, 165],
  [15, 165],
  [16, 18],
]) {
  test(`if a silent voter accepts ${accepted} of 16 dials, the leader transfers after ${ticks} ticks`, () => {
    const { context, untilAction } = start({ lead: 1n });
    let dials = 0;
    context.transport.machineProbe = () => (_ms, respond) => respond(dials++ % 16 < accepted);
    assert.deepEqual([untilAction(CUT_OFF), dials], [ticks, 16]);
    let tick = ticks;
    for (; dials === 16 && tick < 2000; tick++) untilAction(CUT_OFF, 1);
    assert.equal(tick, 15 + (ticks === 18 ? 150 : 1200), 'the next test');
  });
}

test('a connected voter can serve, unless its reports say otherwise or have stopped', () => {
  const { context, failover, tick } = start();
  context.transport.activeSinceUs = (id) => (id === 2n ? 1 : undefined);
  assert.deepEqual([failover.canServe(2n), failover.canServe(3n)], [true, false]);
  for (const [peers, lateMs, expected] of [
    [{ 2: { impaired: 1 } }, 0, false],
    [HEALTHY, 0, true],
    [{}, 2000, false],
  ]) {
    tick(peers, lateMs);
    assert.equal(failover.canServe(2n), expected);
  }
});

test('an unready voter reports that as more than a fault', () => {
  const { context, failover, tick, reported } = start();
  context.isUnready = () => true;
  for (let i = 0; i < 5; i++) tick({ 2: { impaired: 2 }, 3: { impaired: 1 } });
  assert.deepEqual(
    [reported('impaired'), failover.isStalled(2n), failover.isStalled(3n)],
    [[2, 2], true, false],
  );
});
