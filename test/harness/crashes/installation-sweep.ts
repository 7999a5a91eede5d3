// Stops a member at each disk operation of the installation of a snapshot, in each way in which a
// machine can stop there, and starts it again from what is left, in the same cluster.
//
// The installation itself runs once: at each moment the drive is copied and the copy crashes. Then
// each copy is judged: it starts; its log reaches as far as the member has promised to the others
// by then; its database is a whole one, of before or of after; and it comes to hold what the leader
// holds.

import assert from 'node:assert/strict';
import { DiskError } from '../../../src/host/host.js';
import { createPrng } from '../../../src/host/prng.js';
import type {
  DiskFaults,
  DiskMoment,
  DiskOperation,
  DiskVerdict,
} from '../../../src/sim/world/disk-faults.js';
import { SimDisk } from '../../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../../src/sim/world/sim-drive.js';
import { dataDirPaths } from '../../../src/storage/datadir.js';
import { MessageType } from '../../../src/wire/gen/raftpb.js';
import { ClusterOnVirtualTime } from '../virtual/cluster-on-virtual-time.js';
import { crash, nameOf, REMAINDERS } from './crash-sweep.js';

/** The log keeps little; small files are copied quickly. */
const MEMBER = {
  snapshotCatchupEntries: 10,
  snapshotCount: 100_000,
  walSegmentBytes: 65_536,
  pageCacheBytes: 262_144,
  checkpointCostBytes: 16_384,
};
const MISSED_WRITES = 150;
const WRITES_BEFORE = 20;
const FINISHED_LINE = 'recovered v3 backend from snapshot';

export interface InstallationSweepOptions {
  readonly seed: number;
  /** Whether the member is stopped in this way; counts from 0 over all ways at all operations. */
  readonly isStop: (way: number) => boolean;
}

/** Which database a start finds, or puts into place. */
export type Finding = 'old' | 'finished by the start' | 'new';

export interface Stop {
  readonly where: string;
  readonly drive: SimDrive;
  /** Entries that the others count on. */
  readonly promisedIndex: number;
}

export function sweepInstallation(options: InstallationSweepOptions): void {
  const sweep = new InstallationSweep(options);
  const stops = sweep.install();
  const findings = stops.map((stop) => sweep.judge(stop));
  const count = (finding: Finding): number => findings.filter((one) => one === finding).length;
  const counts = [count('old'), count('finished by the start'), count('new')];
  console.log(`stops ${stops.length}: old database, finished by the start, new: ${counts.join()}`);
  assert.ok(Math.min(...counts) > 0, 'there are stops before, in and behind the switch');
}

export class InstallationSweep {
  private readonly options: InstallationSweepOptions;
  private readonly cluster = new ClusterOnVirtualTime(['a', 'b', 'c'], MEMBER);
  private readonly stops: Stop[] = [];
  private isSwept = false;
  private waysCount = 0;
  private promisedIndex = 0;

  constructor(options: InstallationSweepOptions) {
    this.options = options;
  }

  install(): readonly Stop[] {
    const { cluster } = this;
    const drive = new SimDrive();
    const member = cluster.renew('c', this.diskOn(drive, true));
    cluster.start();
    for (let i = 0; i < WRITES_BEFORE; i++) member.put(`k${i}`, 'before');
    const { localId } = member.running();
    cluster.cut(member);
    for (let i = 0; i < MISSED_WRITES; i++) cluster.leader().put(`k${i % 40}`, `${i}`);
    cluster.onSent = ({ type, from, index, reject }) => {
      if (type !== MessageType.appResp || from !== localId || reject) return;
      this.promisedIndex = Math.max(this.promisedIndex, index);
    };
    this.isSwept = true;
    cluster.mend();
    member.runUntil(() => member.running().appliedIndex > MISSED_WRITES);
    this.isSwept = false;
    assert.equal(cluster.snapshotsSent, 1);
    member.abandon();
    return this.stops;
  }

  judge({ where, drive, promisedIndex }: Stop): Finding {
    const { cluster } = this;
    this.forgetProgress();
    const member = cluster.renew('c', this.diskOn(drive, false));
    let finding: Finding = 'old';
    member.onBooted = ({ raft, backend }) => {
      assert.ok(raft.lastIndex >= promisedIndex, `${where}: its log has lost what was promised`);
      const index = backend.consistentIndex();
      assert.ok(index <= raft.lastIndex, `${where}: the database is ahead of the log`);
      const isFinished = member.lines.some((line) => line.includes(FINISHED_LINE));
      if (index > MISSED_WRITES) finding = isFinished ? 'finished by the start' : 'new';
    };
    member.begin();
    const { committedIndex } = cluster.leader().running();
    const isOver = (): boolean => (member.server?.appliedIndex ?? 0) >= committedIndex;
    member.runUntil(() => member.refusal !== undefined || isOver());
    assert.equal(member.refusal, undefined, where);
    assert.equal(member.hash(), cluster.leader().hash(), where);
    member.abandon();
    return finding;
  }

  /** What a member holds that has come so far. */
  hashAt(revision: number): number {
    return this.cluster.leader().hash(revision);
  }

