// `rollback`: puts a prefix or one key back to an earlier state, from the cluster's history or a backup.

import { fromLatin1 } from '../../../../base/bytes.js';
import { quote } from '../../../../base/quote.js';
import { hex } from '../../../../base/units.js';
import { type Client, EtcdError } from '../../../../client/client.js';
import { hasReason } from '../../../../client/calls/etcd-error.js';
import { KeyValue } from '../../../../client/calls/key-value.js';
import {
  applyRollback,
  isLeased,
  planRollback,
  type RollbackPlan,
  type RollbackResult,
} from '../../../../client/admin/rollback.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { keyCountText } from '../../../command/key-count.js';
import { Progress } from '../../../command/progress.js';
import { explain } from '../../explain.js';
import type { Invocation } from '../../invocation.js';
import { prefixRange } from '../../../keys/key-range.js';
import { orphanObjection } from '../tenant-keys.js';

/** With --yes, more changes than this are summarized. */
const LISTED_MAX = 100;
/** Records can leave half of each page empty. */
const PAGE_OVERHEAD = 2;

interface Source {
  readonly revision: number;
  /** Absent if they are read from the cluster's history. */
  readonly keys?: readonly KeyValue[];
}

export async function rollback(call: Invocation): Promise<void> {
  checkFlags(call);
  const client = await call.connect(undefined);
  const source = call.flags.isGiven('from-backup')
    ? await readBackup(call, client)
    : { revision: call.flags.integer('revision') };
  const whole = await makePlan(call, client, source);
  const skipped = call.flags.boolean('skip-leased') ? whole.changes.filter(isLeased) : [];
  const plan =
    skipped.length === 0
      ? whole
      : { ...whole, changes: whole.changes.filter((change) => !isLeased(change)) };
  const isListed =
    plan.changes.length <= LISTED_MAX || !call.flags.boolean('yes') || call.flags.boolean('list');
  if (!isListed) call.out.line(summaryOf(plan));
  for (const change of isListed ? plan.changes : [])
    call.out.line(
      `${change.action} ${quote(change.key)}${isLeased(change) ? ' (live lease)' : ''}`,
    );
  for (const { key } of skipped) call.out.line(`skip ${quote(key)}: it is on a live lease`);
  for (const { key } of plan.expired) call.out.line(`skip ${quote(key)}: its lease has ended`);
  call.say(
    `${plan.changes.length} to change, ${skipped.length + plan.expired.length} skipped, ${plan.unchanged} unchanged`,
  );
  if (plan.changes.length === 0) return;
  if (source.keys === undefined) await warnOfQuota(call, client, plan);
  const puts = plan.changes.filter(({ target }) => target !== undefined);
  const objection = (await orphanObjection(call, client, puts)) ?? leaseObjection(call, plan);
  if (!call.flags.boolean('yes')) {
    if (objection !== undefined) call.say(objection);
    call.say(`nothing was written; add --yes to roll back to revision ${source.revision}`);
    return;
  }
  if (objection !== undefined)
    throw new Failure(ExitCode.error, `nothing was written: ${objection}`);
  const { applied, conflicts } = await apply(call, client, plan);
  for (const { key } of conflicts) call.out.line(`conflict ${quote(key)}`);
  call.say(
    `rolled back ${applied} of ${keyCountText(plan.changes.length)} to revision ${source.revision}`,
  );
  if (conflicts.length > 0) {
    throw new Failure(
      ExitCode.error,
      'the conflicting keys changed during the rollback and were not overwritten',
    );
  }
}

function summaryOf({ changes }: RollbackPlan): string {
  const counts = new Map<string, number>();
  for (const { action } of changes) counts.set(action, (counts.get(action) ?? 0) + 1);
  const parts = [...counts].map(([action, count]) => `${action} ${keyCountText(count)}`);
  return `${parts.join(', ')} (--list prints each)`;
}

