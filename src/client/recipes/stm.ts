// Software transactional memory: a function reads and writes keys as if it were alone, and what it
// did is one change of the store, or it is run again.
//
//   await client.stm(async (stm) => {
//     const from = Number((await stm.get('a'))?.text);
//     stm.put('a', String(from - 1));
//   });
//
// Reads remember the revision of what they saw; writes wait until the function has returned, and go
// out as one transaction that compares these revisions. If a comparison fails, there is a pause,
// and one request brings the newest values of all that was read. (The failed transaction could
// bring them, but a key that changes every few milliseconds would be another after the pause.)
// Levels of isolation as in etcd's client/v3/concurrency.

import { Code } from '../../base/errors.js';
import {
  CLIENT_STM_ATTEMPTS_MAX,
  CLIENT_STM_PAUSE_MS,
  CLIENT_STM_PAUSE_MS_MAX,
} from '../../base/limits.js';
import { newKeyValue } from '../../wire/gen/mvccpb.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { EtcdError } from '../calls/etcd-error.js';
import { KeyValue } from '../calls/key-value.js';
import type { Key, KeySpace } from '../calls/keys.js';
import type { Kv } from '../keyspace/kv.js';
import {
  bytesOf,
  checkPutOptions,
  PUT_CHECKS,
  del,
  get,
  type LeaseLike,
  leaseIdOf,
  type Operation,
  put,
  type Value,
} from '../calls/operations.js';
import { type Condition, compare } from '../keyspace/txn.js';
import {
  asFunction,
  checkOptions,
  numberWhere,
  oneOf,
  REQUEST_CHECKS,
} from '../calls/arguments.js';
import { isRateLimited } from '../calls/transient.js';
import { sleep } from '../calls/waits.js';
import { retained } from '../calls/ownership.js';
import { processOf } from './client-process.js';

/** With slow commits, the longest pause is this many times their duration. */
const PAUSE_COMMITS_MAX = 30;
/** A slower commit, or a rejection by a tenant's rate limit, counts as this long. */
const COMMIT_MS_MAX = 2000;
/** With quick commits, it is this long for each pausing call. A few rivals must not wait for seconds. */
const PAUSE_MS_PER_CALL = 50;

/** What each level promises: all reads as of one revision; what may not have changed until then. */
const ISOLATIONS = {
  serializableSnapshot: { isSnapshot: true, comparesReads: true, comparesWrites: true },
  serializable: { isSnapshot: true, comparesReads: true, comparesWrites: false },
  repeatableReads: { isSnapshot: false, comparesReads: true, comparesWrites: false },
  readCommitted: { isSnapshot: false, comparesReads: false, comparesWrites: false },
} as const;

const STM_CHECKS = {
  isolation: oneOf(Object.keys(ISOLATIONS)),
  attemptsMax: numberWhere('at least 1', (count) => count >= 1),
  ...REQUEST_CHECKS,
};

export interface StmOptions extends RequestOptions {
  /** `serializableSnapshot` if not given. */
  readonly isolation?: keyof typeof ISOLATIONS | undefined;
  /** Runs until it fails with Aborted; 1000 if not given. */
  readonly attemptsMax?: number | undefined;
}

export interface StmResult<Result> {
  /** What the function returned in the run that counts. */
  readonly result: Result;
  /** Revision that holds its changes; without any, the one that was read. */
  readonly revision: number;
}

/** The keys as one run of the function sees them. */
export interface Stm {
  /** What this run wrote (its revisions are 0), or else what the store has. */
  get(key: Key): Promise<KeyValue | undefined>;
  put(key: Key, value: Value, options?: { readonly lease?: LeaseLike | undefined }): void;
  delete(key: Key): void;
}

/** Values as of one revision, for a run that is not the first. */
interface Known {
  readonly revision: number;
  readonly found: ReadonlyMap<string, KeyValue | undefined>;
}

