// Locks and surveys the data directory for `check`, `salvage` and `accept-damage`.

import type { DiskFile, Host } from '../../host/host.js';
import { type Damage, LISTED_MAX, type OnProgress } from '../../restore/salvage/damage.js';
import { type DirectorySurvey, surveyDirectory } from '../../restore/salvage/directory-survey.js';
import { type DataDirPaths, dataDirPaths } from '../../storage/datadir.js';
import { ExitCode, Failure } from '../command/failure.js';
import { Progress } from '../command/progress.js';
import type { Call } from './call.js';
import { newHost, openForReading } from './database-file.js';

/** Without a terminal, progress is a line at this interval. */
const LINE_INTERVAL_MS = 10_000;

export function pathsOf({ flags }: Call): DataDirPaths {
  return dataDirPaths({ dataDir: flags.text('data-dir'), walDir: flags.text('wal-dir') });
}

export function isJsonWanted({ flags }: Call, command: string): boolean {
  const format = flags.text('write-out');
  if (format === 'simple' || format === 'json') return format === 'json';
  throw new Failure(ExitCode.badFeature, `${command} supports the output formats simple and json`);
}

/** No member can start until `use` has ended. */
export async function withSurvey<Result>(
  call: Call,
  action: string,
  use: (survey: DirectorySurvey) => Promise<Result>,
): Promise<Result> {
  const host = newHost();
  const paths = pathsOf(call);
  const path = paths.dbPath;
  const exists = host.disk.stat(path)?.kind === 'file';
  const database = exists ? await openUnused(call, host, { path, action }) : undefined;
  const line = new Progress(action);
  const show = displayOf(call, line);
  let state = '';
  const progress: OnProgress = (step, done = 0, total = 0) => {
    state = total ? `${step}, ${Math.min(100, Math.floor((100 * done) / total))} %` : step;
    show(state);
  };
  // Indexing and compaction report nothing until they end.
  const ticker = setInterval(() => show(state), 1000).unref();
  try {
    return await use(surveyDirectory({ host, paths, database, progress }));
  } finally {
    clearInterval(ticker);
    line.end();
    database?.close();
  }
}

export function openUnused(
  call: Call,
  host: Host,
  { path, action }: { readonly path: string; readonly action: string },
): Promise<DiskFile> {
  return openForReading(call, host, path).catch((error: unknown) => {
    if (!(error instanceof Failure)) throw error;
    throw new Failure(ExitCode.error, `cannot ${action}: ${path} is in use; stop the member first`);
  });
}

export function damageLines(damage: readonly Damage[]): string[] {
  const lines = damage
    .slice(0, LISTED_MAX)
    .map(({ file, problem }) => `damage: ${file}: ${problem}`);
  const moreCount = damage.length - lines.length;
  return moreCount > 0 ? [...lines, `damage: ${moreCount} more, which -w json lists`] : lines;
}

function displayOf({ errors }: Call, line: Progress): (state: string) => void {
  let nextMs = performance.now() + LINE_INTERVAL_MS;
  return (state) => {
    line.tell(state);
    if (process.stderr.isTTY || performance.now() < nextMs) return;
    nextMs = performance.now() + LINE_INTERVAL_MS;
    errors.line(state);
    errors.flush();
  };
}
