// When the writes of clients are proposed, and when they fail, as Raft and their callers see it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { Errors } from '../../base/errors.js';
import {
  decodeInternalRaftRequest,
  encodePutRequest,
  newPutRequest,
} from '../../wire/gen/etcdserverpb.js';
import { CallBudgets } from '../../rpc/share.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { DONE } from '../state/applied.js';
import { RequestIds } from '../state/request-ids.js';
import { Proposals } from './propose.js';

const MIB = 1_048_576;
const TIMEOUT_MS = 7000;
const BUSY = 100_000;

/** By default its apply loop is busy, so the window has its least size. */
class Member {
  time = new VirtualTime();
  ids = new RequestIds(1n, 0);
  hasLeader = true;
  applyBacklog = BUSY;
  walBacklogBytes = 0;
  term = 2;
  /** Proposed, and not applied. */
  log = [];
  /** By key and outcome, such as `a ok`. */
  outcomes = {};
  failedCount = 0;
  sources = {};
  isTurnDue = false;

  constructor(overrides = {}) {
    this.proposals = new Proposals({
      ids: this.ids,
      nowUs: () => this.time.monotonicUs(),
      running: { at: (nowUs) => nowUs },
      timers: this.time,
      timeoutMs: TIMEOUT_MS,
      requestBytesMax: 2 * MIB,
      requestsBytesMax: 512 * MIB,
      revokesFirst: true,
      repetition: { term: () => this.term, actions: { record: () => undefined } },
      takesProposals: () => this.hasLeader,
      propose: (entries) => this.log.push(...entries.map(decodeInternalRaftRequest)) > 0,
      allowance: () => undefined,
      timeoutError: () => Errors.timeout,
      applyBacklog: () => this.applyBacklog,
      walBacklogBytes: () => this.walBacklogBytes,
      ended: (_kind, isAnswered) => {
        this.failedCount += Number(!isAnswered);
      },
      scheduleTurn: () => this.scheduleTurn(),
      ...overrides,
    });
    const tick = () => {
      this.time.after(100, tick);
      this.proposals.expire(this.time.monotonicUs());
      this.scheduleTurn();
    };
    this.time.after(100, tick);
  }

  scheduleTurn() {
    if (this.isTurnDue) return;
    this.isTurnDue = true;
    this.time.endOfTurn(() => {
      this.isTurnDue = false;
      this.proposals.flush();
    });
  }

  /** The key names the connection. */
  send(key, count, { timeoutMs = Infinity, valueBytes = 0, kind, caller, connection = key } = {}) {
    this.sources[connection] ??= {};
    const bytes = kind
      ? new Uint8Array()
      : encodePutRequest(newPutRequest({ key, value: new Uint8Array(valueBytes) }));
    const deadlineUs = this.time.monotonicUs() + timeoutMs * 1000;
    const request = { kind: kind ?? RequestKind.put, bytes, deadlineUs };
    const record = (outcome) => {
      const name = `${key} ${outcome.message ?? 'ok'}`;
      this.outcomes[name] = (this.outcomes[name] ?? 0) + 1;
    };
    for (let i = 0; i < count; i++)
      this.proposals.submit(request, record, { source: this.sources[connection], ...caller });
    this.time.advance(0);
  }

  apply(count = this.log.length) {
    for (const { header } of this.log.splice(0, count)) {
      const counter = this.ids.ownCounter(header.id);
      this.proposals.onCommitted(counter);
      this.proposals.resolve(counter, DONE);
    }
    this.scheduleTurn();
    this.time.advance(0);
  }

  /** Applies `perSecond` writes a second. `each` runs every 100 ms. */
  serve(seconds, perSecond, each = () => undefined) {
    for (let step = 0; step < 10 * seconds; step++) {
      each();
      this.time.advance(100);
      for (let left = perSecond / 10; left > 0 && this.log.length > 0; left--) this.apply(1);
    }
  }

  /** The log as runs of equal keys, such as `a32 b1`. */
  runs() {
    const runs = [];
    for (const { put } of this.log) {
      const key = put?.key ?? 'revoke';
      if (runs.at(-1)?.key === key) runs.at(-1).count++;
      else runs.push({ key, count: 1 });
    }
    return runs.map(({ key, count }) => key + count).join(' ');
  }
}

