// One seed of a cluster that grows under load. A read replica and voters join at once and lose power
// at random steps, while the leader may fail. Then the replica fails, or a member loses its disk and
// is replaced. The history must be linearizable, every watcher must receive every event, and all
// members must end with exactly the intended membership.

import type { MemberOptions } from '../../config/member-options.js';
import type { Prng } from '../../host/prng.js';
import { ClientCluster, type ClusterMember, MEMBER_FAULTS } from '../client-cluster.js';
import { nameOf } from '../cluster-profile.js';
import type { SessionSimulationOptions } from './session-simulation.js';
import type { SimulationResult } from '../simulation.js';
import { violation } from '../violation.js';
import { RecordedClients } from '../workloads/recorded-clients.js';

const REPLICA = 'replica';
/** Below the minimum of the flag, so that short faults make the replica stale. */
const LAG_MS_MAX = 1500;
const PAUSE_MS_MAX = 400;

export function simulateScaling(options: SessionSimulationOptions): Promise<SimulationResult> {
  return new ScalingSimulation(options).run();
}

class ScalingSimulation {
  private readonly cluster: ClientCluster;
  private readonly clients: RecordedClients;
  private readonly prng: Prng;
  private faults = 0;
  private watched = 0;

  constructor({ seed, print }: SessionSimulationOptions) {
    this.cluster = new ClientCluster(seed, print);
    const { streams } = this.cluster.world;
    this.prng = streams.membership;
    this.clients = new RecordedClients(this.cluster.newHost('clients'), streams.workload);
    this.cluster.onPublished = ({ revision, changes }) =>
      this.clients.history.publish(revision, changes, 0);
  }

  async run(): Promise<SimulationResult> {
    return {
      ...(await this.cluster.simulate(() => this.script())),
      seam: 'scaling',
      operations: this.clients.succeeded(),
      faults: this.faults,
      watched: this.watched,
    };
  }

  private async script(): Promise<void> {
    const { cluster, clients, prng } = this;
    const voters = prng.chance(3, 4) ? 1 : 3;
    cluster.memberOptions = {
      heartbeatIntervalMs: 200,
      learnersMax: prng.chance(1, 2) ? 2 : 8,
      strictReconfigCheck: prng.chance(1, 16),
      ...(prng.chance(1, 2) && { snapshotCount: 8, snapshotCatchupEntries: 2 }),
    };
    await cluster.start(voters);
    const { endpoint } = cluster.members[0];
    clients.work([endpoint], PAUSE_MS_MAX);
    await cluster.sleep(prng.below(1000));

    const leader = cluster.leader();
    const [replica] = await Promise.all([
      this.join(REPLICA, false),
      this.join(nameOf(voters + 1), false),
      voters === 1 && prng.chance(1, 2) && this.join(nameOf(3), false),
      prng.chance(1, 3) && this.disturb(leader, 2500),
    ]);
    clients.work([replica.endpoint], PAUSE_MS_MAX);
    clients.work([replica.endpoint, endpoint], PAUSE_MS_MAX);
    clients.watch([replica.endpoint]);
    clients.watch([replica.endpoint, endpoint]);
    await cluster.sleep(prng.below(1000));

    const victim = cluster.members[prng.below(cluster.members.length)];
    const hasSpareVoter = cluster.members.length > 3;
    if ((victim === replica || hasSpareVoter) && prng.chance(1, 3)) await this.replace(victim);
    else await this.disturb(prng.chance(2, 3) ? replica : victim, 2 * LAG_MS_MAX);
    const before = clients.succeeded(replica.endpoint);
    await cluster.until(() => clients.succeeded(replica.endpoint) >= before + 3);
    clients.stop();
    await cluster.until(() => clients.isSettled());
    await this.checkMembership();
    this.watched = clients.check();
  }

  private async join(name: string, replaces: boolean): Promise<ClusterMember> {
    const { cluster, prng } = this;
    const readReplica = { lagMsMax: LAG_MS_MAX, batchIntervalMs: prng.below(50) };
    const options: Partial<MemberOptions> = name === REPLICA ? { readReplica } : {};
    const member = cluster.join(name, { replaces }, options);
    for (let crashes = prng.below(3); crashes > 0; crashes--) {
      await this.pause();
      await this.restart(member, prng.between(1, 200));
    }
    await cluster.until(() => member.running.isServing);
    return member;
  }

  private async replace(member: ClusterMember): Promise<void> {
    this.faults++;
    await this.cluster.destroy(member);
    await this.join(member.name, true);
  }

  private async disturb(member: ClusterMember, durationMsMax: number): Promise<void> {
    const { cluster, prng } = this;
    await this.pause();
    const durationMs = prng.between(100, durationMsMax);
    if (prng.chance(1, 4)) {
      await this.restart(member, durationMs / 2);
      await cluster.until(() => member.running.isServing);
      return;
    }
    this.faults++;
    cluster.inject(member, MEMBER_FAULTS[prng.below(MEMBER_FAULTS.length)], durationMs);
    await cluster.sleep(durationMs);
  }

  /** The steps of a join take between a millisecond and a second. */
  private pause(): Promise<void> {
    return this.cluster.sleep(this.prng.below(2 ** this.prng.between(3, 9)));
  }

  private async restart({ name, running, drive }: ClusterMember, downMs: number): Promise<void> {
    const { cluster } = this;
    cluster.trace(`fault: ${name} loses power for ${downMs} ms`);
    this.faults++;
    running.crash();
    await cluster.sleep(downMs);
    drive.crash(cluster.world.streams.disk);
    running.start();
  }

  private async checkMembership(): Promise<void> {
    const { cluster } = this;
    const expected = cluster.members.map(({ name }) => `${name}:${name === REPLICA}`).sort();
    for (const { name, endpoint } of cluster.members) {
      const client = cluster.newClient(`auditor of ${name}`, { endpoints: endpoint });
      const members = await client.members.list({ timeoutMs: 30_000 });
      client.close();
      const found = members.map((member) => `${member.name}:${member.isLearner}`).sort();
      if (found.join() !== expected.join()) violation(`${name} lists ${found}, not ${expected}`);
    }
  }
}
