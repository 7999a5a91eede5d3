// Requests through raft: batching, waiting without a leader, limits, deadlines, single answers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proposalUnits } from '../../base/cost.js';
import { Errors } from '../../base/errors.js';
import { PROPOSAL_LOST_AFTER_MS } from '../../base/limits.js';
import {
  decodeInternalRaftRequest,
  encodePutRequest,
  newPutRequest,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { DONE, type Outcome } from '../state/applied.js';
import { Proposals } from './propose.js';
import { RequestIds } from '../state/request-ids.js';

class Fixture {
  nowUs = 0;
  takesProposals = true;
  accepts = true;
  lostCount = 0;
  readonly batches: (readonly Uint8Array[])[] = [];
  readonly answers: (readonly [string, Outcome])[] = [];
  /** Its counter wraps around after 255 requests. */
  readonly ids = new RequestIds(0xabcdn, 2 ** 40 - 1);
  readonly proposals: Proposals;

  constructor(requestBytesMax = 1000, repetition = undefined) {
    this.proposals = new Proposals({
      ids: this.ids,
      nowUs: () => this.nowUs,
      running: { at: (nowUs) => nowUs },
      timeoutMs: 7000,
      requestBytesMax,
      repetition,
      revokesFirst: true,
      takesProposals: () => this.takesProposals,
      propose: (entries) => {
        if (this.accepts) this.batches.push(entries);
        return this.accepts;
      },
      allowance: () => undefined,
      timeoutError: () => Errors.timeout,
      requestsBytesMax: 2 ** 29,
      applyBacklog: () => 0,
      walBacklogBytes: () => 0,
      ended: (_kind, isAnswered) => void (isAnswered || this.lostCount++),
      scheduleTurn: () => undefined,
    });
  }

  put(name: string, valueBytes = 1, deadlineUs?: number): void {
    const value = new Uint8Array(valueBytes);
    const bytes = encodePutRequest(newPutRequest({ key: name, value }));
    this.proposals.submit({ kind: RequestKind.put, bytes, deadlineUs }, (outcome) =>
      this.answers.push([name, outcome]),
    );
  }

  counterOf(batch: number, position: number): number {
    const entry = this.batches[batch]?.[position];
    assert.ok(entry !== undefined);
    const id = decodeInternalRaftRequest(entry).header?.id ?? 0n;
    return this.ids.ownCounter(id) ?? assert.fail('an id of this member');
  }
}

test('the requests of a turn are proposed together and answered one by one', () => {
  const f = new Fixture();
  f.put('a');
  f.put('b');
  f.proposals.flush();
  assert.equal(f.batches.length, 1);
  assert.equal(decodeInternalRaftRequest(f.batches[0]?.[1] ?? new Uint8Array()).put?.key, 'b');
  f.proposals.resolve(f.counterOf(0, 1), DONE);
  f.proposals.resolve(f.counterOf(0, 1), DONE);
  assert.deepEqual(f.answers, [['b', DONE]]);
  assert.equal(f.proposals.pending, 1);
});

test('without a leader a request waits, and ends in the words of its deadline', () => {
  const f = new Fixture();
  f.takesProposals = false;
  f.put('a');
  f.proposals.flush();
  assert.equal(f.batches.length, 0);
  f.nowUs = 7_000_000;
  f.proposals.expire(f.nowUs);
  assert.equal((f.answers[0]?.[1] as { message: string }).message, 'context deadline exceeded');
  f.takesProposals = true;
  f.proposals.flush();
  assert.equal(f.batches.length, 0, 'what has timed out is not proposed later');
});

test('a proposed request that is not applied times out; the caller may be sooner', () => {
  const f = new Fixture();
  f.put('slow');
  f.put('hasty', 1, 1000);
  f.proposals.flush();
  f.proposals.expire(1000);
  assert.deepEqual(f.answers, [['hasty', Errors.timeout]]);
  f.proposals.expire(7_000_000);
  assert.deepEqual(f.answers[1], ['slow', Errors.timeout]);
  assert.equal(f.lostCount, 2);
});

test('what an earlier leader has taken is soon given up, the rest is not', () => {
  const f = new Fixture();
  f.put('old');
  f.proposals.flush();
  f.put('waits');
  f.proposals.onLeaderChanged();
  f.proposals.flush();
  f.proposals.onTermOpened();
  f.proposals.expire(PROPOSAL_LOST_AFTER_MS * 1000 - 1);
  assert.equal(f.answers.length, 0);
  f.proposals.expire(PROPOSAL_LOST_AFTER_MS * 1000);
  assert.deepEqual(f.answers, [['old', Errors.timeout]]);
});

test('too large, dropped, stopped', () => {
  const f = new Fixture();
  f.put('large', 1000);
  assert.deepEqual(f.answers.pop(), ['large', Errors.requestTooLarge]);
  f.accepts = false;
  f.put('dropped');
  f.proposals.flush();
  assert.equal((f.answers.pop()?.[1] as { message: string }).message, 'raft proposal dropped');
  f.accepts = true;
  f.put('stopped');
  f.proposals.flush();
  f.proposals.stop();
  assert.deepEqual(f.answers, [['stopped', Errors.stopped]]);
  assert.equal(f.lostCount, 1, 'the one that raft dropped');
});

test('requests on both sides of the counter wraparound get their responses', () => {
  const f = new Fixture();
  const names = Array.from({ length: 300 }, (_, i) => `k${i}`);
  for (const name of names) f.put(name);
  f.proposals.flush();
  for (let i = 0; i < names.length; i++) f.proposals.resolve(f.counterOf(0, i), DONE);
  assert.deepEqual(
    f.answers.map(([name]) => name),
    names,
  );
});

test('only a request that provably cannot commit is proposed again', () => {
  const repeats = (request, meanwhile, openedTerm = 3) => {
    const f = new Fixture(1000, { term: () => 2, actions: { record: () => undefined } });
    const counter = f.ids.next() + 1;
    f.proposals.submit({ kind: RequestKind.put, bytes: new Uint8Array(), ...request }, assert.fail);
    f.proposals.flush();
    meanwhile?.(f.proposals, counter);
    f.nowUs = 10;
    f.proposals.onTermOpened(openedTerm);
    f.proposals.onTermOpened(openedTerm);
    f.proposals.flush();
    return f.batches.flat().length - 1;
  };
  const [snapshot, commit] = [(it) => it.onSnapshot(), (it, counter) => it.onCommitted(counter)];
  assert.equal(repeats({}), 1);
  assert.equal(repeats({}, undefined, 2), 0, 'its term continues');
  assert.equal(repeats({}, snapshot), 0, 'a snapshot may contain it');
  assert.equal(repeats({}, commit), 0, 'it is applied, and its response waits for an alarm');
  assert.equal(repeats({ endsWithTerm: true }), 0, 'it was a decision of the leader');
  assert.equal(repeats({ deadlineUs: 5 }), 0, 'its caller has given up');
});

function putFor(f, name, caller) {
  const bytes = encodePutRequest(newPutRequest({ key: name }));
  const answer = (outcome) => f.answers.push([name, outcome]);
  f.proposals.submit({ kind: RequestKind.put, bytes }, answer, caller);
}

test('a caller may wait for another timeout, unless its request is in no log', () => {
  const f = new Fixture();
  const overdue = [];
  const caller = { onOverdue: (error) => overdue.push(error) === 1 };
  putFor(f, 'proposed', caller);
  f.proposals.flush();
  putFor(f, 'queued', caller);
  const endedAt = (nowUs) => {
    f.proposals.expire(nowUs);
    return f.answers.splice(0).map(([name]) => name);
  };
  assert.deepEqual([7e6, 14e6 - 1, 14e6].map(endedAt), [['queued'], [], ['proposed']]);
  assert.deepEqual(overdue, [Errors.timeout, Errors.timeout]);
});

test('the caller is charged for its entry and for applying it', () => {
  const f = new Fixture();
  const origin = { workUnits: 0 };
  putFor(f, 'a', { origin });
  f.proposals.flush();
  f.proposals.resolve(f.counterOf(0, 0), DONE, 7);
  assert.equal(origin.workUnits, proposalUnits(f.batches[0][0].length) + 7);
});
