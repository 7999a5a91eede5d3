// The cost of many concurrent stm calls on one key.

import assert from 'node:assert/strict';
import { scenario, times } from './client-scenario.js';
import { setUp } from './tenants/tenant-scenario.js';

for (const [calls, maxRps] of [
  [300, 0],
  [70, 50],
  [300, 50],
]) {
  scenario(
    `${calls} calls with max-rps ${maxRps} need at most 20 attempts each`,
    3,
    async (cluster, admin) => {
      const { a } = await setUp(cluster, admin, { maxRps });
      const attempts = new Array(calls).fill(0);
      await times(calls, (i) =>
        a.stm(async (stm) => {
          attempts[i]++;
          stm.put('n', String(Number((await stm.get('n'))?.text ?? 0) + 1));
        }),
      );
      assert.equal((await a.kv.get('n')).text, String(calls));
      assert.ok(Math.max(...attempts) <= 20, `${Math.max(...attempts)} attempts`);
    },
    600_000,
  );
}

scenario('a lone call that keeps losing does not pause for seconds', 1, async (cluster, client) => {
  let attempts = 0;
  const call = client.stm(async (stm) => {
    await stm.get('n');
    if (++attempts < 30) await client.kv.put('n', 'rival');
    stm.put('n', 'won');
  });
  await cluster.sleep(10_000);
  assert.equal(attempts, 30);
  await call;
});

const increment = async (stm) => stm.put('n', String(Number((await stm.get('n'))?.text ?? 0) + 1));

for (const stallAtMs of [0, 100]) {
  scenario(
    `a stall after ${stallAtMs} ms does not cause long pauses`,
    1,
    async (cluster, client) => {
      const calls = times(50, () => client.stm(increment));
      await cluster.sleep(stallAtMs);
      cluster.inject(cluster.leader(), 'hung WAL', 2000);
      await cluster.sleep(2000);
      const resumedMs = cluster.nowMs;
      await calls;
      assert.ok(cluster.nowMs - resumedMs < 2000, `${cluster.nowMs - resumedMs} ms`);
    },
  );
}

scenario('close() ends the pauses', 3, async (cluster, admin) => {
  const { a } = await setUp(cluster, admin, { maxRps: 5 });
  const calls = times(50, () => a.stm(increment).catch((error) => error.reason));
  await cluster.sleep(10_000);
  const closedMs = cluster.nowMs;
  a.close();
  assert.ok((await calls).includes('closed'));
  assert.ok(cluster.nowMs - closedMs < 10, `${cluster.nowMs - closedMs} ms`);
});
