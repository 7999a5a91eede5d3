// One seed of a cluster with --auto-repair whose files are damaged under load, during snapshots,
// compactions, defragmentations and repairs, with power losses in between.
//
// With a damaged minority, the history must be linearizable, and all members must end as voters with
// equal data. With a damaged majority, those members must stop and leave their files as they are.

import { crc32c } from '../../base/crc32c.js';
import type { Client } from '../../client/client.js';
import type { Prng } from '../../host/prng.js';
import { ClientCluster, type ClusterMember } from '../client-cluster.js';
import { damageDatabase } from '../faults/database-damage.js';
import { contentOf, damageFile, FILE_DAMAGES, filesOf } from '../faults/file-damage.js';
import { DATA_DIR } from '../profile.js';
import { RESTARTS_FOR_REPAIR } from '../simulated-member.js';
import type { SimulationResult } from '../simulation.js';
import { demand } from '../violation.js';
import { RecordedClients } from '../workloads/recorded-clients.js';
import type { SimInode } from '../world/sim-inode.js';
import type { SessionSimulationOptions } from './session-simulation.js';

const LIMIT_MS = 200_000;
const TARGETS = [/snap\/db$/, /snap\/db$/, /\.wal$/, /./];

export function simulateDamage(options: SessionSimulationOptions): Promise<SimulationResult> {
  return new DamageSimulation(options).run();
}

/** Restarts the member for a repair, as its program does. Returns the list of its other exits. */
export function superviseRepairs(cluster: ClientCluster, member: ClusterMember): string[] {
  const exits: string[] = [];
  member.onExit = (message) => {
    member.drive.kill(cluster.world.streams.disk);
    if (message === RESTARTS_FOR_REPAIR) member.running.start();
    else exits.push(message);
  };
  return exits;
}

export function fingerprintOf({ drive }: ClusterMember): string {
  const describe = (path: string): string =>
    `${path} ${crc32c(0, contentOf(drive.inodeAt(path) as SimInode))}`;
  return filesOf(drive, DATA_DIR).map(describe).join();
}

class DamageSimulation {
  private readonly cluster: ClientCluster;
  private readonly clients: RecordedClients;
  private readonly prng: Prng;
  private readonly compacts: boolean;
  private readonly direct = new Map<ClusterMember, Client>();
  private exits: string[][] = [];
  private faults = 0;
  private watched = 0;

  constructor({ seed, print }: SessionSimulationOptions) {
    this.cluster = new ClientCluster(seed, print);
    const { streams } = this.cluster.world;
    this.prng = streams.membership;
    this.compacts = this.prng.chance(1, 2);
    const mix = {
      largeOneIn: 3,
      largeValueBytesMax: 6000,
      compactionsPerMille: this.compacts ? 60 : 0,
    };
    this.clients = new RecordedClients(this.cluster.newHost('clients'), streams.workload, mix);
    this.cluster.onPublished = ({ revision, changes }) =>
      this.clients.history.publish(revision, changes, 0);
  }

  async run(): Promise<SimulationResult> {
    const result = await this.cluster.simulate(() => this.script(), LIMIT_MS);
    return {
      ...result,
      seam: 'damage',
      operations: this.clients.succeeded(),
      faults: this.faults,
      watched: this.watched,
    };
  }

  private async script(): Promise<void> {
    const { cluster, clients, prng } = this;
    cluster.memberOptions = {
      autoRepair: true,
      scrubIntervalMs: prng.between(100, 1000),
      heartbeatIntervalMs: 200,
      pageCacheBytes: 0,
      walSegmentBytes: 32_768,
      ...(prng.chance(2, 3) && { snapshotCount: 16, snapshotCatchupEntries: 2 }),
      ...(prng.chance(1, 2) && { checkpointCostBytes: 1 }),
    };
    await cluster.start(prng.chance(1, 6) ? 5 : 3);
    const { members } = cluster;
    this.exits = members.map((member) => superviseRepairs(cluster, member));
    for (const { endpoint } of members) clients.work([endpoint], 300);
    clients.work([members[0].endpoint, members[1].endpoint], 150, 'put');
    if (!this.compacts) clients.watch(members.map(({ endpoint }) => endpoint));
    await cluster.sleep(prng.between(500, 1500));

    const first = prng.below(members.length);
    const order = [...members.slice(first), ...members.slice(0, first)];
    const minority = members.length >> 1;
    await Promise.all(
      order.slice(0, minority).map((victim) => this.afflict(victim, order[minority])),
    );
    await this.untilScrubbed();
    clients.stop();
    await cluster.until(() => clients.isSettled());
    this.watched = clients.check();
    clients.close();
    await this.checkEquality();
    if (prng.chance(1, 16)) await this.damageMajority(order.slice(0, minority + 1));
  }

