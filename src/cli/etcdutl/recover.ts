// `recover`: ranks the sources, and writes a new one-member cluster from the one that loses least.

import { join } from 'node:path';
import { WAL_SEGMENT_BYTES } from '../../base/limits.js';
import { silentLogger } from '../../base/log.js';
import type { Founding } from '../../cluster/founding.js';
import { canonicalUrls, urlsComplaint } from '../../cluster/peer-urls.js';
import type { Host } from '../../host/host.js';
import { namesBelow } from '../../host/node/node-paths.js';
import { BackupError } from '../../host/object-store.js';
import { recordOrigin } from '../../restore/origin.js';
import { type Plan, planRecovery } from '../../restore/recover/ranking.js';
import {
  type AnySource,
  buildDatabase,
  peerUrlsIn,
  type Recovered,
} from '../../restore/recover/recovered-database.js';
import { recoveredRevision } from '../../restore/recover/revision-floor.js';
import { sampleAll } from '../../restore/recover/source.js';
import { type Opened, revisionOf } from '../../server/state/open-database.js';
import { isUnused } from '../../storage/volume-entries.js';
import { badArguments, ExitCode, Failure } from '../command/failure.js';
import { requireFormat } from '../keys/key-text.js';
import type { Call } from './call.js';
import { diskWords, newMemberHost } from './database-file.js';
import { distinctNames, isArchiveUrl, pathsOfSource, SourceReader } from './recover-sources.js';
import { choiceLines, type NewCluster, sourceLines, startLines } from './recover-text.js';
import { findingLines, RESULTS } from './salvage.js';
import { foundingFor, placesOf, restored } from './snapshot-restore.js';
import { StepProgress } from './step-progress.js';
import { withTemporaryFolder } from './temporary-folder.js';

const TARGET_FLAGS = ['data-dir', 'name', 'initial-advertise-peer-urls'];
const TARGET_TEXT = '--data-dir, --name and --initial-advertise-peer-urls';
/** An earlier clock has not been set. */
const CLOCK_MS_MIN = Date.UTC(2020, 0);

export async function recover(call: Call): Promise<void> {
  const { flags, operands } = call;
  requireFormat(flags, ['simple']);
  if (operands.length === 0 || operands.includes(''))
    throw badArguments('each source must be a data directory, a snapshot file or a backup URL');
  if (distinctNames(operands).filter(isArchiveUrl).length > 1)
    throw badArguments('only one source can be a backup archive');
  const writes = [...TARGET_FLAGS, 'wal-dir'].some((name) => flags.isGiven(name));
  if (writes && TARGET_FLAGS.some((name) => flags.text(name) === ''))
    throw badArguments(`a new cluster needs ${TARGET_TEXT}`);
  const recovery = new Recovery(call);
  try {
    await (writes ? recovery.write() : recovery.preview());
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

class Recovery {
  hasLoss = false;
  private readonly call: Call;
  private readonly host: Host;
  private readonly progress: StepProgress;
  private readonly reader: SourceReader;
  private readonly sources: AnySource[] = [];

  constructor(call: Call) {
    this.call = call;
    this.host = newMemberHost(call.flags.text('data-dir'), call.flags.text('wal-dir'));
    this.progress = new StepProgress(call, 'recover');
    this.reader = new SourceReader(call, this.progress);
  }

  close(): void {
    this.progress.end();
    this.reader.close();
  }

  async preview(): Promise<void> {
    const plans = await this.plan();
    const [plan] = plans;
    if (plan.isIntact) this.print(choiceLines(this.sources, { plan, doubts: [] }));
    else await withTemporaryFolder('etcd-recover-', (path) => this.build(plans, join(path, 'db')));
    this.print(['', `Nothing was written. To write a new cluster, add ${TARGET_TEXT}.`]);
  }

  async write(): Promise<void> {
    const { host, call } = this;
    const founding = this.newIdentity();
    const places = this.checkedPlaces();
    const nowMs = (): number => Math.floor(host.clock.wallUs() / 1000);
    if (nowMs() < CLOCK_MS_MIN)
      throw failure('set the clock of this machine, because it determines the new revision');
    const plans = await this.plan();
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
      newRevision(opened: Opened): number {
        opened.backend.scan('alarm', '', undefined, () => ++alarmCount > 0);
        revision = recoveredRevision(revisionOf(opened), nowMs());
        return revision;
      },
    };
    await restored(host, silentLogger, options, async (_host, memberDir) => {
      const recovered = await this.build(plans, join(memberDir, 'snap', 'db'));
      backup = this.linkArchive(recovered, founding, memberDir);
      this.progress.report('writing the new cluster');
    });
    const directories = { dataDir: places.dataDir, walDir: call.flags.text('wal-dir') };
    this.print(startLines({ ...directories, founding, revision, backup, alarmCount }));
  }

  /** A random token gives IDs that no earlier cluster had. */
  private newIdentity(): Founding {
    const { flags } = this.call;
    const name = flags.text('name');
    const given = flags.text('initial-advertise-peer-urls').split(',');
    const urls = canonicalUrls(given);
    if (urls === undefined)
      throw badArguments(`--initial-advertise-peer-urls: ${urlsComplaint(given)}`);
    const random = new Uint8Array(16);
    this.host.crypto.secureRandom(random);
    const initialCluster = new Map([[name, urls]]);
    return foundingFor(this.host, name, { initialCluster, token: random.join() });
  }

  private checkedPlaces(): ReturnType<typeof placesOf> {
    const { disk } = this.host;
    const places = placesOf(this.call.flags);
    const { dataDir, walDir, walInData = '' } = places;
    if (!isUnused(disk, dataDir, ['member.tmp', walInData]))
      throw failure(
        `--data-dir ${dataDir} is not empty; choose another one, or move it aside and pass its new path as a source`,
      );
    for (const name of this.call.operands.filter((each) => !isArchiveUrl(each))) {
      const source = pathsOfSource(disk, name);
      const read = [source.memberDir || source.dbPath, source.walDir].filter(Boolean);
      if (read.some((path) => overlaps(path, dataDir) || overlaps(path, walDir)))
        throw failure(`--data-dir and --wal-dir must be apart from the files of ${name}`);
    }
    return places;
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
    this.print(choiceLines(this.sources, recovered));
    return recovered;
  }

  /** A successor takes the address of an old member. A clone cannot, because that member still has it. */
  private linkArchive(
    { peerUrls = [] }: Recovered,
    { members: [member] }: Founding,
    memberDir: string,
  ): NewCluster['backup'] {
    const archive = this.sources.find((source) => source.kind === 'archive');
    if (archive === undefined) return 'no-archive';
    const oldUrls = [...peerUrls, ...this.sources.flatMap(peerUrlsIn)];
    if (!member.peerUrls.some((url) => oldUrls.includes(url))) return 'clone';
    recordOrigin(this.host.disk, memberDir, archive.histories, archive.range);
    return 'continues';
  }

  private print(lines: readonly string[]): void {
    this.progress.clear();
    for (const line of lines) this.call.out.line(line);
    this.call.out.flush();
  }
}

function overlaps(one: string, other: string): boolean {
  return namesBelow(one, other) !== undefined || namesBelow(other, one) !== undefined;
}
