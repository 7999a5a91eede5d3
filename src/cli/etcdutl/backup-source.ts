// Opens the archive that a command line names, and reads the point that it asks for.

import { parseTime } from '../../host/calendar.js';
import { createNodeBackups } from '../../host/node/backup/node-backups.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import { type Archive, asProblem, readHistories } from '../../restore/archive-reader.js';
import type { History } from '../../restore/history.js';
import type { Goal } from '../../restore/selection.js';
import { badArguments, ExitCode, Failure } from '../command/failure.js';
import { Progress } from '../command/progress.js';
import type { Call } from './call.js';

export function goalOf({ flags }: Call): Goal {
  if (!flags.isGiven('time'))
    return flags.isGiven('revision') ? { revision: flags.integer('revision') } : {};
  if (flags.isGiven('revision')) throw badArguments('--revision and --time cannot be combined');
  const timeMs = parseTime(flags.text('time'));
  if (typeof timeMs === 'number') return { timeMs };
  throw badArguments(`--time ${JSON.stringify(flags.text('time'))} ${timeMs}`);
}

export async function withArchive<Result>(
  { flags, errors }: Call,
  url: string,
  use: (archive: Archive, histories: readonly History[]) => Promise<Result>,
  timeline: string = flags.text('timeline'),
): Promise<Result> {
  const backups = createNodeBackups();
  const progress = new Progress('backup');
  const keyFile = flags.text('backup-key-file');
  let archive: Archive | undefined;
  try {
    archive = {
      url,
      store: backups.openStore(url),
      crypto: createNodeCrypto(),
      cipher: backups.cipher,
      keys: keyFile === '' ? [] : backups.readKeys(keyFile),
      progress: (state) => progress.tell(state),
      warn(message) {
        progress.end();
        errors.line(`Warning: ${message}`);
        errors.flush();
      },
    };
    return await use(archive, await readHistories(archive, timeline));
  } catch (error) {
    throw new Failure(ExitCode.error, asProblem(error).message);
  } finally {
    progress.end();
    archive?.store.close();
  }
}
