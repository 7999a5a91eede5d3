// Applies the plan of a rename or a copy.
//
// One transaction puts a key's target and deletes the key, so an interruption leaves each key under
// exactly one name. It requires that the source still has the value and lease that it puts, and that
// the target is as the plan found it. These transactions are nested in one per batch, so a conflict
// delays only its own key.
//
// A copy gets no lease. Renewing a lease needs write permission for all of its keys, so one more key
// could take the lease from its owner.

import { batches, exceedsLimit, writeInHalves } from '../../client/admin/batches.js';
import { exceedsQuota, hasReason } from '../../client/calls/etcd-error.js';
import {
  CompareTarget,
  newCompare,
  newDeleteRangeRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type RequestOp,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { countOf } from '../format/quantities.js';
import {
  type PlannedKey,
  RENAME_BATCH,
  type RenamePlan,
  readSource,
  sourceRanges,
} from './rename-plan.js';
import { type KeyValue, keyValueOf, type Store } from './store.js';
import type { Task } from './transfer.js';

export type SkipReason =
  | 'destination exists'
  | 'destination has a lease'
  | 'destination changed'
  | 'source deleted'
  | 'source keeps changing'
  | 'too large'
  | 'has a lease'
  | 'lease not permitted';

export interface RenameResult {
  readonly written: number;
  readonly skipped: readonly (PlannedKey & { readonly reason: SkipReason })[];
  /** Keys at the source that the plan lacks, or that a client put again after their rename. */
  readonly created: number;
}

export interface RenameChoices {
  /** It covers only the versions of the targets that the plan found. */
  readonly overwrites: boolean;
  /** An overwrite takes the target off its lease, so it takes a choice of its own. */
  readonly overwritesLeased?: boolean;
  /** A copy of a lock or of a service's instance would never expire, so it takes a choice. */
  readonly copiesLeased?: boolean;
}

interface Item extends PlannedKey {
  readonly current: KeyValue;
  readonly conflicts: number;
}

type Outcome = SkipReason | 'written';

const ATTEMPTS_MAX = 5;

export class Rename {
  private readonly store: Store;
  private readonly plan: RenamePlan;
  private readonly task: Task;
  private readonly outcomes = new Map<string, Outcome>();
  private copiesLeased = false;
  /** The server has rejected a larger batch for its number of keys. */
  private batchKeysMax = RENAME_BATCH.keys;
  written = 0;

  constructor(store: Store, plan: RenamePlan, task: Task) {
    this.store = store;
    this.plan = plan;
    this.task = task;
  }

  /** Call it once. */
  async apply(choices: RenameChoices): Promise<RenameResult> {
    const { overwrites, overwritesLeased, copiesLeased = false } = choices;
    this.copiesLeased = copiesLeased;
    const { store, plan, task, outcomes } = this;
    const wanted = new Map<string, PlannedKey>();
    for (const planned of plan.keys) {
      const { key, targetRevision, isTargetLeased } = planned;
      if (targetRevision === 0 || (isTargetLeased ? overwritesLeased : overwrites))
        wanted.set(key, planned);
      else outcomes.set(key, isTargetLeased ? 'destination has a lease' : 'destination exists');
    }
    for await (const page of readSource(store, plan, task.signal)) {
      const items = page.flatMap((current) => {
        const planned = wanted.get(current.key);
        return planned ? { ...planned, current, conflicts: 0 } : [];
      });
      await this.write(items);
    }
    const skipped = plan.keys.flatMap((planned) => {
      const reason = outcomes.get(planned.key) ?? 'source deleted';
      return reason === 'written' ? [] : { ...planned, reason };
    });
    return { written: this.written, skipped, created: await this.countCreated() };
  }

  private async write(items: readonly Item[]): Promise<void> {
    const allowed: Item[] = [];
    for (const item of items) {
      if (item.conflicts === ATTEMPTS_MAX) this.outcomes.set(item.key, 'source keeps changing');
      else if (this.isSkippedForLease(item)) this.outcomes.set(item.key, 'has a lease');
      else allowed.push(item);
    }
    for (const batch of batches(allowed, RENAME_BATCH, ({ current }) => current.value.length))
      await writeInHalves(batch, (part) => this.tryWrite(part));
  }

  /** A rename moves only the leases that its preview has warned of. */
  private isSkippedForLease({ current, isLeased }: Item): boolean {
    return current.lease !== undefined && !(this.plan.isCopy ? this.copiesLeased : isLeased);
  }

  /** Returns false if the batch must be split. */
  private async tryWrite(items: readonly Item[]): Promise<boolean> {
    if (items.length > this.batchKeysMax) return false;
    const { client } = this.store.gateway;
    const success = items.map((item) => transactionOf(item, this.plan));
    let response: TxnResponse;
    try {
      response = await client.once(kvMethods.txn, { success }, this.task.signal);
    } catch (error) {
      return this.handleRejection(items, error);
    }
    const changed = items.flatMap((item, i) =>
      this.record(item, response.responses[i].responseTxn),
    );
    this.task.report(`Wrote ${countOf(this.written, 'key')}`);
    await this.write(changed);
    return true;
  }

  /** Returns the item with its newest value if a client has written the source meanwhile. */
  private record(item: Item, response: TxnResponse | undefined): Item[] {
    const newest = response?.responses[0]?.responseRange?.kvs[0];
    if (response?.succeeded) {
      this.written++;
      this.outcomes.set(item.key, 'written');
    } else if (newest === undefined) this.outcomes.set(item.key, 'source deleted');
    else if (newest.modRevision === item.current.modRevision)
      this.outcomes.set(item.key, 'destination changed');
    else return [{ ...item, current: keyValueOf(newest), conflicts: item.conflicts + 1 }];
    return [];
  }

  /** Returns false if the batch must be split, and throws if no batch would help. */
  private handleRejection(items: readonly Item[], error: unknown): boolean {
    const { isCopy } = this.plan;
    // A quota gives no credit for deletes, so a rename fits in smaller batches. A copy would only
    // use up what the tenant's applications have left.
    const isTooMany = hasReason(error, 'tooManyOps') || (exceedsQuota(error) && !isCopy);
    if (isTooMany && items.length > 1) {
      this.batchKeysMax = Math.ceil(items.length / 2);
      return false;
    }
    // A put with a lease needs write permission for all keys of that lease.
    const isLeaseDenied =
      !isCopy && hasReason(error, 'permissionDenied') && items.some(({ current }) => current.lease);
    if (!isLeaseDenied && !exceedsLimit(error)) throw error;
    if (items.length > 1) return false;
    this.outcomes.set(items[0].key, isLeaseDenied ? 'lease not permitted' : 'too large');
    return true;
  }

  private async countCreated(): Promise<number> {
    const { store, plan, task, outcomes } = this;
    const isCreated = ({ key }: KeyValue): boolean =>
      !outcomes.has(key) || (outcomes.get(key) === 'written' && !plan.isCopy);
    let count = 0;
    for (const range of sourceRanges(plan)) {
      for await (const page of store.scan({ ...range, keysOnly: true, signal: task.signal }))
        count += page.keyValues.filter(isCreated).length;
    }
    return count;
  }
}

function transactionOf(item: Item, { isCopy }: RenamePlan): RequestOp {
  const { key, current, target, targetRevision } = item;
  const lease = isCopy ? 0n : BigInt(current.lease ?? 0);
  const put = newRequestOp({
    requestPut: newPutRequest({ key: target, value: current.value, lease }),
  });
  const remove = newRequestOp({ requestDeleteRange: newDeleteRangeRequest({ key }) });
  const requestTxn = newTxnRequest({
    compare: [
      newCompare({ key, target: CompareTarget.mod, modRevision: current.modRevision }),
      newCompare({ key: target, target: CompareTarget.mod, modRevision: targetRevision }),
    ],
    success: isCopy ? [put] : [remove, put],
    failure: [newRequestOp({ requestRange: newRangeRequest({ key }) })],
  });
  return newRequestOp({ requestTxn });
}
