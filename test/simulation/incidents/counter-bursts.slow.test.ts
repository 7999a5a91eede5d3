// Increments wait behind a slow swap in the order of their connection.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NOBODY } from '../../../src/auth/identity.js';
import { Counters } from '../../../src/server/requests/counters.js';
import { ClientCluster } from '../../../src/sim/client-cluster.js';

/** `results` will have those of `count` increments of one connection, in their order. */
function burst({ counters }, count) {
  const results = Array(count);
  const increment = {
    delta: 1n,
    deadlineUs: Infinity,
    source: {},
    isCancelled: () => false,
    authorize: () => NOBODY,
  };
  const places = Array.from(results, (_, i) =>
    counters.increment('n', { ...increment, done: (result) => results.fill(result, i, i + 1) }),
  );
  return { results, places };
}

function withMember(t, script) {
  const { mock } = t.mock.method(Counters.prototype, 'expire');
  const cluster = new ClientCluster(1);
  return cluster.run(async () => {
    await cluster.start(1);
    await cluster.sleep(200);
    await script({ cluster, counters: mock.calls[0].this });
  });
}

test('50,000 increments succeed in order, and 20,000 are answered at a time', (t) =>
  withMember(t, async (member) => {
    const { results } = burst(member, 50_000);
    await member.cluster.sleep(1000);
    assert.equal(results.filter(({ value }, i) => value === BigInt(i + 1)).length, 50_000);
    const firstRevision = results[0].revision;
    assert.deepEqual(
      [19_999, 20_000, 49_999].map((i) => results[i].revision - firstRevision),
      [0, 1, 2],
    );
  }));

test("another connection's increment joins the first swap, and canceled ones join none", (t) =>
  withMember(t, async (member) => {
    const { results, places } = burst(member, 50_000);
    const other = burst(member, 1);
    for (const place of places.slice(30_000)) place.cancel();
    await member.cluster.sleep(1000);
    assert.equal(other.results[0].value, 2n);
    assert.deepEqual([results[29_999].value, results[30_000]], [30_001n, undefined]);
  }));
