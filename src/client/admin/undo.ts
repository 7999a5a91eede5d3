// Plans the reversal of past changes, for `etcdctl undo` and the console's Undo.
//
// A key gets its earlier state back only if it still has the state that the change gave it.
// `applyRollback` writes the plan, and checks that again in each transaction.

import { fromLatin1 } from '../../base/bytes.js';
import type { KeyValue as Message } from '../../wire/gen/mvccpb.js';
import type { RequestOptions } from '../calls/calls.js';
import { type KeyValue, keyValueOf } from '../calls/key-value.js';
import { get } from '../calls/operations.js';
import type { CoreScope } from '../core-scope.js';
import { batches, exceedsLimit, writeInHalves } from './batches.js';
import { separateExpired } from './lease-rule.js';
import {
  BATCH,
  changeOf,
  isSame,
  type RollbackChange,
  type RollbackOptions,
  type RollbackPlan,
} from './rollback.js';

export interface PastChange {
  /** Undefined if the change created the key. */
  readonly before: Message | undefined;
  /** Undefined if the change deleted the key. */
  readonly after: Message | undefined;
}

/** `unchanged` counts the keys that already have their earlier state, as after an interrupted undo. */
export interface UndoPlan extends RollbackPlan {
  /** Left out because the key has changed since. */
  readonly superseded: readonly RollbackChange[];
}

/** `past` has at most one change for each key. The plan keeps its order. */
export async function planUndo(
  scope: CoreScope,
  past: readonly PastChange[],
  { onProgress, ...request }: RollbackOptions = {},
): Promise<UndoPlan> {
  const reversals: RollbackChange[] = [];
  const superseded: RollbackChange[] = [];
  let unchanged = 0;
  const sizeOf = (change: PastChange): number => keyOf(change).length;
  for (const batch of batches(past, BATCH, sizeOf)) {
    for (const [i, current] of (await readCurrent(scope, batch, request)).entries()) {
      const target = keyValueOf(batch[i].before, '');
      const either = target ?? current;
      if (either === undefined || isSame(current, target)) unchanged++;
      else if (isLatest(batch[i], current)) reversals.push(changeOf(either, target, current));
      else superseded.push(changeOf(either, target, current));
    }
    onProgress?.(unchanged + reversals.length + superseded.length);
  }
  return { ...(await separateExpired(scope, reversals, request)), superseded, unchanged };
}

function keyOf({ before, after }: PastChange): string {
  return (before ?? after)?.key ?? '';
}

/** The values are compared too, because a backup can have another history with the same revisions. */
function isLatest({ after }: PastChange, current: KeyValue | undefined): boolean {
  return current?.modRevision === after?.modRevision && isSame(current, keyValueOf(after, ''));
}

async function readCurrent(
  scope: CoreScope,
  batch: readonly PastChange[],
  request: RequestOptions,
): Promise<(KeyValue | undefined)[]> {
  const found: (KeyValue | undefined)[] = [];
  await writeInHalves(batch, async (part) => {
    const reads = part.map((change) => get(fromLatin1(keyOf(change))));
    try {
      // biome-ignore lint/suspicious/noThenProperty: the name of a transaction's branch
      found.push(...(await scope.kv.txn({ then: reads }, request)).results);
      return true;
    } catch (error) {
      if (part.length === 1 || !exceedsLimit(error)) throw error;
      return false;
    }
  });
  return found;
}
