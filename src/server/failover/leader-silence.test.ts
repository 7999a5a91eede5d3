// When a follower dials a silent leader, and what it concludes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failoverContext } from '../../../test/doubles/failover-context.js';
import { LeaderSilence } from './leader-silence.js';
import { Links } from './links.js';

/** Member 2 leads. `responses` says which machines accept (true) or refuse (false) a dial. */
function follower({ responses = { 3: true }, reporters = [2, 3, 4], ...settings } = {}) {
  const { context, time, raft, report } = failoverContext(settings);
  const links = new Links(context);
  const it = { raft, time, responses, heardUs: 0, bytes: 0, dials: [], reportsMs: [] };
  const sinceMs = (us) => (time.monotonicUs() - us) / 1000;
  it.transport = Object.assign(context.transport, {
    heardUs: () => it.heardUs,
    receivedBytes: () => it.bytes,
    machineProbe: (id) => (timeoutMs, respond) => {
      assert.equal(timeoutMs, context.electionTicks * context.heartbeatMs);
      it.dials.push(`${id} at ${sinceMs(it.heardUs)}`);
      if (id in responses) respond(responses[id]);
    },
  });
  it.silence = new LeaderSilence(context, links, (us) => it.reportsMs.push(sinceMs(us)));
  it.hear = (tripsUs = {}) => {
    it.heardUs = time.monotonicUs();
    for (const id of reporters) links.receive(BigInt(id), report({ tripUs: tripsUs[id] }));
  };
  it.wait = (durationMs) => {
    for (let ms = 0; ms < durationMs; ms += context.heartbeatMs) {
      it.silence.tick();
      time.advance(context.heartbeatMs);
    }
  };
  time.advance(1000);
  it.hear();
  return it;
}

test('a leader whose heartbeats arrive is never dialed', () => {
  const { hear, wait, time, dials } = follower();
  for (let i = 0; i < 5; i++) {
    time.advance(40);
    wait(100);
    hear();
  }
  assert.deepEqual(dials, []);
});

test('a silent leader is dialed 16 times, and a witness once', () => {
  const { wait, dials } = follower();
  wait(3000);
  assert.deepEqual(dials.slice(0, 4), ['2 at 150', '3 at 155', '2 at 155', '2 at 160']);
  assert.equal(dials.length, 17);
});

test('a leader that responds is dialed at most once per election timeout', () => {
  const { wait, hear, dials } = follower({ responses: { 2: true } });
  for (let i = 0; i < 4; i++) {
    wait(500);
    hear();
  }
  assert.deepEqual(dials, ['2 at 150', '2 at 200']);
});

for (const [name, settings, trips, reportsMs] of [
  ['default settings', {}, [], [250]],
  ['a longer election timeout', { electionTicks: 50 }, [], [1250]],
  ['a longer heartbeat interval', { heartbeatMs: 200, electionTicks: 5 }, [], [500]],
  ['a shorter heartbeat interval', { heartbeatMs: 10, electionTicks: 50 }, [], [250]],
  ['an election timeout that is as fast', { heartbeatMs: 10, electionTicks: 25 }, [], []],
  ['a distant leader', {}, [{ 2: 40_000 }], [350]],
  ['a distant witness', {}, [{ 3: 40_000 }], [350]],
  ['a recent slow round trip', {}, [{ 2: 40_000 }, {}], [320]],
  ['an earlier echo from before its start', {}, [{ 2: 1_500_000 }, {}], [250]],
  ['a silent witness', { responses: {} }, [], []],
  ['a witness that refuses', { responses: { 3: false } }, [], []],
  ['one witness of five voters', { voters: 5 }, [], []],
  ['two witnesses of five voters', { voters: 5, responses: { 3: true, 4: true } }, [], [250]],
  ['a leader without link reports', { reporters: [3] }, [], []],
  ['a witness without link reports', { reporters: [2] }, [], []],
]) {
  test(`with ${name}, a dead leader is ${reportsMs.length ? `reported after ${reportsMs} ms` : 'not reported'}`, () => {
    const member = follower(settings);
    for (const tripsUs of trips) member.hear(tripsUs);
    member.wait(3000);
    assert.deepEqual(member.reportsMs, reportsMs);
  });
}

for (const [name, atMs, event] of [
  ['it accepts the last dial', 224, (it) => Object.assign(it.responses, { 2: true })],
  ['it refuses the last dial', 224, (it) => Object.assign(it.responses, { 2: false })],
  ['data arrives', 249, (it) => it.heardUs++],
  ['data is ready when the wait ends', 249, (it) => it.time.after(1, () => it.heardUs++)],
  ['part of a TLS record arrives', 249, (it) => it.bytes++],
  ['another member leads', 249, (it) => Object.assign(it.raft, { lead: 3n })],
  ['this member stops', 249, (it) => it.silence.stop()],
  ['it cannot be dialed', 1, (it) => Object.assign(it.transport, { machineProbe() {} })],
]) {
  test(`a silent leader is not reported if ${name}`, () => {
    const member = follower();
    member.time.after(atMs, () => event(member));
    member.wait(3000);
    assert.deepEqual(member.reportsMs, []);
  });
}

test('late timers do not add up', () => {
  const { time, wait, reportsMs } = follower();
  const after = time.after.bind(time);
  time.after = (delayMs, run) => after(delayMs + 3, run);
  wait(1000);
  assert.deepEqual(reportsMs, [262]);
});

test('a late heartbeat does not delay the next test', () => {
  const { time, hear, wait, reportsMs } = follower();
  time.after(140, hear);
  wait(500);
  assert.deepEqual(reportsMs, [250]);
});

for (const [silentMs, laterMs, reports] of [
  [5000, 599_000, 1],
  [5000, 599_900, 2],
  [5100, 100, 2],
]) {
  test(`${laterMs} ms after a reported leader returns from ${silentMs} ms of silence, tests are ${reports > 1 ? 'active' : 'suspended'}`, () => {
    const { wait, hear, reportsMs } = follower();
    for (const durationMs of [silentMs, 100]) {
      wait(durationMs);
      hear();
    }
    wait(laterMs - 100);
    hear();
    wait(1000);
    assert.deepEqual(reportsMs, Array(reports).fill(250));
  });
}
