// One seed of process pauses: any set of members stops for 1 to 60 s, as under SIGSTOP, while each
// member has a client with long deadlines. A request may fail only if its member ran without a quorum
// for about the request timeout. No put is applied twice, and pauses of a minority of followers cause
// neither an election nor a complaint about the members that kept running.

import type { Client } from '../../client/client.js';
import { ClientCluster, type ClusterMember } from '../client-cluster.js';
import type { SimulationResult } from '../simulation.js';
import { demand, Violation } from '../violation.js';

export interface PauseOptions {
  readonly seed: number;
  /** The pause of each member, the leader first; 0 for none. By default, the seed chooses. */
  readonly pausesMs?: readonly number[];
  readonly valueBytes?: number;
  readonly print?: (line: string) => void;
}

interface Load {
  readonly endMs: number;
  readonly intervalMs: number;
  readonly valueBytes: number;
  /** Requests that are sent before this time may time out. */
  readonly requiredFromMs: number;
}

/** A keepalive would end the connection to a paused member. */
const PATIENT = { timeoutMs: 100_000, keepalive: { intervalMs: 0, timeoutMs: 1 } };
/** Of the request timeout of 7 s. The rest is for an election, which can take several rounds. */
const TOLERATED_OUTAGE_MS = 1000;
const RETRANSMISSION_US_MAX = 200_000;
const ROUNDS = 40;
const LEASE_SECONDS = 600;

export async function simulatePauses(options: PauseOptions): Promise<SimulationResult> {
  const cluster = new ClientCluster(options.seed, options.print);
  const result = await cluster.simulate(() => run(cluster, options));
  return {
    ...result,
    seam: 'failover',
    operations: 3 * ROUNDS * result.members,
    faults: 1,
    watched: 0,
  };
}

function drawPausesMs({ world }: ClientCluster): number[] {
  const prng = world.streams.process;
  // Most timeouts are 10 s or less.
  const drawMs = (): number => prng.between(1000, prng.chance(2, 3) ? 12_000 : 60_000);
  const length = prng.chance(1, 4) ? 5 : 3;
  const chosen = prng.between(1, 2 ** length - 1);
  const commonMs = prng.chance(1, 2) ? drawMs() : undefined;
  return Array.from({ length }, (_, at) => (chosen & (1 << at) ? (commonMs ?? drawMs()) : 0));
}

async function run(cluster: ClientCluster, options: PauseOptions): Promise<void> {
  const { pausesMs = drawPausesMs(cluster), valueBytes = 8 } = options;
  const isMachine = options.seed % 2 === 1;
  const prng = cluster.world.streams.process;
  cluster.diskLatencyUsMax = 4000;
  await cluster.start(pausesMs.length);
  const leader = cluster.leader();
  const members = [leader, ...cluster.members.filter((member) => member !== leader)];
  const clients = members.map(({ name, endpoint }) =>
    cluster.newClient(`client of ${name}`, { endpoints: endpoint, ...PATIENT }),
  );
  for (const [at, { rpc }] of clients.entries())
    await rpc.lease.leaseGrant({ id: BigInt(at + 1), ttl: LEASE_SECONDS });
  await cluster.sleep(prng.between(1000, 3000));
  if (pausesMs.filter(Boolean).length === 1)
    forbidBlame(cluster, members[pausesMs.findIndex(Boolean)]);
  // The first requests are in flight when the pauses begin.
  cluster.world.after(prng.below(3000), () => {
    for (const [at, ms] of pausesMs.entries())
      if (ms > 0) pause(cluster, members[at], { ms, isMachine });
  });
  const outageMs = pausesMs.toSorted((a, b) => a - b)[pausesMs.length >> 1];
  const excusedMs = outageMs - TOLERATED_OUTAGE_MS;
  const durationMs = Math.max(...pausesMs) + 1000;
  const load = { endMs: cluster.nowMs + durationMs, intervalMs: durationMs / ROUNDS, valueBytes };
  await Promise.all(
    clients.map((client, at) => {
      const requiredFromMs = pausesMs[at] >= excusedMs ? 0 : cluster.nowMs + excusedMs;
      return sendRequests(cluster, client, BigInt(at + 1), { ...load, requiredFromMs });
    }),
  );
  if (pausesMs[0] === 0 && outageMs === 0)
    demand(cluster.leader() === leader, 'a paused follower has caused an election');
}

/** A paused machine drops its peers' packets, so they arrive after the requests of its client. */
function pause(
  cluster: ClientCluster,
  member: ClusterMember,
  { ms, isMachine }: { readonly ms: number; readonly isMachine: boolean },
): void {
  const { network, world } = cluster;
  const prng = world.streams.process;
  cluster.inject(member, 'frozen', ms);
  if (!isMachine) return;
  for (const { name } of cluster.members) {
    network.cut(name, member.name);
    const delayUs = ms * 1000 + prng.below(RETRANSMISSION_US_MAX);
    world.after(delayUs, () => network.mend(name, member.name));
  }
}

function forbidBlame(cluster: ClientCluster, paused: ClusterMember): void {
  cluster.onLog = (message, { error = '' }, member) => {
    const isBlame = message === 'closed a connection' || String(error).includes('no data');
    demand(member !== paused || !isBlame, `${member.name} blames others for its pause: ${message}`);
  };
}

async function sendRequests(
  cluster: ClientCluster,
  { rpc }: Client,
  id: bigint,
  load: Load,
): Promise<void> {
  const key = `key ${id}`;
  const puts = { sent: 0, acknowledged: 0 };
  const read = async (): Promise<void> => {
    const { acknowledged } = puts;
    const version = (await rpc.kv.range({ key, keysOnly: true })).kvs[0]?.version ?? 0;
    demand(version >= acknowledged && version <= puts.sent, `${key} has version ${version}`);
  };
  const put = async (): Promise<void> => {
    puts.sent++;
    await rpc.kv.put({ key, value: new Uint8Array(load.valueBytes) });
    puts.acknowledged++;
  };
  const checkLease = async (): Promise<void> =>
    demand((await rpc.lease.leaseTimeToLive({ id })).ttl > 0, `lease ${id} is lost`);
  const calls: Promise<void>[] = [];
  while (cluster.nowMs < load.endMs) {
    const sentMs = cluster.nowMs;
    const onError = (error: unknown): void => {
      if (error instanceof Violation || sentMs >= load.requiredFromMs)
        cluster.fail(new Violation(`a request for ${key} from ${sentMs} ms failed: ${error}`));
    };
    for (const send of [put, read, checkLease]) calls.push(send().catch(onError));
    await cluster.sleep(load.intervalMs);
  }
  await Promise.all(calls);
  await read();
}
