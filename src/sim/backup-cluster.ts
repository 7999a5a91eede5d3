// A simulated cluster that backs up to a simulated bucket, with a machine that restores from it.

import { utf8 } from '../base/bytes.js';
import type { BackupOptions } from '../config/member-options.js';
import type { Host } from '../host/host.js';
import { nodeCipher as cipher } from '../host/node/backup/node-backups.js';
import { type Archive, readHistories } from '../restore/archive-reader.js';
import type { Range } from '../restore/history.js';
import { rebuild } from '../restore/replay.js';
import { type Goal, selectRange } from '../restore/selection.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import { ClientCluster, type ClusterMember } from './client-cluster.js';
import { SimBucket } from './world/sim-bucket.js';

const DEFAULTS: BackupOptions = {
  url: 'sim://',
  keyFile: '',
  snapshotIntervalMs: 3_600_000,
  retentionMs: 0,
  bufferBytes: 262_144,
};
const DATABASE_PATH = '/restored.db';

export class BackupCluster extends ClientCluster {
  readonly bucket = new SimBucket(this.world);
  private readonly restorer = this.newHost('restorer');
  /** A simulated key is its file's name. */
  restoreKeys: readonly string[] = [];

  override extendHost = (host: Host, name: string): Host => ({
    ...host,
    backups: {
      cipher,
      openStore: () => this.bucket.connect(host, name),
      readKeys: (path) => [utf8(path)],
    },
  });

  /** Applies to the members that are added from now on. */
  backUp(options: Partial<BackupOptions> = {}): void {
    this.memberOptions = { ...this.memberOptions, backup: { ...DEFAULTS, ...options } };
    if (options.keyFile) this.restoreKeys = [options.keyFile, ...this.restoreKeys];
  }

  get archive(): Archive {
    return {
      url: DEFAULTS.url,
      store: this.bucket.connect(this.restorer, 'restorer'),
      crypto: this.restorer.crypto,
      cipher,
      keys: this.restoreKeys.map(utf8),
      progress: () => undefined,
      warn: (message) => this.trace(message),
    };
  }

  async ranges(): Promise<Range[]> {
    return (await readHistories(this.archive)).flatMap(({ ranges }) => ranges);
  }

  async restore(
    goal: Goal,
    from?: Range,
  ): Promise<{ readonly revision: number; readonly kvs: readonly KeyValue[] }> {
    const { archive, restorer: host } = this;
    const range = from ?? selectRange(await readHistories(archive), goal);
    host.disk.removeTreeNow(DATABASE_PATH);
    const { database } = await rebuild({ host, archive, range, goal }, DATABASE_PATH);
    const kvs = await database.range('\0', '\0');
    await database.close();
    return { revision: database.revision, kvs };
  }

  async crashFor({ running, drive }: ClusterMember, durationMs: number): Promise<void> {
    running.crash();
    await this.sleep(durationMs);
    drive.crash(this.world.streams.process);
    running.start();
  }

  override run(script: () => Promise<void>): Promise<void> {
    // A restore has long promise chains, and no client events to continue them.
    this.spawn(async () => {
      for (;;) await this.sleep(100);
    });
    return super.run(script, 600_000);
  }
}
