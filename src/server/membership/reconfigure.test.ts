// Changes of the membership on their way through raft: what becomes of one that got lost there.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import { MEMBER_CHANGE_REPEAT_MS, MEMBER_CHANGES_WAITING_MAX } from '../../base/limits.js';
import { silentLogger } from '../../base/log.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import type { ConfChange, ConfChangeV2 } from '../../wire/gen/raftpb.js';
import type { Outcome } from '../state/applied.js';
import { Reconfiguration } from './reconfigure.js';
import { RequestIds } from '../state/request-ids.js';

const URLS = ['http://a:1'];
const TIMEOUT_MS = 7000;

class Fixture {
  nowMs = 0;
  /** Names of what was proposed, in order. */
  readonly proposed: bigint[] = [];
  readonly removed = new Set<bigint>();
  readonly ids = new RequestIds(1n, 0);
  readonly outcomes: Outcome[] = [];
  readonly changes: Reconfiguration;

  constructor() {
    const member = (id: bigint): MemberRecord => {
      return { id, peerUrls: URLS, isLearner: false, name: 'n', clientUrls: [] };
    };
    const membership: Partial<Membership> = {
      localId: 1n,
      members: () => this.voters().map(member),
      configuration: () => ({ voters: this.voters(), learners: [] }),
      isRemoved: (id) => this.removed.has(id),
    };
    this.changes = new Reconfiguration({
      nowUs: () => this.nowMs * 1000,
      wallUs: () => 0,
      sha1: () => new Uint8Array(20),
      log: silentLogger,
      timeoutMs: TIMEOUT_MS,
      isStrict: false,
      ids: this.ids,
      membership: () => membership as Membership,
      raft: {
        lead: 2n,
        leadTransferee: 0n,
        pendingConfIndex: 0,
        appliedIndex: 0,
        isVoter: () => true,
        proposeConfChange: (change: ConfChange | ConfChangeV2) => {
          if ('id' in change) this.proposed.push(change.id);
          return true;
        },
      },
      activeSinceUs: () => undefined,
      scheduleTurn: () => undefined,
    });
  }

  private voters(): bigint[] {
    return [1n, 2n].filter((id) => !this.removed.has(id));
  }

  remove(id = 2n): { cancel(): void } {
    return this.changes.remove(id, (outcome) => this.outcomes.push(outcome));
  }

  pass(ms: number): void {
    this.nowMs += ms;
    this.changes.flush();
  }

  /** The last one proposed is applied. */
  apply(outcome: Outcome): void {
    const counter = this.ids.ownCounter(this.proposed.at(-1) ?? 0n) ?? assert.fail();
    this.changes.resolve(counter, outcome);
  }
}

test('a change that got lost is proposed again under its name', () => {
  const f = new Fixture();
  f.remove();
  f.pass(0);
  f.pass(MEMBER_CHANGE_REPEAT_MS - 1);
  assert.equal(f.proposed.length, 1);
  f.pass(1);
  assert.equal(f.proposed.length, 2);
  assert.equal(new Set(f.proposed).size, 1);
  // The first was applied, and came here by a snapshot: the second is refused.
  f.removed.add(2n);
  f.apply(Errors.memberNotFound);
  assert.deepEqual(
    f.outcomes.map((outcome) => outcome.kind),
    ['members'],
  );
});

test('a change that has become a risk is not proposed again, and its time ends', () => {
  const f = new Fixture();
  f.remove(1n);
  f.pass(0);
  f.removed.add(2n);
  f.pass(TIMEOUT_MS - 1);
  assert.deepEqual([f.proposed.length, f.outcomes.length], [1, 0]);
  f.pass(1);
  assert.deepEqual([f.proposed.length, f.outcomes], [1, [Errors.timeout]]);
  f.remove(1n);
  assert.equal(f.outcomes.at(-1), Errors.memberNotEnoughStarted);
});

test('a refusal of the first attempt is one', () => {
  const f = new Fixture();
  f.removed.add(2n);
  f.remove();
  f.pass(0);
  f.apply(Errors.memberNotFound);
  assert.deepEqual(f.outcomes, [Errors.memberNotFound]);
});

test('an update is not repeated, and its time ends', () => {
  const f = new Fixture();
  f.changes.update(2n, URLS, (outcome) => f.outcomes.push(outcome));
  f.pass(0);
  f.pass(TIMEOUT_MS - 1);
  assert.deepEqual([f.proposed.length, f.outcomes.length], [1, 0]);
  f.pass(1);
  assert.deepEqual([f.proposed.length, f.outcomes], [1, [Errors.timeout]]);
});

test('changes wait for the one before them, and for no client that has gone', () => {
  const f = new Fixture();
  const first = f.remove();
  const second = f.remove();
  f.remove();
  f.pass(0);
  second.cancel();
  f.pass(1);
  assert.equal(f.proposed.length, 1);
  first.cancel();
  f.pass(1);
  assert.equal(f.proposed.length, 2);
  for (let i = 0; i <= MEMBER_CHANGES_WAITING_MAX; i++) f.remove();
  assert.deepEqual(f.outcomes, [Errors.tooManyRequests]);
  f.changes.stop();
  assert.equal(f.outcomes.length, MEMBER_CHANGES_WAITING_MAX + 2);
  assert.equal(f.outcomes.at(-1), Errors.stopped);
});
