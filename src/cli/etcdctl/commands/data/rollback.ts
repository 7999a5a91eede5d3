// `rollback`: puts a prefix or one key back to an earlier state, from the cluster's history or a backup.

import { fromLatin1 } from '../../../../base/bytes.js';
import { quoteBytes } from '../../../../base/quote.js';
import type { Client } from '../../../../client/client.js';
import { hasReason } from '../../../../client/calls/etcd-error.js';
import { KeyValue } from '../../../../client/calls/key-value.js';
import { isLeased } from '../../../../client/admin/lease-rule.js';
import { planRollback, type RollbackPlan } from '../../../../client/admin/rollback.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { keyCountText } from '../../../command/key-count.js';
import { Progress } from '../../../command/progress.js';
import type { Invocation } from '../../invocation.js';
import { prefixRange } from '../../../keys/key-range.js';
import { clusterIdForBackup, requireBackupFor } from './from-backup.js';
import { runPlan, withoutLeased } from './plan-run.js';
import { leaseChoiceOf, leaseObjection } from './lease-choice.js';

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
  const [plan, leased] = call.flags.boolean('skip-leased') ? withoutLeased(whole) : [whole, []];
  // A duration names a later revision in each run.
  const consent = call.flags.isGiven('time')
    ? `replace --time with --revision ${source.revision} and add --yes`
    : 'add --yes';
  const result = await runPlan(call, client, {
    plan,
    skipped: leased,
    isListed: call.flags.boolean('list'),
    includesLeased: call.flags.boolean('include-leased'),
    objection: objectionTo(call, plan),
    advice: `${consent} to roll back to revision ${source.revision}`,
  });
  if (result === undefined) return;
  const { applied, conflicts } = result;
  for (const { keyBytes } of conflicts) call.out.line(`conflict ${quoteBytes(keyBytes)}`);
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

function objectionTo(call: Invocation, { changes }: RollbackPlan): string | undefined {
  const count = changes.filter(isLeased).length;
  return count === 0 || leaseChoiceOf(call) === 'include' ? undefined : leaseObjection(count);
}

function checkFlags(call: Invocation): void {
  const { flags, operands } = call;
  if (flags.boolean('exact') && operands[0] === '') throw badArguments('--exact requires a key');
  leaseChoiceOf(call);
  requireBackupFor(flags, ['time', 'timeline', 'backup-key-file']);
  if (flags.integer('revision') === 0 && !flags.isGiven('time')) {
    throw badArguments('rollback requires a positive --revision, or --time with --from-backup');
  }
}

async function readBackup(call: Invocation, client: Client): Promise<Source> {
  const [key] = call.byteOperands;
  const range = call.flags.boolean('exact') ? { key, rangeEnd: `${key}\0` } : prefixRange(key);
  const clusterId = await clusterIdForBackup(call, client);
  const { runBackupRead } = await import('../../../etcdutl/snapshot-commands.js');
  const result = await runBackupRead(call, { ...range, clusterId });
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
