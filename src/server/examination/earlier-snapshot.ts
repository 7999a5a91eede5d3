// Replays the WAL from an earlier snapshot, for a database that is older than the last one: it has lost
// its last commits, or it was copied from a member that was behind.

import { silentLogger } from '../../base/log.js';
import { SERVER_VERSION } from '../../base/version.js';
import { storedClusterVersion } from '../../cluster/membership.js';
import type { Disk } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import { type ReplayOptions, replayWal, type WalReplay } from '../../storage/wal/wal-replay.js';

/** Undefined unless one unbroken log leads from the database's entry to that of the last snapshot. */
export function replayForOutdated(
  disk: Disk,
  { backend, snapNames }: { readonly backend: Backend; readonly snapNames: readonly string[] },
  { newest, options }: { readonly newest: WalReplay; readonly options: ReplayOptions },
): WalReplay | undefined {
  // An entry from the time of an older version may have another effect now.
  if (storedClusterVersion(backend)?.minor !== SERVER_VERSION.minor) return undefined;
  const applied = { index: backend.consistentIndex(), term: backend.consistentTerm() };
  const snapshot = snapNames
    .map((name) => name.split(/[-.]/).map((part) => Number.parseInt(part, 16)))
    .map(([term, index]) => ({ term, index }))
    .findLast(({ index }) => index <= applied.index) ?? { term: 0, index: 0 };
  const terms = new Map([[snapshot.index, snapshot.term]]);
  const replay = replayWal(disk, {
    ...{ ...options, logger: silentLogger, snapshot },
    onEntry: ({ index, term }) => {
      if (index === applied.index || index === newest.snapshot.index) terms.set(index, term);
    },
  });
  const isUnbroken =
    replay.kind === 'wal-replay' &&
    replay.lastIndex === newest.lastIndex &&
    [applied, newest.snapshot].every(({ index, term }) => terms.get(index) === term);
  return isUnbroken ? replay : undefined;
}
