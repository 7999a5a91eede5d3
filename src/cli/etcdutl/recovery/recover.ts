// `recover`: ranks the sources, and writes a new one-member cluster from the one that loses least.

import { join } from 'node:path';
import { utf8 } from '../../../base/bytes.js';
import { crc32c } from '../../../base/crc32c.js';
import { WAL_SEGMENT_BYTES } from '../../../base/limits.js';
import { silentLogger } from '../../../base/log.js';
import { hex } from '../../../base/units.js';
import type { Founding } from '../../../cluster/founding.js';
import { type Predecessor, succeededAt } from '../../../cluster/predecessors.js';
import { storeRecoverySource } from '../../../cluster/restore-source.js';
import { CLOCK_MS_MIN, recoveredRevision } from '../../../cluster/revision-floor.js';
import type { Host } from '../../../host/host.js';
import { BackupError } from '../../../host/object-store.js';
import type { History } from '../../../restore/history.js';
import { predecessorsOf } from '../../../restore/in-place/stored-member.js';
import { recordOrigin } from '../../../restore/origin.js';
import { type Plan, planRecovery } from '../../../restore/recover/ranking.js';
import {
  type AnySource,
  buildDatabase,
  type Recovered,
} from '../../../restore/recover/recovered-database.js';
import { sampleAll } from '../../../restore/recover/source.js';
import type { StoredSource } from '../../../restore/recover/stored-source.js';
import { findV2Loss } from '../../../restore/recover/v2-loss.js';
import { mayHaveV2Keys } from '../../../restore/salvage/directory-doubts.js';
import type { DirectorySurvey } from '../../../restore/salvage/directory-survey.js';
import type { Succession } from '../../../server/snapshots/snapshot-restoration.js';
import { type Opened, revisionOf } from '../../../server/state/open-database.js';
import { readAncestry, readOrigins, writeOrigins } from '../../../storage/archive/ancestry-file.js';
import { checkVerdict } from '../../../storage/verdict-file.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import { requireFormat } from '../../keys/key-text.js';
import { goalOf } from '../backup-source.js';
import type { Call } from '../call.js';
import { diskWords, newMemberHost } from '../database-file.js';
import type { InPlaceTarget } from './in-place-target.js';
import { distinctNames, isArchiveUrl, SourceReader } from './recover-sources.js';
import { inPlaceTargetOf, newIdentity, type Places, unusedPlaces } from './recover-target.js';
import {
  choiceLines,
  type NewCluster,
  NEXT_STEPS,
  sourceLines,
  startLines,
} from './recover-text.js';
import { findingLines, RESULTS } from './salvage.js';
import { restored } from '../snapshot-restore.js';
import { StepProgress } from '../step-progress.js';
import { withTemporaryFolder } from '../temporary-folder.js';

const TARGET_FLAGS = ['data-dir', 'name', 'initial-advertise-peer-urls'];
const TARGET_TEXT = '--data-dir, --name and --initial-advertise-peer-urls';
const V2_REMEDY =
  'To keep them, start Go etcd on a copy of that directory with --force-new-cluster and --enable-v2, run "etcdctl copy-v2", stop it and recover from the copy. To continue without them, add --discard-v2-keys';