type Committed = { readonly revision: number } | { readonly conflict: readonly Read[] };

interface Read {
  readonly key: Key;
  readonly found: Promise<KeyValue | undefined>;
}

interface Write {
  readonly key: Key;
  readonly operation: Operation<unknown>;
  readonly kv: KeyValue | undefined;
}

export async function runStm<Result>(
  { caller, kv, space }: { readonly caller: Caller; readonly kv: Kv; readonly space: KeySpace },
  work: (stm: Stm) => Result | Promise<Result>,
  given: StmOptions,
): Promise<StmResult<Result>> {
  asFunction(work, 'work');
  const options = checkOptions(given, STM_CHECKS);
  const { attemptsMax = CLIENT_STM_ATTEMPTS_MAX } = options;
  const { clock } = caller.connection.host;
  let reads: readonly Read[] = [];
  let fastestMs = Number.POSITIVE_INFINITY;
  for (let attempt = 1; attempt <= attemptsMax; attempt++) {
    let commitMs = 0;
    try {
      const run = new Run(kv, space, options, await fetch(kv, space, reads, options));
      const result = await work(run);
      const startUs = clock.monotonicUs();
      const committed = await run.commit();
      fastestMs = Math.min(fastestMs, (clock.monotonicUs() - startUs) / 1000);
      // One slow commit may be a stall, which is over.
      if (attempt > 1) commitMs = fastestMs;
      if ('revision' in committed) return { result, revision: committed.revision };
      reads = committed.conflict;
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      if (isRateLimited(error) && attempt < attemptsMax) commitMs = COMMIT_MS_MAX;
      // The revision that this run reads at was compacted meanwhile: a newer one will do.
      else if (error.reason !== 'compacted') throw error;
    }
    if (attempt < attemptsMax) await pause(caller, attempt, commitMs, options.signal);
  }
  const message = `etcdclient: the transaction conflicted with concurrent writes in all ${attemptsMax} attempts`;
  throw new EtcdError({ code: Code.aborted, message, reason: 'conflict' });
}

class Run implements Stm {
  private readonly kv: Kv;
  private readonly space: KeySpace;
  private readonly options: RequestOptions;
  private readonly isolation: (typeof ISOLATIONS)[keyof typeof ISOLATIONS];
  private readonly known: Known | undefined;
  /** The revision that all reads are as of, once the first of them is answered. */
  private snapshot: Promise<{ readonly revision: number }> | undefined;
  /** By the key's bytes, as `writes`: text and bytes may name the same key. */
  private readonly reads = new Map<string, Read>();
  private readonly writes = new Map<string, Write>();
  private hasEnded = false;

  constructor(kv: Kv, space: KeySpace, options: StmOptions, known: Known | undefined) {
    const { isolation = 'serializableSnapshot', timeoutMs, signal, requireLeader } = options;
    this.kv = kv;
    this.space = space;
    this.options = {
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
      ...(signal === undefined ? {} : { signal }),
      ...(requireLeader === undefined ? {} : { requireLeader }),
    };
    this.isolation = ISOLATIONS[isolation];
    this.known = known;
    this.snapshot = known === undefined ? undefined : Promise.resolve(known);
  }

  get(given: Key): Promise<KeyValue | undefined> {
    const key = retained(given);
    const bytes = this.space.key(key);
    const written = this.writes.get(bytes);
    if (written !== undefined) return Promise.resolve(written.kv);
    const read = this.reads.get(bytes);
    if (read !== undefined) return read.found;
    const found = this.known?.found.has(bytes)
      ? Promise.resolve(this.known.found.get(bytes))
      : this.read(key);
    this.reads.set(bytes, { key, found });
    return found;
  }

  put(key: Key, value: Value, given?: { readonly lease?: LeaseLike | undefined }): void {
    const options = checkPutOptions(given, { lease: PUT_CHECKS.lease });
    const bytes = this.space.key(key);
    const message = { key: bytes, value: bytesOf(value), lease: leaseIdOf(options.lease) };
    const kv = new KeyValue(newKeyValue(message), this.space.prefix);
    this.write(bytes, { key, operation: put(key, value, options), kv });
  }

