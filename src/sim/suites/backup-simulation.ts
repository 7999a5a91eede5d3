// One seed of continuous backup on three members under load, with leader and target faults. At the
// end all members are destroyed. It checks that:
// - restores at random revisions equal the state that the members published;
// - the latest state has every write that was acknowledged 2 s before the end;
// - no object is overwritten, missing or damaged, also after retention;
// - there is no gap unless the buffer can overflow or members catch up by snapshot.

import { latin1 } from '../../base/bytes.js';
import { type Client, del, EtcdError, put } from '../../client/client.js';
import { readHistories } from '../../restore/archive-reader.js';
import type { Range } from '../../restore/history.js';
import { verifyHistory } from '../../restore/verify.js';
import { encodeKeyValue } from '../../wire/gen/mvccpb.js';
import { BackupCluster } from '../backup-cluster.js';
import { MEMBER_FAULTS } from '../client-cluster.js';
import type { SessionSimulationOptions } from './session-simulation.js';
import type { SimulationResult } from '../simulation.js';
import { Violation, violation } from '../violation.js';
import { BUCKET_FAULTS } from '../world/sim-bucket.js';

const FAULTS = 4;
const RESTORES = 50;
const LOSS_MS_MAX = 2000;
const RECOVERY_MS = 20_000;

export function simulateBackup(options: SessionSimulationOptions): Promise<SimulationResult> {
  return new BackupSimulation(options).run();
}

class BackupSimulation {
  private readonly cluster: BackupCluster;
  /** The stored record of each key, by revision. */
  private readonly states = new Map([[1, new Map<string, string>()]]);
  private acknowledged = 0;
  private operations = 0;
  private isStopping = false;

  constructor({ seed, print }: SessionSimulationOptions) {
    this.cluster = new BackupCluster(seed, print);
    this.cluster.isCompressed = seed % 2 === 1;
    this.cluster.onPublished = ({ revision, changes }) => {
      if (this.states.has(revision)) return;
      const state = new Map(this.states.get(revision - 1));
      for (const { key, tombstone, bytes } of changes) {
        if (tombstone) state.delete(key);
        else state.set(key, latin1(bytes));
      }
      this.states.set(revision, state);
    };
  }

  async run(): Promise<SimulationResult> {
    const result = await this.cluster.simulate(() => this.script());
    return { ...result, seam: 'backup', operations: this.operations, faults: FAULTS, watched: 0 };
  }

  private below(end: number): number {
    return this.cluster.world.streams.config.below(end);
  }

  private async script(): Promise<void> {
    const { cluster } = this;
    const mayHaveGaps = this.below(2) === 0;
    if (mayHaveGaps) cluster.memberOptions = { snapshotCount: 30, snapshotCatchupEntries: 10 };
    cluster.backUp({
      keyFile: this.below(2) === 0 ? 'key' : '',
      snapshotIntervalMs: 3000 + this.below(20_000),
      retentionMs: this.below(3) === 0 ? 25_000 : 0,
      ...(mayHaveGaps && { bufferBytes: 8192 }),
    });
    cluster.onLog = (message, { error }) => {
      if (/^(rejected a|an earlier) base snapshot/.test(message))
        cluster.fail(new Violation(`a sound base snapshot is taken for damaged: ${error}`));
    };
    await cluster.start(3);
    await cluster.sleep(1000);
    const clients = ['a', 'b'].map((name) => cluster.newClient(name));
    for (const client of clients) cluster.spawn(() => this.load(client));
    for (let i = 0; i < FAULTS; i++) await Promise.all([this.failLeader(), this.failTarget()]);
    await cluster.sleep(RECOVERY_MS + this.below(5000));
    const { acknowledged } = this;
    await cluster.sleep(LOSS_MS_MAX);
    this.isStopping = true;
    for (const client of clients) client.close();
    for (const { running } of cluster.members) running.crash();
    await cluster.sleep(100);
    const { revision } = await cluster.restore({}).catch(async (error: Error) => {
      // After a gap, two timelines can overlap. The operator must then name the one that goes further.
      if (!mayHaveGaps || !error.message.includes('written at the same time')) throw error;
      const ranges = await cluster.ranges();
      return cluster.restore({}, ranges.sort((a, b) => b.last.revision - a.last.revision)[0]);
    });
    if (revision < acknowledged)
      violation(`the backup ends at revision ${revision}, before ${acknowledged}`);
    await this.checkArchive(mayHaveGaps);
  }

  private async load(client: Client): Promise<void> {
    while (!this.isStopping) {
      const key = `k${this.below(30)}`;
      const value = `v${this.operations++}`;
      const steps = [
        () => client.kv.put(key, value),
        () => client.kv.put(key, value, { ttlSeconds: 2 }),
        () => client.kv.delete({ prefix: key }),
        // biome-ignore lint/suspicious/noThenProperty: the name of a transaction's branch
        () => client.kv.txn({ then: [put(`${key}/t`, value), del(key)] }),
      ];
      try {
        const { revision } = await steps[this.below(steps.length)]();
        this.acknowledged = Math.max(this.acknowledged, revision);
        if (this.below(30) === 0) await client.kv.compact(revision);
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
      }
      await this.cluster.sleep(this.below(500));
    }
  }

  private async failLeader(): Promise<void> {
    const { cluster } = this;
    await cluster.sleep(this.below(4000));
    const member = cluster.members.find(({ view }) => view?.isLeader()) ?? cluster.members[0];
    const durationMs = 500 + this.below(6000);
    const fault = MEMBER_FAULTS.at(this.below(2 * MEMBER_FAULTS.length));
    if (fault === undefined) return cluster.crashFor(member, durationMs);
    cluster.inject(member, fault, durationMs);
    await cluster.sleep(durationMs);
  }

  private async failTarget(): Promise<void> {
    const { cluster } = this;
    const fault = BUCKET_FAULTS.at(this.below(BUCKET_FAULTS.length + 1));
    const spared = cluster.members.at(this.below(6))?.name;
    await cluster.sleep(this.below(3000));
    cluster.trace(`fault: the bucket is ${fault}`);
    cluster.bucket.faultOf = (name) => (name === spared ? undefined : fault);
    await cluster.sleep(this.below(12_000));
    cluster.bucket.faultOf = () => undefined;
  }

  private async checkArchive(mayHaveGaps: boolean): Promise<void> {
    const { archive } = this.cluster;
    const histories = await readHistories(archive);
    const ranges = histories.flatMap((history) => history.ranges);
    if (!mayHaveGaps && (ranges.length > 1 || ranges[0].timeline.number > 1))
      violation('the backup has a gap');
    for (const history of histories.filter((each) => each.ranges.length > 0)) {
      for (const problem of await verifyHistory(archive, history, this.cluster.workspace))
        violation(problem);
    }
    for (let i = 0; i < RESTORES; i++) await this.checkRestore(ranges[this.below(ranges.length)]);
  }

  private async checkRestore(range: Range): Promise<void> {
    const wanted =
      range.first.revision + this.below(range.last.revision - range.first.revision + 1);
    const { revision, kvs } = await this.cluster.restore({ revision: wanted }, range);
    const state = this.states.get(wanted);
    const isEqual =
      kvs.length === state?.size &&
      kvs.every((kv) => state.get(kv.key) === latin1(encodeKeyValue(kv)));
    if (revision !== wanted || !isEqual)
      violation(`the restore of revision ${wanted} differs from the recorded state`);
  }
}
