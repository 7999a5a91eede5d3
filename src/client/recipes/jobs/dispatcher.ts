// The elected worker of a job queue that claims jobs for all workers. Workers therefore never compete
// for a job, and one transaction serves many of them.
//
// Its view is the store at one revision, which a watch advances. Only the dispatcher removes waiting
// and delayed entries. Each of its transactions compares and writes the epoch key, so one that is
// repeated, late or from a former dispatcher has no effect. After a failed comparison it starts anew.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import { hasReason } from '../../calls/etcd-error.js';
import type { KeyValue } from '../../calls/key-value.js';
import type { Keys } from '../../calls/keys.js';
import { del, type List, type Operation, put } from '../../calls/operations.js';
import { persistently, sleep } from '../../calls/waits.js';
import { Kv } from '../../keyspace/kv.js';
import { compare } from '../../keyspace/txn.js';
import { Watch, type WatchBatch, type WatchEvent } from '../../keyspace/watch.js';
import type { Leadership } from '../election.js';
import { mayFitInParts, nested } from '../topic-writer.js';
import { EntryWindow } from './entry-window.js';
import { BATCH_JOBS_MAX } from './job-batches.js';
import {
  type Capacity,
  idOfTimed,
  type JobHistory,
  type JobKeys,
  LOSSES_MAX,
  mustRunAlone,
  SHARED_LOSSES_MAX,
  splitEntry,
  timedKey,
  workerOf,
} from './job-keys.js';
import { repeatTxn, type Store } from './repeatable-txn.js';

/** Bounds the effect of a change of the wall clock on a wait for it. */
export const CLOCK_CHECK_MS = 60_000;

export async function dispatch(store: Store, keys: JobKeys, leadership: Leadership): Promise<void> {
  const { signal, isHeld } = leadership;
  let movesMax = BATCH_JOBS_MAX;
  for (;;) {
    const start = await repeatTxn(store, { if: [isHeld], then: [put(keys.epoch, '')] }, { signal });
    if (!start.succeeded) return leadership.resign();
    try {
      await new Dispatcher(store, keys, start.revision, signal).run(movesMax);
    } catch (error) {
      if (movesMax > 1 && mayFitInParts(error)) movesMax >>= 1;
      else if (!hasReason(error, 'compacted')) throw error;
    }
  }
}

class Dispatcher {
  private readonly store: Store;
  private readonly keys: JobKeys;
  private readonly signal: AbortSignal;
  private readonly waiting: EntryWindow;
  private readonly delayed: EntryWindow;
  /** By worker. The one that has waited longest for a job comes first. */
  private readonly capacities = new Map<string, Capacity>();
  /** By worker, and then by key. */
  private readonly claims = new Map<string, Map<string, KeyValue>>();
  private readonly wakers = new Set<() => void>();
  private unapplied: WatchBatch[] = [];
  private failure: { readonly error: unknown } | undefined;
  /** Of the view. */
  private revision: number;
  private epochRevision: number;

  constructor(store: Store, keys: JobKeys, epochRevision: number, signal: AbortSignal) {
    this.store = store;
    this.keys = keys;
    this.signal = signal;
    this.waiting = new EntryWindow(keys.waiting);
    this.delayed = new EntryWindow(keys.delayed);
    this.revision = epochRevision;
    this.epochRevision = epochRevision;
  }

  /** Returns when the epoch key has changed unexpectedly. */
  async run(movesMax: number): Promise<void> {
    const { store, keys, signal } = this;
    for (const prefix of [keys.workers, keys.active])
      for (const kv of (await this.read({ prefix }, 0)).kvs)
        this.apply({ type: 'put', kv, previous: undefined });
    const options = { fromRevision: this.revision + 1, signal };
    const watch = new Watch(store.caller, store.space, { prefix: keys.state }, options);
    void this.receive(watch);
    try {
      while (await this.step(movesMax));
    } finally {
      watch.cancel();
    }
  }

  private async step(movesMax: number): Promise<boolean> {
    this.catchUp();
    if (this.revision < this.epochRevision) return this.idle(CLOCK_CHECK_MS);
    await this.waiting.fill(this.read);
    await this.delayed.fill(this.read);
    const moves = this.recoveries(movesMax);
    if (moves.length === 0) moves.push(...this.assignments(movesMax));
    return moves.length > 0 ? this.write(moves) : this.idle(this.untilDueMs());
  }

  // ---- the view

  private readonly read = (range: Keys, limit: number): Promise<List> => {
    const { caller, space } = this.store;
    const options = { revision: this.revision, limit, signal: this.signal };
    return persistently(caller, options, () => new Kv(caller, space).list(range, options));
  };

  private async receive(watch: Watch): Promise<void> {
    try {
      for await (const batch of watch) {
        this.unapplied.push(batch);
        for (const wake of this.wakers) wake();
      }
    } catch (error) {
      this.failure = { error };
      for (const wake of this.wakers) wake();
    }
  }

