// Linearizable reads: which reads share a round, what a round waits for, and how it ends.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EtcdError, Errors } from '../../base/errors.js';
import { loggerTo } from '../../base/log.js';
import { Registry } from '../../base/metrics.js';
import { serverMetrics } from '../metrics/metrics.js';
import { LinearizableReads } from './read.js';

class Fixture {
  nowUs = 0;
  pausedUs = 0;
  applied = 0;
  turns = 0;
  readonly lines = [];
  readonly asked: Uint8Array[] = [];
  readonly answers: (readonly [string, EtcdError | undefined])[] = [];
  private lastContext = 0n;

  readonly metrics = serverMetrics(new Registry());
  readonly reads = new LinearizableReads({
    log: loggerTo((level, message, fields) =>
      this.lines.push([level, message.slice(0, 22), fields]),
    ),
    nowUs: () => this.nowUs,
    running: { at: (nowUs) => nowUs - this.pausedUs },
    timers: { after: () => ({ cancel: () => undefined }) },
    timeoutMs: 7000,
    nextContext: () => ++this.lastContext,
    readIndex: (context) => this.asked.push(context),
    appliedIndex: () => this.applied,
    metrics: this.metrics,
    scheduleTurn: () => {
      this.turns += 1;
    },
  });

  request(name: string): void {
    this.reads.request((refusal) => this.answers.push([name, refusal]));
  }

  confirm(position: number, index: number): void {
    const context = this.asked[position];
    assert.ok(context !== undefined);
    this.reads.onReadState(context, index);
  }
}

test('reads of one turn share one ReadIndex and answer once it is applied', () => {
  const f = new Fixture();
  f.request('a');
  f.request('b');
  f.reads.flush();
  assert.equal(f.asked.length, 1);
  f.confirm(0, 5);
  assert.deepEqual(f.answers, []);
  f.applied = 5;
  f.reads.onApplied(5);
  assert.deepEqual(f.answers, [
    ['a', undefined],
    ['b', undefined],
  ]);
});

test('a read that arrives during a round waits for the next one', () => {
  const f = new Fixture();
  f.applied = 9;
  f.request('a');
  f.reads.flush();
  f.request('late');
  f.reads.flush();
  assert.equal(f.asked.length, 1);
  f.confirm(0, 9);
  assert.deepEqual(f.answers, [['a', undefined]]);
  f.reads.flush();
  f.confirm(1, 9);
  assert.deepEqual(f.answers[1], ['late', undefined]);
});

test('slow rounds overlap, and a response confirms earlier rounds but no later one', () => {
  const f = new Fixture();
  for (const name of ['a', 'b', 'c']) {
    f.request(name);
    f.reads.flush();
    f.nowUs += 10_000;
  }
  assert.equal(f.asked.length, 3);
  f.confirm(1, 0);
  assert.deepEqual(f.answers, [
    ['a', undefined],
    ['b', undefined],
  ]);
});

test('a round asks again after 500 ms, and an answer to either request counts', () => {
  const f = new Fixture();
  f.request('a');
  f.reads.flush();
  f.nowUs = 499_999;
  f.reads.expire(f.nowUs);
  assert.equal(f.asked.length, 1);
  f.nowUs = 500_000;
  f.reads.expire(f.nowUs);
  assert.equal(f.asked.length, 2);
  f.confirm(0, 0);
  assert.deepEqual(f.answers, [['a', undefined]]);
});

test('without an answer a read ends after its time, also when only apply lags', () => {
  const f = new Fixture();
  f.request('unasked');
  f.reads.flush();
  f.nowUs = 7_000_000;
  f.reads.expire(f.nowUs);
  assert.deepEqual(f.answers, [['unasked', Errors.timeout]]);
  f.request('unapplied');
  f.reads.flush();
  f.confirm(f.asked.length - 1, 100);
  f.reads.expire(f.nowUs + 7_000_000);
  assert.deepEqual(f.answers[1], ['unapplied', Errors.timeout]);
});

test('a new leader is asked at once; what the old one still says counts, too', () => {
  const f = new Fixture();
  for (const answering of [0, 1]) {
    f.request('a');
    f.reads.flush();
    f.reads.onNewLeader();
    assert.equal(f.asked.length, 2);
    f.confirm(answering, 0);
    assert.deepEqual(f.answers.splice(0), [['a', undefined]]);
    f.asked.length = 0;
  }
  assert.equal(f.metrics.readIndexesFailed.value, 2);
  assert.equal(f.metrics.readIndexesSlow.value, 0);
});

test('an unknown or malformed context confirms nothing', () => {
  const f = new Fixture();
  f.request('a');
  f.reads.flush();
  f.reads.onReadState(new Uint8Array(8), 0);
  f.reads.onReadState(new Uint8Array(3), 0);
  assert.deepEqual(f.answers, []);
});

test('stop ends confirmed, asked and waiting reads once', () => {
  const f = new Fixture();
  f.request('confirmed');
  f.reads.flush();
  f.confirm(0, 5);
  f.request('asked');
  f.reads.flush();
  f.request('waiting');
  f.reads.stop();
  f.request('later');
  f.reads.stop();
  assert.deepEqual(f.answers, [
    ['confirmed', Errors.stopped],
    ['asked', Errors.stopped],
    ['waiting', Errors.stopped],
    ['later', Errors.stopped],
  ]);
});

test('a pause counts neither for a read that awaits the apply nor for one that awaits the leader', () => {
  const f = new Fixture();
  const failedAt = (seconds) => {
    f.nowUs = f.pausedUs + seconds * 1e6;
    f.reads.expire(f.nowUs);
    return f.answers.splice(0).map(([name]) => name);
  };
  f.pausedUs = 20e6;
  failedAt(0);
  f.request('confirmed');
  f.reads.flush();
  f.confirm(0, 5);
  failedAt(1);
  f.request('asking');
  f.reads.flush();
  f.pausedUs += 30e6;
  assert.deepEqual([6.9, 7, 7.9, 8].map(failedAt), [[], ['confirmed'], [], ['asking']]);
});

test('a repeated, a timed-out and an outdated request are logged', () => {
  const f = new Fixture();
  f.reads.onTermOpened();
  f.request('a');
  f.reads.flush();
  f.reads.expire(499_999);
  assert.deepEqual(f.lines, []);
  f.reads.onTermOpened();
  f.reads.expire(500_000);
  f.reads.expire(7_000_000);
  f.confirm(0, 1);
  assert.deepEqual(f.lines, [
    ['info', 'first commit in curren', {}],
    ['warn', 'waiting for ReadIndex ', { 'sent-request-id': 2, 'retry-timeout': '500ms' }],
    ['warn', 'timed out waiting for ', { timeout: '7s' }],
    ['warn', 'ignored out-of-date re', { 'received-request-id': 1 }],
  ]);
});
