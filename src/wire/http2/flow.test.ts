// Windows and allowances: when credit is given back, what a loan for one message costs, how many
// pings are too many. The property: the other side can always send a whole window again in the end.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../host/prng.js';
import { Allowance, PingPolicy } from './abuse.js';
import { ReceiveWindow } from './flow.js';

test('credit is given back in large pieces', () => {
  const window = new ReceiveWindow(1000);
  assert.ok(window.receive(400));
  assert.equal(window.digest(400), 0);
  assert.ok(window.receive(100));
  assert.equal(window.digest(100), 500);
  assert.ok(window.receive(1000));
  assert.equal(window.receive(1), false, 'more than was allowed');
});

test('a window is stretched for one message, and lends that only once', () => {
  const window = new ReceiveWindow(1000);
  assert.equal(window.grant(1000), 0);
  assert.equal(window.grant(5000), 4000);
  assert.ok(window.receive(5000));
  assert.equal(window.digest(4000), 0, 'the loan is paid back first');
  assert.equal(window.digest(1000), 1000);
});

test('what was used counts towards a grant', () => {
  const window = new ReceiveWindow(1000);
  window.receive(400);
  window.digest(400);
  assert.equal(window.grant(1000), 400);
  window.receive(1000);
  assert.equal(window.digest(1000), 1000, 'nothing was lent');
});

test('whatever happens, the other side may send its window again in the end', () => {
  const seed = 65_535;
  const random = createPrng(seed);
  for (let round = 0; round < 300; round++) {
    const window = new ReceiveWindow(1000);
    // The other side's view: what it may still send.
    let credit = 1000;
    let undigested = 0;
    for (let step = 0; step < 50; step++) {
      const choice = random.below(3);
      if (choice === 0) {
        const bytes = random.below(credit + 1);
        assert.ok(window.receive(bytes), `seed ${seed} round ${round}`);
        credit -= bytes;
        undigested += bytes;
      } else if (choice === 1) {
        const bytes = random.below(undigested + 1);
        undigested -= bytes;
        credit += window.digest(bytes);
      } else {
        const wanted = random.below(3000);
        credit += window.grant(wanted);
        assert.ok(credit >= wanted);
      }
    }
    credit += window.digest(undigested);
    assert.ok(credit > 500, 'no more than half is ever kept back');
  }
});

test('a burst, then so many a second', () => {
  let nowUs = 0;
  const clock = { monotonicUs: () => nowUs };
  const allowance = new Allowance(clock, { burst: 10, perSecond: 2 });
  for (let i = 0; i < 10; i++) assert.ok(allowance.take(1));
  assert.equal(allowance.take(1), false);
  nowUs = 1_000_000;
  assert.ok(allowance.take(1));
  assert.ok(allowance.take(1));
  assert.equal(allowance.take(1), false);
  nowUs = 1000_000_000;
  for (let i = 0; i < 10; i++) assert.ok(allowance.take(1));
  assert.equal(allowance.take(1), false);
});

test('pings: the fourth fast one is too many', () => {
  for (const streams of [0, 1]) {
    const policy = new PingPolicy({ minIntervalMs: 5000 });
    assert.deepEqual(
      [0, 1, 2, 3].map((second) => policy.accept(second * 1_000_000, streams)),
      [true, true, true, false],
    );
  }
});

test('pings: slow ones are fine with streams, and not without', () => {
  const busy = new PingPolicy({ minIntervalMs: 5000 });
  const idle = new PingPolicy({ minIntervalMs: 5000 });
  const seconds = [0, 6, 12, 18, 24];
  assert.ok(seconds.every((second) => busy.accept(second * 1_000_000, 1)));
  assert.ok(!seconds.every((second) => idle.accept(second * 1_000_000, 0)));
});

test('pings: what we send forgives', () => {
  const policy = new PingPolicy({ minIntervalMs: 5000 });
  for (let i = 0; i < 20; i++) {
    if (i % 3 === 2) policy.forgive();
    assert.ok(policy.accept(i * 1000, 1));
  }
});

test('SETTINGS narrow a window, and what the other side had before it read them stays valid', () => {
  const window = new ReceiveWindow(1000);
  window.setInitial(100);
  assert.equal(window.grant(100), 0);
  assert.equal(window.grant(300), 200);
  assert.equal(window.restore(), 700);
  assert.equal(window.restore(), 0);
  const late = new ReceiveWindow(1000);
  late.setInitial(100);
  assert.deepEqual([late.receive(1000), late.receive(1)], [true, false]);
});

test('a window that is narrowed, restored and widened repeatedly does not grow', () => {
  const window = new ReceiveWindow(1000);
  const increments = [0, 1, 2].map(() => {
    window.setInitial(100);
    const increment = window.restore();
    window.setInitial(1000);
    return increment;
  });
  assert.deepEqual(increments, [900, 0, 0]);
  assert.deepEqual([window.receive(1900), window.receive(1)], [true, false]);
});
