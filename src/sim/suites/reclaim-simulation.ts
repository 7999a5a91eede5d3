// One seed of --auto-reclaim: live data at half the quota is rewritten many times, steadily and in
// bursts, while one member comes and goes and a client compacts too. A learner with a lower quota, or a
// member with a higher one and without the flag, may be present. No write may fail. Only the leader may
// discard history, when its own quota is full, and only a little. All must come to rest when the writes end.

import type { LogFields } from '../../base/log.js';
import type { Client } from '../../client/client.js';
import type { Prng } from '../../host/prng.js';
import { HISTORY_FLOOR_MS } from '../../server/reclaim/space-plan.js';
import { ClientCluster, type ClusterMember } from '../client-cluster.js';
import type { SimulationResult } from '../simulation.js';
import { demand } from '../violation.js';

const QUOTA_BYTES = 1_000_000;
const QUOTAS_WRITTEN = 6;
/** Each such value takes a page, as in Go etcd. The keys then fill the quota, and no history fits. */
const PAGE_FILLING_BYTES = 2100;
const VALUE_SIZES = [700, 1900, PAGE_FILLING_BYTES, 9000, 20_000];
/** With the key and the metadata. */
const RECORD_BYTES = 60;
/** What a database at rest may take, and what a compaction may free beyond the excess, in shares of the quota. */
const REST_SHARE = 1.35;
const DISCARDED_SHARE = 0.15;
const REST_MS = 30_000;
const RUN_MS_MAX = 3_600_000;

export async function simulateReclaim(options: {
  readonly seed: number;
  readonly print?: (line: string) => void;
}): Promise<SimulationResult> {
  const cluster = new ClientCluster(options.seed, options.print);
  const run = new ReclaimRun(cluster);
  const result = await cluster.simulate(() => run.script(), RUN_MS_MAX);
  return { ...result, seam: 'reclaim', operations: run.writes, faults: run.faults, watched: 0 };
}

class ReclaimRun {
  writes = 0;
  faults = 0;
  private readonly cluster: ClientCluster;
  private readonly prng: Prng;
  private readonly valueBytes: number;
  private readonly keysCount: number;
  private readonly createdMs = new Map<number, number>();
  private readonly defragmentations = new Map<string, number>();
  private lastActionMs = 0;
  private compactedRevision = 0;
  /** The members whose quota or flag differs. */
  private readonly odd = new Set<string>();

  constructor(cluster: ClientCluster) {
    this.cluster = cluster;
    this.prng = cluster.world.streams.process;
    this.valueBytes = VALUE_SIZES[this.prng.below(VALUE_SIZES.length)];
    this.keysCount = Math.floor(QUOTA_BYTES / 2 / (this.valueBytes + RECORD_BYTES));
    cluster.diskLatencyUsMax = 20_000;
    cluster.memberOptions = {
      autoReclaim: true,
      quotaBackendBytes: QUOTA_BYTES,
      walSegmentBytes: 1_048_576,
      ...(this.prng.chance(1, 2) && { snapshotCount: 200, snapshotCatchupEntries: 100 }),
    };
    cluster.onPublished = ({ revision }) => {
      if (!this.createdMs.has(revision)) this.createdMs.set(revision, cluster.nowMs);
    };
    cluster.onLog = (message, fields, member) => this.check(message, fields, member);
  }

  async script(): Promise<void> {
    const { cluster, prng } = this;
    await cluster.start(3);
    const [restless, ...others] = cluster.members;
    const endpoints = others.map(({ endpoint }) => endpoint);
    const client = cluster.newClient('client', { endpoints, timeoutMs: 10_000 });
    const hasCompactor = prng.chance(1, 3);
    await this.addOddMembers(client, restless);
    while (this.writes < 2 * QUOTAS_WRITTEN * this.keysCount) {
      const { currentRevision } = others[0].view ?? { currentRevision: () => 1 };
      const revision = currentRevision();
      if (prng.chance(1, 3)) await this.toggle(restless);
      await this.write(client);
      // As with kube-apiserver's compactor, the revision may be gone already.
      if (!hasCompactor) continue;
      await client.kv.compact(revision).catch(() => undefined);
      this.compactedRevision = Math.max(this.compactedRevision, revision);
    }
    if (!restless.running.isRunning) await this.toggle(restless);
    await cluster.until(() => cluster.nowMs > this.lastActionMs + REST_MS);
    for (const { name, view } of cluster.members) {
      const sizeBytes = view?.backend().sizeBytes() ?? Infinity;
      const isSmall = this.odd.has(name) || sizeBytes < REST_SHARE * QUOTA_BYTES;
      demand(isSmall, `${name} rests with a file of ${sizeBytes} bytes`);
      demand(
        view?.currentRevision() === this.writes + 1,
        `${name} has not applied each write once`,
      );
    }
    if (!hasCompactor && this.valueBytes !== PAGE_FILLING_BYTES)
      await client.rpc.kv.range({ key: 'k', revision: this.writes });
    await this.deleteAll(client);
  }