/** A user without the permission to read the status gets no warning. */
async function warnOfQuota(call: Invocation, client: Client, plan: RollbackPlan): Promise<void> {
  const status = await client.rpc.maintenance.status({}, call.limit).catch(() => undefined);
  if (status === undefined || status.dbSizeQuota <= 0) return;
  const sizeBytes = plan.changes.reduce(
    (sum, { keyBytes, target }) => sum + keyBytes.length + (target?.value.length ?? 0),
    0,
  );
  if (status.dbSizeInUse + PAGE_OVERHEAD * sizeBytes < status.dbSizeQuota) return;
  call.warn(
    'Warning: this rollback may fill the quota. With --auto-reclaim, its writes then discard the history ' +
      'that a second or repeated rollback needs; first run "etcdctl snapshot save FILE"',
  );
}

function leaseObjection({ flags }: Invocation, { changes }: RollbackPlan): string | undefined {
  const count = changes.filter(isLeased).length;
  if (count === 0 || flags.boolean('include-leased')) return undefined;
  return (
    `${count} of the keys ${count === 1 ? 'is on a live lease' : 'are on live leases'}, and changing the key of a lock or an election ` +
    'can admit a second holder; add --skip-leased to leave such keys, or --include-leased to change them'
  );
}

function checkFlags({ flags, operands }: Invocation): void {
  if (flags.boolean('exact') && operands[0] === '') throw badArguments('--exact requires a key');
  if (flags.boolean('include-leased') && flags.boolean('skip-leased'))
    throw badArguments('--include-leased and --skip-leased cannot be set at the same time');
  const stray = ['time', 'timeline', 'backup-key-file'].find((name) => flags.isGiven(name));
  if (stray !== undefined && !flags.isGiven('from-backup'))
    throw badArguments(`--${stray} requires --from-backup`);
  if (flags.integer('revision') === 0 && !flags.isGiven('time')) {
    throw badArguments('rollback requires a positive --revision, or --time with --from-backup');
  }
}

async function readBackup(call: Invocation, client: Client): Promise<Source> {
  const [key] = call.byteOperands;
  const range = call.flags.boolean('exact') ? { key, rangeEnd: `${key}\0` } : prefixRange(key);
  // An archive has the keys as root sees them. Compared with a tenant's view, all would differ.
  const { header } = await client.rpc.auth.userList({}, call.limit).catch((error: unknown) => {
    if (!hasReason(error, 'permissionDenied')) throw error;
    throw new Failure(ExitCode.error, '--from-backup requires a user with the root role');
  });
  const { runBackupRead } = await import('../../../etcdutl/snapshot-commands.js');
  const result = await runBackupRead(call, { ...range, clusterId: hex(header?.clusterId ?? 0n) });
  if ('exitCode' in result) throw new Failure(result.exitCode, result.message);
  return { revision: result.revision, keys: result.kvs.map((kv) => new KeyValue(kv, '')) };
}

async function makePlan(
  call: Invocation,
  client: Client,
  { revision, keys }: Source,
): Promise<RollbackPlan> {
  const progress = new Progress('comparing');
  const key = fromLatin1(call.byteOperands[0]);
  const range = call.flags.boolean('exact') ? key : { prefix: key };
  try {
    // Only this read has the command's timeout, because a large prefix takes longer to compare.
    await client.kv.count(range, call.limit);
    return await planRollback(client, range, keys === undefined ? revision : [keys], {
      onProgress: (count) => progress.tell(`${count} keys`),
    });
  } catch (error) {
    if (keys !== undefined || !hasReason(error, 'compacted')) throw error;
    const oldest = error.compactRevision ? ` (the oldest is ${error.compactRevision})` : '';
    throw new Failure(
      ExitCode.error,
      `revision ${revision} has been compacted${oldest}; use --from-backup URL`,
    );
  } finally {
    progress.end();
  }
}

async function apply(
  call: Invocation,
  client: Client,
  plan: RollbackPlan,
): Promise<RollbackResult> {
  const progress = new Progress('rolling back');
  const onProgress = (count: number): void =>
    progress.tell(`${count} of ${plan.changes.length} keys`);
  try {
    const leased = call.flags.boolean('include-leased') ? 'include' : undefined;
    return await applyRollback(client, plan, { ...call.limit, onProgress, leased });
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    throw new Failure(
      ExitCode.error,
      `${explain(error, call)} (the rollback is incomplete, and it is safe to repeat)`,
    );
  } finally {
    progress.end();
  }
}
