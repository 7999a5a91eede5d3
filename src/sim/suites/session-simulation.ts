// One seed of the client library against a cluster in which a minority is half alive: frozen, cut
// off from its peers but not from clients, or blocked on its disk. Some seeds add a learner to the
// endpoints, enable authentication, or cut off a client that holds the lock.
//
// A healthy quorum is always reachable, so no session may be lost and the progress bounds of
// checkers/session-checker.ts apply throughout.

import { ClientCluster, MEMBER_FAULTS, ROOT_ACCOUNT } from '../client-cluster.js';
import { SessionWorkload } from '../session-workload.js';
import type { SimulationResult } from '../simulation.js';

export interface SessionSimulationOptions {
  readonly seed: number;
  readonly print?: (line: string) => void;
}

/** The shortest TTLs that survive the failure of a follower, and an election with a split vote. */
const FOLLOWER_TTL_SECONDS = 2;
const LEADER_TTL_SECONDS = 8;
/** Longer than every progress bound, so that waiting for the member to recover is not enough. */
const LONG_FAULT_MS = 20_000;

export function simulateSessions(options: SessionSimulationOptions): Promise<SimulationResult> {
  return new SessionSimulation(options).run();
}

class SessionSimulation {
  private readonly cluster: ClientCluster;
  private workload: SessionWorkload | undefined = undefined;
  private faults = 0;

  constructor({ seed, print }: SessionSimulationOptions) {
    this.cluster = new ClientCluster(seed, print);
  }

  async run(): Promise<SimulationResult> {
    return {
      ...(await this.cluster.simulate(() => this.script())),
      seam: 'sessions',
      operations: this.workload?.operations ?? 0,
      faults: this.faults,
      watched: this.workload?.watched ?? 0,
    };
  }

  private async script(): Promise<void> {
    const { cluster } = this;
    const { config } = cluster.world.streams;
    const voters = config.chance(1, 8) ? 5 : 3;
    const hitsLeader = config.chance(1, 2);
    // Heartbeats are most of the events, and their rate matters only for elections.
    if (!hitsLeader) cluster.memberOptions = { heartbeatIntervalMs: 200 };
    await cluster.start(voters);
    const admin = cluster.newClient('admin');
    if (config.chance(1, 4)) await cluster.addLearner(admin);
    const hasAuth = config.chance(1, 4);
    if (hasAuth) await cluster.enableAuth(admin);
    admin.close();

    const ttlSeconds = config.between(hitsLeader ? LEADER_TTL_SECONDS : FOLLOWER_TTL_SECONDS, 10);
    cluster.trace(`TTL ${ttlSeconds} s, authentication ${hasAuth ? 'on' : 'off'}`);
    const options = hasAuth ? { account: ROOT_ACCOUNT } : {};
    const client = cluster.newClient('first', options);
    const workload = new SessionWorkload(cluster, ttlSeconds);
    this.workload = workload;
    await workload.start(client, cluster.newClient('second', options));
    if (config.chance(1, 8)) {
      // A new leader restarts the TTL.
      await workload.abandonLock(cluster.newClient('holder', options), 2000 * ttlSeconds);
      cluster.cutOff('holder', 10 * LONG_FAULT_MS);
      this.faults++;
    }
    await cluster.sleep(config.between(0, 3000));
    // A member with a hung disk never applies the grant of this lease.
    await Promise.all([this.injectFaults(voters, hitsLeader), workload.openSession(client)]);
    await cluster.sleep(config.between(500, 2000));
    await workload.stop(client);
  }

  private async injectFaults(voters: number, hitsLeader: boolean): Promise<void> {
    const { cluster } = this;
    const { process: prng } = cluster.world.streams;
    const leader = cluster.leader();
    const followers = cluster.members.slice(0, voters).filter((member) => member !== leader);
    const durationMs = prng.chance(2, 5) ? LONG_FAULT_MS : prng.between(500, 6000);
    for (let i = 0; i < (voters - 1) / 2; i++) {
      const [follower] = followers.splice(prng.below(followers.length), 1);
      const fault = MEMBER_FAULTS[prng.below(MEMBER_FAULTS.length)];
      cluster.inject(hitsLeader && i === 0 ? leader : follower, fault, durationMs);
      this.faults++;
    }
    await cluster.sleep(durationMs);
  }
}