const REJECTED = Errors.tooManyRequests.message;
const EXPIRED = 'context deadline exceeded';

test('a burst without a deadline is served in full, however long that takes', () => {
  const member = new Member();
  member.send('a', 15_000);
  assert.deepEqual([member.log.length, member.proposals.pending], [512, 15_000]);
  member.serve(301, 50);
  assert.deepEqual(member.outcomes, { 'a ok': 15_000 });
  assert.equal(member.proposals.pending, 0);
});

test('connections are served round-robin, in runs of 64 KiB', () => {
  const member = new Member();
  member.send('a', 512 + 70);
  member.send('b', 40);
  member.send('c', 3, { valueBytes: 40_000 });
  member.send('d', 1);
  member.apply();
  assert.equal(member.runs(), 'a32 b32 c2 d1 a32 b8 c1 a6');
});

test('a write does not overtake the queue when the window has space again', () => {
  const member = new Member();
  member.send('a', 513);
  member.applyBacklog = 0;
  member.send('b', 1);
  assert.equal(member.runs(), 'a513 b1');
});

test("the member's own proposals never wait", () => {
  const member = new Member();
  member.send('a', 2000);
  member.send('own', 1, { caller: { source: undefined } });
  assert.equal(member.runs(), 'a512 own1');
});

for (const [revokesFirst, runs] of [
  [true, 'revoke40 a40'],
  [false, 'a40 revoke40'],
]) {
  test(`with PriorityRequest=${revokesFirst}, a connection's writes are proposed as ${runs}`, () => {
    const member = new Member({ revokesFirst });
    member.send('a', 512 + 40);
    member.send('a', 40, { kind: RequestKind.leaseRevoke });
    member.apply();
    assert.equal(member.runs(), runs);
  });
}

test('across a slow disk or link, the window grows to 8,192 entries', () => {
  const member = new Member();
  member.applyBacklog = 0;
  member.send('a', 20_000);
  const sizeAfter = (ms) => {
    member.time.advance(ms);
    return member.log.length;
  };
  assert.deepEqual([9, 1, 10, 70].map(sizeAfter), [512, 1024, 1536, 5120]);
  assert.equal(sizeAfter(100), 8192);
});

for (const [name, prepare, count] of [
  ['the apply loop has 500 entries', (member) => Object.assign(member, { applyBacklog: 500 }), 524],
  ['the apply loop has 512 entries', (member) => Object.assign(member, { applyBacklog: 512 }), 512],
  ['the WAL has 2 MiB', (member) => Object.assign(member, { walBacklogBytes: 2 * MIB }), 512],
]) {
  test(`while ${name} to do, the window has ${count} entries after 10 ms`, () => {
    const member = new Member();
    member.applyBacklog = 0;
    prepare(member);
    member.send('a', 2000);
    member.time.advance(10);
    assert.equal(member.log.length, count);
  });
}

for (const [budgetMib, applyBacklog, count] of [
  [512, BUSY, 2],
  [512, 0, 16],
  [64, 0, 8],
]) {
  test(`${count} MiB are in flight with a budget of ${budgetMib} MiB and a backlog of ${applyBacklog}`, () => {
    const member = new Member({ requestsBytesMax: budgetMib * MIB });
    member.applyBacklog = applyBacklog;
    member.send('a', 20, { valueBytes: MIB });
    member.time.advance(99);
    assert.equal(member.log.length, count);
  });
}

test('a fast member keeps up to 1,280 proposals in flight, until it slows down', () => {
  const member = new Member();
  member.send('a', 20_000);
  for (let i = 0; i < 8; i++) member.apply();
  member.time.advance(100);
  member.apply();
  assert.equal(member.log.length, 1280);
  member.time.advance(200);
  member.apply();
  assert.equal(member.log.length, 512);
});

test('a proposal occupies the window after its caller has left', () => {
  const member = new Member();
  member.send('a', 512, { timeoutMs: 50 });
  member.send('b', 100);
  member.time.advance(350);
  assert.deepEqual(member.outcomes, { [`a ${Errors.timeout.message}`]: 512 });
  assert.equal(member.runs(), 'a512 b3');
});

