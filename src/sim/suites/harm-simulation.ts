// One fault, run with the default settings and with --fast-failover=false. For no client may the
// reaction fail more requests, lose more leases or watches, or open many more connections than doing
// nothing. Each run has a client of the faulty member, one of another member, and one of all members.

import { createPrng, type Prng } from '../../host/prng.js';
import { ClientCluster, type ClusterMember, ROOT_ACCOUNT } from '../client-cluster.js';
import { peerUrlsOf } from '../cluster-profile.js';
import type { SimulationResult } from '../simulation.js';
import { MixedLoad } from '../workloads/mixed-load.js';
import { killProcess, loseMachine, shapeLinks, slowDisk } from './failover-simulation.js';

/** Injects a fault, and returns its repair. */
type Fault = (cluster: ClientCluster, victim: ClusterMember, durationMs: number) => () => void;

const hang =
  (part: 'hung WAL' | 'hung database' | 'hung disk'): Fault =>
  (cluster, victim, durationMs) => {
    cluster.inject(victim, part, durationMs);
    return () => undefined;
  };

const FAULTS = {
  'hung WAL': hang('hung WAL'),
  'hung database': hang('hung database'),
  'hung disk': hang('hung disk'),
  'slow disk': (_cluster, victim) => {
    slowDisk(victim);
    return () => Object.assign(victim, { diskDelayUs: () => 0 });
  },
  'killed process': (cluster, victim) => {
    for (const name of CLIENTS) cluster.network.resetConnections(victim.name, name);
    killProcess(cluster, victim);
    return () => victim.running.start();
  },
  'dead machine': (cluster, victim) => {
    loseMachine(cluster, victim);
    return () => {
      victim.running.start();
      // Otherwise the random backoff of TCP decides when a client learns of the restart.
      for (const name of CLIENTS) cluster.network.resetConnections(victim.name, name);
    };
  },
  'cut link': (cluster, victim) => {
    const { name } = victim === cluster.leader() ? cluster.follower() : cluster.leader();
    cluster.network.cut(victim.name, name);
    cluster.network.cut(name, victim.name);
    return () => cluster.network.heal();
  },
  'slow links': (cluster, victim) => {
    shapeLinks(cluster, victim, { delayUs: 100_000 });
    return () => shapeLinks(cluster, victim, {});
  },
} satisfies Record<string, Fault>;

export interface Cell {
  readonly fault: keyof typeof FAULTS;
  readonly durationMs: number;
  readonly role: 'leader' | 'follower';
  /** What an operator does halfway through the fault. */
  readonly change: 'nothing' | 'move-leader' | 'member add';
  readonly hasLogin: boolean;
  /** The clients' deadline: shorter or longer than the server's request timeout. */
  readonly timeoutMs: number;
}

interface Harm {
  readonly failures: readonly string[];
  readonly counts: Readonly<
    Record<'failed requests' | 'lost leases' | 'lost watches' | 'connections', number>
  >;
}

const DURATIONS_MS = [200, 1500, 3000, 6000, 9500, 15_000, 30_000];
const CLIENTS = ['client-of-faulty', 'client-of-other', 'client-of-all'];
const INTERVAL_MS = 500;
const LEASE_SECONDS = 5;
const RECOVERY_MS = 4000;
const SPARE_CONNECTIONS = 2;
/** One round of requests. A restarted member takes a random time until it serves. */
const RESTART_REQUESTS = 9;

export async function simulateHarm(options: {
  readonly seed: number;
  /** By default, the seed chooses the cell. */
  readonly cell?: Cell;
  readonly print?: (line: string) => void;
}): Promise<SimulationResult & { readonly failedRequests: readonly number[] }> {
  const { seed, print, cell = cellOf(createPrng(seed)) } = options;
  const runWith = async (fastFailover: boolean) => {
    print?.(`--fast-failover=${fastFailover} ${JSON.stringify(cell)}`);
    const cluster = new ClientCluster(seed, print);
    cluster.memberOptions = { fastFailover };
    const loads: MixedLoad[] = [];
    const harms: Harm[] = [];
    const result = await cluster.simulate(async () => {
      harms.push(...(await run(cluster, cell, loads)));
    });
    return { result, harms, operations: loads.reduce((sum, { requests }) => sum + requests, 0) };
  };
  const [on, off] = [await runWith(true), await runWith(false)];
  const failure = on.result.failure ?? off.result.failure ?? compare(cell, on.harms, off.harms);
  return {
    ...on.result,
    ...{ seam: 'failover', operations: on.operations, faults: 1, watched: 0 },
    failure: failure && `${failure}, in ${JSON.stringify(cell)}`,
    failedRequests: on.harms.map(({ failures }) => failures.length),
  };
}

