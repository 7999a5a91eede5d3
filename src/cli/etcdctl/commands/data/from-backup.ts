// What `rollback` and `undo` check before they read from a backup.

import { hex } from '../../../../base/units.js';
import { hasReason } from '../../../../client/calls/etcd-error.js';
import type { Client } from '../../../../client/client.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import type { FlagValues } from '../../../command/flag-set.js';
import type { Invocation } from '../../invocation.js';

export function requireBackupFor(flags: FlagValues, names: readonly string[]): void {
  const stray = names.find((name) => flags.isGiven(name));
  if (stray !== undefined && !flags.isGiven('from-backup'))
    throw badArguments(`--${stray} requires --from-backup`);
}

/** An archive has the keys as root sees them. Compared with a tenant's view, all would differ. */
export async function clusterIdForBackup(call: Invocation, client: Client): Promise<string> {
  const { header } = await client.rpc.auth.userList({}, call.limit).catch((error: unknown) => {
    if (!hasReason(error, 'permissionDenied')) throw error;
    throw new Failure(ExitCode.error, '--from-backup requires a user with the root role');
  });
  return hex(header?.clusterId ?? 0n);
}
