// One seed of `migrate` under an operator's faults. It checks that:
//
// - after compactions, elections, restarts and a restored destination, migrate converges by itself;
// - after another client deletes copies, migrate restores them, and reports no lag of 0 before that;
// - after another client writes to a copy, even while the source changes that key, migrate keeps
//   that value and stops until --resync;
// - a copy has a lease if its original has one, and that of --once expires with its original;
// - leased copies live while migrate follows, expire without it or the source, and then come back;
// - after the source loses history, migrate keeps every value that only the destination still has,
//   a refusal writes nothing, and --resync with the reported number of deletions converges.
//
// All keys are replaced only when the lease at the source is current, and a bump that passes the lost
// revisions is larger than the number of later elections. docs/internals/MIGRATION.md describes the limits.

import { fromUtf8 } from '../../base/bytes.js';
import { del, put } from '../../client/client.js';
import { prefixRange } from '../../client/calls/keys.js';
import type { Prng } from '../../host/prng.js';
import { STATE_PREFIX, Superseded } from '../../transfer/checkpoint.js';
import type { MirrorOptions } from '../../transfer/mirror.js';
import { Refusal } from '../../transfer/refusal.js';
import { hasReason } from '../../client/calls/etcd-error.js';
import type { Remote } from '../../transfer/remote.js';
import { type MigrateFlags, type MigrateProcess, MigrationCluster } from '../migration-cluster.js';
import type { SimulationResult } from '../simulation.js';
import { violation } from '../violation.js';

export interface MigrationSimulationOptions {
  readonly seed: number;
  readonly print?: (line: string) => void;
}

const ROUNDS = 3;
/** Another client's key at the destination. */
const EXTRA_KEY = 'b/extra';
const CHURN_KEYS = 6;
const CONVERGENCE_MS = 30_000;
/** Longer than a seed runs. */
const LONG_TTL_SECONDS = 3600;
/** How long a copy may outlive its TTL: the margin, and the destination's check for expired leases. */
const EXPIRY_DELAY_MS = 5000;

export async function simulateMigration({
  seed,
  print,
}: MigrationSimulationOptions): Promise<SimulationResult> {
  const cluster = new MigrationCluster(seed, print);
  let simulation: MigrationSimulation | undefined;
  const result = await cluster.simulate(async () => {
    const voters = cluster.world.streams.config.chance(1, 4) ? 3 : 1;
    cluster.leasesAtSource = cluster.world.streams.config.chance(2, 3);
    simulation = new MigrationSimulation(cluster, await cluster.startBoth(voters));
    await simulation.script();
  });
  return {
    ...result,
    seam: 'migration',
    operations: simulation?.writes ?? 0,
    faults: simulation?.faults ?? 0,
    watched: 0,
  };
}

class MigrationSimulation {
  writes = 0;
  faults = 0;
  private readonly cluster: MigrationCluster;
  private readonly prng: Prng;
  private readonly source: Remote;
  private readonly destination: Remote;
  private running: MigrateProcess | undefined;

  constructor(cluster: MigrationCluster, { source, destination }: MirrorOptions) {
    this.cluster = cluster;
    this.prng = cluster.world.streams.process;
    this.source = source;
    this.destination = destination;
  }

  async script(): Promise<void> {
    const { cluster, prng } = this;
    await this.write(this.prng.between(6, 12));
    await this.converge();
    for (let round = 1; round <= ROUNDS; round++) {
      const mayForce = round === ROUNDS && cluster.membersOf('source').length > 1;
      if (mayForce && prng.chance(2, 3)) await this.forceStaleMember();
      else if (prng.chance(1, 2)) await this.restoreSource();
      else if (prng.chance(1, 4)) await this.restoreDestination();
      else await this.ordinaryFaults(prng.between(3, 8));
      await this.converge();
      if (prng.chance(1, 2)) await this.damageCopy();
      if (prng.chance(1, 3)) await this.failOver();
      if (prng.chance(1, 4)) await this.holdLock();
      if (cluster.leasesAtSource && prng.chance(1, 3)) await this.replaceAllKeys();
    }
    this.stop();
    await this.copyLeasedKey();
  }