  private async addOddMembers(client: Client, voter: ClusterMember): Promise<void> {
    const { cluster, prng } = this;
    if (prng.chance(1, 2) && this.valueBytes !== PAGE_FILLING_BYTES) {
      cluster.memberOptions = { ...cluster.memberOptions, quotaBackendBytes: 0.8 * QUOTA_BYTES };
      await cluster.addLearner(client);
      this.odd.add(cluster.members[cluster.members.length - 1].name);
    }
    if (prng.chance(1, 2)) return;
    this.odd.add(voter.name);
    await this.toggle(voter);
    voter.running.reconfigure({ autoReclaim: false, quotaBackendBytes: 100 * QUOTA_BYTES });
    await this.toggle(voter);
  }

  /** A delete needs no space, so it costs no history. */
  private async deleteAll(client: Client): Promise<void> {
    const { cluster } = this;
    const deletedMs = cluster.nowMs;
    await client.rpc.kv.deleteRange({ key: 'k', rangeEnd: 'l' });
    await cluster.until(() => cluster.nowMs > deletedMs + 5 * HISTORY_FLOOR_MS);
    await client.rpc.kv.range({ key: 'k', revision: this.writes + 1 });
  }

  private async toggle({ running }: ClusterMember): Promise<void> {
    this.faults++;
    const wasRunning = running.isRunning;
    if (wasRunning) running.stop();
    else running.start();
    await this.cluster.until(() => (wasRunning ? !running.isRunning : running.isServing));
  }

  /** Writes up to the whole quota, from one writer or from very many at once. */
  private async write({ kv }: Client): Promise<void> {
    const { cluster, prng, keysCount, valueBytes } = this;
    const end = this.writes + prng.between(1, 2 * keysCount);
    const writers = [1, 8, 500][prng.below(3)];
    const pauseMs = prng.below(2) * Math.ceil(valueBytes / 200);
    const writer = async (): Promise<void> => {
      while (this.writes < end) {
        const key = this.writes < keysCount ? this.writes : prng.below(keysCount);
        this.writes++;
        await kv.put(`k${key}`, new Uint8Array(valueBytes));
        await cluster.sleep(pauseMs);
      }
    };
    await Promise.all(Array.from({ length: writers }, writer));
    this.lastActionMs = cluster.nowMs;
  }

  /** `usedSize` is as the log rounds it. Records take less than their pages, so the bound is safe. */
  private checkAmount(name: string, revision: number, usedSize: string): void {
    demand(usedSize.endsWith(' MB'), `${name} compacted with ${usedSize} in use`);
    const excessBytes = Number.parseFloat(usedSize) * 1e6 - QUOTA_BYTES;
    // The first write of each key leaves no history.
    const count = revision - Math.max(this.compactedRevision, this.keysCount + 1);
    const isSparing = count * this.valueBytes <= excessBytes + DISCARDED_SHARE * QUOTA_BYTES;
    demand(isSparing, `${name} discarded ${count} revisions with ${usedSize} in use`);
    this.compactedRevision = Math.max(this.compactedRevision, revision);
  }

  private check(message: string, fields: LogFields, { name, view }: ClusterMember): void {
    const { nowMs } = this.cluster;
    demand(!message.includes('raising alarm'), `${name} raised NOSPACE`);
    if (message === '--auto-reclaim compacted the oldest history') {
      const ageMs = nowMs - (this.createdMs.get(Number(fields.revision)) ?? nowMs);
      demand(ageMs >= HISTORY_FLOOR_MS, `${name} compacted history that was ${ageMs} ms old`);
      demand(view?.isLeader() === true, `${name} compacted, and is not the leader`);
      this.checkAmount(name, Number(fields.revision), String(fields['used-size']));
      this.lastActionMs = nowMs;
    } else if (message === 'starting automatic defragmentation') {
      const count = (this.defragmentations.get(name) ?? 0) + 1;
      this.defragmentations.set(name, count);
      const quotasWritten = this.writes / this.keysCount / 2;
      demand(
        count <= 2 + 3 * quotasWritten + this.faults / 2,
        `${name} defragmented ${count} times`,
      );
      this.lastActionMs = nowMs;
    }
  }
}
