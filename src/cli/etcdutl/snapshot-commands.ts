// The entry point through which etcdctl runs the commands that need files of a member. It is a separate bundle,
// so that other etcdctl commands do not load the storage engine.

import { ExitCode, Failure } from '../command/failure.js';
import {
  type BackupKeys,
  type EventsRequest,
  type KeysRequest,
  readBackupEvents,
  readBackupKeys,
} from './backup-keys.js';
import type { Call } from './call.js';
import { fileWords } from './database-file.js';
import { restore } from './snapshot-restore.js';
import { status } from './snapshot-status.js';
import { type JoinedCluster, joinDirectory } from './recovery/member-join.js';

export function runSnapshotCommand(call: Call): Promise<Failure | undefined> {
  return orFailure(async () => {
    await (call.command.name === 'restore' ? restore : status)(call);
    return undefined;
  });
}

export function runBackupRead(call: Call, request: KeysRequest): Promise<Failure | BackupKeys> {
  return orFailure(() => readBackupKeys(call, request));
}

export function runBackupReplay(
  call: Call,
  request: EventsRequest,
): Promise<Failure | { readonly first: number; readonly last: number }> {
  return orFailure(() => readBackupEvents(call, request));
}

export function runMemberJoin(call: Call, cluster: JoinedCluster): Promise<Failure | undefined> {
  return orFailure(() => joinDirectory(call, cluster).then(() => undefined));
}

/** Returns a failure instead of throwing it, because each bundle has its own Failure class. */
async function orFailure<Result>(run: () => Promise<Result>): Promise<Failure | Result> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof Failure) return error;
    const message = fileWords(error);
    if (message === undefined) throw error;
    return new Failure(ExitCode.error, message);
  }
}
