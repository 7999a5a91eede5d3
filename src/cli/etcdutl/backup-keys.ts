// Reads keys or events from a backup for `etcdctl rollback` and `undo`, through a temporary database.

import { join } from 'node:path';
import { BackupError } from '../../host/object-store.js';
import type { Archive } from '../../restore/archive-reader.js';
import type { Range } from '../../restore/history.js';
import type { OfflineState } from '../../restore/offline-state.js';
import { type Observer, type Replay, rebuild } from '../../restore/replay.js';
import { type Goal, selectRange } from '../../restore/selection.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import { goalOf, withArchive } from './backup-source.js';
import type { Call } from './call.js';
import { newHost } from './database-file.js';
import { withTemporaryFolder } from './temporary-folder.js';

export interface KeysRequest {
  readonly key: string;
  readonly rangeEnd: string;
  /** Of the running cluster, in hex. */
  readonly clusterId: string;
}

export interface BackupKeys {
  readonly revision: number;
  readonly kvs: readonly KeyValue[];
}

export interface EventsRequest {
  /** Of the running cluster, in hex. */
  readonly clusterId: string;
  /** The revisions that the archive must have. By default, all of its latest range. */
  readonly revisions: { readonly first: number; readonly last: number } | undefined;
  /** Receives each revision from the first of those to the end of the archive. */
  readonly onEvents: Observer['onEvents'];
}

export function readBackupKeys(
  call: Call,
  { key, rangeEnd, clusterId }: KeysRequest,
): Promise<BackupKeys> {
  const goal = goalOf(call);
  return withRange(call, goal, clusterId, (archive, range) =>
    withDatabase({ archive, range, goal }, async (database) => ({
      revision: database.revision,
      kvs: await database.range(key, rangeEnd),
    })),
  );
}

/** Returns the revisions that it has replayed. */
export function readBackupEvents(
  call: Call,
  { clusterId, revisions, onEvents }: EventsRequest,
): Promise<{ readonly first: number; readonly last: number }> {
  const point = revisions === undefined ? {} : { revision: revisions.last };
  return withRange(call, point, clusterId, async (archive, range) => {
    const oldest = range.first.revision + 1;
    const first = revisions?.first ?? oldest;
    if (first < oldest) {
      throw new BackupError(
        `the archive does not have the values that revision ${first} replaced; the oldest revision that it can undo is ${oldest}`,
      );
    }
    const goal = { revision: range.last.revision };
    const replay = { archive, range, goal, observer: { first, onEvents } };
    return withDatabase(replay, async ({ revision }) => ({ first, last: revision }));
  });
}

function withRange<Result>(
  call: Call,
  goal: Goal,
  clusterId: string,
  use: (archive: Archive, range: Range) => Promise<Result>,
): Promise<Result> {
  return withArchive(call, call.flags.text('from-backup'), (archive, histories) => {
    const range = selectRange(histories, goal);
    const { timeline } = range;
    if (timeline.clusterId !== clusterId && call.flags.text('timeline') === '') {
      throw new BackupError(
        `timeline ${timeline.number} of the backup belongs to cluster ${timeline.clusterId}, not to this cluster (${clusterId}); if this cluster was recovered or restored from it, pass --timeline ${timeline.number}`,
      );
    }
    return use(archive, range);
  });
}

function withDatabase<Result>(
  replay: Omit<Replay, 'host'>,
  read: (database: OfflineState) => Promise<Result>,
): Promise<Result> {
  return withTemporaryFolder('etcd-rollback-', async (folder) => {
    const { database } = await rebuild({ ...replay, host: newHost() }, join(folder, 'db'));
    try {
      return await read(database);
    } finally {
      database.abandon();
    }
  });
}