  private async copyLeasedKey(): Promise<void> {
    const { cluster, prng, source, destination } = this;
    const ttlSeconds = prng.between(3, 6);
    await source.retry((limit) => source.client.kv.put('a/leased', '', { ...limit, ttlSeconds }));
    const once = await this.exitOf({ once: true });
    if (once !== undefined) violation(`migrate --once failed after convergence: ${once}`);
    await cluster.sleep((ttlSeconds + 1) * 1000);
    await this.waitFor('has made a leased key permanent', async () => {
      return (await destination.range({ key: 'b/leased' })).count === 0;
    });
  }

  private async holdLock(): Promise<void> {
    const { cluster, prng, source, destination } = this;
    const ttl = prng.between(4, 8);
    const { id } = await source.retry((limit) => source.client.grantLease(ttl, limit));
    let isHeld = true;
    cluster.spawn(async () => {
      for (; isHeld; await cluster.sleep(500))
        await source.retry(async () => {
          for await (const _ of source.client.keepAliveResponses(id)) break;
        });
    });
    await source.retry((limit) => source.client.kv.put('a/lock', '', { ...limit, lease: id }));
    await this.converge();
    const copied = async (): Promise<number | undefined> =>
      (await destination.range({ key: 'b/lock' })).kvs[0]?.createRevision;
    const [first, outageMs] = [await copied(), ttl * 1000 + EXPIRY_DELAY_MS];
    await source.retry((limit) => source.client.kv.put('a/token', '', { ...limit, ttlSeconds: 2 }));
    await cluster.sleep(outageMs);
    if ((await copied()) !== first) violation('migrate let the copy of a held lock expire');
    this.faults++;
    if (prng.chance(1, 2)) this.stop();
    else for (const it of cluster.membersOf('source')) cluster.inject(it, 'frozen', outageMs);
    await cluster.sleep(outageMs);
    if ((await copied()) !== undefined) violation('migrate kept a lock without its source');
    await this.write(prng.between(1, 4));
    if (prng.chance(1, 2)) await this.compact();
    await this.converge();
    isHeld = false;
    await this.waitFor('has kept a released lock', async () => (await copied()) === undefined);
    await this.converge();
  }

  private async ordinaryFaults(count: number): Promise<void> {
    const { cluster, prng } = this;
    const members = cluster.membersOf('source');
    const faults = [
      () => this.stop(),
      () => this.stop(),
      () => this.restart(),
      () => this.compact(),
      () => this.compact(),
      () => cluster.elect(),
      () =>
        cluster.inject(
          members[prng.below(members.length)],
          prng.chance(1, 2) ? 'cut off' : 'frozen',
          prng.between(100, 2500),
        ),
    ];
    for (let i = 0; i < count; i++, this.faults++) {
      await this.write(prng.between(1, 4));
      await faults[prng.below(faults.length)]();
      await cluster.sleep(prng.below(30));
      this.expectRunning();
    }
  }

  private async damageCopy(): Promise<void> {
    const { cluster, prng, destination } = this;
    if (prng.chance(1, 2)) this.stop();
    for (let i = prng.between(1, 3); i > 0; i--, this.faults++) {
      if (prng.chance(1, 2)) await this.write(prng.between(1, 4));
      const keys = (await this.entries(destination, 'b/')).map(
        (entry) => `b/${entry.split('=')[0]}`,
      );
      const lasting = keys.filter((key) => key.startsWith('b/v'));
      const key = lasting[prng.below(lasting.length + 1)] ?? EXTRA_KEY;
      const choices = [del({ prefix: 'b/' }), del(key), put(EXTRA_KEY, ''), put('other', '')];
      const then = [choices[prng.below(choices.length)]];
      await destination.retry((limit) => destination.client.kv.txn({ then }, limit));
      if (prng.chance(1, 3)) await this.compact(destination);
      if (prng.chance(1, 4)) await this.compact();
      if (prng.chance(1, 4)) this.restart();
      await cluster.sleep(prng.below(60));
    }
    await this.converge();
  }

  private async failOver(): Promise<void> {
    const { cluster, prng, source, destination } = this;
    const key = `v${++this.writes}`;
    await source.retry((limit) => source.client.kv.put(`a/${key}`, key, limit));
    await this.converge();
    if (prng.chance(1, 2)) this.stop();
    else if (prng.chance(2, 3))
      await source.retry((limit) => source.client.kv.put(`a/${key}`, `${key} again`, limit));
    await destination.retry((limit) => destination.client.kv.put(`b/${key}`, 'newer', limit));
    this.faults++;
    if (prng.chance(1, 3)) await this.compact(destination);
    if (prng.chance(1, 3)) await this.compact();
    this.running ??= cluster.migrate({ once: prng.chance(1, 2) });
    const { running } = this;
    await this.waitFor('has not stopped after a failover', async () => running.exit !== undefined);
    if (!(await this.entries(destination, 'b/')).includes(`${key}=newer`))
      violation(`migrate reverted ${key}, which another client wrote`);
    await this.resolveRefusal(running.exit?.error);
    await this.converge();
  }

