// A source and a destination cluster for `migrate`, and what an operator can do to them: save and
// restore snapshots, re-create a cluster, force a new one, and start or kill `migrate`.
//
// A restored or re-created cluster has the same members, and so the same cluster ID.

import { silentLogger } from '../base/log.js';
import { foundingMembers } from '../cluster/founding.js';
import { clusterIdOf } from '../cluster/identity.js';
import { restoreSnapshot } from '../server/snapshots/snapshot-restoration.js';
import { RENEW_EACH_MS } from '../transfer/lease-copies.js';
import { Migration, type MigrationOptions } from '../transfer/migration.js';
import type { MirrorOptions } from '../transfer/mirror.js';
import { Remote } from '../transfer/remote.js';
import { ClientCluster, type ClusterMember } from './client-cluster.js';
import { clusterOptions } from './cluster-profile.js';
import { DATA_DIR } from './profile.js';
import { violation } from './violation.js';
import { SimHost } from './world/sim-host.js';

export type Side = 'source' | 'destination';

export interface MigrateProcess {
  readonly migration: Migration;
  readonly reports: string[];
  /** Set when the process exits by itself. */
  exit: { readonly error: unknown } | undefined;
  kill(): void;
}

export interface MigrateFlags extends Partial<MigrationOptions> {
  readonly once?: boolean;
}

const SNAPSHOT_PATH = '/snapshot.db';
const RESTORER_NUMBER = 99;
const POLL_EACH_MS = 2000;

export class MigrationCluster extends ClientCluster {
  /** The default of each `migrate`. */
  leasesAtSource = true;
  private machines = 0;

  /** The destination is a single member. Returns the operator's own connections. */
  async startBoth(sourceVoters: number): Promise<MirrorOptions> {
    this.memberOptions = { heartbeatIntervalMs: 200, ...this.memberOptions };
    await this.start(1);
    await this.start(sourceVoters);
    return this.connect();
  }

  membersOf(side: Side): ClusterMember[] {
    return side === 'source' ? this.members.slice(1) : this.members.slice(0, 1);
  }

  connect(warn: (message: string) => void = () => undefined): MirrorOptions {
    const remote = (side: Side): Remote => {
      const endpoints = this.membersOf(side).map(({ endpoint }) => endpoint);
      return new Remote(side, this.newClient(`${side}${this.machines++}`, { endpoints }), {
        timeoutMs: 500,
        retryMs: Number.POSITIVE_INFINITY,
        nowMs: () => this.nowMs,
        sleep: (ms) => this.sleep(ms),
        warn,
      });
    };
    const [source, destination] = [remote('source'), remote('destination')];
    return { source, destination, prefix: 'a/', destinationPrefix: 'b/', operationsMax: 8, warn };
  }

  migrate({ once = false, ...flags }: MigrateFlags = {}): MigrateProcess {
    const reports: string[] = [];
    const report = (message: string): void => {
      this.trace(`migrate: ${message}`);
      reports.push(message);
    };
    const both = this.connect(report);
    const defaults = {
      stateKey: '',
      writer: `w${this.machines}`,
      deletesExtra: false,
      resyncs: false,
      leasesAtSource: this.leasesAtSource,
    };
    const migration = new Migration({ ...both, ...defaults, report, ...flags });
    let isRunning = true;
    const kill = (): void => {
      isRunning = false;
      both.source.client.close();
      both.destination.client.close();
    };
    const running: MigrateProcess = { migration, reports, exit: undefined, kill };
    const exit = (error: unknown): void => {
      if (!isRunning) return;
      this.trace(`migrate exits: ${error}`);
      running.exit = { error };
      kill();
    };
    const repeat = async (pauseMs: number, work: () => Promise<void>): Promise<void> => {
      for (; isRunning; await this.sleep(pauseMs)) await work();
    };
    (once ? migration.once() : migration.run()).then(exit, exit);
    repeat(POLL_EACH_MS, () => migration.poll()).catch(exit);
    repeat(RENEW_EACH_MS, () => migration.mirror.renewLeases()).catch(exit);
    return running;
  }

