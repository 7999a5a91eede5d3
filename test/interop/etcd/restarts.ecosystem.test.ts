// Members that are restarted one after the other while clients write: ours and the real ones.
// Nothing acknowledged is lost, and with ours next to no call fails. RESTARTS says how many, 6
// without; `npm run bench -- cluster --rows restarts` measures a hundred.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { restarts } from '../../../bench/load/restarts.js';
import { startCluster } from '../../harness/cluster-processes.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../harness/oracles.js';
import { countFrom } from '../../harness/run-settings.js';

const oracles = findOracles();
const COUNT = countFrom('RESTARTS', 6);
const FAILED_PERCENT_MAX = 0.1;
/** For each kind, while the suite has little time. */
const TIME_MAX_MS = process.env.RESTARTS === undefined ? 15_000 : Number.POSITIVE_INFINITY;

async function restart(t: TestContext, binary: string): Promise<number> {
  const cluster = await startCluster(t, { binaries: [binary, binary, binary] });
  const figures = await restarts(cluster, { count: COUNT, timeMaxMs: TIME_MAX_MS });
  const told = Object.entries(figures).map(([name, value]) => `${name} ${value.toFixed(2)}`);
  console.log(`${t.name}: ${told.join('; ')}`);
  return figures['failed calls, %'] ?? Number.NaN;
}

test('our members', async (t) => {
  const failedPercent = await restart(t, OUR_ETCD);
  assert.ok(failedPercent <= FAILED_PERCENT_MAX, `${failedPercent} % of the calls failed`);
});

test('the real ones', { skip: skipWithout(oracles) }, async (t) => {
  await restart(t, oracles?.etcd ?? '');
});
