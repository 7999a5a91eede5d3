// Builds the database of a recovery, by a salvage or one of the two restores.

import { assert } from '../../base/assert.js';
import {
  asPredecessors,
  type Predecessor,
  storedPredecessors,
} from '../../cluster/predecessors.js';
import type { Host } from '../../host/host.js';
import { BackupError } from '../../host/object-store.js';
import { copySnapshot, hasChecksum } from '../../server/snapshots/snapshot-copy.js';
import { asProblem } from '../archive-reader.js';
import type { Moment } from '../history.js';
import { rebuild } from '../replay.js';
import type { DirectorySurvey } from '../salvage/directory-survey.js';
import { applyEntries } from '../salvage/new-database.js';
import { type SalvageOptions, type SalvageReport, salvageDatabase } from '../salvage/salvage.js';
import type { ArchiveSource } from './archive-source.js';
import type { Plan } from './ranking.js';
import type { StoredSource } from './stored-source.js';

export type AnySource = StoredSource | ArchiveSource;

export interface Recovered {
  readonly plan: Plan<AnySource>;
  /** Set if the database was salvaged. */
  readonly report?: SalvageReport;
  readonly doubts: readonly string[];
  /** Those that an archive's base snapshot lists. */
  readonly predecessors?: readonly Predecessor[];
  /** Set for an archive with a goal. */
  readonly point?: Moment | undefined;
}

/**
 * Creates the file at `options.path` by the first plan that loses nothing, or else by the last one.
 * Throws BackupError, DamagedFile or DiskError.
 */
export async function buildDatabase(
  host: Host,
  [plan, ...others]: readonly Plan<AnySource>[],
  options: SalvageOptions,
): Promise<Recovered> {
  host.disk.removeTreeNow(options.path);
  if (others.length === 0) return build(host, plan, options);
  const result = await build(host, plan, options).catch(asProblem);
  const hasFailed = result instanceof BackupError || result.report?.result === 'incomplete';
  return hasFailed ? buildDatabase(host, others, options) : result;
}

async function build(
  host: Host,
  plan: Plan<AnySource>,
  options: SalvageOptions,
): Promise<Recovered> {
  const { database, log } = plan;
  if (database.kind === 'archive')
    return { plan, ...(await restoreArchive(host, database, log, options.path)) };
  const tail = log.kind === 'directory' ? log : database;
  if (tail.kind === 'snapshot') return { plan, doubts: copy(host, tail.survey, options.path) };
  const { log: wal, lastIndex, hasLogWitness } = tail.survey;
  host.disk.open(options.path, { mode: 'create-new' }).close();
  const survey = { ...database.survey, host, log: wal, lastIndex, hasLogWitness };
  const report = await salvageDatabase(survey, options);
  return { plan, report, doubts: report.doubts };
}

async function restoreArchive(
  host: Host,
  { archive, range, last, goal }: ArchiveSource,
  log: AnySource,
  path: string,
): Promise<Omit<Recovered, 'plan'>> {
  const { database, reached } = await rebuild({ host, archive, range, goal }, path);
  const doubts: string[] = [];
  try {
    if (log.kind === 'directory') {
      const { log: wal } = log.survey;
      if (wal.openEnd !== undefined)
        doubts.push(`${wal.openEnd}, so writes after entry ${log.last.index} may be lost`);
      const entries = wal.entries({ from: last.index + 1, to: log.last.index });
      await applyEntries(database, entries, ({ index }) =>
        doubts.push(`the replay rejects entry ${index}, which etcd 3.6 or older may have applied`),
      );
    }
    const { membership, backend } = database.state;
    const predecessors = [...asPredecessors(membership.members()), ...storedPredecessors(backend)];
    await database.close();
    return { doubts, predecessors, point: Object.keys(goal).length > 0 ? reached : undefined };
  } catch (error) {
    database.abandon();
    throw error;
  }
}

/** Returns the doubts. */
function copy(host: Host, { database: from, progress }: DirectorySurvey, path: string): string[] {
  assert(from !== undefined, 'a snapshot is a database');
  const skipHashCheck = !hasChecksum(from.sizeBytes());
  const copied = (bytes: number, ofBytes: number): void => progress('copying', bytes, ofBytes);
  const to = host.disk.open(path, { mode: 'create-new' });
  try {
    const problem = copySnapshot({ from, to, crypto: host.crypto, skipHashCheck, copied });
    if (problem !== undefined) throw new BackupError(`${from.path}: ${problem}`);
  } finally {
    to.close();
  }
  return skipHashCheck
    ? [`${from.path} is a member's database, whose WAL may have more writes`]
    : [];
}
