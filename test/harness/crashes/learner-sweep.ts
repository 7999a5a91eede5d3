// Crashes the learner of a single voter at each disk operation of an episode, and starts it again from what
// is left, without its --initial-* flags. It must catch up, and must do so again after a second crash.
//
// The episode runs once: at each moment the drive is copied, and the copy crashes. A learner promises
// nothing to the voter, so a restarted voter can serve every copy.

import assert from 'node:assert/strict';
import { isEtcdError } from '../../../src/base/errors.js';
import { silentLogger } from '../../../src/base/log.js';
import { createPrng } from '../../../src/host/prng.js';
import type { DiskMoment, DiskOperation } from '../../../src/sim/world/disk-faults.js';
import { SimDisk } from '../../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../../src/sim/world/sim-drive.js';
import { holdsWal } from '../../../src/storage/datadir.js';
import { storageVersion } from '../../../src/storage/schema.js';
import { readSnapshotFile } from '../../../src/storage/snapshot-file.js';
import { RecordEncoder } from '../../../src/storage/wal/wal-record.js';
import { replayWal, type WalReplay } from '../../../src/storage/wal/wal-replay.js';
import { ClusterOnVirtualTime, urlOf } from '../virtual/cluster-on-virtual-time.js';
import type { MemberOnVirtualTime } from '../virtual/member-on-virtual-time.js';
import { crash, nameOf, REMAINDERS } from './crash-sweep.js';
import { PATHS } from './session.js';

export const EPISODES = [
  'a join',
  'a join by snapshot',
  'a received snapshot',
  'a downgrade',
] as const;
export type Episode = (typeof EPISODES)[number];
export const VOTER = 'a';
export const LEARNER = 'b';

const MEMBER = {
  snapshotCatchupEntries: 10,
  snapshotCount: 100_000,
  walSegmentBytes: 16_384,
  pageCacheBytes: 262_144,
};
const MISSED_WRITES = 150;
/** Short enough for a database to keep its batch open. */
const WRITE_PAUSE_MS = 70;
const VALUE = '.'.repeat(200);

export interface LearnerSweepOptions {
  readonly episode: Episode;
  readonly seed: number;
  /** Counts from 0 over all ways of crashing at all operations. */
  readonly isStop: (way: number) => boolean;
  readonly peerUrlOf?: (name: string) => string;
}

export interface LearnerRemains {
  readonly where: string;
  readonly drive: SimDrive;
  /** The learner had reported the storage version 3.6. */
  readonly isDowngraded: boolean;
}

export class LearnerSweep {
  readonly voterDrive = new SimDrive();
  private readonly options: LearnerSweepOptions;
  private readonly cluster: ClusterOnVirtualTime;
  private readonly peerUrlOf: (name: string) => string;
  private voter: MemberOnVirtualTime;
  private readonly drive = new SimDrive();
  private readonly remains: LearnerRemains[] = [];
  private isSwept = false;
  private waysCount = 0;
  private isDowngraded = false;
  /** Go etcd 3.6 cannot replay the log up to here. */
  private upgradeIndex = 0;
  private beforeRecord: SimDrive | undefined;

  constructor(options: LearnerSweepOptions) {
    this.options = options;
    this.peerUrlOf = options.peerUrlOf ?? urlOf;
    this.cluster = new ClusterOnVirtualTime([VOTER], MEMBER, this.peerUrlOf);
    this.voter = this.cluster.renew(VOTER, this.diskOn(this.voterDrive));
  }

  /** Returns what the crashes have left. With a snapshot, the last one is `loneRecord`'s. */
  run(): readonly LearnerRemains[] {
    const { cluster, voter } = this;
    const { episode } = this.options;
    voter.start();
    this.write(episode === 'a join by snapshot' ? MISSED_WRITES : 3);
    this.isSwept = episode.startsWith('a join');
    const learner = this.join();
    if (episode === 'a received snapshot') this.sendSnapshot(learner);
    if (episode === 'a downgrade') this.downgrade(learner);
    this.isSwept = false;
    learner.abandon();
    voter.stop();
    const hasSnapshot = episode.endsWith('snapshot');
    assert.equal(cluster.snapshotsSent > 0, hasSnapshot);
    return hasSnapshot ? [...this.remains, this.loneRecord()] : this.remains;
  }

  /** Leaves `remains` as it is, and returns what a kill after catching up leaves. */
  judge(remains: LearnerRemains): LearnerRemains {
    // Now the voter sends its log, which can overtake an interrupted snapshot.
    const options = { ...MEMBER, snapshotCatchupEntries: 5000 };
    this.voter = this.cluster.add(VOTER, options, this.voter.disk);
    this.voter.start();
    const second = this.restart(remains);
    this.restart(second);
    this.voter.stop();
    return second;
  }

  replayOf(drive: SimDrive): WalReplay {
    const replay = replayWal(this.diskOn(drive), { directory: PATHS.walDir, logger: silentLogger });
    return replay.kind === 'wal-replay' ? replay : assert.fail(replay.message);
  }

  // ---- episodes

  private write(count: number): void {
    for (let i = 0; i < count; i++) {
      this.voter.put(`k${i % 40}`, `${i}${VALUE}`);
      // The voter forgets only entries that its database has committed.
      if (i === MISSED_WRITES / 3) this.cluster.time.advance(1100);
    }
  }

