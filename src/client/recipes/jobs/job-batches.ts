// Joins the operations that wait together into one transaction, with one transaction in flight.
// Each operation must be harmless when it is applied twice.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import type { RequestOptions } from '../../calls/calls.js';
import { rejection } from '../../calls/etcd-error.js';
import type { Operation } from '../../calls/operations.js';
import { bounded } from '../../calls/waits.js';
import type { Condition, Operations, TxnResult } from '../../keyspace/txn.js';
import { BATCH_BYTES_MAX, copyOf, mayFitInParts, nested } from '../topic-writer.js';
import { repeatTxn, type Store } from './repeatable-txn.js';

export const BATCH_JOBS_MAX = 500;

export interface BatchItem<Result> {
  /** One transaction cannot write a key twice, so it has only one item of each job. */
  readonly jobKey: string;
  readonly operation: Operation<Result>;
  /** An estimate. A transaction that turns out too large is sent again in parts. */
  readonly sizeBytes: number;
}

interface BatchOptions {
  /** The conditions of every transaction. */
  readonly fence?: readonly Condition[];
  readonly onIdle?: () => void;
}

interface Pending extends BatchItem<unknown> {
  readonly requireLeader: boolean | undefined;
  resolve(result: unknown): void;
}

export class JobBatches {
  private readonly store: Store;
  private readonly options: BatchOptions;
  private readonly queue = new Set<Pending>();
  private inFlight: { readonly batch: Set<Pending>; readonly stop: AbortController } | undefined;
  private isRunning = false;
  private itemsMax = BATCH_JOBS_MAX;

  constructor(store: Store, options: BatchOptions = {}) {
    this.store = store;
    this.options = options;
  }

  /** Resolves with undefined if the fence was false. */
  add<Result>(item: BatchItem<Result>, limits: RequestOptions): Promise<Result | undefined> {
    let pending: Pending;
    const result = new Promise<Result | undefined>((resolve) => {
      limits.signal?.throwIfAborted();
      const { jobKey, operation, sizeBytes } = item;
      pending = { jobKey, operation, sizeBytes, requireLeader: limits.requireLeader, resolve };
      this.queue.add(pending);
    });
    if (!this.isRunning) void this.run();
    return bounded(this.store.caller, result, limits).catch((error: unknown) => {
      this.abandon(pending);
      throw error;
    });
  }

  /** Stops repeating a transaction that no caller waits for. */
  private abandon(pending: Pending): void {
    const inFlight = this.inFlight;
    this.queue.delete(pending);
    if (inFlight?.batch.delete(pending) && inFlight.batch.size === 0) inFlight.stop.abort();
  }

  private async run(): Promise<void> {
    const { timers } = this.store.caller.connection.host;
    this.isRunning = true;
    do {
      // The other calls of this event-loop iteration join the batch.
      await new Promise<void>((resolve) => timers.endOfTurn(resolve));
      if (this.queue.size > 0) await this.send(this.nextBatch());
    } while (this.queue.size > 0);
    this.isRunning = false;
    this.inFlight = undefined;
    this.itemsMax = BATCH_JOBS_MAX;
    this.options.onIdle?.();
  }

  private nextBatch(): Pending[] {
    const batch: Pending[] = [];
    const jobKeys = new Set<string>();
    let sizeBytes = 0;
    for (const pending of this.queue) {
      sizeBytes += pending.sizeBytes;
      const isFull = sizeBytes > BATCH_BYTES_MAX || batch.length === this.itemsMax;
      if (batch.length > 0 && (isFull || !pending.requireLeader !== !batch[0].requireLeader)) break;
      if (jobKeys.has(pending.jobKey)) break;
      jobKeys.add(pending.jobKey);
      batch.push(pending);
    }
    return batch;
  }

  private async send(batch: readonly Pending[]): Promise<void> {
    const stop = new AbortController();
    this.inFlight = { batch: new Set(batch), stop };
    try {
      const limits = { signal: stop.signal, requireLeader: batch[0].requireLeader };
      const results = await this.resultsOf(batch, limits);
      this.settle(batch, (at) => results[at]);
    } catch (error) {
      if (batch.length > 1 && mayFitInParts(error)) this.itemsMax = batch.length >> 1;
      else this.settle(batch, () => rejection(copyOf(error)));
    }
  }

  private async resultsOf(
    batch: readonly Pending[],
    limits: RequestOptions,
  ): Promise<readonly unknown[]> {
    const then = nested(batch.map(({ operation }) => operation));
    const { results } = await repeatTxn(this.store, { if: this.options.fence, then }, limits);
    if (then.length === batch.length) return results;
    // `nested` has grouped the operations into transactions.
    return (results as TxnResult<Operations, []>[]).flatMap((group) => group.results);
  }

  private settle(batch: readonly Pending[], outcome: (at: number) => unknown): void {
    for (const [at, pending] of batch.entries())
      if (this.queue.delete(pending)) pending.resolve(outcome(at));
  }
}
