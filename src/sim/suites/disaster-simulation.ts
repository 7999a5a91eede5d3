// One seed of continuous backup under operator and environment faults: wrong clocks, restores with
// and without a bump, drills on the same URL, re-created clusters, lost and damaged objects, wrong
// keys, outages, damage to the uploader's database, and periods without --backup-url, also on old disk
// images. After each fault it checks that:
// - a restore of the latest state, a revision or a time gives exactly that state, or refuses;
// - the current cluster's latest state can be restored, without --timeline unless a rival remains;
// - the members report no point as restorable that is not.
// Every deletion is checked when it happens. At the end, what may expire must have expired.

import { MEMBER_DEFAULTS } from '../../config/member-options.js';
import { BackupError } from '../../host/object-store.js';
import { asProblem, readHistories, resultOf } from '../../restore/archive-reader.js';
import type { Range } from '../../restore/history.js';
import type { Goal } from '../../restore/selection.js';
import { type Extent, Lineage } from '../../storage/archive/lineage.js';
import type { Restored } from '../backup-cluster.js';
import { checkState, type Life } from '../checkers/archive-checker.js';
import type { ClusterMember } from '../client-cluster.js';
import { DisasterCluster, type Founding, type Running } from '../disaster-cluster.js';
import { DATABASE_DAMAGES } from '../faults/database-damage.js';
import type { SessionSimulationOptions } from './session-simulation.js';
import type { SimulationResult } from '../simulation.js';
import { violation } from '../violation.js';
import { findLocked } from '../../backup/locked-timelines.js';

const FAULTS = 4;
const RETENTION_MS = 40_000;
/** With the longer one, no scheduled base hides whether damage is repaired. */
const INTERVALS_MS = [15_000, 15_000, 100_000];
/** Enough for a takeover, a new timeline and its markers. */
const SETTLE_MS = 12_000;
/** Enough to read a small archive again and to replace it. */
const REPAIR_MS = 60_000;
/** A follower applies, and dates, a change a little after its acknowledgement. */
const APPLY_MS = 300;
const HOUR_MS = 3_600_000;
const CLOCK_ERRORS_MS = [96 * HOUR_MS, -24 * HOUR_MS, -96 * HOUR_MS, 20_000, -20_000];

export function simulateDisasters(options: SessionSimulationOptions): Promise<SimulationResult> {
  return new DisasterSimulation(options).run();
}

class DisasterSimulation {
  private readonly cluster: DisasterCluster;
  private readonly voters: number;
  private readonly keyFile: string;
  private readonly intervalMs: number;
  /** Whether --backup-compress changes between the faults, for the members that are configured then. */
  private readonly mixesForms: boolean;
  private production!: Running;
  /** The production clusters, oldest first. */
  private readonly succession: Life[] = [];
  /** The current production cluster, and those from which `backup restore` leads to it. */
  private lineage: Life[] = [];

  constructor({ seed, print }: SessionSimulationOptions) {
    this.cluster = new DisasterCluster(seed, print);
    this.cluster.isCompressed = seed % 2 === 1;
    this.mixesForms = seed % 4 >= 2;
    this.voters = this.below(4) === 0 ? 3 : 1;
    this.intervalMs = this.pick(INTERVALS_MS);
    this.keyFile = this.below(2) === 0 ? 'key' : '';
  }

  async run(): Promise<SimulationResult> {
    const result = await this.cluster.simulate(() => this.script());
    const operations = this.cluster.writes;
    return { ...result, seam: 'disasters', operations, faults: FAULTS, watched: 0 };
  }

  private below(end: number): number {
    return this.cluster.world.streams.config.below(end);
  }

