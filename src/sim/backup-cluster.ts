// A simulated cluster that backs up to a simulated bucket, with a machine that restores from it.

import { utf8 } from '../base/bytes.js';
import { silentLogger } from '../base/log.js';
import { foundingMembers } from '../cluster/founding.js';
import { clusterIdOf } from '../cluster/identity.js';
import type { BackupOptions, MemberOptions } from '../config/member-options.js';
import type { Host } from '../host/host.js';
import { blockingBrotli } from '../host/node/backup/brotli.js';
import { nodeCipher as cipher } from '../host/node/backup/node-backups.js';
import type { Compressor } from '../host/object-store.js';
import { type Archive, readHistories } from '../restore/archive-reader.js';
import type { Workspace } from '../restore/base-check.js';
import type { Range } from '../restore/history.js';
import { recordOrigin } from '../restore/origin.js';
import { releaseTimeline } from '../restore/release.js';
import { rebuild } from '../restore/replay.js';
import { type Goal, selectRange } from '../restore/selection.js';
import {
  type RestorationPorts,
  restoreSnapshot,
} from '../server/snapshots/snapshot-restoration.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import { ClientCluster, type ClusterMember } from './client-cluster.js';
import { clusterOptions } from './cluster-profile.js';
import { violation } from './violation.js';
import { SimBucket } from './world/sim-bucket.js';
import { SimDrive } from './world/sim-drive.js';

const DEFAULTS: BackupOptions = {
  url: 'sim://',
  keyFile: '',
  isCompressed: false,
  snapshotIntervalMs: 3_600_000,
  retentionMs: 0,
  bufferBytes: 262_144,
};
const COMPRESSION_MS_MAX = 20;
const DATABASE_PATH = '/restored.db';

export interface Restored {
  readonly revision: number;
  readonly kvs: readonly KeyValue[];
  readonly timelineId: string;
}

export interface Restoration {
  readonly range: Range;
  readonly goal: Goal;
  readonly bumpRevision: number;
  /** The initial members, from which the IDs follow. */
  readonly names: readonly string[];
  /** False for `snapshot restore`, which knows no archive. */
  readonly recordsOrigin: boolean;
}

export class BackupCluster extends ClientCluster {
  readonly bucket = new SimBucket(this.world);
  private readonly restorer = this.newHost('restorer');
  private restorations = 0;
  /** The default for the members' options. */
  isCompressed = DEFAULTS.isCompressed;
  /** A simulated key is its file's name. */
  restoreKeys: readonly string[] = [];

  /** By host name: how far the wall clock is off, and a key that replaces the configured one. */
  readonly clockErrorsMs = new Map<string, number>();
  readonly keyOverrides = new Map<string, string>();

  override extendHost = (host: Host, name: string): Host => ({
    ...host,
    clock: {
      monotonicUs: () => host.clock.monotonicUs(),
      wallUs: () => host.clock.wallUs() + 1000 * (this.clockErrorsMs.get(name) ?? 0),
    },
    // A host repeats its random numbers when a cluster is created again.
    crypto: Object.assign(Object.create(host.crypto), {
      secureRandom: (bytes: Uint8Array) => this.restorer.crypto.secureRandom(bytes),
    }),
    backups: {
      cipher,
      compressor: this.compressorOf(host),
      openStore: () => this.bucket.connect(host, name),
      readKeys: (path) => [utf8(this.keyOverrides.get(name) ?? path)],
    },
  });

  compressorOf({ timers, random }: Host): Compressor {
    return blockingBrotli((run) => timers.after(1 + random.below(COMPRESSION_MS_MAX), run));
  }

  /** The correct time. */
  get wallMs(): number {
    return Math.floor(this.restorer.clock.wallUs() / 1000);
  }

  /** Applies to the members that are added from now on. */
  backUp(options: Partial<BackupOptions> = {}): void {
    this.memberOptions = { ...this.memberOptions, backup: this.backupOptions(options) };
    if (options.keyFile) this.restoreKeys = [options.keyFile, ...this.restoreKeys];
  }

