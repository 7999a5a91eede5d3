// Questions about leases and where they wait: for a primary, for apply, for a revocation; and how
// the keeper feeds revocations into raft.

import assert from 'node:assert/strict';
import { NOBODY } from '../../auth/identity.js';
import { test } from 'node:test';
import { loggerTo } from '../../base/log.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { Registry } from '../../base/metrics.js';
import { createJobs } from '../../host/jobs.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { Lessor } from '../../lease/lessor.js';
import { leaseMetrics } from '../../lease/metrics.js';
import { decodeInternalRaftRequest } from '../../wire/gen/etcdserverpb.js';
import { DONE, type Outcome } from '../state/applied.js';
import { LeaseKeeper } from './lease-keeper.js';
import type { LeaseView } from './lease-of-leader.js';
import { type LeaseAnswer, LeaseRequests } from './lease-requests.js';
import { Proposals } from '../requests/propose.js';
import { RequestIds } from '../state/request-ids.js';
import { LeasedKeys } from '../../mvcc/index/leased-keys.js';

const SECOND_US = 1_000_000;

class Fixture {
  readonly time = new VirtualTime();
  readonly metrics = leaseMetrics(new Registry());
  readonly lessor = new Lessor({
    keys: new LeasedKeys(1, String),
    hashSeed: 1,
    metrics: this.metrics,
    backend: { scan: () => undefined, put: () => undefined, delete: () => undefined },
    ttlSecondsMin: 2,
    checkpointIntervalUs: undefined,
    persistsCheckpoints: () => true,
  });
  hasLeader = true;
  leads = true;
  handsOver = false;
  committed = 5;
  applied = 5;
  /** Entries that raft was given, oldest first. */
  readonly entries: Uint8Array[] = [];
  readonly warnings: string[] = [];
  readonly answers: (string | number | undefined)[] = [];
  readonly ids = new RequestIds(1n, 0);
  readonly proposals = new Proposals({
    ids: this.ids,
    nowUs: () => this.time.monotonicUs(),
    running: { at: (nowUs) => nowUs },
    timeoutMs: 7000,
    requestBytesMax: 1_000_000,
    revokesFirst: false,
    takesProposals: () => true,
    propose: (entries) => {
      this.entries.push(...entries);
      return true;
    },
    allowance: () => undefined,
    timeoutError: () => Errors.timeout,
    applyBacklog: () => 0,
    ended: () => undefined,
    scheduleTurn: () => undefined,
  });
  readonly requests = this.makeRequests(true);
  readonly keeper = new LeaseKeeper({
    host: { clock: this.time, timers: this.time, jobs: createJobs(this.time, this.time) },
    log: loggerTo((level, message) => void (level === 'warn' && this.warnings.push(message))),
    metrics: this.metrics,
    graceMs: 1000,
    retryMs: 7000,
    author: () => NOBODY,
    lessor: () => this.lessor,
    proposals: this.proposals,
    confirmLeadership: (done) => done(this.leads),
    mayDecide: () => !this.handsOver,
    scheduleTurn: () => this.time.endOfTurn(() => this.keeper.flush()),
  });

  makeRequests(renewsFast: boolean): LeaseRequests {
    return new LeaseRequests({
      nowUs: () => this.time.monotonicUs(),
      timeoutMs: 7000,
      lessor: () => this.lessor,
      proposals: this.proposals,
      hasLeader: () => this.hasLeader,
      otherLeads: () => false,
      askLeader: () => assert.fail('nobody else leads'),
      committedIndex: () => this.committed,
      appliedIndex: () => this.applied,
      confirmLeadership: (done) => done(this.leads),
      renewsFast,
    });
  }

  promote(): void {
    this.keeper.promote();
    this.requests.onPromoted();
    this.time.settle();
  }

  grant(id: bigint, ttl: number): void {
    assert.ok(!isEtcdError(this.lessor.grant(id, ttl, this.time.monotonicUs())));
  }

  readonly note = (answer: LeaseView | undefined | EtcdError): void => {
    this.answers.push(isEtcdError(answer) ? answer.message : answer?.ttlSeconds);
  };

  renew(id: bigint, answer: LeaseAnswer, requests = this.requests): { cancel(): void } {
    return requests.ask({ id, isRenewal: true, isFromPeer: false }, answer);
  }

  lookUp(id: bigint, answer: LeaseAnswer): void {
    this.requests.ask({ id, isRenewal: false, isFromPeer: false }, answer);
  }

  /** As at the end of each turn. */
  flush(): void {
    this.keeper.flush();
    this.proposals.flush();
  }

  /** The oldest entry is applied, with this outcome. */
  applyOne(outcome: Outcome): bigint | undefined {
    this.flush();
    const request = decodeInternalRaftRequest(this.entries.shift() ?? assert.fail('no entry'));
    const { leaseRevoke, header } = request;
    const lease = this.lessor.find(leaseRevoke?.id ?? 0n);
    if (lease !== undefined && outcome === DONE) {
      this.lessor.remove(lease);
      this.requests.onRevoked(lease.id);
    }
    this.proposals.resolve(this.ids.ownCounter(header?.id ?? 0n) ?? -1, outcome);
    return leaseRevoke?.id;
  }
}

