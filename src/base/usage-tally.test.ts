// The tally against a direct computation, and at its memory bound.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../host/prng.js';
import { UsageTally } from './usage-tally.js';

test('sums and rankings equal a direct computation', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = createPrng(seed);
    const records = Array.from({ length: 200 }, (_, i) => {
      const parts = Array.from({ length: random.below(4) }, () => `${random.below(3)}/`);
      const key = `/${parts.join('')}k${i}`;
      return { key, parts, bytes: key.length + random.below(50), isLive: random.chance(2, 3) };
    });
    const query = {
      prefix: seed % 2 ? '' : '/',
      depth: random.below(4),
      limit: 1 + random.below(20),
      top: random.below(6),
    };
    const tally = new UsageTally(query);
    for (const { key, bytes, isLive } of records) tally.add(key, bytes - key.length, isLive);

    const sum = (some) => some.reduce((total, { bytes }) => total + bytes, 0);
    const under = (prefix) => records.filter(({ key }) => key.startsWith(prefix));
    const usageOf = (prefix) => {
      const live = under(prefix).filter(({ isLive }) => isLive);
      return {
        prefix,
        keys: live.length,
        liveBytes: sum(live),
        historyBytes: sum(under(prefix)) - sum(live),
      };
    };
    const names = new Set(
      records.flatMap(({ parts }) =>
        parts.slice(0, query.depth).map((_, i) => `/${parts.slice(0, i + 1).join('')}`),
      ),
    );
    assert.deepEqual(tally.summary(), {
      total: usageOf(query.prefix),
      prefixes: [...names]
        .sort()
        .sort((a, b) => sum(under(b)) - sum(under(a)))
        .slice(0, query.limit)
        .map(usageOf),
      largestKeys: records
        .filter(({ isLive }) => isLive)
        .sort((a, b) => b.bytes - a.bytes || (a.key < b.key ? -1 : 1))
        .slice(0, query.top)
        .map(({ key, bytes }) => ({ key, liveBytes: bytes, historyBytes: 0 })),
      more: names.size > query.limit,
      incomplete: false,
    });
  }
});

test('too many deep directories are reported, and do not hide a shallow one', () => {
  const tally = new UsageTally({ prefix: '', depth: 2, limit: 2, top: 0 });
  for (let i = 0; i < 40_000; i++) tally.add(`/users/${i}/name`, 0, true);
  tally.add('/late/key', 1_000_000, true);
  const { incomplete, prefixes } = tally.summary();
  assert.equal(incomplete, true);
  assert.deepEqual(
    prefixes.map(({ prefix, keys }) => `${prefix} ${keys}`),
    ['/late/ 1', '/users/ 40000'],
  );
});

test('with history, the largest keys include those among many small histories', () => {
  const tally = new UsageTally({ prefix: '', depth: 0, limit: 0, top: 3, withHistory: true });
  for (let i = 0; i < 50_000; i++) {
    tally.add(`/small/${i}`, 100, false);
    if (i % 50 === 0) tally.add('/hot', 996, false);
    if (i === 40_000) tally.add('/deleted', 499_992, false);
  }
  tally.add('/hot', 6, true);
  tally.add('/large', 199_994, true);
  assert.deepEqual(tally.summary().largestKeys, [
    { key: '/hot', liveBytes: 10, historyBytes: 1_000_000 },
    { key: '/deleted', liveBytes: 0, historyBytes: 500_000 },
    { key: '/large', liveBytes: 200_000, historyBytes: 0 },
  ]);
});