  get archive(): Archive {
    return {
      url: DEFAULTS.url,
      store: this.bucket.connect(this.restorer, 'restorer'),
      crypto: this.restorer.crypto,
      cipher,
      compressor: this.compressorOf(this.restorer),
      keys: this.restoreKeys.map(utf8),
      progress: () => undefined,
      warn: (message) => this.trace(message),
    };
  }

  get workspace(): Workspace {
    return { host: this.restorer, path: '/verified.db' };
  }

  async ranges(): Promise<Range[]> {
    return (await readHistories(this.archive)).flatMap(({ ranges }) => ranges);
  }

  async restore(goal: Goal, from?: Range): Promise<Restored> {
    const { archive, restorer: host } = this;
    const range = from ?? selectRange(await readHistories(archive), goal);
    host.disk.removeTreeNow(DATABASE_PATH);
    const { database } = await rebuild({ host, archive, range, goal }, DATABASE_PATH);
    const kvs = await database.range('\0', '\0');
    await database.close();
    return { revision: database.revision, kvs, timelineId: range.timeline.id };
  }

  /** What `etcdutl backup restore` does, for each member. */
  async restoreDrives(restoration: Restoration): Promise<SimDrive[]> {
    const { range, goal, bumpRevision, names, recordsOrigin } = restoration;
    const { archive } = this;
    const histories = await readHistories(archive);
    const sha1 = (bytes: Uint8Array): Uint8Array => archive.crypto.sha1(bytes);
    const { initialCluster, initialClusterToken: token, dataDir } = clusterOptions(names);
    const members = foundingMembers(sha1, { initialCluster, token });
    const clusterId = clusterIdOf(
      sha1,
      members.map(({ id }) => id),
    );
    const drives: SimDrive[] = [];
    for (const name of names) {
      const drive = new SimDrive();
      const host = this.newHost(`restorer ${this.restorations++}`, drive);
      const localId = members.find((member) => member.name === name)?.id ?? 0n;
      const build = async (memberDir: string): Promise<undefined> => {
        const { database } = await rebuild({ host, archive, range, goal }, `${memberDir}/snap/db`);
        await database.close();
        if (recordsOrigin) recordOrigin(host.disk, memberDir, histories, range);
      };
      const ports: RestorationPorts = {
        host,
        log: silentLogger,
        copied: () => undefined,
        build: (memberDir, done) => this.spawn(() => build(memberDir).then(done)),
      };
      const options = {
        ...{ snapshotPath: archive.url, dataDir, walDir: `${dataDir}/member/wal` },
        ...{ walInMember: 'wal', skipHashCheck: false, bumpRevision, walSegmentBytes: 131_072 },
        founding: { localId, clusterId, members, isJoining: false },
      };
      const failure = await new Promise((done) => restoreSnapshot(ports, options, done));
      if (failure !== undefined) violation(`the restore failed: ${failure}`);
      drive.kill(this.world.streams.disk);
      drives.push(drive);
    }
    return drives;
  }

  async release(wanted: string): Promise<void> {
    const { archive, wallMs: nowMs } = this;
    await releaseTimeline(archive, await readHistories(archive), { wanted, nowMs });
  }

  async crashFor({ running, drive }: ClusterMember, durationMs: number): Promise<void> {
    running.crash();
    await this.sleep(durationMs);
    drive.crash(this.world.streams.process);
    running.start();
  }

  async restartAll(changes: Partial<MemberOptions>): Promise<void> {
    for (const { running } of this.members) running.reconfigure(changes);
    await Promise.all(this.members.map((member) => this.crashFor(member, 300)));
    await this.until(() => this.members.every(({ running }) => running.isServing));
  }

  /** The options with which members back up. */
  backupOptions(options: Partial<BackupOptions>): BackupOptions {
    return { ...DEFAULTS, isCompressed: this.isCompressed, ...options };
  }

  override run(script: () => Promise<void>): Promise<void> {
    // A restore has long promise chains, and no client events to continue them.
    this.spawn(async () => {
      for (;;) await this.sleep(100);
    });
    return super.run(script, 3_600_000);
  }
}