  delete(key: Key): void {
    this.write(this.space.key(key), { key, operation: del(key), kv: undefined });
  }

  async commit(): Promise<Committed> {
    this.hasEnded = true;
    const { isSnapshot, comparesReads } = this.isolation;
    const revision = (await this.snapshot)?.revision ?? 0;
    // Reads as of one revision are true together already.
    if (this.writes.size === 0 && isSnapshot) return { revision };
    const reads = [...this.reads.values()];
    const conditions: Condition[] = this.writeConditions(revision);
    const seen = await Promise.all(reads.map(({ found }) => found));
    for (const [at, { key }] of comparesReads ? reads.entries() : []) {
      conditions.push(compare(key, 'modRevision', '=', seen[at]?.modRevision ?? 0));
    }
    const committed = await this.kv.txn(
      {
        if: conditions,
        then: [...this.writes.values()].map(({ operation }) => operation),
      },
      this.options,
    );
    return committed.succeeded ? { revision: committed.revision } : { conflict: reads };
  }

  /** Nobody wrote after the snapshot what this run writes without having read it. */
  private writeConditions(revision: number): Condition[] {
    if (!this.isolation.comparesWrites || revision === 0) return [];
    return [...this.writes]
      .filter(([bytes]) => !this.reads.has(bytes))
      .map(([, { key }]) => compare(key, 'modRevision', '<', revision + 1));
  }

  private async read(key: Key): Promise<KeyValue | undefined> {
    if (!this.isolation.isSnapshot) return this.kv.get(key, this.options);
    if (this.snapshot === undefined) {
      const first = this.kv.list(key, this.options);
      this.snapshot = first;
      return (await first).kvs[0];
    }
    // Not serializable: the member asked may not have come to this revision yet.
    const { revision } = await this.snapshot;
    return this.kv.get(key, { ...this.options, revision });
  }

  private write(bytes: string, write: Write): void {
    // Somebody forgot an await: the write would be lost in silence.
    if (this.hasEnded) throw new Error('cannot write after the transaction callback has returned');
    this.writes.set(bytes, { ...write, key: retained(write.key) });
  }
}

/** The newest values of what the last run read, in one request. */
async function fetch(
  kv: Kv,
  space: KeySpace,
  reads: readonly Read[],
  { timeoutMs, signal, requireLeader }: StmOptions,
): Promise<Known | undefined> {
  if (reads.length === 0) return undefined;
  const options = { timeoutMs, signal, requireLeader };
  const { revision, results } = await kv.txn({ then: reads.map(({ key }) => get(key)) }, options);
  return { revision, found: new Map(reads.map(({ key }, at) => [space.key(key), results[at]])) };
}

/**
 * The pause grows until the rivals' attempts no longer overlap. It starts from the duration of the
 * fastest commit, which reflects the distance to the cluster, its load and a tenant's rate limit.
 */
async function pause(
  caller: Caller,
  attempt: number,
  commitMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { random } = caller.connection.host;
  const shared = processOf(caller);
  shared.pausingCount++;
  const firstMs = Math.max(CLIENT_STM_PAUSE_MS, Math.floor(Math.min(commitMs, COMMIT_MS_MAX)));
  const crowdMs = Math.min(PAUSE_MS_PER_CALL * shared.pausingCount, CLIENT_STM_PAUSE_MS_MAX);
  const limitMs = Math.max(crowdMs, PAUSE_COMMITS_MAX * firstMs);
  try {
    const pauseMs = random.below(Math.min(firstMs * 2 ** attempt, limitMs) + 1);
    await sleep(caller, pauseMs, signal, caller.wakeOnClose);
  } finally {
    shared.pausingCount--;
  }
}