function cellOf(prng: Prng): Cell {
  const pick = <Value>(values: readonly Value[]): Value => values[prng.below(values.length)];
  return {
    fault: pick(Object.keys(FAULTS) as Cell['fault'][]),
    durationMs: pick(DURATIONS_MS),
    role: pick(['leader', 'follower'] as const),
    change: pick(['nothing', 'move-leader', 'member add'] as const),
    hasLogin: prng.chance(1, 2),
    timeoutMs: pick([2000, 5000, 10_000]),
  };
}

function compare({ fault }: Cell, on: readonly Harm[], off: readonly Harm[]): string | undefined {
  const isDown = fault === 'killed process' || fault === 'dead machine';
  const spare: Record<string, number> = {
    connections: SPARE_CONNECTIONS,
    'failed requests': isDown ? RESTART_REQUESTS : 0,
  };
  for (const [i, { counts, failures }] of on.entries())
    for (const [name, count] of Object.entries(counts)) {
      const without = off[i].counts[name as keyof Harm['counts']];
      if (count <= without + (spare[name] ?? 0)) continue;
      const reasons = [...new Set(failures)].join('; ');
      return `${CLIENTS[i]} has ${count} ${name} instead of ${without} (${reasons})`;
    }
  return undefined;
}

async function run(cluster: ClientCluster, cell: Cell, loads: MixedLoad[]): Promise<Harm[]> {
  cluster.diskLatencyUsMax = 4000;
  await cluster.start(3);
  if (cell.hasLogin) await cluster.enableAuth(cluster.newClient('installer'));
  const account = cell.hasLogin ? ROOT_ACCOUNT : undefined;
  const victim = cell.role === 'leader' ? cluster.leader() : cluster.follower();
  const [other, third] = cluster.members.filter((member) => member !== victim).sort(followersFirst);
  const admin = cluster.newClient('admin', { endpoints: other.endpoint, account });
  const leases: bigint[][] = [];
  for (const members of [[victim], [other], [victim, other, third]]) {
    const ttls = [LEASE_SECONDS, LEASE_SECONDS, 1000];
    const ids = await Promise.all(ttls.map(async (ttl) => (await admin.grantLease(ttl)).id));
    const name = CLIENTS[leases.push(ids) - 1];
    const options = { name, members: members.map((one) => one.name), leases: ids, account };
    loads.push(new MixedLoad(cluster.newHost(name), { ...options, timeoutMs: cell.timeoutMs }));
  }
  const repeat = async (durationMs: number, step: 'send' | 'renewLeases'): Promise<void> => {
    for (let atMs = 0; atMs < durationMs; atMs += INTERVAL_MS) {
      await cluster.sleep(INTERVAL_MS);
      for (const load of loads) load[step]();
    }
  };
  await repeat(3 * INTERVAL_MS, 'send');
  cluster.spawn(async () => {
    await cluster.sleep(INTERVAL_MS / 2);
    const repair = FAULTS[cell.fault](cluster, victim, cell.durationMs);
    await cluster.sleep(cell.durationMs / 2);
    change(cluster, cell, cell.role === 'leader' ? third : other).catch(() => undefined);
    await cluster.sleep(cell.durationMs / 2);
    repair();
  });
  await repeat(cell.durationMs + RECOVERY_MS, 'send');
  await repeat(cell.timeoutMs, 'renewLeases');
  const alive = (await admin.rpc.lease.leaseLeases()).leases.map(({ id }) => id);
  return loads.map(({ failures, grpc, isWatchCurrent }, i) => ({
    failures,
    counts: {
      'failed requests': failures.length,
      'lost leases': leases[i].filter((id) => !alive.includes(id)).length,
      'lost watches': Number(!isWatchCurrent),
      connections: grpc.dials,
    },
  }));
}

function followersFirst(a: ClusterMember, b: ClusterMember): number {
  return Number(a.view?.isLeader()) - Number(b.view?.isLeader());
}

/** It may fail, as it can for an operator. `follower` has no fault, and reaches both other members. */
async function change(cluster: ClientCluster, cell: Cell, follower: ClusterMember): Promise<void> {
  const clientOf = ({ endpoint }: ClusterMember) =>
    cluster.newClient(`operator of ${endpoint}`, {
      endpoints: endpoint,
      account: cell.hasLogin ? ROOT_ACCOUNT : undefined,
    }).rpc;
  if (cell.change === 'member add')
    await clientOf(follower).cluster.memberAdd({
      peerUrls: [...peerUrlsOf('new')],
      isLearner: true,
    });
  if (cell.change !== 'move-leader') return;
  const { header } = await clientOf(follower).maintenance.status();
  await clientOf(cluster.leader()).maintenance.moveLeader({ targetId: header?.memberId ?? 0n });
}
