// One seed of a single fault in a cluster with a well-connected majority. A client of one member must
// see no error, wait no longer than the fault's bound, and then get its usual latency back. The number
// of elections is bounded too, and is zero for the conditions that must raise no false alarm.

import type { Prng } from '../../host/prng.js';
import { ClientCluster, type ClusterMember } from '../client-cluster.js';
import { PEER_PORT } from '../profile.js';
import type { SimulationResult } from '../simulation.js';
import { demand } from '../violation.js';
import { medianMs, steadyLoad } from '../workloads/steady-load.js';
import type { LinkShape } from '../world/sim-connection.js';

interface Stage {
  readonly cluster: ClientCluster;
  readonly prng: Prng;
  readonly leader: ClusterMember;
  /** The client's member. */
  readonly entry: ClusterMember;
}

interface Fault {
  inject(stage: Stage): void;
  readonly isAtLeader?: boolean;
  readonly valueBytes?: number;
  readonly durationMs: number;
  /** The longest that a request may take, and the median at the end. */
  readonly waitMsMax: number;
  readonly latencyMsMax?: number;
  /** An election by timeout can split the vote. */
  readonly termsMax: number;
}

const LATENCY_MS_MAX = 15;
const FOREVER_MS = 3_600_000;

export function shapeLinks(
  cluster: ClientCluster,
  { name }: ClusterMember,
  shape: LinkShape,
): void {
  for (const other of cluster.members) {
    cluster.network.shape(name, other.name, shape);
    cluster.network.shape(other.name, name, shape);
  }
}

/** Unlike a power loss, the kernel closes the connections. */
export function killProcess(cluster: ClientCluster, { name, running, drive }: ClusterMember): void {
  for (const other of cluster.members) cluster.network.resetConnections(name, other.name);
  running.crash();
  cluster.world.after(1, () => drive.kill(cluster.world.streams.disk));
}

/** No FIN or RST reaches the other machines. */
export function loseMachine(cluster: ClientCluster, { name, running, drive }: ClusterMember): void {
  cluster.network.powerOff(name);
  running.crash();
  cluster.world.after(1, () => drive.crash(cluster.world.streams.disk));
}

export function slowDisk(member: ClusterMember): void {
  member.diskDelayUs = () => 300_000;
}

function stallRepeatedly(stage: Stage, member: ClusterMember): void {
  const stallUs = stage.prng.between(20_000, 150_000);
  member.running.stall(stallUs);
  stage.cluster.world.after(stallUs + 2000, () => stallRepeatedly(stage, member));
}

