// One seed of a cluster with --avoid-leadership on some or all voters, often with a far third site and
// with voters of other releases. It suffers crashes, stops, stalls and partitions under recorded load.
//
// After each fault the leadership must settle on a voter without the flag, if there is one. While a
// fault lasts, and with a successor that dies whenever it leads, the handovers must die down.

import type { Member } from '../../embed/member.js';
import type { Prng } from '../../host/prng.js';
import { ClientCluster, type ClusterMember } from '../client-cluster.js';
import { nameOf } from '../cluster-profile.js';
import type { SimulationResult } from '../simulation.js';
import { demand } from '../violation.js';
import { RecordedClients } from '../workloads/recorded-clients.js';
import { killProcess, loseMachine, shapeLinks } from './failover-simulation.js';

export interface AvoidanceSimulationOptions {
  readonly seed: number;
  /** The member of another release. Without it, --fast-failover=false stands in for Go etcd. */
  readonly otherRelease?: typeof Member;
  readonly print?: (line: string) => void;
}

const FAULTS_COUNT = 3;
const FAULT_MS = 20_000;
const FAILING_SUCCESSOR_MS = 100_000;
/** Attempts after 1, 10, 20 and 40 s fit into that time, and the next does not. */
const ATTEMPTS_MAX = 4;
/** The attempts of all faults of a run add up, and the next waits about as long as they took. */
const SETTLE_MS_MAX = 400_000;
/** One that the fault has left open, a handover, and one move for better links. */
const SETTLE_ELECTIONS_MAX = 3;
const CALM_MS = 15_000;
const RUN_MS_MAX = 3_600_000;

export function simulateAvoidance(options: AvoidanceSimulationOptions): Promise<SimulationResult> {
  return new AvoidanceSimulation(options).run();
}

class AvoidanceSimulation {
  private readonly cluster: ClientCluster;
  private readonly prng: Prng;
  private readonly clients: RecordedClients;
  private readonly otherRelease: typeof Member | undefined;
  private readonly avoiding = new Set<string>();
  private readonly unreporting = new Set<string>();
  /** The handovers of the current fault, by sender and recipient. */
  private readonly handovers = new Map<string, number>();
  private elections = 0;
  private onElected: (member: ClusterMember) => void = () => undefined;
  private watched = 0;

  constructor({ seed, otherRelease, print }: AvoidanceSimulationOptions) {
    const cluster = new ClientCluster(seed, print);
    this.cluster = cluster;
    this.otherRelease = otherRelease;
    this.prng = cluster.world.streams.process;
    this.clients = new RecordedClients(cluster.newHost('clients'), cluster.world.streams.workload);
    cluster.onPublished = ({ revision, changes }) =>
      this.clients.history.publish(revision, changes, 0);
    cluster.onLog = (message, fields, member) => {
      if (fields.action === 'leadership-avoided')
        this.onHandover(`${member.name} to ${fields['transferee-member-id']}`);
      if (!message.includes('became leader')) return;
      this.elections++;
      this.onElected(member);
    };
  }

  async run(): Promise<SimulationResult> {
    return {
      ...(await this.cluster.simulate(() => this.script(), RUN_MS_MAX)),
      seam: 'avoidance',
      operations: this.clients.succeeded(),
      faults: FAULTS_COUNT,
      watched: this.watched,
    };
  }

  private async script(): Promise<void> {
    const { cluster, clients, prng } = this;
    await this.start();
    for (const { endpoint } of cluster.members) clients.work([endpoint], 2000);
    clients.watch(cluster.members.map(({ endpoint }) => endpoint));
    await this.settle();
    for (let i = 0; i < FAULTS_COUNT; i++) {
      const faults = Object.entries(this.faults(cluster.leader()));
      const [name, inject] = faults[prng.below(faults.length)];
      cluster.trace(`fault: ${name}`);
      this.handovers.clear();
      await inject();
      await this.settle();
    }
    clients.stop();
    await cluster.until(() => clients.isSettled());
    this.watched = clients.check();
  }

