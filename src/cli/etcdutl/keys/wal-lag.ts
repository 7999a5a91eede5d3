// Finds out whether a stopped member's database lacks writes that its WAL has. A member responds to
// a write before its database commits it, so a crash usually leaves a few.

import { silentLogger } from '../../../base/log.js';
import { type Disk, DiskError } from '../../../host/host.js';
import { operationsOf, requestOf } from '../../../restore/salvage/logged-requests.js';
import { replayWal } from '../../../storage/wal/wal-replay.js';
import type { Entry } from '../../../wire/gen/raftpb.js';
import { ExitCode, Failure } from '../../command/failure.js';
import { diskWords } from '../database-file.js';

const ADVICE = 'run "etcdutl salvage --data-dir DIR FILE", and read that file';

/** Fails if the database lacks writes. Returns a warning if the WAL cannot show whether it does. */
export function checkLag(disk: Disk, walDir: string, appliedIndex: number): string | undefined {
  try {
    return disk.stat(walDir) === undefined
      ? unknownLag(`${walDir} does not exist`)
      : compare(disk, walDir, appliedIndex);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return unknownLag(diskWords(error.message));
  }
}

function compare(disk: Disk, directory: string, appliedIndex: number): string | undefined {
  const writes: number[] = [];
  const onEntry = (entry: Entry): void => {
    // An entry replaces those from its index on.
    while ((writes.at(-1) ?? 0) >= entry.index) writes.pop();
    if (entry.index > appliedIndex && mayChangeKeys(entry)) writes.push(entry.index);
  };
  const replay = replayWal(disk, { directory, logger: silentLogger, entriesBytesMax: 0, onEntry });
  if (replay.kind === 'wal-error') return unknownLag(replay.message);
  if (replay.snapshot.index > appliedIndex)
    throw lagging(
      `the database is at index ${appliedIndex} and lacks the writes up to the member's snapshot at index ${replay.snapshot.index}`,
    );
  if (writes.length === 0) return undefined;
  throw lagging(
    `the database lacks the newest writes (${writes.length}), which are only in the WAL`,
  );
}

function lagging(problem: string): Failure {
  return new Failure(ExitCode.error, `${problem}; ${ADVICE}`);
}

function mayChangeKeys(entry: Entry): boolean {
  const request = requestOf(entry);
  const { puts, deletes } = operationsOf(request);
  return puts.length > 0 || deletes.length > 0 || request.leaseRevoke !== undefined;
}

function unknownLag(reason: string): string {
  return `this output may lack the newest writes, because the WAL cannot be read: ${reason}`;
}