  saveSnapshot(remote: Remote): Promise<Uint8Array[]> {
    return remote.retry(async () => {
      const parts: Uint8Array[] = [];
      for await (const { blob } of remote.client.rpc.maintenance.snapshot())
        parts.push(blob.slice());
      return parts;
    });
  }

  /** Without a snapshot, the members start empty. */
  async restore(
    side: Side,
    snapshot?: readonly Uint8Array[],
    bumpRevision: number | 'derived' = 0,
  ): Promise<void> {
    this.trace(
      `fault: the ${side} is ${snapshot ? `restored, bump ${bumpRevision}` : 're-created'}`,
    );
    const members = this.membersOf(side);
    await this.restart(members, async (member) => {
      const host = this.hostOn(member);
      host.disk.removeTreeNow(DATA_DIR);
      if (snapshot === undefined) return;
      const file = host.disk.open(SNAPSHOT_PATH, { mode: 'create-new' });
      let offset = 0;
      for (const part of snapshot) {
        file.writeNow(part, offset);
        offset += part.length;
      }
      file.close();
      await this.restoreOn(host, { member, members, bumpRevision });
      host.disk.removeTreeNow(SNAPSHOT_PATH);
    });
  }

  /** Restarts the whole source, which raises its term. */
  elect(): Promise<void> {
    this.trace('fault: the source restarts');
    return this.restart(this.membersOf('source'), async () => undefined);
  }

  /** Only the first member of the source survives. */
  async forceNewCluster(): Promise<void> {
    const members = this.membersOf('source');
    await Promise.all(members.map((member) => this.destroy(member)));
    members[0].drive.kill(this.world.streams.process);
    this.memberOptions = { ...this.memberOptions, forceNewCluster: true };
    await this.start(1, [members[0].drive]);
  }

  override run(script: () => Promise<void>): Promise<void> {
    // A scan has long promise chains, and no client events to continue them.
    this.spawn(async () => {
      for (;;) await this.sleep(100);
    });
    return super.run(script, 1_200_000);
  }

  private async restart(
    members: readonly ClusterMember[],
    whileDown: (member: ClusterMember) => Promise<void>,
  ): Promise<void> {
    for (const { running } of members) running.crash();
    await this.sleep(1);
    for (const member of members) {
      member.drive.kill(this.world.streams.process);
      await whileDown(member);
    }
    for (const { running } of members) running.start();
    await this.until(() => members.every(({ running }) => running.isServing));
  }

  private hostOn({ drive }: ClusterMember): SimHost {
    return new SimHost({
      world: this.world,
      number: RESTORER_NUMBER,
      boot: 1,
      drive,
      network: (self) => this.network.attach(`restorer${this.machines++}`, self),
      onFatal: (error) => this.fail(error),
    });
  }

  private async restoreOn(
    host: SimHost,
    target: {
      readonly member: ClusterMember;
      readonly members: readonly ClusterMember[];
      readonly bumpRevision: number | 'derived';
    },
  ): Promise<void> {
    const sha1 = (bytes: Uint8Array): Uint8Array => host.crypto.sha1(bytes);
    const { initialCluster, initialClusterToken: token } = clusterOptions(
      target.members.map(({ name }) => name),
    );
    const members = foundingMembers(sha1, { initialCluster, token });
    const localId = members.find(({ name }) => name === target.member.name)?.id ?? 0n;
    const clusterId = clusterIdOf(
      sha1,
      members.map(({ id }) => id),
    );
    const options = {
      snapshotPath: SNAPSHOT_PATH,
      dataDir: DATA_DIR,
      walDir: `${DATA_DIR}/member/wal`,
      walInMember: 'wal',
      founding: { localId, clusterId, members, isJoining: false },
      skipHashCheck: false,
      bumpRevision: target.bumpRevision === 'derived' ? undefined : target.bumpRevision,
      walSegmentBytes: 131_072,
    };
    const failure = await new Promise<string | undefined>((resolve) =>
      restoreSnapshot({ host, log: silentLogger, copied: () => undefined }, options, resolve),
    );
    if (failure !== undefined) violation(`the restore failed: ${failure}`);
  }
}
