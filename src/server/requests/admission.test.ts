// What a member takes on depends on what it has lately done.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CALLS_OPEN_FEW,
  PROPOSALS_BURST_MAX,
  PROPOSALS_OPEN_MAX,
  PROPOSALS_OPEN_MIN,
} from '../../base/limits.js';
import { Admission } from './admission.js';

const TICK_US = 100_000;
const MANY = CALLS_OPEN_FEW + 1;

class Fixture {
  private nowUs = 0;
  readonly admission = new Admission();

  /** So many ticks, each after `answers` answers, while `open` writes have none. */
  pass(ticks: number, answers: number, open = PROPOSALS_OPEN_MIN): void {
    for (let tick = 0; tick < ticks; tick++) {
      for (let i = 0; i < answers; i++) this.admission.answered(open);
      this.nowUs += TICK_US;
      this.admission.tick(this.nowUs, open);
    }
  }

  /** The most writes that may be open, as a client sees it. */
  openMax(callsOpen = MANY): number {
    let [full, free] = [2 * PROPOSALS_OPEN_MAX, 0];
    while (full - free > 1) {
      const middle = Math.floor((full + free) / 2);
      if (this.admission.isFull(middle, callsOpen)) full = middle;
      else free = middle;
    }
    return full;
  }
}

test('no more writes may wait than the busy member answers in a second', () => {
  const f = new Fixture();
  assert.equal(f.openMax(), PROPOSALS_OPEN_MAX, 'nobody knows yet what it can do');
  f.pass(2, 2500);
  assert.equal(f.openMax(), 25_000);
  f.pass(50, 1000);
  assert.ok(Math.abs(f.openMax() - 10_000) < 100, `it got slower: ${f.openMax()}`);
  f.pass(50, 1);
  assert.equal(f.openMax(), PROPOSALS_OPEN_MIN);
  f.pass(50, 20_000);
  assert.equal(f.openMax(), PROPOSALS_OPEN_MAX);
});

test('a member that has little to do, or answers nobody, does not show what it can do', () => {
  const f = new Fixture();
  f.pass(2, 2500);
  f.pass(50, 10, 100);
  f.pass(1, 10);
  f.pass(50, 0);
  assert.equal(f.openMax(), 25_000);
  f.pass(1, 25_000);
  assert.equal(f.openMax(), 25_000, 'what was stuck is answered');
});

test('answers that come together, after each write of a slow disk, count for all that time', () => {
  const f = new Fixture();
  f.pass(1, 0);
  for (let i = 0; i < 20; i++) {
    f.pass(4, 0);
    f.pass(1, 1500);
  }
  assert.equal(f.openMax(), 3000);
});

test('a few thousand writes that come once are taken, however slow the member is', () => {
  const f = new Fixture();
  f.pass(50, 1);
  assert.equal(f.openMax(), PROPOSALS_OPEN_MIN);
  assert.equal(f.openMax(CALLS_OPEN_FEW), PROPOSALS_BURST_MAX, 'who asks little is hardly touched');
  f.admission.rejected();
  f.pass(2, 1, 10);
  assert.equal(f.openMax(), PROPOSALS_OPEN_MIN, 'a moment later it is the same flood');
  f.pass(30, 1, 10);
  f.pass(10, 1);
  assert.equal(f.openMax(), PROPOSALS_BURST_MAX);
  f.pass(2, 1);
  assert.equal(f.openMax(), PROPOSALS_OPEN_MIN, 'it goes on and on');
});

test('who has next to nothing open passes a little longer, and the member itself always', () => {
  const f = new Fixture();
  f.pass(2, 3000);
  assert.equal(f.openMax(MANY), 30_000);
  assert.equal(f.openMax(CALLS_OPEN_FEW), 45_000);
  assert.equal(f.admission.isFull(10 * PROPOSALS_OPEN_MAX, 0), false);
});