export async function recover(call: Call): Promise<void> {
  const { flags, operands } = call;
  requireFormat(flags, ['simple']);
  if (operands.length === 0 || operands.includes(''))
    throw badArguments('each source must be a data directory, a snapshot file or a backup URL');
  if (distinctNames(operands).filter(isArchiveUrl).length > 1)
    throw badArguments('only one source can be a backup archive');
  if (Object.keys(goalOf(call)).length > 0 && !operands.every(isArchiveUrl))
    throw badArguments('--revision and --time need a backup URL as the only source');
  if (flags.boolean('continue-backup') && !operands.some(isArchiveUrl))
    throw badArguments('--continue-backup needs the backup URL as a source');
  const target = flags.boolean('in-place') ? inPlaceTargetOf(call) : undefined;
  const writes = [...TARGET_FLAGS, 'wal-dir'].some((name) => flags.isGiven(name));
  if (target === undefined && writes && TARGET_FLAGS.some((name) => flags.text(name) === ''))
    throw badArguments(`a new cluster needs ${TARGET_TEXT}, or --in-place`);
  const recovery = new Recovery(call, target);
  try {
    if (target !== undefined) await recovery.writeInPlace(target);
    else await (writes ? recovery.writeApart() : recovery.preview());
  } catch (error) {
    throw error instanceof BackupError ? failure(diskWords(error.message)) : error;
  } finally {
    recovery.close();
  }
  if (recovery.hasLoss) throw new Failure(RESULTS.incomplete.exitCode, '');
}

function failure(message: string): Failure {
  return new Failure(ExitCode.error, message);
}

function undecided(reason: string): Failure {
  return failure(`cannot choose a source: ${reason}. Nothing was written; pass only one source`);
}

/** The cluster IDs by which an archive may know this member's history. */
function archivedClusterIds({ host, paths, log }: DirectorySurvey): string[] {
  const own = log.clusterId === undefined ? [] : [hex(log.clusterId)];
  const origins = readOrigins(host.disk, paths.memberDir);
  // A recovered member that has never started is still in term 1.
  if (origins.length > 0 && log.termAt(log.lastIndex) === 1) return origins;
  const hasOwnTimeline = Object.keys(readAncestry(host.disk, paths.memberDir).found).length > 0;
  return hasOwnTimeline ? own : [...new Set([...own, ...origins])];
}

class Recovery {
  hasLoss = false;
  private readonly call: Call;
  private readonly host: Host;
  private readonly progress: StepProgress;
  private readonly reader: SourceReader;
  private readonly sources: AnySource[] = [];

  constructor(call: Call, target: InPlaceTarget | undefined) {
    this.call = call;
    this.host =
      target?.host ?? newMemberHost(call.flags.text('data-dir'), call.flags.text('wal-dir'));
    this.progress = new StepProgress(call, 'recover');
    this.reader = new SourceReader(call, this.progress, target);
  }

  close(): void {
    this.progress.end();
    this.reader.close();
  }

  async preview(): Promise<void> {
    const plans = await this.plan();
    const [plan] = plans;
    const isPoint = Object.keys(goalOf(this.call)).length > 0;
    const isSettled = plan.isIntact && !isPoint && this.v2Source(plan) === undefined;
    if (isSettled) this.print(choiceLines(this.sources, { plan, doubts: [] }));
    else await withTemporaryFolder('etcd-recover-', (path) => this.build(plans, join(path, 'db')));
    this.print([
      '',
      `Nothing was written. To write a new cluster, add --in-place, or ${TARGET_TEXT}.`,
    ]);
  }

  async writeApart(): Promise<void> {
    const { host, call } = this;
    const founding = newIdentity(host, call);
    const places = unusedPlaces(host.disk, call);
    const cluster = await this.write(await this.plan(), founding, places);
    this.print(
      startLines(cluster, { dataDir: places.dataDir, walDir: call.flags.text('wal-dir') }),
    );
  }

  async writeInPlace(target: InPlaceTarget): Promise<void> {
    const { swap, paths } = target;
    await target.open();
    const old = target.survey(this.progress.report);
    const argumentsCrc = crc32c(0, utf8(this.call.args.join('\0')));
    if (this.reportsEarlierRun(target, old, argumentsCrc)) return;
    const founding = newIdentity(this.host, this.call, target.member(old));
    try {
      target.prepare(founding.members[0].peerUrls, 0);
      const places = { ...swap.staged, walInMember: undefined };
      const cluster = await this.write(await this.plan(), founding, places, old);
      target.requireSpace(0);
      const usedOldData = this.reader.includesTarget();
      const recovery = { argumentsCrc, hasLoss: this.hasLoss, usedOldData };
      const record = swap.commit({ recovery }, () => this.close());
      const kept = target.keptLines(record);
      if (kept.length > 0 && !usedOldData)
        kept.push('That data was not a source, so it may have writes that the new cluster lacks.');
      this.print(startLines(cluster, { ...paths, kept }));
    } catch (error) {
      const isFull = error instanceof Failure && /no space left/.test(error.message);
      swap.abandon();
      throw isFull ? target.spaceFailure(error.message) : error;
    }
  }

