// Offers etcdutl's snapshot commands in etcdctl, where etcd had them until 3.5.

import { Failure } from '../../../command/failure.js';
import { LOCK_TIMEOUT, RESTORE, STATUS } from '../../../etcdutl/snapshot-rows.js';
import type { CommandRow } from '../command-row.js';

export const OFFLINE_SNAPSHOT_COMMANDS: readonly CommandRow[] = [RESTORE, STATUS].map((row) => ({
  ...row,
  isExtension: true,
  examples: `  etcdctl snapshot ${row.name} backup.db${row === RESTORE ? ' --data-dir restored.etcd' : ''}`,
  flags: [...(row.flags ?? []), LOCK_TIMEOUT],
  load: async () => async (call) => {
    await call.prepare(undefined);
    const { runSnapshotCommand } = await import('../../../etcdutl/snapshot-commands.js');
    const failure = await runSnapshotCommand(call);
    if (failure !== undefined) throw new Failure(failure.exitCode, failure.message);
  },
}));
