// The wheel: never early, at most a tick late, whatever is added and removed meanwhile.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../host/prng.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { DeadlineWheel, type WheelItem } from './deadline-wheel.js';

class Item implements WheelItem {
  deadlineUs: number;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;
  firedUs: number | undefined = undefined;
  readonly onFire: () => void;

  constructor(deadlineUs: number, onFire: () => void = () => undefined) {
    this.deadlineUs = deadlineUs;
    this.onFire = onFire;
  }

  onDeadline(nowUs: number): void {
    assert.equal(this.firedUs, undefined, 'fired once');
    this.firedUs = nowUs;
    this.onFire();
  }
}

function wheelOf(time: VirtualTime): DeadlineWheel {
  return new DeadlineWheel({ clock: time, timers: time, tickMs: 10 });
}

test('near and far deadlines fire in time, cancelled ones never', () => {
  const seed = 512;
  const random = createPrng(seed);
  const time = new VirtualTime();
  time.advance(12_345);
  const wheel = wheelOf(time);
  const items: { item: Item; isCancelled: boolean }[] = [];
  for (let round = 0; round < 300; round++) {
    // The ring is 5.12 s long: some deadlines are many rounds away.
    const inUs = random.below(random.below(4) === 0 ? 40_000_000 : 300_000);
    const item = new Item(time.monotonicUs() + inUs);
    wheel.add(item);
    items.push({ item, isCancelled: false });
    const victim = items[random.below(items.length)];
    if (victim !== undefined && random.below(3) === 0) {
      victim.isCancelled ||= victim.item.firedUs === undefined;
      wheel.remove(victim.item);
    }
    time.advance(random.below(40));
  }
  time.advance(60_000);
  for (const { item, isCancelled } of items) {
    if (isCancelled) {
      assert.equal(item.firedUs, undefined);
      continue;
    }
    const lateUs = (item.firedUs ?? Number.POSITIVE_INFINITY) - item.deadlineUs;
    assert.ok(lateUs >= 0 && lateUs <= 20_000, `seed ${seed}: ${lateUs} us late`);
  }
});

test('an item may come back, and remove its neighbours', () => {
  const time = new VirtualTime();
  const wheel = wheelOf(time);
  let fired = 0;
  const neighbour = new Item(30_000);
  const periodic: Item = new Item(30_000, () => {
    fired++;
    periodic.firedUs = undefined;
    periodic.deadlineUs += 30_000;
    wheel.remove(neighbour);
    if (fired < 5) wheel.add(periodic);
  });
  wheel.add(periodic);
  wheel.add(neighbour);
  time.advance(1000);
  assert.equal(fired, 5);
});

test('a long stop of the loop fires everything that is due', () => {
  let nowUs = 0;
  const ticks: (() => void)[] = [];
  const timers = {
    after: (_delayMs: number, run: () => void) => {
      ticks.push(run);
      return { cancel: () => undefined };
    },
    endOfTurn: () => undefined,
  };
  const clock = { monotonicUs: () => nowUs, wallUs: () => nowUs };
  const wheel = new DeadlineWheel({ clock, timers, tickMs: 10 });
  const items = [5000, 700_000, 6_000_000, 90_000_000].map((deadlineUs) => new Item(deadlineUs));
  for (const item of items) wheel.add(item);
  nowUs = 60_000_000;
  ticks.shift()?.();
  assert.deepEqual(
    items.map((item) => item.firedUs),
    [nowUs, nowUs, nowUs, undefined],
  );
  assert.equal(ticks.length, 1, 'one more is waited for');
});

test('without items there is no timer; closed, there is none either', () => {
  const time = new VirtualTime();
  const wheel = wheelOf(time);
  wheel.add(new Item(1000));
  time.advance(100);
  assert.ok(!time.runUntil(() => false), 'nothing is left to run');
  const item = new Item(time.monotonicUs() + 1000);
  wheel.add(item);
  wheel.close();
  time.advance(1000);
  assert.equal(item.firedUs, undefined);
});
