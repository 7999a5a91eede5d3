// Puts a key or a range of keys back to an earlier state. etcdctl and the console share it.
//
// Planning only reads. Applying guards each write with the revision that the plan saw, so a key
// that changed meanwhile is reported and left alone. A large plan takes several transactions.
// `lease-rule.ts` says which changes need the caller's consent.

import { bytesEqual, latin1 } from '../../base/bytes.js';
import { CompareTarget, newCompare, newRequestOp } from '../../wire/gen/etcdserverpb.js';
import type { RequestOptions } from '../calls/calls.js';
import type { CoreScope } from '../core-scope.js';
import { exceedsQuota, hasReason, invalidArgument } from '../calls/etcd-error.js';
import type { KeyValue } from '../calls/key-value.js';
import type { Keys } from '../calls/keys.js';
import { deleteRequest, get, type Operation, putRequest } from '../calls/operations.js';
import type { Condition } from '../keyspace/txn.js';
import { batches, exceedsLimit, isTooLarge, writeInHalves } from './batches.js';
import { mergeKeys, type Pages } from './key-merge.js';
import { isLeased, separateExpired } from './lease-rule.js';

export interface RollbackChange {
  readonly action: 'create' | 'update' | 'delete';
  /** For display. */
  readonly key: string;
  readonly keyBytes: Uint8Array;
  readonly current: KeyValue | undefined;
  readonly target: KeyValue | undefined;
}

export interface RollbackPlan {
  /** In key order. */
  readonly changes: readonly RollbackChange[];
  /** Left out because the key's lease has ended. Restoring a dead lock would block its waiters. */
  readonly expired: readonly RollbackChange[];
  readonly unchanged: number;
}

export interface RollbackResult {
  readonly applied: number;
  /** Not written, because the key changed or its lease ended after planning. */
  readonly conflicts: readonly RollbackChange[];
}

export interface RollbackOptions extends RequestOptions {
  /** Receives the number of keys compared or written so far. */
  readonly onProgress?: (keys: number) => void;
}

export interface ApplyRollbackOptions extends RollbackOptions {
  /** What to do with the changes that `isLeased` selects. Required if the plan has any. */
  readonly leased?: 'include' | 'skip' | undefined;
  /** Receives the revision of each transaction that was written. */
  readonly onWrite?: ((revision: number) => void) | undefined;
}

