// Several members of one cluster in one program, for tests of what happens when one of them fails:
// what `startCluster` gives.

import { Client } from '../client/client.js';
import { EmbeddedMember } from './embedded-member.js';
import type { ClusterOptions } from './etcd-options.js';
import type { Etcd, EtcdCluster } from './running-etcd.js';
import { ageLeases } from './time-travel.js';
import { createClientHost } from './client-host.js';

const FREE_PORT = '127.0.0.1:0';

export class EmbeddedCluster implements EtcdCluster {
  readonly members: readonly EmbeddedMember[];
  readonly client: Client;
  private readonly clientHost = createClientHost();
  private isStopped = false;

  private constructor(members: readonly EmbeddedMember[]) {
    this.members = members;
    this.client = new Client({ endpoints: this.endpoints, host: this.clientHost });
  }

  /** Resolves when every member serves; if one does not, none is left. */
  static async start({ members: count = 3, signal, ...options }: ClusterOptions) {
    const hasTls =
      options.peerAutoTls === true || Boolean(options.peerCertFile || options.certsDir);
    const members = Array.from({ length: count }, (_, position) => {
      return new EmbeddedMember({
        ...options,
        name: `member-${position + 1}`,
        listenPeerUrls: `${hasTls ? 'https' : 'http'}://${FREE_PORT}`,
      });
    });
    try {
      await Promise.all(members.map((member) => member.choosePorts()));
      const founders = new Map(members.flatMap((member) => [...member.told.itself()]));
      for (const member of members) member.told.found(founders);
      await Promise.all(members.map((member) => member.start(signal)));
    } catch (error) {
      await Promise.all(members.map((member) => member.kill()));
      throw error;
    }
    return new EmbeddedCluster(members);
  }

  get endpoints(): readonly string[] {
    return this.members.flatMap((member) => member.endpoints);
  }

  async leader(): Promise<EmbeddedMember> {
    for (; !this.isStopped; await this.pause()) {
      // A leader that is cut off takes an election timeout to notice.
      const [leader] = this.members
        .filter((member) => member.isLeader && this.hasQuorum(member))
        .sort((a, b) => (b.life.server?.term ?? 0) - (a.life.server?.term ?? 0));
      if (leader !== undefined) return leader;
      if (!this.members.some((member) => this.hasQuorum(member)))
        throw new Error('no member can lead: the injected faults leave no majority connected');
    }
    throw new Error('the cluster has been stopped');
  }

  partition(...groups: readonly (readonly Etcd[])[]): void {
    if (groups.length === 0 || !groups.every(Array.isArray))
      throw new TypeError('partition takes one array of members for each side');
    for (const member of groups.flat()) this.own(member);
    if (new Set(groups.flat()).size < groups.flat().length)
      throw new TypeError('partition takes each member at most once');
    const sideOf = (member: Etcd): number => groups.findIndex((group) => group.includes(member));
    for (const member of this.members) {
      const others = this.members.filter((other) => sideOf(other) !== sideOf(member));
      member.faults.cutOff(others.flatMap((other) => other.peerAddresses));
      member.faults.apply();
    }
  }

  heal(): void {
    for (const member of this.members) {
      member.faults.cutOff([]);
      member.heal();
    }
  }

  async elect(wanted?: Etcd): Promise<EmbeddedMember> {
    let target = wanted === undefined ? undefined : this.own(wanted);
    for (; ; await this.pause()) {
      const leader = await this.leader();
      if (leader === target) return leader;
      const candidates = this.members.filter(
        (member) =>
          member !== leader && member.life.server !== undefined && areLinked(leader, member),
      );
      target ??= candidates[0];
      const id = candidates.find((member) => member === target)?.life.server?.localId;
      if (id === undefined)
        throw new Error(
          `${target?.name ?? 'no other member'} ${target ? 'cannot' : 'can'} be reached by the leader`,
        );
      // Raft ignores a request for the transfer in progress, and starts again after one has failed.
      leader.life.enter(() =>
        leader.life.server?.administration.leadership.choose(id, () => undefined).cancel(),
      );
    }
  }

  advanceTime(ms: number): Promise<void> {
    return ageLeases(ms, {
      leader: async () => {
        const leader = await this.leader();
        return () => (this.hasQuorum(leader) ? leader.life.server : undefined);
      },
      pause: () => this.pause(),
    });
  }

  private own(member: Etcd): EmbeddedMember {
    const found = this.members.find((each) => each === member);
    if (found === undefined) throw new TypeError('expected an element of cluster.members');
    return found;
  }

  /** As far as the injected faults go. Members that the test has removed or stopped count as linked. */
  private hasQuorum(member: EmbeddedMember): boolean {
    const linked = this.members.filter((other) => areLinked(member, other));
    return 2 * linked.length > this.members.length;
  }

  private pause(): Promise<void> {
    return this.clientHost.pause();
  }

  /** Nothing is to last, so nobody need hand over or finish. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.client.close();
    await Promise.all(this.members.map((member) => member.kill()));
  }

  unref(): this {
    this.clientHost.keepAlive(false);
    for (const member of this.members) member.unref();
    return this;
  }

  ref(): this {
    this.clientHost.keepAlive(true);
    for (const member of this.members) member.ref();
    return this;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

function areLinked(a: EmbeddedMember, b: EmbeddedMember): boolean {
  if (a.faults.isFrozen || b.faults.isFrozen) return false;
  if (a === b) return true;
  if (a.faults.isolated.has('peers') || b.faults.isolated.has('peers')) return false;
  return b.peerAddresses.every((address) => a.faults.reaches(address));
}
