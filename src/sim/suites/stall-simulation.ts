// One seed of stalled storage, with a round-robin client and a watch on each member. If one member
// stalls, writes must succeed and watches continue soon, and the member must serve again afterwards. If
// a majority stalls, or all disks are slow, no member may turn its clients away.

import { Code } from '../../base/errors.js';
import type { Prng } from '../../host/prng.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { ClientCluster } from '../client-cluster.js';
import type { SimulationResult } from '../simulation.js';
import { demand } from '../violation.js';
import { RoundRobinClient } from '../workloads/round-robin-client.js';

const MOVE_MS = 5000;
const FAULT_MS = 10_000;
const INTERVAL_MS = 200;
const RECOVERY_MS = 6000;
/** Below two values, so that a hung database soon blocks the apply loop. */
const BATCH_BYTES = 1500;
const VALUE = new Uint8Array(1000);
const HANGS = ['hung WAL', 'hung database', 'hung disk'] as const;
const SCOPES = ['a follower', 'the leader', 'a majority', 'all slow'] as const;

type Scope = (typeof SCOPES)[number];

export async function simulateStall(options: {
  readonly seed: number;
  readonly print?: (line: string) => void;
}): Promise<SimulationResult> {
  const cluster = new ClientCluster(options.seed, options.print);
  const result = await cluster.simulate(() => run(cluster, SCOPES[options.seed % SCOPES.length]));
  return { ...result, seam: 'failover', operations: FAULT_MS / INTERVAL_MS, faults: 1, watched: 0 };
}

async function run(cluster: ClientCluster, scope: Scope): Promise<void> {
  const prng = cluster.world.streams.process;
  const isHidden = scope === 'a follower' || scope === 'the leader';
  cluster.diskLatencyUsMax = 4000;
  // A member that runs out of memory for the entries hides its stall only by turning clients away.
  if (prng.chance(2, 3))
    cluster.memberOptions = { openBatchBytes: BATCH_BYTES, turnsClientsAway: true };
  cluster.onLog = (_, { action }, { name }) =>
    demand(isHidden || action !== 'clients-turned-away', `${name} turned its clients away`);
  await cluster.start(prng.chance(1, 3) ? 5 : 3);
  const names = cluster.members.map(({ name }) => name);
  const client = new RoundRobinClient(cluster.newHost('client'), names);
  await cluster.sleep(INTERVAL_MS);
  const watches = names.map(() => client.watch('key'));
  await cluster.sleep(prng.between(1000, 1500));
  inject(cluster, scope, prng);
  const counts = { sent: 0, acknowledged: 0 };
  for (let atMs = 0; atMs < FAULT_MS; atMs += INTERVAL_MS) {
    const mustWork = isHidden && atMs >= MOVE_MS;
    const due = mustWork ? counts.acknowledged : 0;
    counts.sent++;
    client.call(kvMethods.put, { key: 'key', value: VALUE }, ({ code, message }) => {
      demand(code === Code.ok || !mustWork, `a put at ${atMs} ms failed: ${message}`);
      counts.acknowledged += Number(code === Code.ok);
    });
    await cluster.sleep(INTERVAL_MS);
    demand(
      watches.every(({ revisions }) => revisions.length >= due),
      `a watch lags at ${atMs} ms`,
    );
  }
  for (const member of cluster.members) member.diskDelayUs = () => 0;
  await cluster.sleep(RECOVERY_MS);
  for (const [i, { endpoint }] of cluster.members.entries()) {
    const { kvs } = await cluster
      .newClient(`reader ${i}`, { endpoints: endpoint })
      .rpc.kv.range({ key: 'key' });
    const applied = kvs[0].version;
    demand(
      applied >= counts.acknowledged && applied <= counts.sent,
      `${applied} puts were applied`,
    );
    const { revisions } = watches[i];
    demand(
      revisions.every((revision, at) => revision === at + 2),
      'a watch has a gap or a repeat',
    );
    demand(!isHidden || revisions.length === applied, 'a watch has ended');
  }
}

function inject(cluster: ClientCluster, scope: Scope, prng: Prng): void {
  const { members } = cluster;
  if (scope === 'all slow') {
    const highUs = prng.between(300_000, 5_000_000);
    // All recover at once. A write that outlasted the fault would be a stall of one member.
    const endUs = cluster.world.nowUs + FAULT_MS * 1000;
    for (const member of members)
      member.diskDelayUs = () =>
        Math.min(prng.between(highUs >> 1, highUs), Math.max(0, endUs - cluster.world.nowUs));
    return;
  }
  const victims = {
    'a follower': [cluster.follower()],
    'the leader': [cluster.leader()],
    'a majority': members.slice(members.length >> 1),
  };
  const hang = HANGS[prng.below(HANGS.length)];
  for (const member of victims[scope]) cluster.inject(member, hang, FAULT_MS + 1000);
}