  /** The leader knows of what came after the stop: a new term begins without that. */
  private forgetProgress(): void {
    const leader = this.cluster.leader();
    const { term } = leader.running();
    leader.abandon();
    leader.begin();
    leader.runUntil(() => leader.isReady && leader.running().term > term);
  }

  private diskOn(drive: SimDrive, isWatched: boolean): SimDisk {
    const { time } = this.cluster;
    const see = (operation: DiskOperation, moment: DiskMoment): void => {
      if (isWatched && this.isSwept) this.stopAt(drive, operation, moment);
      const isSwitch = operation.kind === 'rename' && operation.path.endsWith('.snap.db');
      if (!isWatched && isSwitch && moment === 'before') assertLogDurable(drive);
    };
    return new SimDisk({
      drive,
      prng: createPrng(this.options.seed),
      later: (delayUs, run) => void time.after(delayUs / 1000, run),
      faults: { judge: () => undefined, see },
    });
  }

  private stopAt(drive: SimDrive, operation: DiskOperation, moment: DiskMoment): void {
    for (const remainder of REMAINDERS) {
      if (!this.options.isStop(this.waysCount++)) continue;
      const where = `${nameOf(operation, moment)}, unsynced ${remainder}`;
      const copy = drive.copy();
      crash(copy, createPrng(this.options.seed).stream(where), { operation, moment, remainder });
      this.stops.push({ where, drive: copy, promisedIndex: this.promisedIndex });
    }
    if (operation.kind === 'write' && operation.path.endsWith('.wal')) {
      const where = `${nameOf(operation, moment)}, killed`;
      const copy = drive.copy();
      copy.kill(createPrng(this.options.seed).stream(where));
      this.stops.push({ where, drive: copy, promisedIndex: this.promisedIndex });
    }
  }
}

/** What the log says of the snapshot must be there when its database is in place. */
function assertLogDurable(drive: SimDrive): void {
  const { walDir } = dataDirPaths({ dataDir: '/data', walDir: '' });
  const node = drive.tree.find(walDir);
  assert.ok(node?.kind === 'directory');
  const newest = [...node.entries.keys()]
    .filter((name) => name.endsWith('.wal'))
    .sort()
    .at(-1);
  const segment = drive.durableInodeAt(`${walDir}/${newest}`);
  assert.equal(segment?.finishedChanges().length, 0, 'the log is in the page cache alone');
}

export type InstallationFault = 'EIO' | 'ENOSPC';

export interface FaultResult {
  /** Operations of the installation that failed, one in each run. */
  readonly faults: number;
  /** Runs in which the member has stopped itself, and was started again. */
  readonly stopped: number;
}

/**
 * Lets one disk operation of an installation fail, in each run another one: the member stops, or
 * goes on and is sent the snapshot again; either way it comes to hold what the leader holds.
 */
export function sweepInstallationFaults(
  fault: InstallationFault,
  isFault: (operation: number) => boolean,
): FaultResult {
  let stopped = 0;
  let faults = 0;
  for (let number = 1; ; number++) {
    if (!isFault(number)) continue;
    const end = installWithFault(fault, number);
    if (end === 'beyond the end') return { faults, stopped };
    faults++;
    if (end === 'stopped') stopped++;
  }
}

function installWithFault(
  code: InstallationFault,
  number: number,
): 'stopped' | 'went on' | 'beyond the end' {
  const cluster = new ClusterOnVirtualTime(['a', 'b', 'c'], MEMBER);
  const drive = new SimDrive();
  let operationsCount = 0;
  let isSwept = false;
  const judge = (): DiskVerdict | undefined => {
    const isHere = isSwept && ++operationsCount === number;
    return isHere ? { kind: 'error', code } : undefined;
  };
  const diskOf = (faults: DiskFaults): SimDisk =>
    new SimDisk({
      drive,
      prng: createPrng(number),
      later: (delayUs, run) => void cluster.time.after(delayUs / 1000, run),
      faults,
    });
  const member = cluster.renew('c', diskOf({ judge }));
  cluster.start();
  cluster.cut(member);
  for (let i = 0; i < MISSED_WRITES; i++) cluster.leader().put(`k${i % 40}`, `${i}`);
  isSwept = true;
  cluster.mend();
  const isDone = (): boolean => member.running().appliedIndex > MISSED_WRITES;
  try {
    member.runUntil(() => member.fatal !== undefined || isDone());
  } catch (error) {
    // A host stops a member out of which an exception comes.
    if (!(error instanceof DiskError)) throw error;
    member.running().fail(error);
  }
  isSwept = false;
  if (operationsCount < number) return 'beyond the end';
  const hasStopped = member.fatal !== undefined;
  if (hasStopped) {
    member.abandon();
    drive.kill(createPrng(number));
    const again = cluster.renew('c', diskOf({ judge: () => undefined }));
    again.start();
    assert.equal(again.refusal, undefined, `${code} at operation ${number}`);
  }
  const survivor = cluster.member('c');
  const { committedIndex } = cluster.leader().running();
  survivor.runUntil(() => survivor.running().appliedIndex >= committedIndex);
  assert.equal(survivor.hash(), cluster.leader().hash(), `${code} at operation ${number}`);
  return hasStopped ? 'stopped' : 'went on';
}