  private join(): MemberOnVirtualTime {
    const { voter, cluster, peerUrlOf } = this;
    const { members } = voter.running().administration;
    const record = members.newMember([peerUrlOf(LEARNER)], true);
    assert.ok(!isEtcdError(voter.awaited((_, answer) => members.add(record, answer))));
    const initialCluster = new Map([VOTER, LEARNER].map((name) => [name, [peerUrlOf(name)]]));
    const options = { ...MEMBER, initialCluster, initialClusterState: 'existing' } as const;
    const learner = cluster.add(LEARNER, options, this.diskOn(this.drive));
    learner.start();
    this.catchUp(learner, 'the join');
    // Its first database commit belongs to the join.
    cluster.time.advance(200);
    return learner;
  }

  private sendSnapshot(learner: MemberOnVirtualTime): void {
    this.cluster.cut(learner);
    this.write(MISSED_WRITES);
    this.isSwept = true;
    this.cluster.mend();
    this.catchUp(learner, 'the snapshot');
  }

  /** Under steady writes, which delay the database's commits. */
  private downgrade(learner: MemberOnVirtualTime): void {
    const server = this.voter.running();
    this.upgradeIndex = server.appliedIndex;
    server.administration.downgrades.enable('3.6', assert.ifError);
    for (let writesAfter = 0, count = 0; writesAfter < 2; count++) {
      assert.ok(count < 200, 'the storage version does not change');
      this.write(1);
      for (let ms = 0; ms < WRITE_PAUSE_MS; ms++) {
        this.isSwept = server.clusterVersionText() === '3.6.0';
        this.isDowngraded = learner.running().storageVersionText() === '3.6.0';
        this.cluster.time.advance(1);
      }
      if (this.isDowngraded) writesAfter++;
    }
  }

  // ---- crashes

  private diskOn(drive: SimDrive): SimDisk {
    const see = (operation: DiskOperation, moment: DiskMoment): void => {
      if (drive === this.drive && this.isSwept) this.stopAt(operation, moment);
    };
    return new SimDisk({
      drive,
      prng: createPrng(this.options.seed),
      later: (delayUs, run) => void this.cluster.time.after(delayUs / 1000, run),
      faults: { judge: () => undefined, see },
    });
  }

  private stopAt(operation: DiskOperation, moment: DiskMoment): void {
    const { seed, episode, isStop } = this.options;
    if (operation.kind === 'read') return;
    const isWalWrite = operation.kind === 'write' && operation.path.endsWith('.wal');
    if (isWalWrite && moment === 'before' && snapshotFileOf(this.drive) !== undefined)
      this.beforeRecord ??= this.drive.copy();
    for (const remainder of REMAINDERS) {
      if (!isStop(this.waysCount++)) continue;
      const where = `${episode}, ${nameOf(operation, moment)}, unsynced ${remainder}`;
      const drive = this.drive.copy();
      crash(drive, createPrng(seed).stream(where), { operation, moment, remainder });
      // Without a WAL, it is a first start.
      if (holdsWal(this.diskOn(drive), PATHS.walDir))
        this.remains.push({ where, drive, isDowngraded: this.isDowngraded });
    }
  }

  /** The snapshot's record without its HardState. Go etcd syncs them apart, and a sector can end between them. */
  private loneRecord(): LearnerRemains {
    const drive = this.beforeRecord ?? assert.fail('no snapshot file was written');
    drive.kill(createPrng(this.options.seed));
    const disk = this.diskOn(drive);
    const { snapshot, segments, end } = this.replayOf(drive);
    const received = readSnapshotFile(disk, `${PATHS.snapDir}/${snapshotFileOf(drive)}`);
    assert.ok(snapshot.index === 0 && !('kind' in received));
    const encoder = new RecordEncoder({ crc: end.crc, capacityBytes: 512 });
    encoder.snapshot(received.metadata);
    const file = disk.open(`${PATHS.walDir}/${segments.at(-1).name}`, { mode: 'read-write' });
    file.writeNow(encoder.bytes.subarray(0, encoder.end), end.positionBytes);
    file.syncNow();
    file.close();
    const where = `${this.options.episode}, after the snapshot's record alone`;
    return { where, drive, isDowngraded: false };
  }

  // ---- starts

  private restart({ where, drive: left, isDowngraded }: LearnerRemains): LearnerRemains {
    const drive = left.copy();
    const initialCluster = new Map([[LEARNER, [this.peerUrlOf(LEARNER)]]]);
    // With such small segments, it begins a new one before it has caught up.
    const options = { ...MEMBER, initialCluster, walSegmentBytes: 1024 };
    const learner = this.cluster.add(LEARNER, options, this.diskOn(drive));
    learner.onBooted = ({ backend, snapshotIndex }) => {
      if (!isDowngraded) return;
      assert.equal(storageVersion(backend).minor, 6, `${where}: the reported version is lost`);
      assert.ok(snapshotIndex >= this.upgradeIndex, `${where}: the WAL has entries of 3.7`);
    };
    learner.start();
    this.catchUp(learner, where);
    const isDowngrade = this.options.episode === 'a downgrade';
    if (isDowngrade) learner.runUntil(() => learner.running().storageVersionText() === '3.6.0');
    learner.abandon();
    drive.kill(createPrng(this.options.seed));
    return { where: `${where}; then killed`, drive, isDowngraded: isDowngrade };
  }

  private catchUp(learner: MemberOnVirtualTime, where: string): void {
    assert.equal(
      learner.refusal ?? learner.fatal,
      undefined,
      `${where}: ${learner.refusal ?? learner.fatal}`,
    );
    const { committedIndex } = this.voter.running();
    learner.runUntil(() => learner.running().appliedIndex >= committedIndex);
    assert.equal(learner.hash(), this.voter.hash(), where);
  }
}

function snapshotFileOf(drive: SimDrive): string | undefined {
  const node = drive.tree.find(PATHS.snapDir);
  const names = node?.kind === 'directory' ? [...node.entries.keys()] : [];
  return names.find((name) => name.endsWith('.snap'));
}