  /** Ordinary traffic that leaves no replicated key, with transactions that span the prefix. */
  private async replaceAllKeys(): Promise<void> {
    const { cluster, prng, source } = this;
    this.stop();
    for (let run = 0; run < 2; run++, this.faults++) {
      const value = `v${++this.writes}`;
      const steps = [[put(`a/${value}`, value), put(`log/${value}`, '')], [put('other', value)]];
      for (const then of run === 0 ? steps : [[del({ prefix: 'a/' })], ...steps])
        await source.retry((limit) => source.client.kv.txn({ then }, limit));
      if (prng.chance(1, 2)) await cluster.elect();
      await this.compact();
      const error = await this.exitOf({ once: true });
      if (error !== undefined) violation(`migrate needs an operator without cause: ${error}`);
    }
    await this.write(6);
    await this.converge();
  }

  private async restoreSource(): Promise<void> {
    const { cluster, prng, source } = this;
    const savedAt = await this.revisionOf(source);
    const snapshot = prng.chance(1, 5) ? undefined : await cluster.saveSnapshot(source);
    await this.write(prng.between(1, 12));
    if (prng.chance(1, 3)) await this.ordinaryFaults(2);
    await this.loseHistory(async () => {
      const small = Math.max(0, prng.below(Math.max(1, (await this.position()) - savedAt)) - 1);
      await cluster.restore(
        'source',
        snapshot,
        ([0, small, 300, 'derived'] as const)[prng.below(4)],
      );
    });
  }

  private async forceStaleMember(): Promise<void> {
    const { cluster, prng } = this;
    cluster.inject(cluster.membersOf('source')[0], 'cut off', 60_000);
    await cluster.sleep(3000);
    await this.write(prng.between(1, 8));
    await cluster.sleep(prng.below(3000));
    await this.loseHistory(() => cluster.forceNewCluster());
  }

  private async restoreDestination(): Promise<void> {
    const { cluster, prng } = this;
    const snapshot = await cluster.saveSnapshot(this.destination);
    await this.ordinaryFaults(2);
    if (prng.chance(1, 2)) this.stop();
    await cluster.restore('destination', snapshot, prng.chance(1, 2) ? 'derived' : 0);
    this.faults++;
    await this.write(1);
    await this.waitFor('has not noticed the restored destination', async () => {
      const error = this.running?.exit?.error;
      if (error instanceof Superseded) this.stop();
      this.expectRunning();
      return this.running === undefined || (await this.isConverged());
    });
  }

  private async loseHistory(disaster: () => Promise<void>): Promise<void> {
    const { cluster, prng, source, destination } = this;
    const since = await this.revisionOf(destination);
    const last = await this.entries(source, 'a/');
    if (prng.chance(1, 2)) this.stop();
    await disaster();
    this.faults++;
    const kept = await this.entries(source, 'a/');
    if (prng.chance(2, 3)) await this.write(prng.between(1, 40));
    for (let i = prng.chance(1, 2) ? prng.below(6) : 0; i > 0; i--) {
      await this.write(1);
      await cluster.elect();
    }
    if (prng.chance(1, 2)) await this.compact();
    this.running ??= cluster.migrate({ once: prng.chance(1, 3) });
    const { running } = this;
    await this.waitFor(
      'neither stopped nor converged',
      async () => running.exit !== undefined || (await this.isConverged()),
    );
    await this.checkKept(
      last.filter((entry) => !kept.includes(entry)),
      since,
    );
    if (running.exit !== undefined && running.exit.error === undefined) this.stop();
    else if (running.exit !== undefined) await this.resolveRefusal(running.exit.error);
  }

  /** Each lost entry that reached the destination after revision `since` must still be there. */
  private async checkKept(lost: readonly string[], since: number): Promise<void> {
    const { destination } = this;
    const now = await this.revisionOf(destination);
    const present = await this.entries(destination, 'b/', now);
    for (let revision = since; revision < now; revision++) {
      const before = await this.entries(destination, 'b/', revision);
      const gone = before.find((entry) => lost.includes(entry) && !present.includes(entry));
      if (gone !== undefined) violation(`migrate destroyed ${gone}, which its source has lost`);
    }
  }

