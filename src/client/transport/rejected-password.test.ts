// A password that keeps being rejected is sent less and less often.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { RejectedPassword } from './rejected-password.js';

const OLD = { user: 'app', password: 'old' };

/** Retries once a second, and returns the seconds at which the password was sent. */
function retryFor(seconds) {
  const time = new VirtualTime();
  const rejected = new RejectedPassword(time);
  const sent = [];
  for (let second = 0; second < seconds; second++) {
    time.advance(1000);
    if (rejected.holdsBack(OLD)) continue;
    sent.push(second);
    rejected.noteRejection();
  }
  return { time, rejected, sent };
}

test('after ten seconds the pause is a tenth of the time so far, up to 30 s', () => {
  const { sent } = retryFor(1000);
  assert.deepEqual(sent.slice(9, 19), [9, 10, 11, 13, 15, 17, 19, 21, 24, 27]);
  assert.equal(sent.at(-1) - sent.at(-2), 30);
  assert.equal(retryFor(10).rejected.holdsBack(OLD), false);
  assert.equal(retryFor(11).rejected.holdsBack(OLD), true);
});

test('another account, a success and a gap of ten seconds each end the pause', () => {
  for (const [isHeld, act] of [
    [true, ({ time }) => time.advance(9999) ?? OLD],
    [false, ({ time }) => time.advance(10_000) ?? OLD],
    [false, ({ rejected }) => rejected.clear() ?? OLD],
    [false, () => ({ ...OLD, password: 'new' })],
    [false, () => ({ ...OLD, user: 'other' })],
  ]) {
    const world = retryFor(retryFor(500).sent.at(-1) + 1);
    assert.equal(world.rejected.holdsBack(act(world)), isHeld);
  }
});
