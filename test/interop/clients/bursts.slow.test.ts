// Bursts of one clientv3, which repeats no write, on members that are short of CPU, disk or memory.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { promisify } from 'node:util';
import { startCluster } from '../../harness/cluster-processes.js';
import { delayCalls } from '../../harness/disks/disk-fault.js';
import { findInteropProgram, OUR_ETCD, skipWithout } from '../../harness/oracles.js';
import { requireTool } from '../../harness/required-tools.js';

const burst = findInteropProgram('burst');
const skip = skipWithout(burst) || requireTool('strace');
/** Other tests share the processor, and an election is not the subject. */
const FLAGS = ['--election-timeout=5000', '--heartbeat-interval=500'];

/** Lets the members run for 15 ms in every 100, as a CPU limit of 150m does. */
function limitCpu(t, { members }) {
  const signal = (name) => {
    for (const { pid } of members) if (pid !== undefined) process.kill(pid, name);
  };
  const timer = setInterval(() => {
    signal('SIGCONT');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 15);
    signal('SIGSTOP');
  }, 100);
  t.after(() => clearInterval(timer));
  return () => {
    clearInterval(timer);
    signal('SIGCONT');
  };
}

async function slowWals(t, { members }) {
  for (const { pid, dataDir } of members) {
    const folder = join(dataDir, 'member', 'wal');
    const paths = readdirSync(folder).filter((name) => name.endsWith('.wal'));
    const fault = { calls: 'pwrite64,pwritev', paths: paths.map((name) => join(folder, name)) };
    await delayCalls(t, pid, fault, 500);
  }
}

/** Through a follower, if there is one. */
async function assertServed(cluster, count, flags) {
  const leader = await cluster.leader();
  const { clientUrl } = cluster.members.find((member) => member !== leader) ?? leader;
  const { stdout } = await promisify(execFile)(burst, [`-count=${count}`, ...flags, clientUrl]);
  const { load, renewals, healthChecks, otherWrites } = JSON.parse(stdout);
  assert.deepEqual([load.served, load.errors], [count, {}]);
  assert.deepEqual([renewals.errors, healthChecks.errors, otherWrites.errors], [{}, {}, {}]);
}

for (const size of [1, 3]) {
  describe(`on ${size} member(s)`, { skip }, () => {
    const start = (t) => startCluster(t, { binaries: Array(size).fill(OUR_ETCD), flags: FLAGS });

    test('15,000 puts are served with a seventh of a core', async (t) => {
      const cluster = await start(t);
      const endLimit = limitCpu(t, cluster);
      await assertServed(cluster, 15_000, []).finally(endLimit);
      await cluster.assertEqualHashes();
    });

    test('3,000 create-or-get Txns meet a deadline of 10 s while a WAL write takes 500 ms', async (t) => {
      const cluster = await start(t);
      await slowWals(t, cluster);
      await assertServed(cluster, 3000, ['-kind=create', '-timeout=10s']);
    });

    test('3,000 puts of 70 KB are served', async (t) => {
      await assertServed(await start(t), 3000, ['-bytes=70000']);
    });
  });
}
