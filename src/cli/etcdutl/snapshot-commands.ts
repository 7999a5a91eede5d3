// The entry point through which etcdctl runs etcdutl's snapshot commands. It is a separate bundle,
// so that other etcdctl commands do not load the storage engine.

import { ExitCode, Failure } from '../command/failure.js';
import type { Call } from './call.js';
import { fileWords } from './database-file.js';
import { restore } from './snapshot-restore.js';
import { status } from './snapshot-status.js';

/** Returns a failure instead of throwing it, because each bundle has its own Failure class. */
export async function runSnapshotCommand(call: Call): Promise<Failure | undefined> {
  try {
    await (call.command.name === 'restore' ? restore : status)(call);
    return undefined;
  } catch (error) {
    if (error instanceof Failure) return error;
    const message = fileWords(error);
    if (message === undefined) throw error;
    return new Failure(ExitCode.error, message);
  }
}