test('without a primary a question waits, and ends in the words of why', () => {
  const f = new Fixture();
  f.grant(1n, 10);
  f.renew(1n, f.note);
  f.lookUp(1n, f.note);
  const tired = f.renew(1n, () => assert.fail('nobody asks any more'));
  assert.deepEqual(f.answers, []);
  tired.cancel();
  f.promote();
  assert.deepEqual(f.answers.splice(0), [10, 10]);
  f.keeper.demote();
  f.requests.onDemoted();
  f.renew(1n, f.note);
  f.time.advance(7000);
  f.requests.expire(f.time.monotonicUs());
  f.hasLeader = false;
  f.renew(1n, f.note);
  f.time.advance(7000);
  f.requests.expire(f.time.monotonicUs());
  assert.deepEqual(f.answers, [Errors.timeout.message, Errors.noLeader.message]);
});

test('another member is not kept waiting for a primary', () => {
  const f = new Fixture();
  f.grant(1n, 10);
  f.requests.ask({ id: 1n, isRenewal: true, isFromPeer: true }, f.note);
  f.requests.ask({ id: 1n, isRenewal: false, isFromPeer: true }, f.note);
  f.promote();
  f.requests.ask({ id: 1n, isRenewal: true, isFromPeer: true }, f.note);
  assert.deepEqual(f.answers, ['not a primary lessor', 'not a primary lessor', 10]);
});

test('an unknown lease may be in an entry that is not applied yet; a known one need not wait', () => {
  const f = new Fixture();
  f.promote();
  f.grant(1n, 10);
  f.committed = 7;
  f.renew(1n, f.note);
  assert.deepEqual(f.answers.splice(0), [10]);
  f.renew(2n, f.note);
  f.lookUp(1n, f.note);
  const slow = f.makeRequests(false);
  f.renew(1n, () => assert.fail('the gate is off: it waits too'), slow);
  f.requests.onApplied(6);
  assert.deepEqual(f.answers, []);
  f.grant(2n, 20);
  f.applied = 7;
  f.requests.onApplied(7);
  assert.deepEqual(f.answers.splice(0), [20, 10]);
  f.committed = 8;
  f.lookUp(1n, f.note);
  f.time.advance(1000);
  f.requests.expire(f.time.monotonicUs());
  assert.deepEqual(f.answers, [Errors.timeoutWaitAppliedIndex.message]);
});

test('a leader that may have been replaced renews nothing', () => {
  const f = new Fixture();
  f.promote();
  f.grant(1n, 10);
  f.leads = false;
  f.renew(1n, f.note);
  assert.deepEqual(f.answers, ['not a primary lessor']);
});

test('an expired lease is not renewed: its holder hears when it is gone', () => {
  const f = new Fixture();
  f.promote();
  f.grant(1n, 10);
  f.keeper.start();
  f.time.advance(10_000);
  f.renew(1n, f.note);
  f.lookUp(1n, f.note);
  assert.deepEqual(f.answers.splice(0), [10], 'only looking is answered');
  f.time.advance(500);
  assert.equal(f.applyOne(DONE), 1n);
  assert.deepEqual(f.answers, [undefined]);
});

test('a demotion hands those that wait for a revocation to the next primary', () => {
  const f = new Fixture();
  f.promote();
  f.grant(1n, 10);
  f.time.advance(10_000);
  f.renew(1n, f.note);
  f.keeper.demote();
  f.requests.onDemoted();
  f.promote();
  assert.deepEqual(f.answers, [10], 'it lives again');
});

test('at most 16 revocations are on their way, and lost ones are tried again', () => {
  const f = new Fixture();
  f.promote();
  for (let id = 1n; id <= 40n; id++) f.grant(id, 2);
  f.keeper.start();
  f.time.advance(2500);
  f.flush();
  assert.equal(f.entries.length, 16);
  for (let i = 0; i < 39; i++) f.applyOne(DONE);
  assert.equal(f.lessor.size, 1);
  const refused = f.applyOne(Errors.corrupt);
  assert.deepEqual(f.warnings, ['failed to revoke lease']);
  f.time.advance(6000);
  f.flush();
  assert.equal(f.entries.length, 0);
  f.time.advance(1500);
  assert.equal(f.applyOne(DONE), refused);
  assert.equal(f.lessor.size, 0);
});

test('a leader that may have been replaced revokes nothing', () => {
  const f = new Fixture();
  f.promote();
  f.grant(1n, 2);
  f.leads = false;
  f.keeper.start();
  f.time.advance(3 * (SECOND_US / 1000));
  f.flush();
  assert.equal(f.entries.length, 0);
  assert.equal(f.warnings.length, 1);
});

test('what a leader decides about leases does not wait for the next one', () => {
  const f = new Fixture();
  f.promote();
  f.grant(1n, 2);
  f.keeper.start();
  f.handsOver = true;
  f.time.advance(3000);
  f.flush();
  f.keeper.demote();
  f.handsOver = false;
  f.flush();
  assert.equal(f.entries.length, 0);
  // The hand-over came to nothing: it is listed again.
  f.promote();
  f.time.advance(11_000);
  assert.equal(f.applyOne(DONE), 1n);
});
