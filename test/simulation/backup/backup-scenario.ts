// A simulated cluster with continuous backup, and the steps that its scenario tests share.

import { test } from 'node:test';
import { fromUtf8 } from '../../../src/base/bytes.js';
import type { BackupOptions } from '../../../src/config/member-options.js';
import { readHistories } from '../../../src/restore/archive-reader.js';
import type { Range } from '../../../src/restore/history.js';
import type { Goal } from '../../../src/restore/selection.js';
import { verifyHistory } from '../../../src/restore/verify.js';
import { BackupCluster } from '../../../src/sim/backup-cluster.js';
import type { ClusterMember } from '../../../src/sim/client-cluster.js';
import type { SimDrive } from '../../../src/sim/world/sim-drive.js';

class Scenario extends BackupCluster {
  private clients = 0;

  async begin(voters: number, options: Partial<BackupOptions> = {}, drives: SimDrive[] = []) {
    this.backUp(options);
    await this.start(voters, drives);
    await this.sleep(1000);
  }

  /** Overwrites one key, and returns the last revision. */
  async write(value: string, count = 1, pauseMs = 1500): Promise<number> {
    const client = this.newClient(`client${this.clients++}`, { endpoints: this.leader().endpoint });
    let revision = 0;
    for (let i = 0; i < count; i++) {
      ({ revision } = await client.kv.put('k', value, { timeoutMs: 1000 }));
      await this.sleep(pauseMs);
    }
    client.close();
    return revision;
  }

  async valueAt(goal: Goal, range?: Range): Promise<string> {
    return fromUtf8((await this.restore(goal, range)).kvs[0].value);
  }

  async spans(): Promise<string[]> {
    return (await this.ranges()).map(
      ({ timeline, first, last }) => `${timeline.number}: ${first.revision}-${last.revision}`,
    );
  }

  async problems(): Promise<string> {
    const [history] = await readHistories(this.archive);
    return (await verifyHistory(this.archive, history, this.workspace)).join('\n');
  }

  removeOnlyMember(): SimDrive {
    const [{ running, drive }] = this.members.splice(0);
    running.crash();
    drive.kill(this.world.streams.disk);
    return drive;
  }

  uploaders(): string[] {
    return this.members.filter((member) => metric(member, 'active') === 1).map(({ name }) => name);
  }
}

export function metric({ view }: ClusterMember, name: string): number {
  return Number(
    new RegExp(`^etcd_backup_${name} (.*)`, 'm').exec(view?.metricsPage?.() ?? '')?.[1],
  );
}

type Script = (cluster: Scenario) => Promise<void>;

/** Runs with both forms of the archive. */
export function scenario(name: string, script: Script): void {
  scenarioIn('uncompressed', name, script);
  scenarioIn('compressed', name, script);
}

export function scenarioIn(
  form: 'compressed' | 'uncompressed',
  name: string,
  script: Script,
): void {
  test(`${name} (${form})`, () => {
    const cluster = new Scenario(1);
    cluster.isCompressed = form === 'compressed';
    return cluster.run(() => script(cluster));
  });
}