export const FAULTS: Readonly<Record<string, Fault>> = {
  'the leader is killed': {
    inject: ({ cluster, leader }) => killProcess(cluster, leader),
    ...{ durationMs: 1000, waitMsMax: 250, termsMax: 1 },
  },
  'the leader freezes': {
    inject: ({ cluster, leader }) => cluster.inject(leader, 'frozen', FOREVER_MS),
    ...{ durationMs: 3000, waitMsMax: 6000, termsMax: 3 },
  },
  'the leader has a slow disk': {
    inject: ({ entry }) => slowDisk(entry),
    ...{ isAtLeader: true, durationMs: 3000, waitMsMax: 250, termsMax: 0 },
  },
  'a follower has a slow disk': {
    inject: ({ entry }) => slowDisk(entry),
    ...{ durationMs: 3000, waitMsMax: 250, termsMax: 0 },
  },
  'a link to the leader is cut': {
    inject: ({ cluster, leader, entry, prng }) => {
      const spared = prng.below(4);
      if (spared !== 0) cluster.network.cut(leader.name, entry.name);
      if (spared !== 1) cluster.network.cut(entry.name, leader.name);
    },
    ...{ durationMs: 12_000, waitMsMax: 3500, termsMax: 1 },
  },
  "the leader's links are slow": {
    inject: ({ cluster, leader }) => {
      // The bound is for a successor that is always five times faster. A larger spike restarts the wait.
      cluster.network.latency = { ...cluster.network.latency, slowUsMax: 15_000 };
      shapeLinks(cluster, leader, { delayUs: 100_000 });
    },
    ...{ durationMs: 12_000, waitMsMax: 1000, termsMax: 1 },
  },
  "the leader's large packets vanish": {
    inject: ({ cluster, leader }) => {
      for (const { name } of cluster.members)
        cluster.network.shape(leader.name, name, { writeBytesMax: 1400 });
    },
    ...{ valueBytes: 2000, durationMs: 12_000, waitMsMax: 4500, termsMax: 1 },
  },
  "another follower's large packets vanish": {
    inject: ({ cluster, leader, entry }) => {
      const [other] = cluster.members.filter((member) => member !== leader && member !== entry);
      shapeLinks(cluster, other, { writeBytesMax: 1400 });
    },
    ...{ valueBytes: 2000, durationMs: 20_000, waitMsMax: 300, termsMax: 1 },
  },
  "the leader's large packets vanish both ways": {
    inject: ({ cluster, leader }) => shapeLinks(cluster, leader, { writeBytesMax: 1400 }),
    ...{ valueBytes: 2000, durationMs: 20_000, waitMsMax: 4500, termsMax: 1 },
  },
  'another follower loses packets': {
    inject: ({ cluster, leader, entry, prng }) => {
      const [other] = cluster.members.filter((member) => member !== leader && member !== entry);
      shapeLinks(cluster, other, { lossPercent: prng.between(25, 30) });
    },
    ...{ durationMs: 60_000, waitMsMax: 300, termsMax: 0 },
  },
  'all disks are slow': {
    inject: ({ cluster }) => cluster.members.forEach(slowDisk),
    ...{ durationMs: 12_000, waitMsMax: 3000, latencyMsMax: 1500, termsMax: 0 },
  },
  'the leader is short of CPU': {
    inject: (stage) => stallRepeatedly(stage, stage.leader),
    ...{ durationMs: 20_000, waitMsMax: 2000, latencyMsMax: 1000, termsMax: 0 },
  },
  'wide-area delays are uneven': {
    inject: ({ cluster, prng }) => {
      for (const from of cluster.members)
        for (const to of cluster.members)
          cluster.network.shape(from.name, to.name, { delayUs: prng.between(15_000, 70_000) });
    },
    ...{ durationMs: 20_000, waitMsMax: 500, latencyMsMax: 300, termsMax: 0 },
  },
  // A proposal in flight would be lost with its connection, so the client uses the leader.
  'proxies restart': {
    inject: ({ cluster, leader, prng }) => {
      for (const member of cluster.members)
        if (member === leader || prng.chance(2, 3))
          cluster.network.closePort(member.name, PEER_PORT, prng.between(1000, 400_000));
    },
    ...{ isAtLeader: true, durationMs: 3000, waitMsMax: 1500, termsMax: 0 },
  },
  // A latency spike shortly before the fault extends the test of the silence.
  "the leader's machine dies": {
    inject: ({ cluster, leader }) => loseMachine(cluster, leader),
    ...{ durationMs: 1500, waitMsMax: 500, termsMax: 1 },
  },
};

export interface FailoverSimulationOptions {
  readonly seed: number;
  /** By default, the seed chooses the fault. */
  readonly fault?: Fault;
  readonly print?: (line: string) => void;
}

export async function simulateFailover(
  options: FailoverSimulationOptions,
): Promise<SimulationResult> {
  const { seed, print } = options;
  const faults = Object.values(FAULTS);
  const { fault = faults[seed % faults.length] } = options;
  const cluster = new ClientCluster(seed, print);
  let operations = 0;
  const script = async (): Promise<void> => {
    operations = await run(cluster, fault);
  };
  const result = await cluster.simulate(script, FOREVER_MS);
  return { ...result, seam: 'failover', operations, faults: 1, watched: 0 };
}

async function run(cluster: ClientCluster, fault: Fault): Promise<number> {
  const prng = cluster.world.streams.process;
  // The bounds are for one fault, so the healthy disks have no latency spikes.
  cluster.diskLatencyUsMax = 4000;
  await cluster.start(prng.chance(1, 3) ? 5 : 3);
  await cluster.sleep(1500);
  const leader = cluster.leader();
  const followers = cluster.members.filter((member) => member !== leader);
  const entry = fault.isAtLeader ? leader : followers[prng.below(followers.length)];
  const client = cluster.newClient('client', { endpoints: entry.endpoint, timeoutMs: 10_000 });
  const term = async (): Promise<number> =>
    Number((await client.rpc.maintenance.status()).raftTerm);
  const firstTerm = await term();
  cluster.world.after(prng.below(500_000), () => fault.inject({ cluster, prng, leader, entry }));
  const intervalMs = Math.min(200, fault.durationMs / 100);
  const samples = await steadyLoad(cluster, client, { ...fault, intervalMs });
  const waitMs = Math.max(...samples.map(({ tookMs }) => tookMs));
  cluster.trace(`the slowest request took ${waitMs} ms`);
  demand(waitMs <= fault.waitMsMax, `a request took ${waitMs} ms`);
  const later = await steadyLoad(cluster, client, { ...fault, durationMs: 750, intervalMs: 50 });
  const latencyMs = Math.max(medianMs(later, 'put'), medianMs(later, 'read'));
  demand(
    latencyMs <= (fault.latencyMsMax ?? LATENCY_MS_MAX),
    `requests still take ${latencyMs} ms`,
  );
  const terms = (await term()) - firstTerm;
  demand(terms <= fault.termsMax, `${terms} elections`);
  return samples.length + later.length;
}