  private pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)];
  }

  private async script(): Promise<void> {
    const faults = [
      ...[this.jumpClock, this.jumpClock, this.drill, this.restoreProduction, this.recreate],
      ...[this.damageObject, this.useWrongKey, this.outlastBuffer, this.releaseOne],
      ...[this.damageDatabase, this.runWithoutBackup, this.startFromImages],
    ];
    await this.foundProduction();
    await this.write();
    for (let i = 0; i < FAULTS; i++) {
      if (this.mixesForms) this.cluster.isCompressed = !this.cluster.isCompressed;
      await this.pick(faults).call(this);
      if (this.below(3) > 0) await this.write();
      await this.cluster.sleep(SETTLE_MS);
      await this.checkRestores();
      if (this.production.members.some(isRejecting)) violation('a sound base snapshot is rejected');
    }
    await this.checkExpiry();
  }

  private write(): Promise<void> {
    return this.cluster.write(this.production, 2 + this.below(6), this.below(2500));
  }

  private founding(name: string, retentionMs: number): Omit<Founding, 'voters'> {
    const options = {
      keyFile: this.keyFile,
      snapshotIntervalMs: this.intervalMs,
      bufferBytes: 16_384,
    };
    return { name, options: { ...options, retentionMs } };
  }

  private async foundProduction(from?: Founding['from']): Promise<void> {
    const founding = { ...this.founding('production', RETENTION_MS), voters: this.voters };
    this.production = await this.cluster.found({ ...founding, ...(from && { from }) });
    this.succession.push(this.production.life);
    this.lineage = [...(from?.recordsOrigin ? this.lineage : []), this.production.life];
    await this.cluster.sleep(2000);
  }

  private async latestRange(life: Life): Promise<Range> {
    const histories = await readHistories(this.cluster.archive);
    const readable = histories.filter(
      ({ timeline, keyProblem }) => life.timelineIds.has(timeline.id) && !keyProblem,
    );
    const ranges = readable.flatMap((history) => history.ranges);
    const range = ranges.sort((a, b) => a.last.revision - b.last.revision).at(-1);
    return range ?? violation(`${life.name} has no backup`);
  }

  /** A point that stays restorable while retention goes on. */
  private async restorePoint(): Promise<NonNullable<Founding['from']>> {
    const { life } = this.production;
    const range = await this.latestRange(life);
    const { revision: oldest } = range.bases[range.bases.length - 1];
    const state = this.pick(
      life.states.filter(({ revision }) => revision >= oldest && revision <= range.last.revision),
    );
    const goal = state.revision === range.last.revision ? {} : { revision: state.revision };
    const bumpRevision = this.below(2) * 1_000_000;
    return { range, goal, state, bumpRevision, recordsOrigin: this.below(4) > 0 };
  }

  private leader(): ClusterMember {
    const { members } = this.production;
    return members.find(({ view }) => view?.isLeader()) ?? members[0];
  }

  private async jumpClock(): Promise<void> {
    const { cluster } = this;
    const member = this.below(4) === 0 ? this.pick(this.production.members) : this.leader();
    const errorMs = this.pick(CLOCK_ERRORS_MS);
    const kind = this.pick(['brief', 'brief', 'lasting', 'at boot']);
    cluster.trace(`fault: the clock of ${member.name} is off by ${errorMs} ms, ${kind}`);
    cluster.clockErrorsMs.set(member.name, errorMs);
    if (kind === 'at boot') await cluster.restart(member);
    await cluster.write(this.production, this.below(4), 1000);
    await cluster.sleep(kind === 'lasting' ? 70_000 : 500);
    if (kind === 'lasting') await this.write();
    cluster.clockErrorsMs.delete(member.name);
    if (kind !== 'brief') await Promise.all([this.write(), cluster.sleep(62_000)]);
  }

  private async drill(): Promise<void> {
    const { cluster } = this;
    const from = await this.restorePoint();
    const idsOf = this.voters === 1 && this.below(2) === 0 ? this.leader().name : undefined;
    const drill = await cluster.found({ ...this.founding('drill', 1000), voters: 1, from, idsOf });
    const isProductionIdle = this.below(2) === 0;
    await Promise.all([
      cluster.write(drill, this.below(8), 3000),
      isProductionIdle ? cluster.sleep(1000) : this.write(),
    ]);
    await cluster.end(drill);
  }

  private async restoreProduction(): Promise<void> {
    await this.cluster.end(this.production);
    await this.foundProduction(await this.restorePoint());
  }

  private async recreate(): Promise<void> {
    await this.cluster.end(this.production);
    await this.cluster.sleep(this.below(2) * 2 * RETENTION_MS);
    await this.foundProduction();
  }

  private async damageObject(): Promise<void> {
    const { cluster } = this;
    const { timeline, bases, segments } = await this.latestRange(this.production.life);
    const objects = [timeline.start ?? [], bases.slice(-3), segments.slice(-3)].flat();
    const name = this.pick(objects).name;
    if (cluster.bucket.objects.has(name)) cluster.damage(name, this.pick(['lose', 'alter']));
    await Promise.all([this.write(), cluster.sleep(REPAIR_MS)]);
  }

  private async damageDatabase(): Promise<void> {
    const { cluster, production } = this;
    const [key, value] = [`cold key ${cluster.writes}.`, `cold value ${cluster.writes}.`];
    await cluster.write(production, 1, 300, value, key);
    // These fill its page, so that the member neither reads nor writes it again.
    await cluster.write(production, 8, 400, 'x'.repeat(900));
    const uploader = this.leader();
    await cluster.withDamagedDatabase(
      uploader,
      this.pick([key, value]),
      this.pick(DATABASE_DAMAGES),
      async () => {
        await Promise.all([
          this.write(),
          cluster.sleep(this.intervalMs + SETTLE_MS + this.below(2) * (RETENTION_MS + SETTLE_MS)),
        ]);
        await this.checkRestores();
        if (!isRejecting(uploader))
          violation('the uploader does not report its damaged base snapshot');
      },
    );
    await cluster.sleep(this.intervalMs + SETTLE_MS);
  }

  private async runWithoutBackup(): Promise<void> {
    const { cluster } = this;
    cluster.trace('fault: the members run without --backup-url');
    await cluster.restartAll({ backup: undefined, snapshotCount: this.pick([2, 2, 1000]) });
    await cluster.write(this.production, 12, 100);
    await cluster.sleep(1000);
    const backup = cluster.backupOptions(this.founding('production', RETENTION_MS).options);
    await cluster.restartAll({ backup, snapshotCount: MEMBER_DEFAULTS.snapshotCount });
  }

  /** The new cluster passes the last index of the old one before it backs up again. */
  private async startFromImages(): Promise<void> {
    const { cluster, voters } = this;
    const { life, members } = this.production;
    await cluster.sleep(500);
    const drives = members.map(({ drive }) => drive.copy());
    const images = { drives, state: life.states[life.states.length - 1] };
    for (const drive of drives) drive.kill(cluster.world.streams.disk);
    await this.write();
    await cluster.sleep(2000);
    await cluster.end(this.production);
    this.production = await cluster.found({
      ...this.founding('production', RETENTION_MS),
      voters,
      images,
    });
    this.succession.push(this.production.life);
    this.lineage = this.lineage.with(-1, this.production.life);
    await this.runWithoutBackup();
  }

  private async useWrongKey(): Promise<void> {
    const { cluster } = this;
    const member = this.pick(this.production.members);
    cluster.trace(`fault: ${member.name} restarts${this.keyFile && ' with a wrong key'}`);
    if (this.keyFile !== '') cluster.keyOverrides.set(member.name, 'wrong key');
    await cluster.restart(member);
    await Promise.all([this.write(), cluster.sleep(this.below(25_000))]);
    cluster.keyOverrides.delete(member.name);
    await cluster.restart(member);
    await cluster.sleep(SETTLE_MS);
  }

  private async outlastBuffer(): Promise<void> {
    const { cluster } = this;
    cluster.trace('fault: the bucket is unreachable until the buffers overflow');
    cluster.bucket.faultOf = () => 'unreachable';
    await cluster.write(this.production, 10, 200, 'x'.repeat(2000));
    if (this.below(2) === 0) await cluster.restart(this.leader());
    cluster.bucket.faultOf = () => undefined;
    await cluster.sleep(SETTLE_MS);
  }

  private async releaseOne(): Promise<void> {
    const others = this.cluster.lives.filter((life) => life !== this.production.life);
    if (others.length > 0) await this.release(this.pick(others));
  }

  private async release(life: Life): Promise<void> {
    const { cluster } = this;
    cluster.trace(`the operator releases ${life.name}`);
    life.isReleased = true;
    for (const { timeline } of new Lineage(await readHistories(cluster.archive)).heads()) {
      if (life.timelineIds.has(timeline.id)) await cluster.release(timeline.id);
    }
  }

  /** The timelines that a member has written with the wrong key. */
  private async releaseLocked(): Promise<void> {
    const { archive } = this.cluster;
    const histories = await readHistories(archive);
    const source = { store: archive.store, keyring: archive };
    const locked = await resultOf<Extent[]>((done) => findLocked(source, histories, done));
    for (const { timeline } of locked) await this.cluster.release(timeline.id);
  }

  private tryRestore(goal: Goal, range?: Range): Promise<Restored | BackupError> {
    return this.cluster.restore(goal, range).catch(asProblem);
  }

  private async checkRestores(): Promise<void> {
    const { life, members } = this.production;
    const page = members.map(({ view }) => view?.metricsPage?.() ?? '').join('\n');
    const latest = life.states.at(-1);
    const own = await this.tryRestore({}, await this.latestRange(life));
    if (own instanceof BackupError) violation(`the latest state is lost: ${own.message}`);
    checkState(own, latest, `the latest state of ${life.name}`);
    for (const [, revision] of page.matchAll(/^etcd_backup_restorable_revision (.*)/gm)) {
      if (Number(revision) > own.revision) violation(`revision ${revision} is not restorable`);
    }
    const rivals = this.cluster.lives.filter(
      (each) => !each.isReleased && each.timelineIds.size > 0 && !this.lineage.includes(each),
    );
    const plain = await this.tryRestore({});
    if (!(plain instanceof BackupError)) {
      checkState(plain, latest, 'the latest state');
      if (rivals.length > 0) violation('a restore passed over a competing history');
    } else if (rivals.length === 0) violation(`a restore needs a choice: ${plain.message}`);
    if (rivals.length > 0 !== page.includes('reason="unrelated"'))
      violation(
        `the members are wrong about competing histories, of which there are ${rivals.length}`,
      );
    await this.checkRevision();
    for (let i = 0; i < 4; i++) await this.checkTime();
  }

  private async checkRevision(): Promise<void> {
    const { revision } = this.pick(this.pick(this.cluster.lives).states);
    const restored = await this.tryRestore({ revision });
    if (restored instanceof BackupError) return;
    const { states } = this.cluster.lifeOf(restored.timelineId);
    const expected = states.find((state) => state.revision === revision);
    checkState(restored, expected, `revision ${revision}`);
  }

  private async checkTime(): Promise<void> {
    const timeMs = this.cluster.wallMs - this.below(RETENTION_MS * (1 + this.below(3)));
    const life = this.succession.findLast(({ states }) => states[0].sentMs <= timeMs);
    const expected = life?.states.findLast(({ sentMs }) => sentMs <= timeMs);
    if (expected !== undefined && timeMs <= expected.acknowledgedMs + APPLY_MS) return;
    const restored = await this.tryRestore({ timeMs });
    if (restored instanceof BackupError) return;
    // Once production's own record of a time is gone, a drill's can be the only one.
    const isGone = life?.isReleased || timeMs < this.cluster.wallMs - RETENTION_MS;
    if (isGone && this.cluster.lifeOf(restored.timelineId) !== life) return;
    checkState(restored, expected, `the time ${timeMs}`);
  }

  private async checkExpiry(): Promise<void> {
    const { cluster } = this;
    const { life } = this.production;
    for (const other of cluster.lives) if (other !== life) await this.release(other);
    await this.releaseLocked();
    await this.write();
    await cluster.sleep(RETENTION_MS + 3 * this.intervalMs);
    const timelines = (await readHistories(cluster.archive)).map(({ timeline }) => timeline.id);
    if (timelines.length > 1) violation(`ended timelines do not expire: ${timelines}`);
    if (cluster.checker.oldestBaseMs(life, cluster.nowMs) > RETENTION_MS + 3 * this.intervalMs)
      violation('old base snapshots do not expire');
    await this.checkRestores();
  }
}

function isRejecting({ view }: ClusterMember): boolean {
  return view?.metricsPage?.().includes('\netcd_backup_snapshot_rejected 1') ?? false;
}
