// Opens the archive that a command line names, and reads the point that it asks for.

import { parseDurationMs } from '../../config/flag-values.js';
import { parseTime } from '../../host/calendar.js';
import { blockingBrotli } from '../../host/node/backup/brotli.js';
import { createNodeBackups } from '../../host/node/backup/node-backups.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import { type Archive, asProblem, readHistories } from '../../restore/archive-reader.js';
import { type History, momentText, type Range } from '../../restore/history.js';
import type { Goal } from '../../restore/selection.js';
import { Lineage } from '../../storage/archive/lineage.js';
import { badArguments, ExitCode, Failure } from '../command/failure.js';
import { Progress } from '../command/progress.js';
import type { Call } from './call.js';

export function goalOf({ flags }: Call): Goal {
  if (!flags.isGiven('time'))
    return flags.isGiven('revision') ? { revision: flags.integer('revision') } : {};
  if (flags.isGiven('revision')) throw badArguments('--revision and --time cannot be combined');
  const timeMs = parsePastTime(flags.text('time'));
  if (typeof timeMs === 'number') return { timeMs };
  throw badArguments(`--time ${JSON.stringify(flags.text('time'))} ${timeMs}`);
}

/** A time, or a duration before now. Returns a string that says why the text is neither. */
function parsePastTime(text: string): number | string {
  if (/^\s*\d{4}-/.test(text)) return parseTime(text);
  const agoMs = parseDurationMs(text) ?? 0;
  if (agoMs > 0) return Math.floor(Date.now() - agoMs);
  return 'is not a valid time such as 2026-01-31T14:05:00Z, or a positive duration such as 5m or 48h';
}

export async function withArchive<Result>(
  call: Call,
  url: string,
  use: (archive: Archive, histories: readonly History[]) => Promise<Result>,
  timeline: string = call.flags.text('timeline'),
): Promise<Result> {
  const progress = new Progress('backup');
  let archive: Archive | undefined;
  try {
    archive = openArchive(call, url, progress);
    return await use(archive, await readHistories(archive, timeline));
  } catch (error) {
    throw new Failure(ExitCode.error, asProblem(error).message);
  } finally {
    progress.end();
    archive?.store.close();
  }
}

/** Throws BackupError. The caller closes the store. */
export function openArchive(
  { flags, errors }: Call,
  url: string,
  progress: Pick<Progress, 'tell' | 'end'>,
): Archive {
  const backups = createNodeBackups();
  const keyFile = flags.text('backup-key-file');
  return {
    url,
    store: backups.openStore(url),
    crypto: createNodeCrypto(),
    cipher: backups.cipher,
    compressor: blockingBrotli(setImmediate),
    keys: keyFile === '' ? [] : backups.readKeys(keyFile),
    progress: (state) => progress.tell(state),
    warn(message) {
      progress.end();
      errors.line(`Warning: ${message}`);
      errors.flush();
    },
  };
}

/** A drill that ran while production was down looks like its successor. */
export function warnOfReplaced(
  archive: Archive,
  histories: readonly History[],
  chosen: Range,
): void {
  for (const { timeline, tip } of new Lineage(histories).heads()) {
    if (timeline.number >= chosen.timeline.number) continue;
    archive.warn(
      `timeline ${chosen.timeline.number} has replaced timeline ${timeline.number}, which ends at ${momentText(tip)}; if it comes from a drill, restore with --timeline ${timeline.id}`,
    );
  }
}
