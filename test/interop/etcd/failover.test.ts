// Failover on real processes: how the kernel closes a killed leader's sockets, and that a Go etcd
// leader ignores a proposal of an earlier term, on which repeating proposals relies.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { startCluster } from '../../harness/cluster-processes.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../harness/oracles.js';
import { steadyRequests } from '../../harness/protocols/steady-requests.js';

const oracles = findOracles();

test('no write fails or applies twice when a Go etcd leader freezes, resumes and is killed', {
  skip: skipWithout(oracles),
}, async (t) => {
  const cluster = await startCluster(t, { binaries: [oracles.etcd, OUR_ETCD, OUR_ETCD] });
  const [go, ours] = cluster.members;
  await cluster.lead(go.name);
  const faults = async () => {
    process.kill(go.pid, 'SIGSTOP');
    await ours.untilLogged(/proposals-repeated/, 30_000, ours.logBytes);
    // It now reads the proposals that were repeated.
    process.kill(go.pid, 'SIGCONT');
    await go.untilServing();
    await cluster.lead(go.name);
    await pause(500);
    await go.kill9();
    await ours.untilLogged(/leader-exited/, 30_000);
    await pause(200);
  };
  const outcomes = await steadyRequests(ours.clientUrl, faults, '14S');
  assert.deepEqual(
    outcomes.filter(({ isOk }) => !isOk),
    [],
  );
});
