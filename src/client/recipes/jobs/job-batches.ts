// Joins the operations that wait together into one transaction, with one transaction in flight.
// Each operation must be harmless when it is applied twice.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import type { Caller, RequestOptions } from '../../calls/calls.js';
import { rejection } from '../../calls/etcd-error.js';
import type { KeyValue } from '../../calls/key-value.js';
import { get } from '../../calls/operations.js';
import { bounded } from '../../calls/waits.js';
import { type Condition, type Operations, type TxnResult, txn } from '../../keyspace/txn.js';
import { BATCH_BYTES_MAX, copyOf, mayFitInParts, nested } from '../topic-writer.js';
import { repeatTxn, type Store } from './repeatable-txn.js';

export const BATCH_JOBS_MAX = 500;

export interface BatchWrite {
  readonly condition: Condition;
  readonly operations: Operations;
  /**
   * The condition is there only against a second copy of the transaction. A batch of such writes needs
   * just one condition, which spares the server a nested transaction for each job.
   */
  readonly isCertain: boolean;
}

export interface BatchItem<Step> {
  /** One transaction cannot write a key twice, so it has only one item of each job. */
  readonly jobKey: string;
  readonly step: Step;
  /** An estimate. A transaction that turns out too large is sent again in parts. */
  readonly sizeBytes: number;
}

/** Sends a batch, and resolves with the results of its steps, if they have any. */
type Sender<Step, Result> = (steps: Step[], limits: RequestOptions) => Promise<readonly Result[]>;

interface Pending<Step, Result> extends BatchItem<Step> {
  readonly requireLeader: boolean | undefined;
  resolve(result: Result | Promise<never>): void;
}

/** Reads keys. */
export function readBatches(store: Store): JobBatches<string, KeyValue | undefined> {
  return new JobBatches(store.caller, async (keys, limits) => {
    const then = nested(keys.map((key) => get(key)));
    const { results } = await repeatTxn(store, { then }, limits);
    // `nested` either keeps the reads, or groups them into transactions.
    const groups = results as TxnResult<Operations, []>[];
    const found = then.length === keys.length ? results : groups.flatMap((group) => group.results);
    return found as (KeyValue | undefined)[];
  });
}

/** A write has no effect if its own condition or one of `fence` is false. */
export function writeBatches(
  store: Store,
  fence: readonly Condition[],
): JobBatches<BatchWrite, void> {
  return new JobBatches(store.caller, async (writes, limits) => {
    if (writes.every(({ isCertain }) => isCertain)) {
      const then = nested(writes.flatMap(({ operations }) => operations));
      const steps = { if: [...fence, writes[0].condition], then };
      if ((await repeatTxn(store, steps, limits)).succeeded) return [];
    }
    const each = writes.map(({ condition, operations }) =>
      txn({ if: [condition], then: operations }),
    );
    await repeatTxn(store, { if: fence, then: nested(each) }, limits);
    return [];
  });
}

export class JobBatches<Step, Result> {
  onIdle: (() => void) | undefined;
  private readonly caller: Caller;
  private readonly sender: Sender<Step, Result>;
  private readonly queue = new Set<Pending<Step, Result>>();
  private inFlight: { readonly batch: Set<object>; readonly stop: AbortController } | undefined;
  private isRunning = false;
  private itemsMax = BATCH_JOBS_MAX;

  constructor(caller: Caller, sender: Sender<Step, Result>) {
    this.caller = caller;
    this.sender = sender;
  }

  add(item: BatchItem<Step>, limits: RequestOptions): Promise<Result> {
    let pending: Pending<Step, Result>;
    const result = new Promise<Result>((resolve) => {
      limits.signal?.throwIfAborted();
      const { jobKey, step, sizeBytes } = item;
      pending = { jobKey, step, sizeBytes, requireLeader: limits.requireLeader, resolve };
      this.queue.add(pending);
    });
    if (!this.isRunning) void this.run();
    return bounded(this.caller, result, limits).catch((error: unknown) => {
      this.abandon(pending);
      throw error;
    });
  }

  /** Stops repeating a transaction that no caller waits for. */
  private abandon(pending: Pending<Step, Result>): void {
    const inFlight = this.inFlight;
    this.queue.delete(pending);
    if (inFlight?.batch.delete(pending) && inFlight.batch.size === 0) inFlight.stop.abort();
  }

  private async run(): Promise<void> {
    const { timers } = this.caller.connection.host;
    this.isRunning = true;
    do {
      // The other calls of this event-loop iteration join the batch.
      await new Promise<void>((resolve) => timers.endOfTurn(resolve));
      if (this.queue.size > 0) await this.send(this.nextBatch());
    } while (this.queue.size > 0);
    this.isRunning = false;
    this.inFlight = undefined;
    this.itemsMax = BATCH_JOBS_MAX;
    this.onIdle?.();
  }

  private nextBatch(): Pending<Step, Result>[] {
    const batch: Pending<Step, Result>[] = [];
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

  private async send(batch: readonly Pending<Step, Result>[]): Promise<void> {
    const stop = new AbortController();
    this.inFlight = { batch: new Set(batch), stop };
    try {
      const limits = { signal: stop.signal, requireLeader: batch[0].requireLeader };
      const results = await this.sender(
        batch.map(({ step }) => step),
        limits,
      );
      this.settle(batch, (at) => results[at]);
    } catch (error) {
      if (batch.length > 1 && mayFitInParts(error)) this.itemsMax = batch.length >> 1;
      else this.settle(batch, () => rejection(copyOf(error)));
    }
  }

  private settle(
    batch: readonly Pending<Step, Result>[],
    outcome: (at: number) => Result | Promise<never>,
  ): void {
    for (const [at, pending] of batch.entries())
      if (this.queue.delete(pending)) pending.resolve(outcome(at));
  }
}