test('the queue continues within a tick when the whole window is lost', () => {
  const member = new Member();
  member.send('lost', 512);
  member.send('b', 300);
  member.log = [];
  member.serve(TIMEOUT_MS / 1000, 10_000);
  assert.deepEqual(member.outcomes, { 'b ok': 300, [`lost ${Errors.timeout.message}`]: 512 });
});

test('a stalled window is given up after the request timeout', () => {
  const member = new Member();
  member.send('a', 512);
  member.log = [];
  member.time.advance(TIMEOUT_MS - 50);
  member.send('b', 100);
  assert.equal(member.runs(), '');
  member.time.advance(50);
  assert.equal(member.runs(), 'b100');
});

test('after an election, the repeated proposals precede the queue, and no other does', () => {
  const member = new Member();
  member.send('a', 500);
  member.send('b', 600);
  member.log = [];
  member.term++;
  member.proposals.onLeaderChanged();
  member.proposals.onTermOpened(member.term);
  member.time.advance(0);
  assert.equal(member.runs(), 'a500 b12');
  member.serve(1, 10_000);
  assert.deepEqual(member.outcomes, { 'a ok': 500, 'b ok': 600 });
});

test('without a leader, queued writes end with the request timeout', () => {
  const member = new Member();
  member.hasLeader = false;
  member.send('a', 2000);
  member.time.advance(TIMEOUT_MS - 1);
  assert.deepEqual(member.outcomes, {});
  member.time.advance(1);
  assert.deepEqual([member.outcomes, member.failedCount], [{ [`a ${EXPIRED}`]: 2000 }, 2000]);
  member.hasLeader = true;
  member.time.advance(200);
  assert.equal(member.runs(), '');
});

test('the request timeout counts from the last applied proposal', () => {
  const member = new Member();
  member.send('a', 2000);
  member.serve(10, 10);
  member.time.advance(TIMEOUT_MS - 100);
  assert.deepEqual(member.outcomes, { 'a ok': 100 });
  member.time.advance(200);
  assert.ok(member.failedCount > 1800, `${member.failedCount}`);
});

test('no write is proposed after its deadline, even between two ticks', () => {
  const member = new Member();
  member.send('past', 1, { timeoutMs: 0 });
  member.hasLeader = false;
  member.send('batched', 512, { timeoutMs: 20 });
  member.send('queued', 10, { timeoutMs: 20 });
  member.send('in time', 10, { timeoutMs: 21 });
  member.time.advance(19);
  member.hasLeader = true;
  member.time.after(1, () => member.proposals.flush());
  member.time.advance(1);
  assert.equal(member.runs(), 'in time10');
  assert.deepEqual(Object.keys(member.outcomes).sort(), [
    `batched ${EXPIRED}`,
    `past ${EXPIRED}`,
    `queued ${EXPIRED}`,
  ]);
});

test('writes whose callers have left are dropped, also behind one that waits', () => {
  const member = new Member({ requestsBytesMax: 64 * MIB });
  const caller = { isAbandoned: () => true };
  member.send('a', 599);
  member.send('a', 1, { valueBytes: 300_000 });
  member.send('a', 6, { valueBytes: 1_000_000, caller });
  member.send('b', 1, { caller });
  member.time.advance(100);
  assert.deepEqual(member.outcomes, { 'b context canceled': 1 });
  member.send('a', 2, { valueBytes: 1_000_000, caller });
  member.time.advance(100);
  assert.deepEqual([member.outcomes['a context canceled'], member.failedCount], [8, 9]);
  member.send('a', 1, { caller });
  member.time.advance(100);
  assert.equal(member.failedCount, 9, 'the next sweep waits for as much again');
  member.serve(1, 10_000);
  assert.deepEqual([member.outcomes['a ok'], member.proposals.pending], [600, 0]);
});

test('a write that cannot be applied in its remaining time is rejected, not proposed', () => {
  const member = new Member();
  member.send('a', 5000, { timeoutMs: 3600 });
  for (let round = 0; round < 5; round++) {
    member.time.advance(1001);
    member.apply();
  }
  const served = member.outcomes['a ok'];
  assert.deepEqual(member.outcomes, { 'a ok': served, [`a ${REJECTED}`]: 5000 - served });
  assert.ok(served >= 3 * 512, `${served}`);
  assert.equal(member.failedCount, 0);
});

