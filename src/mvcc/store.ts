// The multi-version store: etcd's key space, as the server uses it.
//
// Writes come from apply, strictly one after the other, and each that changes something makes one
// new revision. Reads come at any time and read at a published revision; a write under way, even
// one that takes many turns, is invisible to them. Small work is answered before the call returns,
// long work in slices (work.ts): `done` is called exactly once, in the call or later.
//
// What always holds
// - compactRevision <= currentRevision; reads below compactRevision are refused.
// - All changes of one write are in one backend batch, with whatever the caller adds in `done` (the
//   consistent index): a write over several turns holds the seal meanwhile.
// - `published` is called once per new revision, after currentRevision moved, before `done`.

import { Arena } from '../base/arena.js';
import { assert } from '../base/assert.js';
import type { CostAccount } from '../base/cost.js';
import { type EtcdError, Errors } from '../base/errors.js';
import type { LeaseId, Revision } from '../base/units.js';
import type { Backend } from '../storage/backend/backend.js';
import { encodeRevision } from '../storage/revision-key.js';
import { compactionRevision } from '../storage/schema.js';
import type {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from '../wire/gen/etcdserverpb.js';
import type {
  DeleteResult,
  Publication,
  PutResult,
  RangeResult,
  ResponseOptions,
  TxnResult,
} from './answers.js';
import { ColdRecords } from './cold-records.js';
import { type CompactionHost, Compactions } from './compaction.js';
import { DamagedRecord } from './damaged-record.js';
import { DeleteKeysWork, DeleteWork } from './delete.js';
import { type CompactionHash, type HashKvResult, HashWork } from './hash.js';
import { type HistoryObserver, HistoryScan, HistorySizes } from './history-sizes.js';
import type { KeyIndex } from './index/key-index.js';
import { KeyValueFields } from './key-value.js';
import { type Pin, Pins } from './pins.js';
import { countCalls } from './metrics.js';
import type { LeasePort } from './ports.js';
import { executePut, refusePut } from './put.js';
import { type RangeMessages, type RangeReader, RangeStream } from './range-stream.js';
import { isInKeyOrder, RangeWork, rangeSingle, TAG_KVS } from './range.js';
import { type RecordSource, readRecord } from './record-source.js';
import { verifyChange } from './record-checks.js';
import { Tail, type TailOptions, type TailPart } from './tail.js';
import type { Restore } from './restore.js';
import { SortedRangeStream } from './sorted-range-stream.js';
import { isReadOnlyTxn, type TxnView, TxnWork } from './transaction.js';
import { KeyWalk, keyEndOf, WALK_END, WALK_PAUSED } from './index/key-walk.js';
import { type Pending, runAsJob, Slice, tryNow, type Work } from './work.js';
import { ValueCache } from './value-cache.js';
import { Writer } from './writer.js';
import type { LeasedKeys } from './index/leased-keys.js';
import { SizeScan, type SizeVisitor } from './size-scan.js';

const SAMPLED_KEYS_MAX = 8;

export interface StoreOptions extends CompactionHost {
  readonly backend: Backend;
  readonly leases: LeasePort;
  /** Told of each new revision, in the turn in which it becomes readable. */
  readonly published: (publication: Publication) => void;
  /** The index that the records of the file went into, or will go into before `restore`. */
  readonly index: KeyIndex;
  /** The default is no cache. */
  readonly valueCacheBytes?: number;
  /** The index and a record disagree. The default throws DamagedRecord. */
  readonly onMismatch?: ((detail: string) => never) | undefined;
}

/** With a `tail`, `kvs` and `kvsCount` cover only the first records, and `tailCount` the others. */
export type RangeAnswer = RangeResult & {
  readonly tail?: Tail;
  readonly tailCount?: number;
  readonly isDiscarded?: true;
};

export class Store {
  /** Of the newest published change; 1 when empty. */
  currentRevision: Revision = 1;
  /** Below it nothing can be read; -1: never compacted. */
  compactRevision: Revision = -1;

  /** Is charged for the writes. The apply loop passes each entry's part on to its client. */
  readonly writeAccount: CostAccount = { workUnits: 0 };
  historyObserver: HistoryObserver | undefined;

  private readonly options: StoreOptions;
  private readonly source: RecordSource;
  private readonly pins = new Pins();
  private readonly compactions: Compactions;
  /** The write under way. */
  private writer: Writer | undefined;
  /** Works that go on in later turns. */
  private readonly pending = new Set<Pending>();
  private readonly tails = new Set<Tail>();
  private sizes: HistorySizes | undefined;
  /** The history up to this revision is neither in `sizes` nor being scanned. */
  private unsizedRevision: Revision | undefined;
  private isClosed = false;
  private successor: Store | undefined;
  private whenUnused: (() => void) | undefined;

  constructor(options: StoreOptions) {
    this.options = options;
    this.source = {
      index: options.index,
      backend: options.backend,
      fields: new KeyValueFields(),
      records: new Arena(),
      answers: new Arena(),
      values: new ValueCache(options.valueCacheBytes ?? 0, options.metrics, options.backend),
      isUnverified: false,
      onMismatch: (detail) => this.reportMismatch(detail),
    };
    this.compactions = new Compactions(this.source, options, this.pins);
  }

  // ------------------------------------------------------------------------------------ restoring

  /** What the file holds: after the leases, before anything else. */
  restore(restore: Restore): void {
    assert(restore.index === this.source.index, 'a store restores the index that it was made with');
    restore.finish();
    this.finishRestore(restore);
  }

  /** Like `restore`, for a file that must not change: a scheduled compaction counts, but does not run. */
  restoreForReading(restore: Restore): void {
    assert(restore.index === this.source.index, 'a store restores the index that it was made with');
    restore.finish();
    const { backend } = this.options;
    this.compactRevision = Math.max(
      compactionRevision(backend, 'finishedCompactRev') ?? -1,
      compactionRevision(backend, 'scheduledCompactRev') ?? -1,
    );
    this.currentRevision = Math.max(restore.newestMain, this.compactRevision);
  }

  /**
   * Call it before `restore` for an index from a checkpoint. Until the returned function is called,
   * reads check each record against the index, and compactions wait.
   */
  awaitVerification(): () => void {
    const pin = this.pin(this.compactRevision);
    this.source.isUnverified = true;
    return () => {
      this.source.isUnverified = false;
      pin.release();
    };
  }

  reportMismatch(detail: string): never {
    // A retired store reads a file that is no longer the member's database.
    if (this.successor === undefined) this.options.onMismatch?.(detail);
    throw new DamagedRecord(detail);
  }

  private finishRestore(restore: Restore): void {
    const { log, leases, backend } = this.options;
    const finished = compactionRevision(backend, 'finishedCompactRev');
    const scheduled = compactionRevision(backend, 'scheduledCompactRev');
    if (finished !== undefined) {
      this.compactRevision = finished;
      log.info('restored last compact revision', {
        'meta-bucket-name-key': 'finishedCompactRev',
        'restored-compact-revision': finished,
      });
    }
    this.currentRevision = Math.max(restore.newestMain, finished ?? 0, scheduled ?? 0);
    restore.attachSome(leases, log, () => false);
    log.info('kvstore restored', { 'current-rev': this.currentRevision });
    if (scheduled === undefined || scheduled <= this.compactRevision) return;
    this.schedule(scheduled, undefined);
    log.info('resume scheduled compaction', { 'scheduled-compact-revision': scheduled });
  }

  // ------------------------------------------------------------------------------------ state

  get leased(): LeasedKeys {
    return this.source.index.leased;
  }

  /** Keys that are live now. */
  get keysCount(): number {
    return this.source.index.liveCount;
  }

  get indexBytes(): number {
    return this.source.index.sizeBytes();
  }

  /** The live keys of a range. It takes a few steps, however many there are. */
  countKeys(key: string, rangeEnd: string): number {
    const walk = new KeyWalk(this.source.index, key, keyEndOf(rangeEnd), this.currentRevision);
    walk.count(new Slice(() => false));
    return walk.counted;
  }

  /** A compaction has yet to free its pages. */
  get isCompacting(): boolean {
    return this.compactions.isBusy;
  }

  /** Whether a compaction to this revision, or to a later one, has finished. */
  hasFreed(revision: Revision): boolean {
    if (revision > this.compactRevision) return false;
    return revision <= (compactionRevision(this.options.backend, 'finishedCompactRev') ?? 0);
  }

  /** A compaction waits for a reader of an older revision. */
  get isCompactionPinned(): boolean {
    return this.isCompacting && this.pins.isBlocked(this.compactRevision);
  }

  /** The first call starts the bookkeeping, and must not come during a write. */
  historySizes(stepBytes: number): HistorySizes {
    if (this.sizes === undefined) {
      assert(this.writer === undefined, 'a write is counted whole');
      this.sizes = new HistorySizes(stepBytes);
      this.sizes.addLiveKeys(this.source.index);
      this.unsizedRevision = this.currentRevision;
    }
    return this.sizes;
  }

  /** Starts to read the history that is older than `historySizes`, unless that has been done. */
  completeHistorySizes(): void {
    const { sizes, unsizedRevision: upTo } = this;
    if (sizes === undefined || upTo === undefined) return;
    this.unsizedRevision = undefined;
    const older = new HistorySizes(sizes.stepBytes);
    this.scanHistory(upTo, older, () => sizes.completeWith(older));
  }

  /** Reports the history that is not compacted, up to a revision. */
  scanHistory(upTo: Revision, observer: HistoryObserver, done: () => void): void {
    const after = Math.min(upTo, Math.max(0, this.compactRevision));
    this.read(new HistoryScan(this.source, observer, { after, upTo }), after, done);
  }

  /** Keeps what is readable at `revision` (not compacted yet) from the passes of compactions. */
  pin(revision: Revision): Pin {
    assert(revision >= this.compactRevision, 'only what is readable is pinned');
    return this.pins.hold(revision);
  }

  // ------------------------------------------------------------------------------------ reads

  /** HOT: bench/load range. Undefined while reads come from the kernel's cache, and need no prefetch. */
  coldRecords(): ColdRecords | undefined {
    const isCold = this.source.backend.isFileCached() === false;
    return isCold ? new ColdRecords(this.source, this.currentRevision) : undefined;
  }

  /** With `headBytes`, records past that size may be left to the result's `tail`. */
  range(
    request: RangeRequest,
    done: (answer: RangeAnswer | EtcdError) => void,
    headBytes?: number,
    response?: ResponseOptions,
  ): Pending | undefined {
    return this.rangeCounted(request, true, done, headBytes, response);
  }

  /** Messages of one streamed range, the next one whenever it is asked for. */
  rangeStream(
    request: RangeRequest,
    requestBytesMax: number,
    response: ResponseOptions = {},
  ): RangeMessages {
    // The next part may be wanted when another store has taken over.
    const range: RangeReader['range'] = (part, counts, done) =>
      this.newest().rangeCounted(part, counts, done, undefined, response);
    return isInKeyOrder(request) || request.countOnly || request.rangeEnd === ''
      ? new RangeStream({ range }, request, requestBytesMax)
      : this.sortedRangeStream(request, requestBytesMax, response);
  }

  private sortedRangeStream(
    request: RangeRequest,
    requestBytesMax: number,
    { space, account, allows, messageBytesMax }: ResponseOptions,
  ): RangeMessages {
    const current = this.currentRevision;
    const revision = request.revision > 0 ? request.revision : current;
    const view = {
      revision,
      headerRevision: current,
      tag: TAG_KVS,
      counts: true,
      space,
      allows,
      messageBytesMax,
    };
    const ports = {
      // Its rows are those of this store.
      refusal: () =>
        this.successor === undefined ? this.unreadable(revision) : Errors.leaderChanged,
      read: (work: Work, done: () => void) => this.read(work, revision, done, account),
    };
    const work = new RangeWork(this.source, request, view);
    return new SortedRangeStream(ports, work, requestBytesMax);
  }

  /** Several ranges and comparisons at one revision. */
  readOnlyTxn(
    request: TxnRequest,
    done: (answer: TxnResult | EtcdError) => void,
    response?: ResponseOptions,
  ): Pending | undefined {
    assert(isReadOnlyTxn(request), 'a transaction that may write goes through apply');
    const view = {
      current: this.currentRevision,
      compacted: this.compactRevision,
      skipRanges: false,
      response,
    };
    const { leases, metrics } = this.options;
    const work = new TxnWork(this.source, leases, request, view, undefined);
    const finish = (): void => {
      countCalls(metrics, work.calls);
      done(work.refusal ?? work.result());
    };
    return this.read(work, this.pinFor(request), finish, response?.account);
  }

  /** Size of the record that a read of a single key answers with, 0: none; undefined: a range. */
  recordBytes(request: RangeRequest): number | undefined {
    if (request.rangeEnd !== '') return undefined;
    const { index, backend } = this.source;
    const revision = request.revision > 0 ? request.revision : this.currentRevision;
    if (revision > this.currentRevision || revision < this.compactRevision) return 0;
    const id = index.find(request.key);
    if (id === 0 || !index.get(id, revision)) return 0;
    const knownBytes = index.storedBytes(id, revision);
    return knownBytes || backend.getRevision(index.foundMain, index.foundSub)?.length;
  }

  /**
   * The size of the current records of a range, or of its first `limit` ones, from the index alone.
   * Infinity if finding them takes more than a few steps.
   */
  sampleBytes(key: string, rangeEnd: string, limit = 0): number {
    const { index } = this.source;
    const walk = new KeyWalk(index, key, keyEndOf(rangeEnd), this.currentRevision);
    const slice = new Slice(() => true);
    let sizeBytes = 0;
    while (walk.counted <= SAMPLED_KEYS_MAX) {
      const id = walk.next(slice);
      if (id === WALK_END) return sizeBytes;
      if (id === WALK_PAUSED) break;
      sizeBytes += index.storedBytes(id, Infinity);
      if (walk.counted === limit) return sizeBytes;
    }
    return Infinity;
  }

  /**
   * The record of a key at a revision (0: the current one), as a copy; undefined: not live then.
   */
  readKey(key: string, revision: Revision): Uint8Array | undefined {
    const index = this.source.index;
    const id = index.find(key);
    if (id === 0 || !index.get(id, revision > 0 ? revision : this.currentRevision))
      return undefined;
    return readRecord(this.source, id).slice();
  }

  /**
   * The record that the change of `key` at `revision` replaced, valid until the next read. A large
   * one is unlikely to be read again, so it stays out of the page cache.
   */
  replacedRecord(key: string, revision: Revision, isLarge: boolean): Uint8Array | undefined {
    const { index } = this.source;
    const id = index.find(key);
    if (id === 0 || !index.get(id, revision - 1)) return undefined;
    return readRecord(this.source, id, isLarge);
  }

  /**
   * Published changes from `from` on, as stored; a record is valid this turn only. With `isOnePass`,
   * its page stays uncached, and it is valid only during its visit.
   */
  scanChanges(
    from: { readonly main: Revision; readonly sub: number },
    visit: (main: Revision, sub: number, isDelete: boolean, record: Uint8Array) => boolean,
    isOnePass = false,
  ): void {
    const end = { main: this.currentRevision + 1, sub: 0 };
    const { source } = this;
    const verifying: typeof visit = (main, sub, isDelete, record) => {
      if (main >= this.compactRevision) verifyChange(source, { main, sub }, record);
      return visit(main, sub, isDelete, record);
    };
    source.backend.scanRevisions(from, end, source.isUnverified ? verifying : visit, isOnePass);
  }

  /** Brings the changes of `count` revisions into memory; `done` in a later event. */
  fetchChanges(from: Revision, count: number, done: () => void): void {
    const mains = Float64Array.from({ length: count }, (_, i) => from + i);
    this.source.backend.prefetchRevisions(mains, new Float64Array(count), count, done);
  }

  /**
   * The hash that a compaction at `revision` left, if it is still known (after a compaction at 0
   * that is also the answer for 0, as with etcd); else computed, at the current revision for 0.
   */
  hashKv(
    revision: Revision,
    done: (answer: HashKvResult | EtcdError) => void,
    account?: CostAccount,
  ): Pending | undefined {
    const currentRevision = this.currentRevision;
    const stored = this.compactions.hashes.find((hash) => hash.revision === revision);
    if (stored !== undefined) {
      const { hash, compactRevision } = stored;
      done({ hash, compactRevision, hashRevision: revision, currentRevision });
      return undefined;
    }
    if (revision === 0) return this.hashNewest(done, account);
    if (revision < this.compactRevision) return refuse(done, Errors.compacted);
    if (revision > currentRevision) return refuse(done, Errors.futureRev);
    return this.computeHash(revision, done, account);
  }

  /** Of all that there is now, whatever compactions have left. */
  hashNewest(done: (answer: HashKvResult) => void, account?: CostAccount): Pending | undefined {
    return this.computeHash(this.currentRevision, done, account);
  }

  private computeHash(
    hashRevision: Revision,
    done: (answer: HashKvResult) => void,
    account: CostAccount | undefined,
  ): Pending | undefined {
    const { currentRevision, compactRevision } = this;
    const { clock, metrics } = this.options;
    const startUs = clock.monotonicUs();
    const work = new HashWork(this.source, compactRevision, hashRevision);
    const finish = (): void => {
      metrics.hashRevision.observeUs(clock.monotonicUs() - startUs);
      done({ hash: work.digest(), compactRevision, hashRevision, currentRevision });
    };
    return this.read(work, compactRevision, finish, account);
  }

  /** Visits all stored versions of the keys under `prefix`, up to the current revision. */
  scanSizes(
    prefix: string,
    visit: SizeVisitor,
    done: () => void,
    account?: CostAccount,
  ): Pending | undefined {
    const revision = this.currentRevision;
    return this.read(new SizeScan(this.source, revision, prefix, visit), revision, done, account);
  }

  /** Hashes of the last compactions, ascending by revision. */
  storedHashes(): readonly CompactionHash[] {
    return this.compactions.hashes;
  }

  private rangeCounted(
    request: RangeRequest,
    counts: boolean,
    done: (answer: RangeAnswer | EtcdError, lastKey: string) => void,
    headBytes?: number,
    response?: ResponseOptions,
  ): Pending | undefined {
    this.options.metrics.ranges.value += 1;
    const current = this.currentRevision;
    const revision = request.revision > 0 ? request.revision : current;
    const refusal = this.unreadable(revision);
    if (refusal !== undefined) return refuse((error) => done(error, ''), refusal);
    const view = {
      revision,
      headerRevision: current,
      tag: TAG_KVS,
      counts,
      space: response?.space,
      allows: response?.allows,
      messageBytesMax: response?.messageBytesMax,
    };
    if (request.rangeEnd === '') {
      done(rangeSingle(this.source, request, view), request.key);
      return undefined;
    }
    const work = new RangeWork(this.source, request, view, headBytes);
    const account = response?.account;
    const finish = (): void => {
      if (work.isDiscarded) done({ ...work.result(), isDiscarded: true }, '');
      else if (work.tailBytes > 0) {
        const head = { ...work.result(), tailCount: work.tailCount };
        done({ ...head, tail: this.openTail([{ pages: work }], revision, response) }, '');
      } else if (work.hasMore) done({ ...work.result(), more: true }, work.lastKey());
      else done(work.result(), counts ? '' : work.lastKey());
    };
    return this.read(work, revision, finish, account);
  }

  /** No compaction may have begun to remove what is readable at `revision`. */
  openTail(parts: readonly TailPart[], revision: Revision, options: TailOptions = {}): Tail {
    const { clock, timers, log } = this.options;
    const { account, mayBuffer = () => true } = options;
    const pin = this.pins.hold(revision);
    const tail = new Tail(parts, {
      clock,
      timers,
      mayBuffer,
      read: (page, done) => this.read(page, revision, done, account),
      onAborted: (leftBytes) =>
        log.warn('aborted a large response that delayed a compaction or a snapshot', {
          revision,
          'unread-bytes': leftBytes,
        }),
      isUrgent: () => revision < this.compactRevision || this.successor !== undefined,
      release: () => {
        this.tails.delete(tail);
        pin.release();
        this.endIfUnused();
      },
    });
    this.tails.add(tail);
    tail.hurryIfUrgent();
    return tail;
  }

  private unreadable(revision: Revision): EtcdError | undefined {
    if (revision > this.currentRevision) return Errors.futureRev;
    return revision < this.compactRevision ? Errors.compacted : undefined;
  }

  /** The oldest revision that a read-only transaction reads. */
  private pinFor(request: TxnRequest): Revision {
    let oldest = this.currentRevision;
    for (const ops of [request.success, request.failure]) {
      for (const { requestRange } of ops) {
        const revision = requestRange?.revision ?? 0;
        if (revision > 0 && revision < oldest) oldest = revision;
      }
    }
    return oldest;
  }

  /** Runs a read at once, or pinned in slices. */
  read(work: Work, pinned: Revision, done: () => void, account?: CostAccount): Pending | undefined {
    assert(!this.isClosed, 'the store is open');
    if (tryNow(work, account)) {
      done();
      return undefined;
    }
    const pin = this.pins.hold(pinned);
    const pending: Pending = {
      cancel: () => {
        if (!this.pending.delete(pending)) return;
        job.cancel();
        pin.release();
        this.endIfUnused();
      },
    };
    this.pending.add(pending);
    const finish = (): void => {
      this.pending.delete(pending);
      // `done` may pin the revision for a tail, and no compaction must start in between.
      done();
      pin.release();
      this.endIfUnused();
    };
    const job = runAsJob(this.options.jobs, 'normal', work, finish, account);
    return pending;
  }

  // ------------------------------------------------------------------------------------ writes

  /** HOT: mvcc.put */
  put(request: PutRequest): PutResult | EtcdError {
    const { leases } = this.options;
    const refusal = refusePut(request, this.source, leases, this.currentRevision);
    if (refusal !== undefined) {
      if (refusal === Errors.keyNotFound) this.options.metrics.ranges.value += 1;
      return refusal;
    }
    const writer = this.beginWrite();
    const result = executePut(request, this.source, writer);
    this.endWrite(writer);
    return result;
  }

  deleteRange(
    request: DeleteRangeRequest,
    done: (answer: DeleteResult) => void,
    response?: ResponseOptions,
  ): void {
    const writer = this.beginWrite();
    const work = new DeleteWork(this.source, request, writer, response);
    this.write(work, writer, () => {
      const result = work.result();
      if (result.rest === undefined) done(result);
      else this.deliverWithRest(result, writer, done);
    });
  }

  /** Deletes the keys attached to a lease, in key order. */
  deleteKeys(lease: LeaseId, done: (answer: DeleteResult) => void): void {
    const writer = this.beginWrite();
    const work = new DeleteKeysWork(this.source.index, this.leased.keys(lease), writer);
    this.write(work, writer, () => done(work.result()));
  }

  txn(
    request: TxnRequest,
    options: Pick<TxnView, 'skipRanges' | 'response'>,
    done: (answer: TxnResult | EtcdError) => void,
  ): void {
    const writer = this.beginWrite();
    const view = {
      current: this.currentRevision,
      compacted: this.compactRevision,
      skipRanges: options.skipRanges,
      response: options.response,
    };
    const work = new TxnWork(this.source, this.options.leases, request, view, writer);
    this.write(work, writer, () => {
      countCalls(this.options.metrics, work.calls);
      if (work.hasRest) this.deliverWithRest(work.result(), writer, done);
      else done(work.refusal ?? work.result());
    });
  }

  /** `done` may apply later entries before it opens the tail, so the records are held meanwhile. */
  private deliverWithRest<Result extends DeleteResult | TxnResult>(
    result: Result,
    writer: Writer,
    done: (answer: Result) => void,
  ): void {
    const revision = writer.main - 1;
    const pin = this.pins.hold(revision);
    const use: Pending = { cancel: () => undefined };
    this.pending.add(use);
    done({ ...result, openTail: (parts, options) => this.openTail(parts, revision, options) });
    this.pending.delete(use);
    pin.release();
    this.endIfUnused();
  }

  private beginWrite(): Writer {
    assert(this.writer === undefined && !this.isClosed, 'writes come one after the other');
    const writer = new Writer(this.source, this.currentRevision, this.sizes, this.historyObserver);
    this.writer = writer;
    return writer;
  }

  /** Runs a write at once, or in slices with the backend's seal held. */
  private write(work: Work, writer: Writer, done: () => void): void {
    if (tryNow(work, this.writeAccount)) {
      this.endWrite(writer);
      done();
      return;
    }
    const { backend, jobs } = this.options;
    backend.hold();
    const finish = (): void => {
      this.pending.delete(job);
      this.endWrite(writer);
      done();
      backend.release();
    };
    const job = runAsJob(jobs, 'high', work, finish, this.writeAccount);
    this.pending.add(job);
  }

  private endWrite(writer: Writer): void {
    assert(this.writer === writer, 'only the write in progress can end');
    this.writer = undefined;
    countCalls(this.options.metrics, writer);
    if (writer.changes.length === 0) return;
    this.currentRevision = writer.main;
    this.options.published({ revision: writer.main, changes: writer.changes });
  }

  // ------------------------------------------------------------------------------------ compaction

  /**
   * Accepts a compaction: from now on nothing before `revision` can be read. `whenFinished` runs
   * when its passes are done and durable; also after the refusal `compacted`, when all that are
   * queued are. undefined: nobody wants to know.
   */
  compact(revision: Revision, whenFinished: (() => void) | undefined): EtcdError | undefined {
    assert(this.writer === undefined, 'writes come one after the other');
    if (revision <= this.compactRevision) {
      if (whenFinished !== undefined) this.compactions.barrier(whenFinished);
      return Errors.compacted;
    }
    if (revision > this.currentRevision) return Errors.futureRev;
    this.schedule(revision, whenFinished);
    return undefined;
  }

  private schedule(revision: Revision, whenFinished: (() => void) | undefined): void {
    const { backend } = this.options;
    const scheduled = compactionRevision(backend, 'scheduledCompactRev');
    const isPreviousFinished = scheduled === compactionRevision(backend, 'finishedCompactRev');
    const previous = this.compactRevision;
    this.compactRevision = revision;
    // failpoint: compactBeforeCommitScheduledCompact
    backend.put('meta', 'scheduledCompactRev', encodeRevision(revision));
    backend.commit(() => {
      // failpoint: compactAfterCommitScheduledCompact
    });
    this.compactions.add({ revision, previous, isPreviousFinished }, whenFinished);
    for (const tail of this.tails) tail.hurryIfUrgent();
  }

  /**
   * Another store takes over, with the same history and more. Reads under way end here; `unused`
   * runs when the last one has: at once, if there is none.
   */
  retire(successor: Store, unused: () => void): void {
    assert(this.writer === undefined, 'what was handed to apply is applied');
    this.successor = successor;
    this.whenUnused = unused;
    this.source.values.close();
    this.compactions.moveTo(successor.compactions);
    for (const tail of this.tails) tail.hurryIfUrgent();
    this.endIfUnused();
  }

  private endIfUnused(): void {
    if (this.pending.size > 0 || this.tails.size > 0) return;
    const unused = this.whenUnused;
    this.whenUnused = undefined;
    unused?.();
  }

  private newest(): Store {
    let newest: Store = this;
    while (newest.successor !== undefined) newest = newest.successor;
    return newest;
  }

  /** Stops everything under way; no callback runs afterwards. */
  close(): void {
    this.isClosed = true;
    this.source.values.close();
    this.compactions.close();
    for (const pending of [...this.pending, ...this.tails]) pending.cancel();
  }
}

function refuse(done: (error: EtcdError) => void, error: EtcdError): undefined {
  done(error);
  return undefined;
}
