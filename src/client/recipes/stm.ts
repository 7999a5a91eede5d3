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
// A retry that has waited for another one of its client can start from that one's values instead.
// Levels of isolation as in etcd's client/v3/concurrency.

import { Code } from '../../base/errors.js';
import {
  CLIENT_STM_ATTEMPTS_MAX,
  CLIENT_STM_PAUSE_MS,
  CLIENT_STM_PAUSE_MS_MAX,
} from '../../base/limits.js';
import { type KeyValue as Message, newKeyValue } from '../../wire/gen/mvccpb.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { EtcdError } from '../calls/etcd-error.js';
import { KeyValue, keyValueOf } from '../calls/key-value.js';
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
import { sleep, bounded } from '../calls/waits.js';
import { retained } from '../calls/ownership.js';
import { afterCommit, isUsable, type Known, messageOf } from './stm-known.js';

/** What each level promises: all reads as of one revision; what may not have changed until then. */
const ISOLATIONS = {
  serializableSnapshot: { isSnapshot: true, comparesReads: true, comparesWrites: true },
  serializable: { isSnapshot: true, comparesReads: true, comparesWrites: false },
  repeatableReads: { isSnapshot: false, comparesReads: true, comparesWrites: false },
  readCommitted: { isSnapshot: false, comparesReads: false, comparesWrites: false },
} as const;

/** A retry delays the next one at most this long, because its function may hang or wait for that one. */
const RETRY_PATIENCE_MS = 1000;
/** By each retry that does not write. If they conflict after all, the cost stays linear. */
const RETRIES_RELEASED = 4;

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

/** A success has the values that are certain afterwards. A conflict has the revision at which it was found. */
type Committed =
  | { readonly revision: number; readonly known: Known | undefined }
  | { readonly revision: number; readonly conflict: readonly Read[] };

interface Read {
  readonly key: Key;
  readonly found: Promise<KeyValue | undefined>;
}

interface Write {
  readonly key: Key;
  readonly operation: Operation<unknown>;
  readonly kv: KeyValue | undefined;
  readonly message: Message | undefined;
}

/** A write whose commit fails if its key has changed after the revision `seenAt`. */
interface GuardedWrite {
  readonly key: Key;
  readonly seenAt: number;
}

/** Called when the application's function has returned. */
type OnWorked = (run: Run) => void;

/** The values that the last retry for a key left, if it succeeded. They save the next one a round trip. */
interface Handover {
  known?: Known | undefined;
}

export async function runStm<Result>(
  { caller, kv, space }: { readonly caller: Caller; readonly kv: Kv; readonly space: KeySpace },
  work: (stm: Stm) => Result | Promise<Result>,
  given: StmOptions,
): Promise<StmResult<Result>> {
  asFunction(work, 'work');
  const options = checkOptions(given, STM_CHECKS);
  const { attemptsMax = CLIENT_STM_ATTEMPTS_MAX } = options;
  let reads: readonly Read[] = [];
  let writes: readonly GuardedWrite[] = [];
  let failedAt = 0;
  const runOnce = async (
    handover: Handover = {},
    onWorked?: OnWorked,
  ): Promise<StmResult<Result> | undefined> => {
    options.signal?.throwIfAborted();
    const keys = reads.map(({ key }) => space.key(key));
    const known = isUsable(handover.known, keys, failedAt)
      ? handover.known
      : await fetch(kv, space, reads, options);
    const run = new Run(kv, space, options, known);
    let result: Result;
    let committed: Committed;
    try {
      result = await work(run);
      onWorked?.(run);
      committed = await run.commit();
    } finally {
      handover.known = undefined;
    }
    if ('known' in committed) {
      handover.known = committed.known;
      return { result, revision: committed.revision };
    }
    reads = committed.conflict;
    failedAt = committed.revision;
    writes = await run.guardedWrites();
    return undefined;
  };
  for (let attempt = 1; attempt <= attemptsMax; attempt++) {
    try {
      const key = attempt === 1 ? undefined : await contendedKey(kv, space, writes, options);
      const outcome =
        key === undefined ? await runOnce() : await retryInOrder(caller, key, options, runOnce);
      if (outcome !== undefined) return outcome;
    } catch (error) {
      // The revision that this run reads at was compacted meanwhile: a newer one will do.
      if (!(error instanceof EtcdError) || error.reason !== 'compacted') throw error;
    }
    if (attempt < attemptsMax) await pause(caller, attempt, options.signal);
  }
  const message = `etcdclient: the transaction conflicted with concurrent writes in all ${attemptsMax} attempts`;
  throw new EtcdError({ code: Code.aborted, message, reason: 'conflict' });
}

