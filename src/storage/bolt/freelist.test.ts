// The free set against plain sets: what is handed out is free, nothing is handed out twice, runs
// are whole, and pins keep exactly what their root can see. SEED chooses the random
// test's seed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../host/prng.js';
import { Freelist } from './freelist.js';
import { SEED } from '../../../test/harness/run-settings.js';

test('a run is as long as asked if there is one, else the longest', () => {
  const list = new Freelist(1, 200);
  list.addFree(10, 15);
  list.addFree(20, 60);
  list.addFree(100, 103);
  assert.deepEqual(list.takeRun(3, 2), { start: 100, length: 3 });
  assert.deepEqual(list.takeRun(100, 2), { start: 20, length: 40 });
  assert.deepEqual(list.takeRun(100, 2), { start: 10, length: 5 });
  assert.equal(list.takeRun(1, 2), undefined);
});

test('freed neighbours become one run', () => {
  const list = new Freelist(1, 100);
  for (const page of [10, 12, 11, 14, 13]) list.addFree(page, page + 1);
  assert.equal(list.takeExactly(6, 2), -1);
  assert.equal(list.takeExactly(5, 2), 10);
});

test('what is freed is free when its transaction is durable, not before', () => {
  const list = new Freelist(1, 100);
  list.free(40, 3);
  assert.equal(list.freePages(), 0);
  assert.equal(list.pendingPages(), 3);
  list.durable(2);
  assert.equal(list.freePages(), 3);
  assert.equal(list.pendingPages(), 0);
});

test('a pin holds what it sees and nothing that came later', () => {
  const list = new Freelist(1, 100);
  list.pin(1);
  list.free(40, 1);
  list.durable(2);
  assert.equal(list.isFree(40), false, 'freed by 2, seen by 1');
  list.grew(100, 1, 3);
  list.durable(3);
  list.free(100, 1);
  list.durable(4);
  assert.equal(list.isFree(100), true, 'born in 3, freed by 4, never seen by 1');
  list.pin(4);
  list.unpin(1);
  assert.equal(list.isFree(40), true);
  list.free(50, 1);
  list.durable(5);
  list.unpin(4);
  assert.equal(list.isFree(50), true);
  assert.equal(list.pendingPages(), 0);
});

test('random allocation, freeing and pinning agree with sets', () => {
  const random = createPrng(SEED);
  let pagesEnd = 600;
  const list = new Freelist(0, pagesEnd);
  /** Page → transaction that wrote it, for pages in use. */
  const used = new Map<number, number>();
  const pending: { page: number; born: number; freedBy: number }[] = [];
  const pins: number[] = [];
  for (let page = 2; page < pagesEnd; page++) used.set(page, 0);
  for (let txid = 1; txid < 400; txid++) {
    const isPending = new Set(pending.map(({ page }) => page));
    for (let i = random.below(30); i > 0; i--) {
      const wanted = 1 + random.below(9);
      const run = list.takeRun(wanted, txid) ?? { start: pagesEnd, length: wanted };
      if (run.start === pagesEnd) {
        list.grew(pagesEnd, wanted, txid);
        pagesEnd += wanted;
      }
      assert.ok(run.length <= wanted);
      for (let page = run.start; page < run.start + run.length; page++) {
        assert.ok(!used.has(page) && !isPending.has(page), `page ${page} is handed out once`);
        used.set(page, txid);
      }
    }
    for (let i = random.below(40); i > 0; i--) {
      const page = 2 + random.below(pagesEnd - 2);
      const born = used.get(page);
      if (born === undefined || born === txid) continue;
      list.free(page, 1);
      used.delete(page);
      pending.push({ page, born, freedBy: txid });
    }
    list.durable(txid);
    if (random.below(10) === 0) {
      list.pin(txid);
      pins.push(txid);
    }
    if (pins.length > 0 && random.below(9) === 0) {
      list.unpin(pins.splice(random.below(pins.length), 1)[0] as number);
    }
    for (let i = pending.length - 1; i >= 0; i--) {
      const { page, born, freedBy } = pending[i] as (typeof pending)[number];
      const isSeen = pins.some((pin) => born <= pin && pin < freedBy);
      assert.equal(list.isFree(page), !isSeen, `page ${page}`);
      if (!isSeen) pending.splice(i, 1);
    }
    assert.equal(list.pendingPages(), pending.length);
    assert.equal(list.freePages(), pagesEnd - 2 - used.size - pending.length);
  }
});