test('one slow round, as in an election, rejects nothing', () => {
  const member = new Member();
  member.send('a', 5000, { timeoutMs: 6000 });
  member.apply();
  member.time.advance(4000);
  member.serve(2, 10_000);
  assert.deepEqual(member.outcomes, { 'a ok': 5000 });
});

test('the latency of an earlier backlog rejects nothing', () => {
  const member = new Member();
  member.send('a', 1500);
  for (let round = 0; round < 4; round++) {
    member.time.advance(1001);
    member.apply();
  }
  member.time.advance(1000);
  member.send('b', 1000, { timeoutMs: 500 });
  member.serve(1, 10_000);
  assert.deepEqual(member.outcomes, { 'a ok': 1500, 'b ok': 1000 });
});

test('a burst that is read slowly is served if the member then gets faster', () => {
  const member = new Member();
  member.serve(4.9, 500, () => member.send('a', 300, { timeoutMs: 10_000 }));
  member.serve(4, 5000);
  assert.deepEqual(member.outcomes, { 'a ok': 14_700 });
});

test('clients that each wait for most of their timeout are all served, also beside a hasty one', () => {
  const member = new Member();
  const refill = () => {
    member.send('a', 8000 - member.proposals.pending, { timeoutMs: 5000 });
    member.send('hasty', 200, { timeoutMs: 100 });
  };
  member.serve(20, 2000, refill);
  const own = Object.keys(member.outcomes).filter((outcome) => outcome.startsWith('a '));
  assert.deepEqual(own, ['a ok']);
  assert.ok(member.outcomes[`hasty ${REJECTED}`] > 0);
});

test('a lasting overload is rejected on arrival, and only its own connection', () => {
  const member = new Member();
  const options = { timeoutMs: 5000 };
  const load = () => {
    member.send('flood', 400, options);
    member.send('modest', 1, options);
  };
  member.serve(20, 2000, load);
  member.outcomes = {};
  member.serve(10, 2000, load);
  const { 'flood ok': served, 'modest ok': modest, ...rest } = member.outcomes;
  assert.deepEqual(Object.keys(rest), [`flood ${REJECTED}`]);
  assert.ok(served + modest >= 19_500 && modest >= 95, `${served} and ${modest}`);
  assert.ok(member.proposals.pending < 2000, `${member.proposals.pending} wait`);
  member.serve(2, 2000);
  member.outcomes = {};
  member.send('flood', 6000, options);
  member.serve(4, 2000);
  assert.deepEqual(member.outcomes, { 'flood ok': 6000 });
});

test("memory that runs out is an overload only for a connection's queued writes and their timeout", () => {
  const member = new Member();
  const rejects = (timeoutMs) =>
    member.proposals.admission.rejects(
      member.sources.a,
      member.time.monotonicUs() + timeoutMs * 1000,
    );
  const exceed = (source) => () =>
    member.proposals.admission.onOverBudget(source, member.time.monotonicUs() + 60_000_000);
  member.time.advance(100_000);
  member.send('a', 5000);
  member.serve(3, 500, exceed({}));
  assert.equal(rejects(60_000), false);
  member.serve(2, 500, exceed(member.sources.a));
  assert.deepEqual([60_000, 80_000].map(rejects), [true, false]);
});

test('a stop fails the queued writes, also one that a callback submits', () => {
  const member = new Member();
  member.send('a', 600);
  member.send('a', 1, { kind: RequestKind.leaseRevoke });
  const request = { kind: RequestKind.put, bytes: new Uint8Array() };
  member.proposals.submit(request, () => member.send('late', 1), { source: {} });
  member.hasLeader = false;
  member.proposals.stop();
  const stopped = Errors.stopped.message;
  assert.deepEqual(member.outcomes, { [`a ${stopped}`]: 601, [`late ${stopped}`]: 1 });
});

/** Two proposals have each taken a second, and the queue is long. */
function slowMember() {
  const member = new Member();
  member.time.advance(100_000);
  member.send('filler', 3000);
  for (let round = 0; round < 2; round++) {
    member.time.advance(1001);
    member.apply();
  }
  return member;
}

