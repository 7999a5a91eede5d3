// A store on a backend in memory, with virtual time, for tests: calls answer at once, waiting for
// whatever runs in slices.

import assert from 'node:assert/strict';
import { type EtcdError, isEtcdError } from '../../src/base/errors.js';
import { type LogFields, loggerTo } from '../../src/base/log.js';
import { Registry } from '../../src/base/metrics.js';
import { fromLatin1, latin1 } from '../../src/base/bytes.js';
import type { Clock, Jobs } from '../../src/host/host.js';
import { createJobs } from '../../src/host/jobs.js';
import { VirtualTime } from './virtual-time.js';
import type {
  DeleteResult,
  Publication,
  PutResult,
  RangeResult,
  TxnResult,
} from '../../src/mvcc/answers.js';
import type { HashKvResult } from '../../src/mvcc/hash.js';
import { storeMetrics } from '../../src/mvcc/metrics.js';
import type { LeasePort } from '../../src/mvcc/ports.js';
import { keyValuesOf } from '../../src/mvcc/response.js';
import { KeyIndex } from '../../src/mvcc/index/key-index.js';
import { Restore } from '../../src/mvcc/restore.js';
import { Store } from '../../src/mvcc/store.js';
import type { Backend } from '../../src/storage/backend/backend.js';
import {
  newDeleteRangeRequest,
  newPutRequest,
  newRangeRequest,
  type PutRequest,
  type RangeRequest,
  type TxnRequest,
} from '../../src/wire/gen/etcdserverpb.js';

/** Leases as the store sees them: those in `known` exist. */
class LeaseBook implements LeasePort {
  readonly known = new Set<bigint>();
  private readonly store: () => Store;

  constructor(store: () => Store) {
    this.store = store;
  }

  get attached(): Map<string, bigint> {
    const { leased } = this.store();
    return new Map(
      [...leased.leaseIds()].flatMap((id) =>
        Array.from(leased.names(id), (key) => [key, id] as const),
      ),
    );
  }

  exists(id: bigint): boolean {
    return this.known.has(id);
  }

  of(key: string): bigint {
    return this.attached.get(key) ?? 0n;
  }
}

/** Backends that a world runs on: made, and reopened as after a crash. */
export interface BackendMaker {
  open(time: VirtualTime): Backend;
  reopen(time: VirtualTime, old: Backend): Backend;
}

export class MvccWorld {
  readonly time = new VirtualTime();
  readonly leases = new LeaseBook(() => this.store);
  readonly published: Publication[] = [];
  readonly logs: string[] = [];
  readonly logFields: LogFields[] = [];
  readonly metrics = storeMetrics(new Registry());
  /** Jobs of store and watchers, on a clock that moves with each look. */
  readonly jobs: Jobs;
  onPublished: (publication: Publication) => void = () => undefined;
  backend: Backend;
  store: Store;

  private readonly maker: BackendMaker;
  private readonly batchLimit: number;

  constructor(
    maker: BackendMaker,
    /** `lookUs`: each look at the clock of the jobs costs so much, and cuts work into slices. */
    options: { readonly batchLimit?: number; readonly lookUs?: number } = {},
  ) {
    this.maker = maker;
    this.batchLimit = options.batchLimit ?? 1000;
    this.jobs = createJobs(clockThatMoves(options.lookUs ?? 0), this.time);
    this.backend = maker.open(this.time);
    this.store = this.newStore(new KeyIndex(1));
  }

  /** A crash: what was sealed is there again, the rest is gone. */
  restart(): void {
    this.store.close();
    this.backend = this.maker.reopen(this.time, this.backend);
    const records = new Restore(1);
    this.store = this.newStore(records.index);
    this.backend.scanRevisions({ main: 0, sub: 0 }, undefined, (main, sub, tombstone, record) => {
      records.addRevision(main, sub, tombstone, record);
      return true;
    });
    this.store.restore(records);
  }

  /** Seals and waits until it is durable. */
  commit(): void {
    let isDurable = false;
    this.backend.commit(() => {
      isDurable = true;
    });
    this.time.runUntil(() => isDurable);
  }

  put(key: string, value = '', more: Partial<PutRequest> = {}): PutResult | EtcdError {
    return this.store.put(newPutRequest({ key, value: fromLatin1(value), ...more }));
  }

  delete(key: string, rangeEnd = '', prevKv = false): DeleteResult {
    return this.wait((done) =>
      this.store.deleteRange(newDeleteRangeRequest({ key, rangeEnd, prevKv }), done),
    );
  }

  range(key: string, rangeEnd = '', more: Partial<RangeRequest> = {}): RangeResult | EtcdError {
    return this.wait((done) => {
      this.store.range(newRangeRequest({ key, rangeEnd, ...more }), done);
    });
  }

  /** Keys and values of an answer, `key=value`. */
  texts(key: string, rangeEnd = '', more: Partial<RangeRequest> = {}): string[] | string {
    const answer = this.range(key, rangeEnd, more);
    if (isEtcdError(answer)) return answer.message;
    return keyValuesOf(answer).map((kv) => `${kv.key}=${latin1(kv.value)}`);
  }

  txn(request: TxnRequest, skipRanges = false): TxnResult | EtcdError {
    return this.wait((done) => this.store.txn(request, { skipRanges }, done));
  }

  readOnlyTxn(request: TxnRequest): TxnResult | EtcdError {
    return this.wait((done) => {
      this.store.readOnlyTxn(request, done);
    });
  }

  hashKv(revision: number): HashKvResult | EtcdError {
    return this.wait((done) => {
      this.store.hashKv(revision, done);
    });
  }

  /** Compacts and waits for the passes. */
  compact(revision: number): EtcdError | undefined {
    let isFinished = false;
    const refusal = this.store.compact(revision, () => {
      isFinished = true;
    });
    if (refusal === undefined) assert(this.time.runUntil(() => isFinished));
    return refusal;
  }

  /** Runs until `done` was called; its answer. */
  wait<T>(start: (done: (answer: T) => void) => void): T {
    const answers: T[] = [];
    start((answer) => answers.push(answer));
    if (answers.length === 0) this.time.runUntil(() => answers.length > 0);
    assert.equal(answers.length, 1, 'answered once');
    return answers[0];
  }

  private newStore(index: KeyIndex): Store {
    return new Store({
      timers: this.time,
      jobs: this.jobs,
      clock: this.time,
      backend: this.backend,
      leases: this.leases,
      log: loggerTo((_level, message, fields) => {
        this.logs.push(message);
        this.logFields.push(fields);
      }),
      metrics: this.metrics,
      batchLimit: this.batchLimit,
      sleepMs: 10,
      published: (publication) => {
        this.published.push(publication);
        this.onPublished(publication);
      },
      index,
      valueCacheBytes: 8 * 1_048_576,
    });
  }
}

function clockThatMoves(lookUs: number): Clock {
  let lookedUs = 0;
  return {
    monotonicUs: () => {
      lookedUs += lookUs;
      return lookedUs;
    },
    wallUs: () => 0,
  };
}