  private async afflict(victim: ClusterMember, other: ClusterMember): Promise<void> {
    const { cluster, prng } = this;
    const damage = this.prepareDamage(victim, false);
    // The loss of WAL records that no database commit vouches for looks like a torn write.
    const index = Math.max(...cluster.members.map(({ view }) => view?.appliedIndex() ?? 0)) + 8;
    await cluster.until(() => (victim.view?.durableConsistentIndex() ?? 0) > index);
    const activity = prng.below(4);
    if (activity === 0)
      this.clientOf(victim)
        .rpc.maintenance.defragment()
        .catch(() => undefined);
    else if (activity === 1) {
      cluster.cutOff((prng.chance(1, 2) ? victim : other).name, 1500);
      await cluster.sleep(1500);
    }
    await this.pause();
    damage();
    if (prng.chance(1, 3)) await this.losePower(victim);
    for (let i = 0; i < 300 && victim.running.isServing; i++) await cluster.sleep(4);
    await this.pause();
    if (prng.chance(1, 3)) this.prepareDamage(victim, true)();
    if (prng.chance(1, 2)) await this.losePower(victim);
  }

  private prepareDamage({ name, drive }: ClusterMember, isDuringRepair: boolean): () => void {
    const { cluster, prng } = this;
    const target = isDuringRepair ? /snap\/(db|tmp.*)$/ : TARGETS[prng.below(TARGETS.length)];
    const paths = filesOf(drive, DATA_DIR).filter(
      (path) => target.test(path) && !/damaged-|spare/.test(path),
    );
    const path = paths[prng.below(Math.max(1, paths.length))];
    const inode = path === undefined ? undefined : drive.inodeAt(path);
    const earlier = inode && contentOf(inode);
    const kind = FILE_DAMAGES[isDuringRepair ? 0 : prng.below(FILE_DAMAGES.length)];
    return () => {
      if (inode === undefined || !earlier?.length || drive.inodeAt(path) !== inode) return;
      this.faults++;
      const at = damageFile(inode, earlier, kind, prng);
      cluster.trace(`fault: ${name} has a ${kind} at ${at} in ${path}`);
    };
  }

  private pause(): Promise<void> {
    return this.cluster.sleep(this.prng.below(2 ** this.prng.between(2, 8)));
  }

  private async losePower({ name, running, drive }: ClusterMember): Promise<void> {
    const { cluster } = this;
    const { boots } = running;
    if (!running.isRunning) return;
    cluster.trace(`fault: ${name} loses power`);
    this.faults++;
    running.crash();
    await cluster.sleep(1);
    // It was restarting for a repair at that very moment.
    if (running.boots !== boots) return;
    drive.crash(cluster.world.streams.disk);
    running.start();
  }

  /** Until each member has served through a whole scrub. */
  private async untilScrubbed(): Promise<void> {
    const { cluster } = this;
    const passes: string[] = [];
    const lifeOf = ({ name, running }: ClusterMember): string => `${name} ${running.boots}`;
    cluster.onLog = (message, _, member) => {
      if (message === 'scrubbed the database and the WAL') passes.push(lifeOf(member));
    };
    const isScrubbed = (member: ClusterMember): boolean =>
      member.running.isServing && passes.filter((life) => life === lifeOf(member)).length > 1;
    await cluster.until(() => {
      demand(this.exits.flat().length === 0, `a member exited: ${this.exits.flat()}`);
      return cluster.members.every(isScrubbed);
    });
  }

  private async checkEquality(): Promise<void> {
    const { members } = this.cluster;
    const hashes = new Set<number>();
    for (const member of members) {
      const client = this.clientOf(member);
      const listed = await client.members.list();
      const voters = listed.filter(({ isLearner }) => !isLearner);
      demand(
        listed.length === members.length && voters.length === members.length,
        'the cluster lacks its full strength',
      );
      hashes.add((await client.rpc.maintenance.hashKv({})).hash);
    }
    demand(hashes.size === 1, 'the members have different data');
  }

  private async damageMajority(victims: readonly ClusterMember[]): Promise<void> {
    const { cluster } = this;
    for (const client of this.direct.values()) client.close();
    for (const { running } of victims) running.crash();
    await cluster.sleep(1);
    for (const { drive } of victims) {
      drive.kill(cluster.world.streams.disk);
      damageDatabase(drive, 'storageVersion', 'flipped bit');
    }
    const before = victims.map(fingerprintOf).join();
    for (const { running } of victims) running.start();
    await cluster.until(() => this.exits.flat().length === victims.length);
    demand(victims.map(fingerprintOf).join() === before, 'a repair without a quorum changed files');
  }

  private clientOf(member: ClusterMember): Client {
    const options = { endpoints: member.endpoint, timeoutMs: 30_000 };
    const client =
      this.direct.get(member) ?? this.cluster.newClient(`${member.name} admin`, options);
    this.direct.set(member, client);
    return client;
  }
}