  private async resolveRefusal(error: unknown): Promise<void> {
    if (!(error instanceof Refusal)) violation(`migrate failed without choices: ${error}`);
    const before = await this.revisionOf(this.destination);
    const again = await this.exitOf({ once: true });
    if (again instanceof Refusal && (await this.revisionOf(this.destination)) !== before)
      violation('a refusal wrote to the destination');
    this.restart({ resyncs: true, deletesMax: again instanceof Refusal ? again.plan.deleted : 0 });
  }

  private async converge(): Promise<void> {
    this.running ??= this.cluster.migrate();
    await this.waitFor('has not converged', async () => {
      this.expectRunning();
      if ((await this.running?.migration.lag().catch(() => this.expectRunning())) !== 0)
        return false;
      if (!(await this.isEqual())) violation('migrate reports lag 0 over a wrong copy');
      return true;
    });
  }

  private async isConverged(): Promise<boolean> {
    return this.running?.migration.phase === 'following' && (await this.isEqual());
  }

  private async isEqual(): Promise<boolean> {
    const expected = await this.entries(this.source, 'a/');
    return expected.join() === (await this.entries(this.destination, 'b/')).join();
  }

  private async waitFor(failure: string, isDone: () => Promise<boolean>): Promise<void> {
    const endMs = this.cluster.nowMs + CONVERGENCE_MS;
    while (!(await isDone())) {
      if (this.cluster.nowMs > endMs) violation(`migrate ${failure}`);
      await this.cluster.sleep(200);
    }
  }

  private expectRunning(): void {
    const exit = this.running?.exit;
    if (exit !== undefined) violation(`migrate needs an operator without cause: ${exit.error}`);
  }

  private async exitOf(flags: MigrateFlags): Promise<unknown> {
    const running = this.cluster.migrate(flags);
    await this.waitFor('has not exited', async () => running.exit !== undefined);
    return running.exit?.error;
  }

  private stop(): void {
    this.running?.kill();
    this.running = undefined;
  }

  private restart(flags: MigrateFlags = {}): void {
    this.stop();
    this.running = this.cluster.migrate(flags);
  }

  /** The first write creates a key that stays. Every value is unique. */
  private async write(count: number): Promise<void> {
    const { prng, source } = this;
    for (let i = 0; i < count; i++) {
      const value = `v${++this.writes}`;
      const churn = `a/churn${prng.below(CHURN_KEYS)}`;
      const lease = prng.chance(1, 8)
        ? await source.retry((limit) => source.client.grantLease(LONG_TTL_SECONDS, limit))
        : undefined;
      const choices = [
        put(`a/${value}`, value, { lease }),
        put(churn, value, { lease }),
        del(churn),
        put('other', value),
      ];
      const then = [choices[i === 0 ? 0 : prng.below(choices.length)]];
      await source.retry((limit) => source.client.kv.txn({ then }, limit));
    }
  }

  private async compact(remote = this.source): Promise<void> {
    const revision = await this.revisionOf(remote);
    this.cluster.trace(`fault: the ${remote.name} compacts revision ${revision}`);
    await remote
      .retry((limit) => remote.client.rpc.kv.compact({ revision }, limit))
      .catch((error: unknown) => {
        if (!hasReason(error, 'compacted')) throw error;
      });
  }

  private async revisionOf(remote: Remote): Promise<number> {
    return (await remote.range({ key: 'a', countOnly: true })).header?.revision ?? 0;
  }

  /** The source revision that the destination has stored. */
  private async position(): Promise<number> {
    const [kv] = (await this.destination.range(prefixRange(STATE_PREFIX))).kvs;
    return JSON.parse(fromUtf8(kv.value)).revision;
  }

  private async entries(remote: Remote, prefix: string, revision = 0): Promise<string[]> {
    const { kvs } = await remote.range({ ...prefixRange(prefix), revision });
    return kvs
      .filter(({ key }) => key !== EXTRA_KEY)
      .map(
        ({ key, value, lease }) =>
          `${key.slice(prefix.length)}=${fromUtf8(value)}${lease ? ' (leased)' : ''}`,
      );
  }
}