  /** The last voter is the third site. */
  private async start(): Promise<void> {
    const { cluster } = this;
    const [prng, otherRelease] = [this.prng, this.otherRelease];
    const voters = [2, 3, 3, 3, 3, 5, 5][prng.below(7)];
    const flagged = prng.chance(2, 3) ? 1 : prng.between(2, voters);
    const names = Array.from({ length: voters }, (_, i) => nameOf(i + 1));
    for (const name of names.slice(-flagged)) this.avoiding.add(name);
    const isMixed = otherRelease !== undefined || prng.chance(1, 3);
    const others = names.filter((_, i) => isMixed && (i === 0 || prng.chance(1, 2)));
    const isOther = (name: string): boolean => others.includes(name) && !this.avoiding.has(name);
    if (otherRelease === undefined || voters === 2)
      for (const name of names.filter(isOther)) this.unreporting.add(name);
    cluster.releaseOf = (name) => (isOther(name) ? otherRelease : undefined);
    cluster.optionsOf = (name) => ({
      avoidsLeadership: this.avoiding.has(name),
      fastFailover: !isOther(name) || otherRelease !== undefined,
    });
    cluster.trace(`flag: ${[...this.avoiding]}, other release: ${names.filter(isOther)}`);
    await cluster.start(voters);
    if (prng.chance(2, 3))
      shapeLinks(cluster, cluster.members[voters - 1], { delayUs: prng.between(10_000, 50_000) });
  }

  /** Each ends with all members running and connected. */
  private faults(leader: ClusterMember): Record<string, () => Promise<void>> {
    const { cluster, prng } = this;
    const followers = cluster.members.filter((member) => member !== leader);
    const follower = followers[prng.below(followers.length)];
    const durationMs = prng.chance(1, 2) ? FAULT_MS : prng.between(200, 4000);
    // Go etcd blocks in the write. A transfer without link reports would count as an operator's.
    const hang = this.unreporting.has(leader.name) ? 'frozen' : 'hung WAL';
    const lasting = (inject: () => void) => async (): Promise<void> => {
      inject();
      await cluster.sleep(durationMs);
      cluster.network.heal();
      await this.restartAll();
    };
    return {
      'the leader is killed': lasting(() => killProcess(cluster, leader)),
      "the leader's machine dies": lasting(() => loseMachine(cluster, leader)),
      'the leader stops': lasting(() => leader.running.stop()),
      'the leader freezes': lasting(() => cluster.inject(leader, 'frozen', durationMs)),
      "the leader's WAL hangs": lasting(() => cluster.inject(leader, hang, durationMs)),
      'the leader is cut off': lasting(() => cluster.cutOff(leader.name, durationMs)),
      'a link is cut': lasting(() => {
        cluster.network.cut(leader.name, follower.name);
        cluster.network.cut(follower.name, leader.name);
      }),
      'the leader dies while a follower lags': async () => {
        cluster.cutOff(follower.name, 900);
        await cluster.sleep(900);
        await lasting(() => killProcess(cluster, leader))();
      },
      'every successor dies': () => this.killSuccessors(leader),
    };
  }

  /** A voter without the flag dies whenever it leads, and returns with an older log. */
  private async killSuccessors(leader: ClusterMember): Promise<void> {
    const { cluster } = this;
    this.onElected = (member) => {
      if (this.avoiding.has(member.name)) return;
      cluster.world.after(1, () => killProcess(cluster, member));
    };
    this.onElected(leader);
    for (const endMs = cluster.nowMs + FAILING_SUCCESSOR_MS; cluster.nowMs < endMs; ) {
      await cluster.sleep(2000);
      await this.restartAll();
    }
    this.onElected = () => undefined;
    await this.restartAll();
    this.handovers.clear();
  }

  private async restartAll(): Promise<void> {
    const { cluster } = this;
    const down = cluster.members.filter(({ running }) => !running.isRunning);
    // A crash reaches the drive a moment later.
    await cluster.sleep(1);
    for (const { running } of down) running.start();
  }

  private onHandover(pair: string): void {
    const count = (this.handovers.get(pair) ?? 0) + 1;
    this.handovers.set(pair, count);
    if (count > ATTEMPTS_MAX) this.cluster.fail(new Error(`${count} handovers from ${pair}`));
  }

  /** Waits for a leader that the flags allow, and that stays. */
  private async settle(): Promise<void> {
    const { cluster, avoiding } = this;
    const [startMs, firstElections] = [cluster.nowMs, this.elections];
    const mayLead = ({ name }: ClusterMember): boolean =>
      !avoiding.has(name) || avoiding.size === cluster.members.length;
    for (let calmSinceMs = startMs; cluster.nowMs - calmSinceMs < CALM_MS; ) {
      const { elections } = this;
      await cluster.sleep(500);
      await this.restartAll();
      const leaders = cluster.members.filter(
        (one) => one.running.isRunning && one.view?.isLeader(),
      );
      const isCalm = elections === this.elections && leaders.length === 1 && mayLead(leaders[0]);
      if (!isCalm) calmSinceMs = cluster.nowMs;
      const names = leaders.map(({ name }) => name);
      demand(cluster.nowMs - startMs < SETTLE_MS_MAX, `the leadership stays with [${names}]`);
    }
    const elections = this.elections - firstElections;
    demand(elections <= SETTLE_ELECTIONS_MAX, `${elections} elections after the fault`);
  }
}