/** `keys` is the default of --max-txn-ops. */
export const BATCH = { keys: 128, bytes: 1_048_576 };
const PARALLEL_WRITES = 16;
/** How kube-apiserver's values start: as protobuf, encrypted, as JSON or as CBOR. */
const KUBERNETES_VALUE = /^(k8s\0|k8s:enc:|\{"(apiVersion|kind)":|\xd9\xd9\xf7)/;

/** `source` is a revision of the cluster's own history, or the wanted keys in key order. */
export async function planRollback(
  scope: CoreScope,
  keys: Keys,
  source: number | Pages<KeyValue>,
  { onProgress, ...request }: RollbackOptions = {},
): Promise<RollbackPlan> {
  if (typeof source === 'number' && !(Number.isSafeInteger(source) && source > 0)) {
    throw invalidArgument(`the rollback revision must be a positive integer; received ${source}`);
  }
  const wanted =
    typeof source === 'number' ? scope.kv.scan(keys, { ...request, revision: source }) : source;
  const changes: RollbackChange[] = [];
  let unchanged = 0;
  const merge = { keyOf: (kv: KeyValue) => latin1(kv.keyBytes), pairOf: changeOf };
  for await (const page of mergeKeys([wanted, scope.kv.scan(keys, request)], merge)) {
    for (const change of page) {
      if (isSame(change.current, change.target)) unchanged++;
      else changes.push(change);
    }
    onProgress?.(unchanged + changes.length);
  }
  return { ...(await separateExpired(scope, changes, request)), unchanged };
}

/** After a failure it is safe to apply the same plan again. */
export async function applyRollback(
  scope: CoreScope,
  plan: RollbackPlan,
  { onProgress, onWrite, leased, ...request }: ApplyRollbackOptions = {},
): Promise<RollbackResult> {
  const changes = plan.changes.filter((change) => leased === 'include' || !isLeased(change));
  if (changes.length < plan.changes.length && leased !== 'skip') {
    throw invalidArgument(
      `the rollback would change ${plan.changes.length - changes.length} keys on live leases; set options.leased to 'include' or 'skip'`,
    );
  }
  const conflicts = new Set<RollbackChange>();
  const oversized: RollbackChange[] = [];
  let done = 0;
  const write = (batch: readonly RollbackChange[]): Promise<void> =>
    writeInHalves(batch, async (part) => {
      const outcome = await tryWrite(scope, part, request);
      if (typeof outcome === 'number') onWrite?.(outcome);
      if (outcome === 'conflict') conflicts.add(part[0]);
      if (outcome === 'oversized') oversized.push(...part);
      return outcome !== 'split';
    });
  const writeAll = async (all: readonly RollbackChange[]): Promise<void> => {
    for (const batch of batches(all, BATCH, sizeOf)) {
      const parts = batch.some(isKubernetesObject) ? batch.map((change) => [change]) : [batch];
      while (parts.length > 0) await Promise.all(parts.splice(0, PARALLEL_WRITES).map(write));
      done += batch.length;
      onProgress?.(done);
    }
  };
  await writeAll(changes).catch(async (error) => {
    if (!exceedsQuota(error)) throw error;
    // A tenant's quota gives a transaction no credit for its deletes, so they go first.
    const rest = changes.slice(done);
    const deletes = rest.filter(({ action }) => action === 'delete');
    await writeAll(deletes);
    await writeAll(rest.filter(({ action }) => action !== 'delete'));
  });
  if (oversized.length > 0) {
    throw invalidArgument(
      `${oversized.length} of the keys, such as ${JSON.stringify(oversized[0].key)}, cannot be written within --max-request-bytes; raise that limit`,
    );
  }
  return { applied: done - conflicts.size, conflicts: [...conflicts] };
}

export function isSame(a: KeyValue | undefined, b: KeyValue | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.lease === b.lease && bytesEqual(a.value, b.value);
}

export function changeOf(
  { key, keyBytes }: KeyValue,
  target?: KeyValue,
  current?: KeyValue,
): RollbackChange {
  const action = target === undefined ? 'delete' : current === undefined ? 'create' : 'update';
  return { action, key, keyBytes, current, target };
}

/**
 * Such a key needs a revision of its own. kube-apiserver ends the watch of a slow client, which
 * resumes after the last revision that it saw, and so misses the other objects of that revision.
 */
function isKubernetesObject({ current, target }: RollbackChange): boolean {
  const value = (target ?? current)?.value ?? Uint8Array.of();
  return KUBERNETES_VALUE.test(latin1(value.subarray(0, 16)));
}

function sizeOf({ keyBytes, target }: RollbackChange): number {
  return 3 * keyBytes.length + (target?.value.length ?? 0);
}

/** Unlike `compare`, `put` and `del`, these two neither validate nor copy their arguments. */
function conditionOf({ keyBytes, current }: RollbackChange): Condition {
  const modRevision = current?.modRevision ?? 0;
  return (space) =>
    newCompare({ key: space.key(keyBytes), target: CompareTarget.mod, modRevision });
}

function operationOf({ keyBytes, target }: RollbackChange): Operation<undefined> {
  return {
    requestOf: (space) =>
      target === undefined
        ? newRequestOp({ requestDeleteRange: deleteRequest(space, keyBytes, {}) })
        : newRequestOp({
            requestPut: putRequest(space, keyBytes, target.value, { lease: target.lease }),
          }),
    resultOf: () => undefined,
  };
}

/** Returns the revision that it wrote, or why it wrote none. Only a batch of several keys is split. */
async function tryWrite(
  scope: CoreScope,
  batch: readonly RollbackChange[],
  request: RequestOptions,
): Promise<number | 'same' | 'conflict' | 'oversized' | 'split'> {
  const isSingle = batch.length === 1;
  const steps = {
    if: batch.map(conditionOf),
    // biome-ignore lint/suspicious/noThenProperty: the name of a transaction's branch
    then: batch.map(operationOf),
    else: isSingle ? [get(batch[0].keyBytes)] : [],
  };
  try {
    const result = await scope.kv.txn(steps, request);
    if (result.succeeded) return result.revision;
    if (isSingle) return isSame(result.results[0], batch[0].target) ? 'same' : 'conflict';
  } catch (error) {
    const isExpired = hasReason(error, 'leaseNotFound');
    if (isExpired && isSingle) return 'conflict';
    if (isTooLarge(error) && isSingle) return 'oversized';
    if (isSingle || !(isExpired || exceedsLimit(error))) throw error;
  }
  return 'split';
}
