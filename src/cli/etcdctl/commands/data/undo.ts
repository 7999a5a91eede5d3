// `undo`: reverses one revision or the deletes of several, or lists the last deletes under a prefix.

import { fromLatin1 } from '../../../../base/bytes.js';
import { sizeText } from '../../../../base/quantities.js';
import { quoteBytes } from '../../../../base/quote.js';
import type { RollbackChange } from '../../../../client/admin/rollback.js';
import { type PastChange, planUndo, type UndoPlan } from '../../../../client/admin/undo.js';
import type { Client } from '../../../../client/client.js';
import { badArguments } from '../../../command/failure.js';
import { keyCountText } from '../../../command/key-count.js';
import { Progress } from '../../../command/progress.js';
import type { Invocation } from '../../invocation.js';
import { requireBackupFor } from './from-backup.js';
import { runPlan, skipsOf, skipText, withoutLeased } from './plan-run.js';
import type { Deletes } from './recent-deletes.js';
import { UndoHistory } from './undo-history.js';
import { type Revisions, UndoSelection } from './undo-selection.js';

const NAMED_REVISIONS_MAX = 20;

export async function undo(call: Invocation): Promise<void> {
  const [operand, prefix, ...more] = call.byteOperands;
  const revisions = parseRevisions(operand ?? '');
  if (operand === undefined || more.length > 0 || (prefix !== undefined && !revisions))
    throw badArguments('undo takes a prefix, or a revision or FIRST..LAST and an optional prefix');
  if (revisions === undefined && call.flags.boolean('yes'))
    throw badArguments('--yes requires a revision; without --yes, undo lists those of a prefix');
  requireBackupFor(call.flags, ['timeline', 'backup-key-file']);
  const client = await call.connect(undefined);
  if (revisions === undefined) await listDeletes(call, client, operand);
  else await reverse(call, client, revisions, prefix ?? '');
}

/** Undefined if the operand is a prefix. */
function parseRevisions(text: string): Revisions | undefined {
  const match = /^(\d+)(?:\.\.(\d+))?$/.exec(text);
  if (match === null && !/^\d+\.\.[.\d]*$/.test(text)) return undefined;
  const [first, last] = [Number(match?.[1]), Number(match?.[2] ?? match?.[1])];
  if (first < 1 || last < first || !Number.isSafeInteger(last))
    throw badArguments(`${text} is not a valid revision such as 1201, or range such as 1201..3343`);
  return { first, last, isRange: match?.[2] !== undefined };
}

async function listDeletes(call: Invocation, client: Client, prefix: string): Promise<void> {
  const { deletes, first, last } = await new UndoHistory(call, client, prefix).recentDeletes();
  const rows = deletes.finish();
  for (const row of rows) call.out.line(deletesText(row));
  if (rows.length === 0) call.out.line(`no deletes to undo under ${quoted(prefix)}`);
  if (deletes.leasedKeys > 0)
    call.out.line(`not listed: ${keyCountText(deletes.leasedKeys)} that had a lease`);
  const searched = first > last ? 'no revisions' : `revisions ${first} to ${last}`;
  if (call.flags.isGiven('from-backup'))
    call.out.line(
      `searched ${searched} of one timeline; for others, see "etcdutl backup list" and add --timeline`,
    );
  else if (first > 1)
    call.out.line(`deletes before revision ${first} have been compacted; use --from-backup URL`);
  const newest = rows.at(-1);
  if (newest !== undefined)
    call.out.line(
      `to preview the undo of the last one, put ${operandOf(newest)} before the prefix`,
    );
  call.out.flush();
}

function deletesText(row: Deletes): string {
  const { first, last, keys, sizeBytes, prefix } = row;
  const which = keys === 1 ? quoted(prefix) : `${keys} keys that start with ${quoted(prefix)}`;
  return `${first === last ? 'revision' : 'revisions'} ${operandOf(row)} deleted ${which} (${sizeText(sizeBytes)})`;
}

function operandOf({ first, last }: Pick<Revisions, 'first' | 'last'>): string {
  return first === last ? `${first}` : `${first}..${last}`;
}

function quoted(key: string): string {
  return quoteBytes(fromLatin1(key));
}

async function reverse(
  call: Invocation,
  client: Client,
  revisions: Revisions,
  prefix: string,
): Promise<void> {
  const { first, last, isRange } = revisions;
  const subject = isRange ? `the deletes of revisions ${first}..${last}` : `revision ${first}`;
  const history = new UndoHistory(call, client, prefix);
  const selection = new UndoSelection(revisions);
  const replayed = await history.addSelected(revisions, selection);
  const past = selection.list();
  if (past.length === 0) call.say(`no key under ${quoted(prefix)} is affected by ${subject}`);
  const draft = await makePlan(call, client, past);
  // This comes after the plan, so that it has each delete by which the plan found a key absent.
  await history.addLaterDeletes(replayed + 1, selection);
  const whole = selection.withoutDeletedLater(draft);
  const [plan, leased] = withoutLeased(whole);
  const noteOf = (change: RollbackChange): string =>
    isRange ? ` (deleted in revision ${selection.revisionOf(change)})` : '';
  const written: number[] = [];
  const result = await runPlan(call, client, {
    plan,
    skipped: [...skipsOf(whole.superseded, 'it has changed since'), ...leased],
    advice: `add --yes to undo ${subject}`,
    noteOf,
    onWrite: (revision) => written.push(revision),
  });
  if (result === undefined) return;
  for (const skip of skipsOf(result.conflicts, 'it changed during the undo'))
    call.out.line(skipText(skip));
  call.say(
    `undid ${subject} for ${result.applied} of ${keyCountText(plan.changes.length)}${writtenText(written)}`,
  );
}

async function makePlan(
  call: Invocation,
  client: Client,
  past: readonly PastChange[],
): Promise<UndoPlan> {
  const progress = new Progress('comparing');
  const onProgress = (count: number): void => progress.tell(`${count} of ${past.length} keys`);
  return planUndo(client, past, { ...call.limit, onProgress }).finally(() => progress.end());
}

/** Names the revisions, so that the undo can be undone. */
function writtenText(revisions: readonly number[]): string {
  const sorted = revisions.toSorted((a, b) => a - b);
  if (sorted.length === 0) return '';
  if (sorted.length === 1) return `, in revision ${sorted[0]}`;
  if (sorted.length <= NAMED_REVISIONS_MAX) return `, in revisions ${sorted.join(', ')}`;
  return `, in ${sorted.length} revisions from ${sorted[0]} to ${sorted.at(-1)}`;
}
