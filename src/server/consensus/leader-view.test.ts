// What a member can say about who leads: when it must ask, and why a request was lost.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import { silentLogger } from '../../base/log.js';
import { Registry } from '../../base/metrics.js';
import { LeaderView } from './leader-view.js';
import { serverMetrics } from '../metrics/metrics.js';

const SECOND_US = 1_000_000;

class Fixture {
  nowUs = 100 * SECOND_US;
  /** Since when the others answer. */
  readonly activeSinceUs = new Map<bigint, number>([
    [2n, 0],
    [3n, 0],
  ]);
  refusal: typeof Errors.leaderChanged | undefined;
  readsCount = 0;
  readonly metrics = serverMetrics(new Registry());
  readonly view = new LeaderView({
    localId: 1n,
    log: silentLogger,
    metrics: this.metrics,
    nowUs: () => this.nowUs,
    heartbeatMs: 100,
    electionTimeoutMs: 1000,
    preVote: true,
    hasLeaderExited: () => false,
    read: (answer) => {
      this.readsCount++;
      answer(this.refusal);
    },
    memberIds: () => [1n, 2n, 3n],
    activeSinceUs: (id) => this.activeSinceUs.get(id),
  });
}

test('a request that was lost is told the likely reason', () => {
  const since = 99 * SECOND_US;
  const rows: [string, (f: Fixture) => void, keyof typeof Errors][] = [
    ['nobody leads', () => undefined, 'timeout'],
    ['the leader answers', (f) => f.view.onLead(2n, 1), 'timeout'],
    [
      'the leader came back later',
      (f) => {
        f.view.onLead(2n, 1);
        f.activeSinceUs.set(2n, 99.5 * SECOND_US);
      },
      'timeoutDueToConnectionLost',
    ],
    [
      'this member was elected a moment later',
      (f) => f.view.onLead(1n, 1),
      'timeoutDueToLeaderFail',
    ],
    [
      'it was elected long after',
      (f) => {
        f.nowUs = 102 * SECOND_US;
        f.view.onLead(1n, 1);
      },
      'timeout',
    ],
    [
      'it leads, and one of the others is away',
      (f) => {
        f.nowUs = 90 * SECOND_US;
        f.view.onLead(1n, 1);
        f.activeSinceUs.delete(3n);
      },
      'timeout',
    ],
    [
      'it leads, and both are away',
      (f) => {
        f.nowUs = 90 * SECOND_US;
        f.view.onLead(1n, 1);
        f.activeSinceUs.clear();
      },
      'timeoutDueToConnectionLost',
    ],
  ];
  for (const [name, prepare, error] of rows) {
    const f = new Fixture();
    prepare(f);
    assert.equal(f.view.timeoutError(since), Errors[error], name);
  }
});

test('a leader that did not tick for a while asks the others', () => {
  const f = new Fixture();
  const answers: boolean[] = [];
  const confirm = (): void => f.view.confirm((leads) => answers.push(leads));
  f.view.onLead(1n, 1);
  f.view.onTick(f.nowUs);
  f.nowUs += 200_000;
  confirm();
  assert.equal(f.readsCount, 0);
  f.nowUs += 100_000;
  confirm();
  f.refusal = Errors.leaderChanged;
  confirm();
  assert.deepEqual([answers, f.readsCount], [[true, true, false], 2]);
});

test('each new leader counts, and each heartbeat that a leader sends late', () => {
  const f = new Fixture();
  const { leaderChanges, lateHeartbeats } = f.metrics;
  for (const lead of [2n, 0n, 2n, 1n]) f.view.onLead(lead, 1);
  assert.equal(leaderChanges.value, 3, 'nobody is no leader');
  const tickAfter = (ms: number): void => {
    f.nowUs += ms * 1000;
    f.view.onTick(f.nowUs);
  };
  tickAfter(900);
  assert.equal(lateHeartbeats.value, 0, 'it has sent none before');
  tickAfter(200);
  assert.equal(lateHeartbeats.value, 0);
  tickAfter(201);
  assert.equal(lateHeartbeats.value, 2, 'to each of the others');
  f.view.onLead(2n, 1);
  tickAfter(900);
  assert.equal(lateHeartbeats.value, 2, 'another one leads');
});
