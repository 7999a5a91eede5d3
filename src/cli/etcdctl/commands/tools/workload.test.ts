// The load of `check`, and what is said of it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { verdictOn } from './check.js';
import { runWorkload } from './workload.js';

test('so many clients write until it is over, and failures are counted', async () => {
  let begun = 0;
  let atOnce = 0;
  let atOnceMax = 0;
  const result = await runWorkload({
    clients: 3,
    writesPerSecond: undefined,
    isOver: () => begun >= 100,
    write: async () => {
      const number = ++begun;
      atOnceMax = Math.max(atOnceMax, ++atOnce);
      await new Promise((run) => setImmediate(run));
      atOnce--;
      if (number % 10 === 0) throw new Error('no');
    },
    wordsOf: (error) => String(error),
  });
  assert.equal(atOnceMax, 3);
  assert.deepEqual([...result.errors], [['Error: no', 10]]);
  assert.ok(result.writesPerSecond > 0 && result.slowestSeconds >= result.deviationSeconds);
});

test('the verdict in the words of etcd', () => {
  const good = {
    ...{ writesPerSecond: 149.8, slowestSeconds: 0.0123456, deviationSeconds: 0.001234 },
    errors: new Map<string, number>(),
  };
  assert.deepEqual(verdictOn(good, 150).lines, [
    'PASS: Throughput is 150 writes/s',
    'PASS: Slowest request took 0.012346s',
    'PASS: Stddev is 0.001234s',
    'PASS',
  ]);
  const bad = {
    ...{ writesPerSecond: 119.2, slowestSeconds: 0.6, deviationSeconds: 0.2 },
    errors: new Map([['context deadline exceeded', 2]]),
  };
  assert.deepEqual(verdictOn(bad, 150).lines, [
    'FAIL: too many errors',
    'FAIL: ERROR(context deadline exceeded) -> 2',
    'FAIL: Throughput too low: 120 writes/s',
    'Slowest request took too long: 0.600000s',
    'Stddev too high: 0.200000s',
    'FAIL',
  ]);
});