  /** The directory is then no longer the source that the arguments mean. */
  private reportsEarlierRun(
    target: InPlaceTarget,
    { log }: DirectorySurvey,
    argumentsCrc: number,
  ): boolean {
    const { swap, paths } = target;
    const record = swap.record();
    const hasStarted = log.lastIndex > log.snapshotIndex || checkVerdict(this.host.disk, paths);
    if (record?.recovery === undefined || hasStarted || !this.reader.includesTarget()) return false;
    const state = `${paths.dataDir} is already recovered, and has not started yet`;
    const kept = swap.keptDirectories(record).join();
    if (record.recovery.argumentsCrc !== argumentsCrc) {
      if (kept === '') return false;
      throw failure(
        `${state}. To recover it again, pass --data-dir ${paths.dataDir}, and the same sources as before. If this directory was one of them, pass its old data instead: ${kept}`,
      );
    }
    this.hasLoss = record.recovery.hasLoss;
    const loss = `It has lost data, which this command reports: etcdutl recover ${kept}`;
    this.print([
      state,
      ...target.keptLines(record),
      ...(this.hasLoss ? [loss] : []),
      '',
      ...NEXT_STEPS,
    ]);
    return true;
  }

  /** `old` is the directory that the new one replaces. */
  private async write(
    plans: readonly Plan<AnySource>[],
    founding: Founding,
    places: Places,
    old?: DirectorySurvey,
  ): Promise<NewCluster> {
    const { host } = this;
    const nowMs = (): number => Math.floor(host.clock.wallUs() / 1000);
    if (nowMs() < CLOCK_MS_MIN)
      throw failure('set the clock of this machine, because it determines the new revision');
    const [{ peerUrls }] = founding.members;
    const isSuccessorOf = (members: readonly Predecessor[]): boolean =>
      succeededAt(peerUrls, members).length > 0;
    const histories = this.sources.map(({ history }) => history);
    const listed = this.sources.flatMap((one) =>
      one.kind === 'archive' ? [] : predecessorsOf(one.survey, histories),
    );
    const replaced = old === undefined ? [] : predecessorsOf(old, histories);
    // A restore of several members may have raised the replaced cluster past the clock.
    const replacedRevision = old?.damage.length === 0 ? old.newest.compactRevision : 0;
    let backup: NewCluster['backup'] = 'no-archive';
    let revision = 0;
    let alarmCount = 0;
    const options = {
      ...places,
      snapshotPath: plans[0].database.name,
      founding,
      skipHashCheck: false,
      walSegmentBytes: WAL_SEGMENT_BYTES,
      bumpRevision: 0,
      succession(opened: Opened): Succession {
        opened.backend.scan('alarm', '', undefined, () => ++alarmCount > 0);
        revision = recoveredRevision(
          Math.max(revisionOf(opened), plans[0].log.last.index, replacedRevision),
          nowMs(),
        );
        const { last, clusterId = '' } = plans[0].log;
        const source = { ...last, clusterId, revision: opened.records.newestChangeMain };
        storeRecoverySource(opened.backend, { ...source, startRevision: revision });
        return { revision, predecessors: succeededAt(peerUrls, [...listed, ...replaced]) };
      },
    };
    await restored(host, silentLogger, options, async (_host, memberDir) => {
      const { predecessors = [] } = await this.build(plans, join(memberDir, 'snap', 'db'));
      listed.push(...predecessors);
      const ownIds = old && isSuccessorOf(replaced) ? archivedClusterIds(old) : [];
      const isListed = isSuccessorOf(listed) || this.call.flags.boolean('continue-backup');
      backup = this.linkArchive(memberDir, isListed, ownIds);
      this.progress.report('writing the new cluster');
    });
    const isClone = !isSuccessorOf([...listed, ...replaced]);
    return { founding, revision, backup, alarmCount, isClone };
  }