  private catchUp(): void {
    if (this.failure !== undefined) throw this.failure.error;
    for (const { events, revision } of this.unapplied) {
      for (const event of events) this.apply(event);
      this.revision = revision;
    }
    this.unapplied = [];
  }

  private apply(event: WatchEvent): void {
    const { keys } = this;
    const { key } = event.kv;
    if (key.startsWith(keys.waiting)) this.waiting.apply(event);
    else if (key.startsWith(keys.active)) this.applyClaim(event);
    else if (key.startsWith(keys.delayed)) this.delayed.apply(event);
    else if (key.startsWith(keys.workers)) this.applyWorker(event);
  }

  private applyWorker({ type, kv }: WatchEvent): void {
    if (type === 'put') this.capacities.set(workerOf(kv.key), kv.json<Capacity>());
    else this.capacities.delete(workerOf(kv.key));
  }

  private applyClaim({ type, kv }: WatchEvent): void {
    const worker = splitEntry(this.keys.active, kv.key).place;
    const claims = this.claims.get(worker) ?? new Map<string, KeyValue>();
    if (type === 'put') claims.set(kv.key, kv);
    else claims.delete(kv.key);
    if (claims.size > 0) this.claims.set(worker, claims);
    else this.claims.delete(worker);
  }

  // ---- the moves, each a deletion and a put

  /** Returns the claims of workers whose session has ended. Those can no longer change them. */
  private recoveries(movesMax: number): Operation<unknown>[] {
    const { keys } = this;
    const lost = [...this.claims].filter(([worker]) => !this.capacities.has(worker));
    const entries = lost.flatMap(([, claims]) => [...claims.values()]).slice(0, movesMax);
    return entries.flatMap((entry) => {
      const { id } = splitEntry(keys.active, entry.key);
      const before = entry.json<JobHistory>();
      const losses = mustRunAlone(before) ? before.losses : before.losses + 1;
      const history = { ...before, losses };
      const key = timedKey(keys.waiting, history.timeUs, id);
      if (history.losses < LOSSES_MAX) return [del(entry.key), put(key, JSON.stringify(history))];
      const error = `the sessions of ${LOSSES_MAX} workers ended while they held the job, and it ran alone on the last ${LOSSES_MAX - SHARED_LOSSES_MAX}; it probably crashes or blocks its process`;
      return [del(entry.key), put(keys.dead + id, JSON.stringify({ ...history, error }))];
    });
  }

  /** Retries that are due go first. */
  private assignments(movesMax: number): Operation<unknown>[] {
    const { capacities, delayed, waiting } = this;
    const slots = this.freeSlots(Math.min(movesMax, delayed.size + waiting.size));
    const retries = delayed.take(slots.length, this.nowUs());
    const entries = [...retries, ...waiting.take(slots.length - retries.length)];
    for (const worker of new Set(slots.slice(0, entries.length))) {
      const capacity = capacities.get(worker);
      if (capacity && capacities.delete(worker)) capacities.set(worker, capacity);
    }
    return entries.flatMap((entry, at) => {
      const id = idOfTimed((at < retries.length ? delayed : waiting).prefix, entry.key);
      return [del(entry.key), put(this.keys.claimsOf(slots[at]) + id, entry.value)];
    });
  }

  /** A worker for each claim that can be made, round-robin. No worker prefetches while another is idle. */
  private freeSlots(slotsMax: number): string[] {
    const found: string[] = [];
    if (slotsMax === 0) return found;
    const loads = [...this.capacities].map(([worker, capacity]) => ({
      worker,
      capacity,
      count: this.claims.get(worker)?.size ?? 0,
    }));
    for (const mayPrefetch of [false, true]) {
      for (let free = loads; free.length > 0 && found.length < slotsMax; ) {
        free = free.filter(
          ({ capacity, count }) => count < capacity.slots + (mayPrefetch ? capacity.prefetch : 0),
        );
        for (const load of free) load.count++;
        for (const { worker } of free) found.push(worker);
      }
    }
    return found.slice(0, slotsMax);
  }

  private async write(moves: Operation<unknown>[]): Promise<boolean> {
    const { epoch } = this.keys;
    const steps = {
      if: [compare(epoch, 'modRevision', '=', this.epochRevision)],
      then: [put(epoch, ''), ...nested(moves)],
    };
    const { succeeded, revision } = await repeatTxn(this.store, steps, { signal: this.signal });
    this.epochRevision = revision;
    return succeeded;
  }

  // ---- waiting

  private nowUs(): number {
    return this.store.caller.connection.host.clock.wallUs();
  }

  private untilDueMs(): number {
    const { first } = this.delayed;
    if (first === undefined || this.freeSlots(1).length === 0) return CLOCK_CHECK_MS;
    const dueMs = Math.ceil((this.delayed.timeUsOf(first.key) - this.nowUs()) / 1000);
    return Math.max(1, Math.min(dueMs, CLOCK_CHECK_MS));
  }

  private async idle(durationMs: number): Promise<true> {
    if (this.unapplied.length === 0 && this.failure === undefined)
      await sleep(this.store.caller, durationMs, this.signal, this.wakers);
    return true;
  }
}
