// Concurrent large reads wait for the budget for unread responses.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { list } from '../../src/client/client.js';
import { Store } from '../../src/mvcc/store.js';
import { Slice } from '../../src/mvcc/work.js';
import { AnswerBudget } from '../../src/rpc/answer-budget.js';
import { ClientCluster } from '../../src/sim/client-cluster.js';
import { connected, times } from './client-scenario.js';

const BUDGET_BYTES = 2_000_000;
const KEYS = 30;
const VALUE_BYTES = 50_000;
const CLIENTS = 12;
const ALL = { prefix: 'k' };

for (const [method, read] of [
  ['range', (kv) => kv.list(ALL)],
  ['readOnlyTxn', async (kv) => (await kv.txn({ then: [list(ALL)] })).results[0]],
]) {
  test(`${method} keeps to the budget, and repeats a read at most once`, (t) => {
    const cluster = new ClientCluster(1);
    cluster.memberOptions = { unreadResponsesBytes: BUDGET_BYTES };
    return cluster.run(async () => {
      await cluster.start(1);
      const clients = await times(CLIENTS, (i) => connected(cluster, cluster.newClient(`c${i}`)));
      await times(KEYS, (i) => clients[0].kv.put(`k${i}`, 'v'.repeat(VALUE_BYTES)));
      // Each read takes many slices, so that they overlap.
      t.mock.method(Slice.prototype, 'isOverWith', () => true);
      let peakBytes = 0;
      const { count } = AnswerBudget.prototype;
      t.mock.method(AnswerBudget.prototype, 'count', function (bytes) {
        count.call(this, bytes);
        peakBytes = Math.max(peakBytes, this.unsentBytes);
      });
      const { mock } = t.mock.method(Store.prototype, method);
      for (const { kvs } of await times(CLIENTS, (i) => read(clients[i].kv)))
        assert.equal(kvs.length, KEYS);
      assert.ok(peakBytes < BUDGET_BYTES + 2 * KEYS * VALUE_BYTES, `${peakBytes} bytes`);
      assert.ok(mock.callCount() <= 2 * CLIENTS, `${mock.callCount()} reads`);
    });
  });
}