  /** A source that cannot be read may be the best one. */
  private async plan(): Promise<Plan<AnySource>[]> {
    const problems: string[] = [];
    for (const name of distinctNames(this.call.operands)) {
      const source = await this.reader.read(name);
      if (typeof source === 'string') problems.push(`cannot use ${name}: ${source}`);
      else {
        this.sources.push(source);
        this.print(sourceLines(source));
      }
    }
    if (problems.length > 0) {
      const advice = this.sources.length > 0 ? '\nCorrect that, or leave the source out.' : '';
      throw failure(`${problems.join('\n')}${advice}`);
    }
    await sampleAll(this.sources);
    const plans = planRecovery(this.sources);
    if (typeof plans === 'string') throw undecided(plans);
    return plans;
  }

  /** Only the operator can weigh lost data against an older source. */
  private async build(plans: readonly Plan<AnySource>[], path: string): Promise<Recovered> {
    const allowsAuthOff = this.call.flags.boolean('allow-auth-off');
    const recovered = await buildDatabase(this.host, plans, { path, allowsAuthOff });
    const { report, plan } = recovered;
    this.hasLoss = report?.result === 'incomplete';
    if (report !== undefined && this.hasLoss && this.sources.length > 1) {
      this.print(['', `salvage of ${plan.log.name}:`, ...findingLines(report)]);
      throw undecided(`${plan.log.name} is the most recent, but has lost data`);
    }
    const v2Source = this.v2Source(plan);
    const v2Loss = v2Source && (await findV2Loss(this.host, v2Source.survey, path));
    if (v2Loss)
      throw failure(
        `the new cluster would lack the v2 keys of ${v2Source.name}: ${v2Loss}. Nothing was written. ${V2_REMEDY}`,
      );
    this.print(choiceLines(this.sources, recovered));
    return recovered;
  }

  /** The newest directory, if it may have v2 keys. A snapshot or an archive has none, even if it is newer. */
  private v2Source({ log }: Plan<AnySource>): StoredSource | undefined {
    if (this.call.flags.boolean('discard-v2-keys')) return undefined;
    const newest = [log, ...this.sources.toSorted((a, b) => b.last.index - a.last.index)].find(
      (source): source is StoredSource => source.kind === 'directory',
    );
    return newest && mayHaveV2Keys(newest.survey) ? newest : undefined;
  }

  /**
   * A successor takes the address of an old member. A clone cannot, because that member still has it.
   * `ownIds` are the archived cluster IDs of the member whose directory and address it takes.
   */
  private linkArchive(
    memberDir: string,
    isListed: boolean,
    ownIds: readonly string[],
  ): NewCluster['backup'] {
    const { disk } = this.host;
    const archive = this.sources.find((source) => source.kind === 'archive');
    const isOwn = ({ timeline }: History): boolean => ownIds.includes(timeline.clusterId);
    if (archive !== undefined && (isListed || archive.histories.some(isOwn))) {
      recordOrigin(disk, memberDir, archive.histories, archive.range);
      return 'continues';
    }
    if (ownIds.length > 0) writeOrigins(disk, memberDir, ownIds);
    if (archive !== undefined) return 'clone';
    return ownIds.length > 0 ? 'competes' : 'no-archive';
  }

  private print(lines: readonly string[]): void {
    this.progress.clear();
    for (const line of lines) this.call.out.line(line);
    this.call.out.flush();
  }
}
