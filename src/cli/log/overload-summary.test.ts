// What remains of a flood of warnings.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { OverloadSummary } from './overload-summary.js';

function start() {
  const time = new VirtualTime();
  const lines = [];
  const write = (_level, message, fields) => lines.push({ message, ...fields });
  const summary = new OverloadSummary(time, write);
  const warn = (message, fields = {}) =>
    summary.absorbs('warn', message, fields) || write('warn', message, fields);
  return { time, lines, summary, warn };
}

test('3,500 slow requests leave ten lines and a summary per interval, and every other line', () => {
  const { time, lines, warn } = start();
  for (let i = 0; i < 3500; i++) {
    const remote = i % 5 === 0 ? `a:${i}` : `b:${i}`;
    const spent = i === 500 ? '1.5s' : '400ms';
    warn('request stats', { 'time spent': spent, remote, 'response type': 'Put' });
    if (i % 500 === 0) warn('peer became inactive');
    time.advance(10);
  }
  time.advance(5000);
  const slow = lines.filter(({ message }) => message === 'request stats');
  assert.equal(lines.length - slow.length, 7);
  assert.deepEqual(
    slow.map((line) => line['summarized-lines']),
    [...Array(10).fill(undefined), 990, 1000, 1000, 500],
  );
  assert.deepEqual(
    [slow[10].remote, slow[10]['time spent'], slow[10]['main-clients']],
    ['a:500', '1.5s', ['b Put: 792', 'a Put: 198']],
  );
});

test('after a calm interval, lines are written in full again', () => {
  const { time, lines, warn } = start();
  for (const count of [11, 10, 10]) {
    for (let i = 0; i < count; i++) warn('slow fdatasync');
    time.advance(10_000);
  }
  assert.deepEqual(
    lines.slice(10).map((line) => line['summarized-lines']),
    [1, 10, ...Array(10).fill(undefined)],
  );
});

test('each message has its own count, and an exit loses none', () => {
  const { time, lines, summary, warn } = start();
  for (let i = 0; i < 12; i++)
    for (const message of ['slow fdatasync', '/health error']) warn(message);
  summary.flush();
  const summaries = () => lines.slice(20).map((line) => line['summarized-lines']);
  assert.deepEqual(summaries(), [2, 2]);
  time.advance(10_000);
  assert.deepEqual(summaries(), [2, 2]);
});

test('every failed login is written, because its user and address are the evidence', () => {
  const { lines, warn } = start();
  for (let i = 0; i < 30; i++) warn('invalid authentication was requested', { user: `u${i}` });
  assert.equal(new Set(lines.map(({ user }) => user)).size, 30);
});

test('a fatal error stays the last line', () => {
  const { lines, summary, warn } = start();
  for (let i = 0; i < 12; i++) warn('slow fdatasync');
  assert.equal(summary.absorbs('fatal', 'stopping the member', {}), false);
  assert.equal(lines.at(-1)['summarized-lines'], 2);
  summary.flush();
  assert.equal(lines.length, 11);
});
