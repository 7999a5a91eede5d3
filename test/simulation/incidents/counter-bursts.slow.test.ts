// Increments wait behind a slow swap for as long as the member has memory for them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NOBODY } from '../../../src/auth/identity.js';
import { Errors } from '../../../src/base/errors.js';
import { CALL_OVERHEAD_BYTES } from '../../../src/base/limits.js';
import { Counters } from '../../../src/server/requests/counters.js';
import { ClientCluster } from '../../../src/sim/client-cluster.js';

/** Returns the results of `count` increments that arrive at once, in their order. */
async function burst({ cluster, counters }, count, isCancelled = () => false) {
  const results = Array(count);
  const increment = { delta: 1n, deadlineUs: Infinity, isCancelled, authorize: () => NOBODY };
  for (let i = 0; i < count; i++)
    counters.increment('n', { ...increment, done: (result) => results.fill(result, i, i + 1) });
  await cluster.sleep(1000);
  return results;
}

function withMember(t, options, script) {
  const { mock } = t.mock.method(Counters.prototype, 'expire');
  const cluster = new ClientCluster(1);
  cluster.memberOptions = options;
  return cluster.run(async () => {
    await cluster.start(1);
    await cluster.sleep(200);
    await script({ cluster, counters: mock.calls[0].this });
  });
}

test('50,000 increments succeed in order, and 20,000 are answered at a time', (t) =>
  withMember(t, {}, async (member) => {
    const results = await burst(member, 50_000);
    assert.equal(results.filter(({ value }, i) => value === BigInt(i + 1)).length, 50_000);
    const firstRevision = results[0].revision;
    assert.deepEqual(
      [19_999, 20_000, 49_999].map((i) => results[i].revision - firstRevision),
      [0, 1, 2],
    );
  }));

test('increments whose callers have left count towards the memory until they are dropped', (t) =>
  withMember(t, { heldRequestsBytes: 100 * CALL_OVERHEAD_BYTES }, async (member) => {
    const left = await burst(member, 101, () => true);
    assert.equal(left.indexOf(Errors.tooManyRequests), 100);
    assert.equal((await burst(member, 100))[99].value, 100n);
  }));