test("a write needs one proposal's time, and half as much again once a similar one was late", () => {
  const isRejected = (member, key, timeoutMs) => {
    member.send(key, 1, { timeoutMs });
    member.proposals.expire(member.time.monotonicUs());
    return `${key} ${REJECTED}` in member.outcomes;
  };
  const member = slowMember();
  const outcomes = [1001, 1000, 1300, 1200].map((ms, i) => isRejected(member, `w${i}`, ms));
  assert.deepEqual(outcomes, [false, true, false, true]);
});

test('a late write starts an overload for its whole timeout, which spares first writes', () => {
  const member = slowMember();
  member.send('late', 2000, { timeoutMs: 4200 });
  member.serve(4, 400);
  assert.ok(member.outcomes[`late ${REJECTED}`] > 0);
  member.send('busy', 100);
  for (let i = 0; i < 50; i++) member.send(`idle ${i}`, 1);
  const rejects = (source) =>
    member.proposals.admission.rejects(source, member.time.monotonicUs() + 4e6);
  member.send('one', 1);
  assert.deepEqual([rejects({}), rejects(member.sources.one)], [false, true]);
  member.serve(1, 100_000);
  assert.equal(rejects(member.sources.one), false, 'the queue is empty');
});

test('a backlog lasts while writes are queued, also without new ones', () => {
  const member = new Member();
  member.send('a', 6000);
  member.serve(5, 1000);
  member.apply();
  member.apply();
  member.send('b', 10_000, { timeoutMs: 4000 });
  assert.ok(member.outcomes[`b ${REJECTED}`] > 5000);
});

test('a revocation whose caller has left is dropped at the next tick', () => {
  const member = new Member();
  member.hasLeader = false;
  member.send('a', 512);
  member.send('b', 1, { kind: RequestKind.leaseRevoke, caller: { isAbandoned: () => true } });
  member.time.advance(100);
  assert.deepEqual(member.outcomes, { 'b context canceled': 1 });
});

test('without a leader, ticks add nothing to a full batch', () => {
  const member = new Member();
  member.hasLeader = false;
  member.send('a', 600);
  member.time.advance(1050);
  member.hasLeader = true;
  member.proposals.flush();
  assert.equal(member.runs(), 'a512');
});

for (const [name, openedTerm, runs] of [
  ['a later term frees the window of', 3, 'a512 b100'],
  ['their own term keeps the window of', 2, 'a512'],
]) {
  test(`the first entry of ${name} proposals whose callers have left`, () => {
    const member = new Member();
    member.send('a', 512, { timeoutMs: 10 });
    member.time.advance(100);
    member.send('b', 100);
    member.term = openedTerm;
    member.proposals.onTermOpened(openedTerm);
    member.time.advance(0);
    assert.equal(member.runs(), runs);
  });
}

test('a batch that Raft drops takes no space', () => {
  const member = new Member({ propose: () => false });
  member.send('a', 512);
  member.send('a', 100);
  assert.deepEqual(member.outcomes, { 'a raft proposal dropped': 612 });
});

test("progress does not prolong a proposal to a former leader, nor a committed one's response", () => {
  const member = new Member({ repetition: undefined });
  member.send('a', 100);
  member.serve(1, 10);
  member.proposals.onLeaderChanged();
  member.serve(6.1, 10);
  assert.ok(member.outcomes[`a ${Errors.timeout.message}`] > 20);
  const other = new Member();
  other.send('a', 1);
  other.time.advance(6000);
  other.proposals.onCommitted(other.ids.ownCounter(other.log[0].header.id));
  other.time.advance(1000);
  assert.deepEqual(other.outcomes, { [`a ${Errors.timeout.message}`]: 1 });
});

const keysOf = ({ log }) => log.map((entry) => entry.put?.key ?? '-').join('');

test("small writes pass their connection's large ones, and get as many bytes", () => {
  const member = new Member();
  member.send('L', 20, { valueBytes: MIB, connection: 'one' });
  member.send('s', 600, { connection: 'one' });
  let order = '';
  while (member.log.length > 0) {
    order += keysOf(member);
    member.apply();
  }
  assert.match(order, /^LLLs{480,540}Ls+L{16}$/);
});

test('a tenant has its share of the proposals, divided among its connections', () => {
  const member = new Member();
  const caller = { share: new CallBudgets().newShare() };
  member.send('a', 1000, { caller });
  member.send('b', 1, { caller });
  member.send('c', 1);
  assert.equal(keysOf(member), `${'a'.repeat(250)}c`);
  member.apply();
  assert.equal(keysOf(member).indexOf('b'), 32);
  member.serve(1, 10_000);
  member.send('d', 100, { caller, valueBytes: 262_144 });
  assert.equal(caller.share.proposals.held, 2 * member.log.length);
});

