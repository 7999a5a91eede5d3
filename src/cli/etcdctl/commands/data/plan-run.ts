// Shows the plan of `rollback` or `undo`, and writes it with --yes.

import { quoteBytes } from '../../../../base/quote.js';
import { isLeased } from '../../../../client/admin/lease-rule.js';
import {
  applyRollback,
  type RollbackChange,
  type RollbackPlan,
  type RollbackResult,
} from '../../../../client/admin/rollback.js';
import { type Client, EtcdError } from '../../../../client/client.js';
import { ExitCode, Failure } from '../../../command/failure.js';
import { Progress } from '../../../command/progress.js';
import { explain } from '../../explain.js';
import type { Invocation } from '../../invocation.js';
import { orphanObjection } from '../tenant-keys.js';

/** With --yes, more changes than this are only counted. */
const LISTED_MAX = 100;
/** Records can leave half of each page empty. */
const PAGE_OVERHEAD = 2;

export interface Skip {
  readonly change: RollbackChange;
  readonly reason: string;
}

export interface PlanRun {
  readonly plan: RollbackPlan;
  /** Besides the plan's expired keys. */
  readonly skipped: readonly Skip[];
  /** How to go from the preview to the writes. */
  readonly advice: string;
  /** Why --yes must not write. */
  readonly objection?: string | undefined;
  /** Lists any number of changes with --yes. */
  readonly isListed?: boolean;
  readonly includesLeased?: boolean;
  /** Text for the end of a change's line. */
  readonly noteOf?: (change: RollbackChange) => string;
  readonly onWrite?: (revision: number) => void;
}

export function withoutLeased(plan: RollbackPlan): [RollbackPlan, Skip[]] {
  const changes = plan.changes.filter((change) => !isLeased(change));
  const skips = plan.changes.filter(isLeased).map((change) => ({
    change,
    reason: change.current?.lease
      ? 'it is on a live lease'
      : 'its earlier version has a live lease',
  }));
  return [{ ...plan, changes }, skips];
}

export function skipsOf(changes: readonly RollbackChange[], reason: string): Skip[] {
  return changes.map((change) => ({ change, reason }));
}

export function skipText({ change, reason }: Skip): string {
  return `skip ${quoteBytes(change.keyBytes)}: ${reason}`;
}

/** Returns undefined after a preview, or if there is nothing to write. */
export async function runPlan(
  call: Invocation,
  client: Client,
  run: PlanRun,
): Promise<RollbackResult | undefined> {
  const { plan } = run;
  const isEmpty = plan.changes.length === 0;
  const isPreview = !call.flags.boolean('yes');
  printKeys(call, run);
  if (!isEmpty && !call.flags.isGiven('from-backup')) await warnOfQuota(call, client, plan);
  const puts = plan.changes.filter(({ target }) => target !== undefined);
  const objection = (await orphanObjection(call, client, puts)) ?? run.objection;
  if (isPreview && objection !== undefined) call.say(objection);
  if (isPreview && !isEmpty) call.say(`nothing was written; ${run.advice}`);
  call.say(totalsText(run));
  if (isPreview || isEmpty) return undefined;
  if (objection !== undefined)
    throw new Failure(ExitCode.error, `nothing was written: ${objection}`);
  return apply(call, client, run);
}

function printKeys({ flags, out }: Invocation, { plan, skipped, isListed, noteOf }: PlanRun): void {
  const isShown = isListed || plan.changes.length <= LISTED_MAX || !flags.boolean('yes');
  for (const change of isShown ? plan.changes : []) {
    const note = isLeased(change) ? ' (live lease)' : (noteOf?.(change) ?? '');
    out.line(`${change.action} ${quoteBytes(change.keyBytes)}${note}`);
  }
  for (const skip of [...skipped, ...skipsOf(plan.expired, 'its lease has ended')])
    out.line(skipText(skip));
  out.flush();
}

function totalsText({ plan, skipped }: PlanRun): string {
  const counts = { create: 0, update: 0, delete: 0 };
  for (const { action } of plan.changes) counts[action]++;
  return (
    `${counts.create} to create, ${counts.update} to change, ${counts.delete} to delete, ` +
    `${skipped.length + plan.expired.length} skipped, ${plan.unchanged} unchanged`
  );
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
  const { name } = call.command;
  call.warn(
    `Warning: this ${name} may fill the quota. With --auto-reclaim, its writes then discard the history ` +
      `that a second or repeated ${name} needs; first run "etcdctl snapshot save FILE"`,
  );
}

async function apply(
  call: Invocation,
  client: Client,
  { plan, includesLeased, onWrite }: PlanRun,
): Promise<RollbackResult> {
  const progress = new Progress('writing');
  const onProgress = (count: number): void =>
    progress.tell(`${count} of ${plan.changes.length} keys`);
  try {
    const leased = includesLeased ? 'include' : undefined;
    return await applyRollback(client, plan, { ...call.limit, onProgress, onWrite, leased });
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    throw new Failure(
      ExitCode.error,
      `${explain(error, call)} (the ${call.command.name} is incomplete, and it is safe to repeat)`,
    );
  } finally {
    progress.end();
  }
}
