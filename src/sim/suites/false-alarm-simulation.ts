// One seed of a lasting condition that resembles a fault. It must cause no immediate election. Unless it
// stalls the leader's connections, there is also no other election, no transfer and no failed request.

import type { Prng } from '../../host/prng.js';
import { ClientCluster, type ClusterMember } from '../client-cluster.js';
import type { SimulationResult } from '../simulation.js';
import { demand, Violation } from '../violation.js';
import { steadyLoad } from '../workloads/steady-load.js';
import { shapeLinks, slowDisk } from './failover-simulation.js';

interface Stage {
  readonly cluster: ClientCluster;
  readonly prng: Prng;
  readonly leader: ClusterMember;
}

interface Condition {
  inject(stage: Stage): void;
  /** Retransmissions can outlast the election timeout, so the leader may time out or hand over. */
  readonly stallsLeader?: boolean;
}

/** These follow from Raft's own timeouts or hide a delay. */
const PASSIVE_ACTIONS: readonly unknown[] = ['leader-timed-out', 'proposals-repeated', 'wal-slow'];

/** `step` returns the time until its next call. */
function repeat(cluster: ClientCluster, step: () => number): void {
  cluster.world.after(step(), () => repeat(cluster, step));
}

function pauseLeader({ cluster, prng, leader }: Stage): void {
  repeat(cluster, () => {
    leader.running.stall(500_000);
    return prng.between(1_000_000, 3_000_000);
  });
}

function addJitter({ cluster, prng }: Stage): void {
  for (const member of cluster.members)
    shapeLinks(cluster, member, { delayUs: prng.between(15_000, 70_000), jitterUs: 60_000 });
}

function followerLoss(lossPercent: number): Condition {
  return { inject: ({ cluster }) => shapeLinks(cluster, cluster.follower(), { lossPercent }) };
}

/** The loss moves to each new leader. */
function leaderLoss(lossPercent: number): Condition {
  const inject = ({ cluster }: Stage): void =>
    repeat(cluster, () => {
      for (const member of cluster.members) shapeLinks(cluster, member, {});
      const leader = cluster.members.find(({ view }) => view?.isLeader());
      if (leader !== undefined) shapeLinks(cluster, leader, { lossPercent });
      return 10_000_000;
    });
  return { inject, stallsLeader: true };
}

export const CONDITIONS: Readonly<Record<string, Condition>> = {
  'CPU saturation': {
    inject: ({ cluster, prng }) => {
      for (const { running } of cluster.members)
        repeat(cluster, () => {
          const stallUs = prng.between(1000, prng.chance(1, 10) ? 300_000 : 50_000);
          running.stall(stallUs);
          return stallUs + prng.between(2000, 20_000);
        });
    },
  },
  'equally slow disks': { inject: ({ cluster }) => cluster.members.forEach(slowDisk) },
  '5 % loss on a follower': followerLoss(5),
  '25 % loss on a follower': followerLoss(25),
  '5 % loss on the leader': leaderLoss(5),
  '25 % loss on the leader': leaderLoss(25),
  'pauses of the leader': { inject: pauseLeader },
  'wide-area jitter': { inject: addJitter },
  'pauses of a distant leader': {
    inject: (stage) => {
      addJitter(stage);
      stage.cluster.world.after(2_000_000, () => pauseLeader(stage));
    },
  },
  'pauses of a leader whose accept queue is full': {
    inject: (stage) => {
      stage.cluster.network.fullAcceptQueues.add(stage.leader.name);
      pauseLeader(stage);
    },
  },
  'short outages of the whole network': {
    inject: ({ cluster, prng }) =>
      repeat(cluster, () => {
        const durationMs = prng.between(100, 600);
        for (const { name } of cluster.members) cluster.cutOff(name, durationMs);
        return prng.between(2_000_000, 6_000_000);
      }),
  },
};

export interface FalseAlarmOptions {
  /** Also selects the condition. */
  readonly seed: number;
  readonly durationMs?: number;
  readonly print?: (line: string) => void;
}

export async function simulateFalseAlarms(options: FalseAlarmOptions): Promise<SimulationResult> {
  const { seed, durationMs = 600_000, print } = options;
  const conditions = Object.entries(CONDITIONS);
  const [name, condition] = conditions[seed % conditions.length];
  const cluster = new ClientCluster(seed, print);
  cluster.diskLatencyUsMax = 4000;
  cluster.onLog = (_message, { action }) => {
    if (condition.stallsLeader && (action === 'link-broken' || action === 'links-slow')) return;
    if (action !== undefined && !PASSIVE_ACTIONS.includes(action))
      cluster.fail(new Violation(`${name} caused the action ${action}`));
  };
  let operations = 0;
  const result = await cluster.simulate(async () => {
    operations = await run(cluster, condition, durationMs);
  }, durationMs + 60_000);
  return { ...result, seam: 'failover', operations, faults: 1, watched: 0 };
}

async function run(
  cluster: ClientCluster,
  condition: Condition,
  durationMs: number,
): Promise<number> {
  const prng = cluster.world.streams.process;
  await cluster.start(prng.chance(1, 4) ? 5 : 3);
  await cluster.sleep(1500);
  const leader = cluster.leader();
  const client = cluster.newClient('client', { endpoints: leader.endpoint, timeoutMs: 10_000 });
  const term = async (): Promise<number> =>
    Number((await client.rpc.maintenance.status()).raftTerm);
  const firstTerm = await term();
  condition.inject({ cluster, prng, leader });
  if (condition.stallsLeader) {
    await cluster.sleep(durationMs);
    return 0;
  }
  const samples = await steadyLoad(cluster, client, { durationMs, intervalMs: 1000 });
  const elections = (await term()) - firstTerm;
  demand(elections === 0, `${elections} elections`);
  return samples.length;
}