test("a tenant's late writes are no overload for other users", () => {
  const member = new Member();
  const caller = { share: new CallBudgets().newShare() };
  member.serve(10, 1000, () => member.send('a', 300, { caller, timeoutMs: 2000 }));
  member.send('b', 1000, { timeoutMs: 2000 });
  member.serve(2, 2000);
  assert.ok(member.outcomes['a ok'] < 15_000);
  assert.equal(member.outcomes['b ok'], 1000);
});

function withAllowance(bytes) {
  const allowance = {
    delays: 0,
    polls: 0,
    bytes: () => bytes,
    onDelayed: () => allowance.delays++,
    onPoll: () => allowance.polls++,
  };
  const member = new Member({ allowance: () => allowance });
  const after = (ms) => {
    member.time.advance(ms);
    return keysOf(member);
  };
  return { member, allowance, after };
}

test('without an allowance, writes of keys wait in order, and other requests pass', () => {
  const { member, allowance, after } = withAllowance(1);
  const kinds = () =>
    member.log.map((entry) => Object.keys(entry).find((key) => key !== 'header' && entry[key]));
  for (const name of ['put', 'txn', 'deleteRange', 'compaction'])
    member.send('a', 1, { kind: RequestKind[name] });
  member.send('b', 1, { kind: RequestKind.deleteRange });
  after(10);
  assert.deepEqual(kinds(), ['put', 'compaction', 'deleteRange']);
  member.apply();
  after(10);
  assert.deepEqual([kinds(), allowance.delays], [['txn', 'deleteRange'], 1]);
  const { polls } = allowance;
  after(1000);
  assert.deepEqual([allowance.polls, polls > 0], [polls, true]);
});

test('a delay ends after two seconds or a third of the timeout, also for the writes before it', () => {
  const { member, after } = withAllowance(0);
  member.send('a', 1);
  member.send('b', 1, { connection: 'c' });
  member.send('c', 1, { timeoutMs: 900 });
  member.send('d', 1, { caller: { isAbandoned: () => true } });
  assert.deepEqual([299, 1, 1699, 1].map(after), ['', 'bc', 'bc', 'bca']);
  assert.equal(member.outcomes['d context canceled'], 1);
});

test('a lasting delay rejects no write', () => {
  const { member } = withAllowance(0);
  member.serve(20, 10_000, () => member.send('own', 1, { caller: { source: undefined } }));
  for (let round = 0; round < 4; round++) {
    member.send('a', 2000, { timeoutMs: 6000 });
    member.serve(1.5, 10_000, () => member.send('own', 1, { caller: { source: undefined } }));
  }
  member.serve(3, 10_000);
  assert.equal(member.outcomes['a ok'], 8000);
});

test("a write with a line of its own passes its connection's backlog", () => {
  const member = new Member();
  member.send('a', 2000);
  member.send('b', 1, { connection: 'a', caller: { line: 'counters' } });
  member.apply();
  assert.equal(keysOf(member).indexOf('b'), 32);
});

test('writes with a short delay are not rejected for the slow rate that it causes', () => {
  const { member } = withAllowance(0);
  const own = () => member.send('own', 1, { caller: { source: undefined } });
  member.serve(3, 10_000, own);
  member.send('a', 1);
  member.serve(1.5, 10_000, own);
  member.send('a', 300);
  member.serve(1, 10_000, own);
  member.send('a', 300, { timeoutMs: 2400 });
  member.serve(1, 10_000, own);
  assert.equal(member.outcomes['a ok'], 601);
});

test("a tenant's write is queued also while other users are in an overload", () => {
  const member = new Member();
  const caller = { share: new CallBudgets().newShare() };
  member.serve(10, 1000, () => member.send('a', 300, { timeoutMs: 2000 }));
  member.send('a', 1000, { timeoutMs: 2000 });
  member.send('b', 100, { connection: 'a', caller, timeoutMs: 2000 });
  member.serve(2, 1000);
  assert.equal(member.outcomes['b ok'], 100);
});
