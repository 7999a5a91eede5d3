// Finds out whether a stopped member's database lacks writes that its WAL has. A member responds to
// a write before its database commits it, so a crash usually leaves a few.

import { silentLogger } from '../../../base/log.js';
import { type Disk, DiskError } from '../../../host/host.js';
import { operationsOf, requestOf } from '../../../restore/salvage/logged-requests.js';
import { replayWal } from '../../../storage/wal/wal-replay.js';
import type { Entry } from '../../../wire/gen/raftpb.js';
import { diskWords } from '../database-file.js';

const ADVICE =
  'to include them, start a member on the directory, or on a copy made by etcdutl salvage';

/** Returns undefined if the database has every write in the WAL. */
export function lagWarning(disk: Disk, walDir: string, appliedIndex: number): string | undefined {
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
    return `the database is at index ${appliedIndex} and lacks the writes up to the member's snapshot at index ${replay.snapshot.index}; ${ADVICE}`;
  if (writes.length === 0) return undefined;
  return `this output lacks the newest writes (${writes.length}), which are only in the WAL; ${ADVICE}`;
}

function mayChangeKeys(entry: Entry): boolean {
  const request = requestOf(entry);
  const { puts, deletes } = operationsOf(request);
  return puts.length > 0 || deletes.length > 0 || request.leaseRevoke !== undefined;
}

function unknownLag(reason: string): string {
  return `this output may lack the newest writes, because the WAL cannot be read: ${reason}`;
}