/**
 * The retries of one client for one key would mostly conflict with each other. Once one of them
 * leaves the key unchanged, as in get-or-create, the next ones probably do too, and need not wait.
 */
function retryInOrder<Outcome>(
  caller: Caller,
  key: string,
  { signal }: RequestOptions,
  retry: (handover: Handover, onWorked: OnWorked) => Promise<Outcome>,
): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    const attempt = async (release: () => void, handover: Handover): Promise<void> => {
      let isWritten = false;
      await retry(handover, (run) => {
        isWritten = run.hasWritten(key);
      }).then(resolve, reject);
      if (isWritten) return;
      for (let i = 0; i < RETRIES_RELEASED; i++) release();
    };
    const patience = { timeoutMs: RETRY_PATIENCE_MS };
    const start = (release: () => void, handover: Handover): Promise<void> =>
      bounded(caller, attempt(release, handover), patience).catch(() => undefined);
    caller.order.run(`stm ${key}`, signal, start).catch(reject);
  });
}

/** A written key that has changed. Runs that only read a changed key do not conflict with each other. */
async function contendedKey(
  kv: Kv,
  space: KeySpace,
  writes: readonly GuardedWrite[],
  options: StmOptions,
): Promise<string | undefined> {
  if (writes.length === 1) return space.key(writes[0].key);
  const current = await fetch(kv, space, writes, options);
  for (const { key, seenAt } of writes) {
    const bytes = space.key(key);
    if ((current?.found.get(bytes)?.modRevision ?? 0) > seenAt) return bytes;
  }
  return undefined;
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
      ? Promise.resolve(keyValueOf(this.known.found.get(bytes), this.space.prefix))
      : this.read(key);
    this.reads.set(bytes, { key, found });
    return found;
  }

  put(key: Key, value: Value, given?: { readonly lease?: LeaseLike | undefined }): void {
    const options = checkPutOptions(given, { lease: PUT_CHECKS.lease });
    const bytes = this.space.key(key);
    const lease = leaseIdOf(options.lease);
    const message = newKeyValue({ key: bytes, value: bytesOf(value), lease });
    const kv = new KeyValue(message, this.space.prefix);
    this.write(bytes, { key, operation: put(key, value, options), kv, message });
  }

  delete(key: Key): void {
    this.write(this.space.key(key), {
      key,
      operation: del(key),
      kv: undefined,
      message: undefined,
    });
  }

  async commit(): Promise<Committed> {
    this.hasEnded = true;
    const { isSnapshot, comparesReads } = this.isolation;
    const revision = (await this.snapshot)?.revision ?? 0;
    // Reads as of one revision are true together already.
    if (this.writes.size === 0 && isSnapshot) return { revision, known: this.known };
    const reads = [...this.reads.values()];
    const compared = comparesReads ? [...this.reads.keys()] : [];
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
    if (!committed.succeeded) return { revision: committed.revision, conflict: reads };
    const commit = { revision: committed.revision, compared, writes: this.writes };
    return { revision: commit.revision, known: this.known && afterCommit(this.known, commit) };
  }

  hasWritten(bytes: string): boolean {
    return this.writes.has(bytes);
  }

  async guardedWrites(): Promise<GuardedWrite[]> {
    const revision = (await this.snapshot)?.revision ?? 0;
    const guarded: GuardedWrite[] = [];
    for (const [bytes, { key }] of this.writes) {
      const read = this.reads.get(bytes);
      if (read !== undefined) guarded.push({ key, seenAt: (await read.found)?.modRevision ?? 0 });
      else if (this.isolation.comparesWrites) guarded.push({ key, seenAt: revision });
    }
    return guarded;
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

/** The newest values of keys that the last run used, in one request. */
async function fetch(
  kv: Kv,
  space: KeySpace,
  reads: readonly Pick<Read, 'key'>[],
  { timeoutMs, signal, requireLeader }: StmOptions,
): Promise<Known | undefined> {
  if (reads.length === 0) return undefined;
  const options = { timeoutMs, signal, requireLeader };
  const { revision, results } = await kv.txn({ then: reads.map(({ key }) => get(key)) }, options);
  const keys = reads.map(({ key }) => space.key(key));
  const found = new Map(keys.map((key, at) => [key, messageOf(key, results[at])]));
  return { revision, found, commits: 0 };
}

/** Longer with each conflict, and by chance, so that rivals do not meet again. */
function pause(caller: Caller, attempt: number, signal: AbortSignal | undefined): Promise<void> {
  const { random } = caller.connection.host;
  const longestMs = Math.min(CLIENT_STM_PAUSE_MS * 2 ** attempt, CLIENT_STM_PAUSE_MS_MAX);
  return sleep(caller, random.below(longestMs + 1), signal);
}
