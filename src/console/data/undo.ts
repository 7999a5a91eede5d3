// Puts deleted keys back, one page at a time. Each put requires that its key does not exist, so a
// newer value is never overwritten, and the work can be repeated after a failure.

import { batches, exceedsLimit, writeInHalves } from '../../client/admin/batches.js';
import { hasReason } from '../../client/calls/etcd-error.js';
import {
  CompareTarget,
  newCompare,
  newPutRequest,
  newRequestOp,
  newTxnRequest,
  type RequestOp,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { readLease } from './leases.js';
import { type KeyValue, rangeOfPrefix, type Store } from './store.js';

export interface Skipped {
  count: number;
  /** The first few. */
  readonly keys: string[];
}

const BATCH = { keys: 100, bytes: 524_288 };
const SKIPPED_KEYS_MAX = 5;

export class Restoration {
  restored = 0;
  /** Keys that exist again. */
  readonly written: Skipped = { count: 0, keys: [] };
  /** Keys whose lease has ended. Without it they would never expire. */
  readonly expired: Skipped = { count: 0, keys: [] };
  private readonly store: Store;
  private readonly signal: AbortSignal;

  constructor(store: Store, signal: AbortSignal) {
    this.store = store;
    this.signal = signal;
  }

  /**
   * Restores the keys of a prefix from `revision`, the last one before their delete. Returns false,
   * and writes nothing, if the cluster's history does not contain that delete.
   */
  async restorePrefix(prefix: string, revision: number, onPage: () => void): Promise<boolean> {
    const { store, signal } = this;
    const range = { ...rangeOfPrefix(prefix), signal };
    // In the history that had this delete, the next revision has no key under the prefix.
    const next = await store.range({ ...range, at: revision + 1, limit: 1, keysOnly: true });
    if (next.count > 0) return false;
    for await (const page of store.scan({ ...range, at: revision })) {
      await this.restore(page.keyValues);
      onPage();
    }
    return true;
  }

  async restore(page: readonly KeyValue[]): Promise<void> {
    for (const batch of batches(page, BATCH, ({ key, value }) => 2 * key.length + value.length)) {
      const ended = await this.endedLeases(batch);
      for (const { key, lease } of batch) if (ended.has(lease)) skip(this.expired, key);
      const rest = batch.filter(({ lease }) => !ended.has(lease));
      if (rest.length > 0) await writeInHalves(rest, (part) => this.tryWrite(part));
    }
  }

  private async endedLeases(batch: readonly KeyValue[]): Promise<Set<string | undefined>> {
    const ids = [...new Set(batch.flatMap(({ lease }) => lease ?? []))];
    const leases = await Promise.all(
      ids.map((id) => readLease(this.store.gateway, id, this.signal)),
    );
    return new Set(ids.filter((_, i) => leases[i] === undefined));
  }

  /** Returns false if the batch must be split, to fit or to isolate a lease that has just ended. */
  private async tryWrite(batch: readonly KeyValue[]): Promise<boolean> {
    try {
      const request = { success: batch.map(putIfAbsent) };
      const { responses } = await this.store.gateway.client.once(
        kvMethods.txn,
        request,
        this.signal,
      );
      for (const [i, { key }] of batch.entries()) {
        if (responses[i].responseTxn?.succeeded) this.restored += 1;
        else skip(this.written, key);
      }
      return true;
    } catch (error) {
      const isExpired = hasReason(error, 'leaseNotFound');
      if (batch.length > 1 && (isExpired || exceedsLimit(error))) return false;
      if (!isExpired) throw error;
      skip(this.expired, batch[0].key);
      return true;
    }
  }
}

function putIfAbsent({ key, value, lease }: KeyValue): RequestOp {
  const requestPut = newPutRequest({ key, value, lease: BigInt(lease ?? 0) });
  const requestTxn = newTxnRequest({
    compare: [newCompare({ key, target: CompareTarget.mod, modRevision: 0 })],
    success: [newRequestOp({ requestPut })],
  });
  return newRequestOp({ requestTxn });
}

function skip(skipped: Skipped, key: string): void {
  skipped.count += 1;
  if (skipped.keys.length < SKIPPED_KEYS_MAX) skipped.keys.push(key);
}
