// Locks and examines the data directory for `check`, `salvage` and `accept-damage`.

import { silentLogger } from '../../../base/log.js';
import type { DiskFile, Host } from '../../../host/host.js';
import { type Damage, LISTED_MAX } from '../../../restore/salvage/damage.js';
import {
  type DirectorySurvey,
  surveyDirectory,
} from '../../../restore/salvage/directory-survey.js';
import {
  type Examination,
  type ExaminePorts,
  examine,
} from '../../../server/examination/examine.js';
import { type DataDirPaths, dataDirPaths } from '../../../storage/datadir.js';
import { ExitCode, Failure } from '../../command/failure.js';
import type { Call } from '../call.js';
import { newMemberHost, openForReading } from '../database-file.js';
import { StepProgress } from '../step-progress.js';

export function pathsOf({ flags }: Call): DataDirPaths {
  return dataDirPaths({ dataDir: flags.text('data-dir'), walDir: flags.text('wal-dir') });
}

export function isJsonWanted({ flags }: Call, command: string): boolean {
  const format = flags.text('write-out');
  if (format === 'simple' || format === 'json') return format === 'json';
  throw new Failure(ExitCode.badFeature, `${command} supports the output formats simple and json`);
}

/** No member can start until `use` has ended. It receives the database, unless that is missing. */
export async function withLock<Result>(
  call: Call,
  action: string,
  use: (database: DiskFile | undefined, host: Host) => Promise<Result>,
): Promise<Result> {
  const { dataDir, walDir, dbPath: path } = pathsOf(call);
  const host = newMemberHost(dataDir, walDir);
  const inUse = (error: unknown): never => {
    if (!(error instanceof Failure)) throw error;
    throw new Failure(ExitCode.error, `cannot ${action}: ${path} is in use; stop the member first`);
  };
  const exists = host.disk.stat(path)?.kind === 'file';
  const database = exists ? await openForReading(call, host, path).catch(inUse) : undefined;
  try {
    return await use(database, host);
  } finally {
    database?.close();
  }
}

/** The examination that a start makes. At the depth `full` it takes the lock, and accepts any checksum. */
export function examineOffline(
  call: Call,
  depth: 'read-only' | 'full',
  member: ExaminePorts['member'],
  onFatal: (error: Error) => void = () => undefined,
): Promise<Examination> {
  const paths = pathsOf(call);
  const checksums = depth === 'full' ? 'rebuild' : 'verify';
  const { checksumsPath } = paths;
  const database = {
    logger: silentLogger,
    checksums,
    checksumsPath,
    lockWaitMs: 1000,
    onFatal,
  } as const;
  const ports = {
    host: newMemberHost(paths.dataDir, paths.walDir),
    log: silentLogger,
    paths,
    member,
    database,
  };
  return new Promise((resolve) => examine(ports, depth, resolve));
}

/** The deepest examination: it continues after each fault, and lists them all. */
export function withSurvey<Result>(
  call: Call,
  action: string,
  use: (survey: DirectorySurvey) => Promise<Result>,
): Promise<Result> {
  return withLock(call, action, async (database, host) => {
    const progress = new StepProgress(call, action);
    try {
      const paths = pathsOf(call);
      return await use(surveyDirectory({ host, paths, database, progress: progress.report }));
    } finally {
      progress.end();
    }
  });
}

export function damageLines(damage: readonly Damage[]): string[] {
  const lines = damage
    .slice(0, LISTED_MAX)
    .map(({ file, problem }) => `damage: ${file}: ${problem}`);
  const moreCount = damage.length - lines.length;
  return moreCount > 0 ? [...lines, `damage: ${moreCount} more, which -w json lists`] : lines;
}
