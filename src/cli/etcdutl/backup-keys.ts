// Reads a key range from a backup for `etcdctl rollback`, through a temporary database.

import { join } from 'node:path';
import { BackupError } from '../../host/object-store.js';
import { rebuild } from '../../restore/replay.js';
import { selectRange } from '../../restore/selection.js';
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

export function readBackupKeys(
  call: Call,
  { key, rangeEnd, clusterId }: KeysRequest,
): Promise<BackupKeys> {
  const goal = goalOf(call);
  return withArchive(call, call.flags.text('from-backup'), async (archive, histories) => {
    const range = selectRange(histories, goal);
    const { timeline } = range;
    if (timeline.clusterId !== clusterId && call.flags.text('timeline') === '') {
      throw new BackupError(
        `the backup belongs to cluster ${timeline.clusterId}, not to this cluster (${clusterId}); pass --timeline ${timeline.number} to use it anyway`,
      );
    }
    return withTemporaryFolder('etcd-rollback-', async (folder) => {
      const { database } = await rebuild(
        { host: newHost(), archive, range, goal },
        join(folder, 'db'),
      );
      try {
        return { revision: database.revision, kvs: await database.range(key, rangeEnd) };
      } finally {
        database.abandon();
      }
    });
  });
}
