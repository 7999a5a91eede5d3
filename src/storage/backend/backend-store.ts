// The backend at work: open batch, seals, commits one after the other, and who waits for what.
//
//   put/delete ─→ open batch ─ seal ─→ built (pages in memory) ─ commit ─→ durable
//
// A seal is due after a time (`startTimer`), at 10,000 changes or 8 MiB, or when asked for. It
// happens at the end of a turn, never inside a write, and waits for the commit in flight and for
// holds. While a commit is in flight the open batch grows; over 64 MiB `isOverfull` asks apply to
// pause. A failure is reported once and ends everything: no later call reaches the disk.

import { assert } from '../../base/assert.js';
import { fromLatin1, readU64BigEndian, u64BigEndian } from '../../base/bytes.js';
import {
  BATCH_BYTES_MAX,
  BATCH_INTERVAL_MS,
  BATCH_OPS_MAX,
  BUCKET_KEY_BYTES_MAX,
  OPEN_BATCH_BYTES_MAX,
  PAGE_CACHE_BYTES,
  RECORD_COST_BYTES,
} from '../../base/limits.js';
import { DiskError, type DiskFile, type TimerHandle } from '../../host/host.js';
import {
  type Backend,
  type BackendHost,
  type BackendOptions,
  BUCKETS,
  type BucketName,
  type CommitTimings,
  type DefragmentationPlace,
  type ElementVisitor,
  type MetaStamper,
  type RootCheck,
  type PrefetchOptions,
  type RootPin,
} from './backend.js';
import { KeyedBatch, RevisionBatch } from './backend-batch.js';
import { type RevisionPoint, scanRevisionsByText } from './backend-reads.js';
import type { SortedBatch } from '../bolt/batch.js';
import type { Database } from '../bolt/database.js';
import { DamagedFile } from '../bolt/page.js';
import type { TreePlace } from '../bolt/tree.js';
import { Defragmentation } from './defragmentation.js';
import { isRevision, TOMBSTONE_BYTES } from '../revision-key.js';
import { AppliedHistory } from './applied-history.js';
import { BackendFiles } from './backend-files.js';
import { hasIntactMetas } from '../bolt/meta.js';
import type { History, Origin } from '../bolt/history-stamp.js';
import { logOwnerOf, loggedIndexOf } from '../bolt/page-checksums.js';
import { DataDamage } from '../data-damage.js';
import { openChecksumFile } from './checksum-file.js';
import { damageText } from './damage-text.js';

export interface StoreParts {
  readonly host: BackendHost;
  readonly options: BackendOptions;
  readonly file: DiskFile;
  readonly database: Database;
}

/** Names of the buckets as they stand in the top level. */
const BUCKET_BYTES: Readonly<Record<BucketName, Uint8Array>> = Object.freeze(
  Object.fromEntries(BUCKETS.map((name) => [name, fromLatin1(name)])) as Record<
    BucketName,
    Uint8Array
  >,
);
/** Below this, the fixed cost of a commit matters: its branch pages, its meta page and two syncs. */
const SMALL_BATCH_BYTES = 262_144;
const BATCH_AGE_MS_MAX = 1000;
const CONSISTENT_INDEX = 'consistent_index';
const TERM = 'term';

export class Store implements Backend {
  private readonly host: BackendHost;
  private options: BackendOptions;
  private readonly files: BackendFiles;
  private readonly opsMax: number;
  private readonly intervalMs: number;

  // The open batch.
  private readonly revisions = new RevisionBatch();
  private readonly keyed: Readonly<Record<BucketName, KeyedBatch>>;
  /** Buckets that the file lacks: the next seal creates them, empty ones too, as etcd does. */
  private readonly missingBuckets: Set<BucketName>;
  /** Changes and bytes of the open batch; overwritten ones count, too. */
  private ops = 0;
  private openBytes = 0;

  // Consistent index and term of the open batch; as keys of `meta` they are written only when
  // somebody looks or the batch is sealed, not with every entry.
  private index = 0;
  private term = 0;
  private isIndexOpen = false;
  private applied: AppliedHistory;
  /** The index that the commit in flight will make durable. */
  private inFlightIndex = 0;
  private durableIndex = 0;

  private stamper: MetaStamper | undefined;
  private barrier: (write: () => void) => void = (write) => write();
  private revisionsCost = 0;
  private memberId: bigint | undefined;
  /** The last index that came from this member's WAL; a received database may be ahead of that. */
  private indexFromLog = 0;

  private timer: TimerHandle | undefined;
  /** A look at the end of this turn is arranged. */
  private isTurnEndDue = false;
  /** A seal was due while a hold or a commit was in its way. */
  private isSealWanted = false;
  /** Writes under way over several turns: the batch is not sealed in the middle of one. */
  private holds = 0;
  private hasFailed = false;
  private isClosed = false;
  private defragmentation: Defragmentation | undefined;
  private mayDefragment = true;
  /** The file is about to be replaced by one that must hold all that was sealed. */
  private isResting = false;
  private whenAtRest: (() => void) | undefined;
  /** Who waits for the open batch, and for the one in flight. */
  private waiters: (() => void)[] = [];
  private inFlightWaiters: (() => void)[] = [];
  private roomWaiters: (() => void)[] = [];
  /** Who wants to see the state that the next root will have. */
  private readonly sealWaiters: (() => void)[] = [];
  private readonly durableListeners: ((consistentIndex: number) => void)[] = [];

  constructor(parts: StoreParts) {
    this.host = parts.host;
    this.options = parts.options;
    this.files = new BackendFiles(parts.file, parts.database, {
      timers: parts.host.timers,
      onError: (error, isConfirmed) => void this.failed(error, isConfirmed),
      onUnused: () => this.abandon(),
    });
    this.opsMax = parts.options.batchOpsMax ?? BATCH_OPS_MAX;
    this.intervalMs = parts.options.batchIntervalMs ?? 0;
    this.keyed = Object.fromEntries(BUCKETS.map((name) => [name, new KeyedBatch()])) as Record<
      BucketName,
      KeyedBatch
    >;
    const found = new Set(parts.database.bucketsAtOpen);
    this.missingBuckets = new Set(BUCKETS.filter((name) => !found.has(name)));
    this.index = this.storedNumber(CONSISTENT_INDEX);
    this.term = this.storedNumber(TERM);
    this.durableIndex = this.index;
    this.applied = new AppliedHistory(parts.database.history, this.term);
  }

  private storedNumber(key: string): number {
    const value = this.get('meta', key);
    return value === undefined || value.length !== 8 ? 0 : readU64BigEndian(value, 0);
  }

  // -------------------------------------------------------------------------------------- reading

  get(bucket: BucketName, key: string): Uint8Array | undefined {
    if (bucket === 'key') return this.getByRevisionKey(key);
    this.writeIndex(bucket);
    const change = this.keyed[bucket].get(key);
    if (change !== undefined) return change === 'deleted' ? undefined : change;
    return this.reading(() => this.files.reads.find(this.place(bucket), key));
  }

  /** Bucket `key` by text: for tools and tests; mvcc counts with numbers. */
  private getByRevisionKey(key: string): Uint8Array | undefined {
    const bytes = fromLatin1(key);
    if (!isRevision(bytes, 0, bytes.length)) {
      return this.reading(() => this.files.reads.find(this.place('key'), key));
    }
    const isTombstone = bytes.length === TOMBSTONE_BYTES;
    return this.getRevision(readU64BigEndian(bytes, 0), readU64BigEndian(bytes, 9), isTombstone);
  }

  getRevision(
    main: number,
    sub: number,
    tombstone = false,
    isOnePass = false,
  ): Uint8Array | undefined {
    const { puts, deletions } = this.revisions;
    const mark = tombstone ? 1 : 0;
    const put = puts.find(main, sub, mark);
    if (put >= 0) return puts.values.at(put);
    if (deletions.find(main, sub, mark) >= 0) return undefined;
    try {
      return this.files.reads.findRevision(this.place('key'), main, sub, tombstone, isOnePass);
    } catch (error) {
      throw this.failed(error);
    }
  }

  keepPage(buffer: ArrayBufferLike, isKept: boolean): void {
    this.files.database.cache.keepPage(buffer, isKept);
  }

  isInOverflowPage(value: Uint8Array): boolean {
    return this.files.database.cache.isInOverflowPage(value);
  }

  scan(
    bucket: BucketName,
    from: string,
    end: string | undefined,
    visit: (key: string, value: Uint8Array) => boolean,
  ): void {
    this.writeIndex(bucket);
    if (bucket === 'key') {
      scanRevisionsByText(this, { from, end }, visit);
      return;
    }
    this.reading(() =>
      this.files.reads.scan(this.place(bucket), this.keyed[bucket], { from, end }, visit),
    );
  }

  scanRevisions(
    from: RevisionPoint,
    end: RevisionPoint | undefined,
    visit: (main: number, sub: number, tombstone: boolean, value: Uint8Array) => boolean,
    isOnePass = false,
  ): void {
    this.reading(() =>
      this.files.reads.scanRevisions(
        this.place('key'),
        this.revisions,
        { from, end },
        visit,
        isOnePass,
      ),
    );
  }

  private place(bucket: BucketName): TreePlace | undefined {
    return this.files.database.place(bucket);
  }

  /** A failed read is fatal as a failed write is: what it would have shown is not known. */
  private reading<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      throw this.failed(error);
    }
  }

  // -------------------------------------------------------------------------------------- writing

  put(bucket: BucketName, key: string, value: Uint8Array): void {
    assert(
      key.length > 0 && key.length <= BUCKET_KEY_BYTES_MAX,
      'a key of a bucket has 1 to 32768 bytes',
    );
    if (bucket === 'key') {
      const bytes = fromLatin1(key);
      assert(isRevision(bytes, 0, bytes.length), 'bucket key holds revisions');
      const isTombstone = bytes.length === TOMBSTONE_BYTES;
      const main = readU64BigEndian(bytes, 0);
      this.putRevision(main, readU64BigEndian(bytes, 9), isTombstone, value);
      return;
    }
    this.keyed[bucket].put(key, value);
    this.changed(key.length + value.length);
  }

  delete(bucket: BucketName, key: string): void {
    if (bucket === 'key') {
      const bytes = fromLatin1(key);
      assert(isRevision(bytes, 0, bytes.length), 'bucket key holds revisions');
      const isTombstone = bytes.length === TOMBSTONE_BYTES;
      this.deleteRevision(readU64BigEndian(bytes, 0), readU64BigEndian(bytes, 9), isTombstone);
      return;
    }
    this.keyed[bucket].delete(key);
    this.changed(key.length);
  }

  putRevision(main: number, sub: number, tombstone: boolean, value: Uint8Array): void {
    this.revisions.put(main, sub, tombstone, value);
    this.revisionsCost += value.length + RECORD_COST_BYTES;
    this.changed(value.length + TOMBSTONE_BYTES);
  }

  deleteRevision(main: number, sub: number, tombstone: boolean): void {
    this.revisions.delete(main, sub, tombstone);
    this.changed(TOMBSTONE_BYTES);
  }

  private changed(sizeBytes: number): void {
    assert(!this.isClosed, 'a closed backend takes no writes');
    this.ops++;
    this.openBytes += sizeBytes;
    if (this.ops === 1) this.startTimer();
    if (this.ops === this.opsMax || this.openBytes >= BATCH_BYTES_MAX) this.commitSoon();
  }

  /**
   * Runs from the first change, not from the last commit: a lone write waits no longer. Without a
   * configured interval, a small batch stays open while entries keep arriving, for up to a second.
   */
  private startTimer(waitedMs = 0): void {
    // The first change may come before or after its entry's index.
    const knownIndex =
      waitedMs === 0 ? Math.max(this.inFlightIndex, this.durableIndex) + 1 : this.index;
    this.timer?.cancel();
    this.timer = this.host.timers.after(this.intervalMs || BATCH_INTERVAL_MS, () => {
      const ageMs = waitedMs + BATCH_INTERVAL_MS;
      const isSteady = this.index > knownIndex && this.openBytes < SMALL_BATCH_BYTES;
      // A new member has no record of its history until its first commit.
      const mayWait = this.intervalMs === 0 && this.durableIndex > 0;
      if (mayWait && isSteady && ageMs < BATCH_AGE_MS_MAX) this.startTimer(ageMs);
      else this.commitSoon();
    });
  }

  // ----------------------------------------------------------------------------- consistent index

  /** HOT: once per entry, so only the first one of a batch counts as a change. */
  setConsistentIndex(index: number, term: number, data?: Uint8Array): void {
    assert(index > this.index, 'the consistent index only grows');
    this.applied.add(index, term, data);
    this.index = index;
    this.indexFromLog = index;
    this.term = term;
    if (this.isIndexOpen) return;
    this.isIndexOpen = true;
    this.changed(16);
  }

  history(): History {
    return this.applied.value();
  }

  beginHistory(origin: Origin | undefined, known: History = { terms: [] }): void {
    this.applied = new AppliedHistory({ ...known, origin }, this.term);
  }

  consistentIndex(): number {
    return this.index;
  }

  consistentTerm(): number {
    return this.term;
  }

  durableConsistentIndex(): number {
    return this.durableIndex;
  }

  onDurable(listener: (consistentIndex: number) => void): void {
    this.durableListeners.push(listener);
  }

  /** Before a read or seal of bucket `meta`: the pending numbers become its keys. */
  private writeIndex(bucket: BucketName): void {
    if (bucket !== 'meta' || !this.isIndexOpen) return;
    this.isIndexOpen = false;
    this.keyed.meta.put(CONSISTENT_INDEX, u64BigEndian(this.index));
    if (this.term > 0) this.keyed.meta.put(TERM, u64BigEndian(this.term));
  }

  // ---------------------------------------------------------------------------- seals and commits

  hold(): void {
    this.holds++;
  }

  release(): void {
    assert(this.holds > 0, 'a release follows a hold');
    this.holds--;
    if (this.holds === 0 && this.isSealWanted) this.commitSoon();
  }

  commitSoon(): void {
    if (this.isTurnEndDue) return;
    this.isTurnEndDue = true;
    this.host.timers.endOfTurn(() => {
      this.isTurnEndDue = false;
      this.sealIfPossible();
    });
  }

  commit(durable: () => void): void {
    if (this.ops === 0 && this.missingBuckets.size === 0) {
      // Nothing is open: what was asked for is in flight, or durable.
      if (this.files.database.isCommitting()) this.inFlightWaiters.push(durable);
      else this.host.timers.endOfTurn(durable);
      return;
    }
    this.waiters.push(durable);
    this.sealIfPossible();
  }

  commitAfter(barrier: (write: () => void) => void): void {
    this.barrier = barrier;
  }

  private sealIfPossible(): void {
    if (this.hasFailed || (this.ops === 0 && this.waiters.length === 0)) return;
    if (this.holds > 0 || this.isResting || this.files.database.isCommitting()) {
      this.isSealWanted = true;
      return;
    }
    this.seal();
  }

  private seal(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.isSealWanted = false;
    for (const sealed of this.sealWaiters.splice(0)) sealed();
    // failpoint: commitBeforePreCommitHook
    const batches = this.sealedBatches();
    this.ops = 0;
    this.openBytes = 0;
    this.inFlightIndex = this.index;
    this.files.database.history = this.history();
    this.inFlightWaiters = this.waiters;
    this.waiters = [];
    if (this.memberId !== undefined && this.options.unsafeNoSync !== true) {
      const logOwner = logOwnerOf(this.memberId);
      this.files.database.witness = { loggedIndex: this.indexFromLog, logOwner };
    }
    try {
      const placed = this.files.database.commit(
        batches,
        (error, timings) => this.committed(error, timings),
        this.stamper,
        this.barrier,
      );
      const { checksumFile, database } = this.files;
      const { witness } = database;
      this.barrier(() => checksumFile?.onCommit(placed, witness));
    } catch (error) {
      // Reading an old page failed: reported, as above. Anything else is our own mistake.
      const failure = this.failed(error);
      if (!this.hasFailed) throw failure;
    }
  }

  /** What is open, bucket by bucket; missing buckets are created by it. */
  private sealedBatches(): SortedBatch[] {
    this.writeIndex('meta');
    const batches: SortedBatch[] = [];
    for (const name of BUCKETS) {
      const bytes = BUCKET_BYTES[name];
      const batch = name === 'key' ? this.revisions.seal(bytes) : this.keyed[name].seal(bytes);
      if (batch.count > 0 || this.missingBuckets.has(name)) batches.push(batch);
    }
    this.missingBuckets.clear();
    return batches;
  }

  private committed(error: DiskError | undefined, timings: CommitTimings | undefined): void {
    if (this.hasFailed) return;
    if (error !== undefined) {
      this.failed(error);
      return;
    }
    // failpoint: afterCommit
    this.durableIndex = this.inFlightIndex;
    // Taken before the next seal, which puts its own waiters there.
    const waiters = this.inFlightWaiters;
    this.inFlightWaiters = [];
    if (this.isSealWanted) this.sealIfPossible();
    const atRest = this.whenAtRest;
    this.whenAtRest = undefined;
    atRest?.();
    if (timings !== undefined) this.options.onCommit?.(timings);
    for (const listener of this.durableListeners) listener(this.durableIndex);
    // failpoint: afterStartDBTxn
    for (const waiter of waiters) waiter();
    this.offerRoom();
  }

  openBatchBytes(): number {
    return this.openBytes;
  }

  isCommitting(): boolean {
    return this.files.database.isCommitting();
  }

  isOverfull(): boolean {
    if (this.openBytes <= (this.options.openBytesMax ?? OPEN_BATCH_BYTES_MAX)) return false;
    return this.isResting || this.files.database.isCommitting();
  }

  onRoom(run: () => void): void {
    this.roomWaiters.push(run);
    if (!this.isOverfull()) this.host.timers.endOfTurn(() => this.offerRoom());
  }

  /** Whoever waits looks again itself: there may be room for some only. */
  private offerRoom(): void {
    if (this.isOverfull() || this.hasFailed) return;
    const waiters = this.roomWaiters;
    this.roomWaiters = [];
    for (const waiter of waiters) waiter();
  }

  /** Reports a failure of the world once; returns what was thrown. */
  private failed(error: unknown, isConfirmed = false): unknown {
    if (!(error instanceof DiskError) && !(error instanceof DamagedFile)) return error;
    if (!this.hasFailed && !this.isClosed) {
      this.hasFailed = true;
      this.timer?.cancel();
      const { path, onFatal } = this.options;
      const options = { cause: error, isConfirmed };
      // The next start must read every page, to confirm or refute it.
      if (error instanceof DamagedFile || error.call === 'read') this.stamper?.discard();
      if (error instanceof DamagedFile)
        onFatal(new DataDamage('database', damageText(path, this.files.file, error), options));
      else if (isConfirmed && error.code === 'EIO')
        onFatal(new DataDamage('database', error.message, options));
      else onFatal(error);
    }
    return error;
  }

  // ------------------------------------------------------------------------------ prefetch and
  // pins

  pageMisses(): number {
    return this.files.pageMisses();
  }

  isFileCached(): boolean | undefined {
    return this.files.file.isCached?.();
  }

  isResident(main: number, sub: number): boolean {
    if (this.revisions.puts.find(main, sub, 0) >= 0) return true;
    const one = { mains: [main], subs: [sub], count: 1 };
    return this.reading(() => this.files.leaves.missing(this.place('key'), one)).length === 0;
  }

  prefetchRevisions(
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    count: number,
    done: () => void,
    options?: PrefetchOptions,
  ): void {
    const missing = (): number[] =>
      this.files.leaves.missing(this.place('key'), { mains, subs, count });
    this.files.fetch(this.isFileCached() ? [] : this.reading(missing), done, options);
  }

  pinRoot(done: (pin: RootPin) => void, sealed?: () => void): void {
    if (sealed !== undefined && this.ops === 0) sealed();
    else if (sealed !== undefined) this.sealWaiters.push(sealed);
    this.commit(() => done(this.files.pin()));
  }

  stampWith(stamper: MetaStamper | undefined): void {
    this.stamper?.close();
    this.stamper = stamper;
  }

  commitStamp(durable: () => void): void {
    if (this.isClosed) return;
    this.isIndexOpen = true;
    this.changed(16);
    this.commit(durable);
  }

  revisionsCostBytes(): number {
    return this.revisionsCost;
  }

  checkRoot(visitor: ElementVisitor): RootCheck {
    return this.files.pin().check(visitor);
  }

  belongTo(memberId: bigint, path: string): void {
    // A received database was opened under another name.
    this.options = { ...this.options, path };
    const { checksums } = this.files.database;
    const { logger, writtenChecksums } = this.options;
    this.memberId = memberId;
    this.indexFromLog = this.loggedIndex(memberId);
    this.saveChecksums();
    if (checksums === undefined || checksums.isSaved || this.index === 0) return;
    if (writtenChecksums !== undefined) return;
    if (checksums.stamp === undefined) this.changed(0);
    const reason = checksums.stamp
      ? 'the checksum file is missing or out of date; the database matches its own checksum'
      : 'another program or release wrote the database last, so its pages could not be verified';
    logger.info('rebuilt the page checksums', { path, reason });
  }

  private saveChecksums(): void {
    if (this.memberId === undefined) return;
    this.files.checksumFile?.close();
    this.files.checksumFile = openChecksumFile(this.host.disk, this.options, this.files.database);
  }

  loggedIndex(memberId: bigint): number {
    return loggedIndexOf(this.files.database.checksums?.stamp, memberId);
  }

  scrub(target: Uint8Array, positionBytes: number, done: (bytes: Uint8Array) => void): void {
    const { file, database } = this.files;
    const hasMetas = (): boolean => hasIntactMetas(file, database.durableMeta());
    // A busy member rewrites both meta pages all the time.
    if (positionBytes === 0 && !database.isCommitting() && !this.reading(hasMetas)) {
      this.options.logger.warn('rewriting a damaged meta page', { path: this.options.path });
      this.commitStamp(() => this.commitStamp(() => undefined));
    }
    const pin = this.files.pin();
    const finish = (bytes: Uint8Array): void => {
      pin.release();
      done(bytes);
    };
    pin.read(target, positionBytes, finish, true);
  }

  reportDamage(message: string): never {
    throw this.failed(new DamagedFile(message));
  }

  // ----------------------------------------------------------------------------- defragmentation

  defragment(place: DefragmentationPlace, done: (complaint: string | undefined) => void): void {
    assert(this.defragmentation === undefined, 'one defragmentation at a time');
    const { host, options } = this;
    if (!this.mayDefragment) {
      host.timers.endOfTurn(() => done('the database is being closed or replaced'));
      return;
    }
    this.defragmentation = new Defragmentation({
      host,
      place,
      present: this.files.database,
      cacheBytes: options.cacheBytes ?? PAGE_CACHE_BYTES,
      unsafeNoSync: options.unsafeNoSync === true,
      pin: (pinned) => this.commit(() => pinned(this.files.pin())),
      rest: (pinned) => this.rest(() => pinned(this.files.pin())),
      replace: (file, next) => {
        this.files.replace(file, next);
        this.saveChecksums();
      },
      onFatal: (error) => void this.failed(error),
      done: (complaint) => {
        this.defragmentation = undefined;
        this.isResting = false;
        // The key index is the same in the new file, which only lacks a stamp.
        if (complaint === undefined && (this.stamper ?? this.memberId) !== undefined)
          this.commitStamp(() => undefined);
        this.sealIfPossible();
        this.offerRoom();
        done(complaint);
      },
    });
    this.defragmentation.start();
  }

  keepPlace(done: () => void): void {
    this.mayDefragment = false;
    if (this.defragmentation === undefined) this.host.timers.endOfTurn(done);
    else this.defragmentation.giveUp(done);
  }

  /** No commit begins any more; `then` when what was sealed is durable. */
  private rest(then: () => void): void {
    this.isResting = true;
    if (this.files.database.isCommitting()) this.whenAtRest = then;
    else this.host.timers.endOfTurn(then);
  }

  // ------------------------------------------------------------------------------------------ rest

  sizeBytes(): number {
    return this.files.database.sizeBytes();
  }

  sizeInUseBytes(): number {
    return this.files.database.sizeInUseBytes();
  }

  pinCount(): number {
    return this.files.pinCount();
  }

  pendingBytes(): number {
    return this.pendingPages() * this.files.database.pageSizeBytes;
  }

  pendingPages(): number {
    return this.files.database.freelist.pendingPages();
  }

  close(done: () => void): void {
    // Who has failed waits for nothing.
    if (this.defragmentation === undefined || this.hasFailed) this.closeNow(done);
    else this.keepPlace(() => this.closeNow(done));
  }

  private closeNow(done: () => void): void {
    const abandon = (): void => {
      this.abandon();
      done();
    };
    const { checksumFile } = this.files;
    const closed = (): void => (checksumFile ? checksumFile.flush(abandon) : abandon());
    if (this.hasFailed) this.host.timers.endOfTurn(closed);
    else if (this.holds === 0) this.commit(closed);
    // Half a write is not kept: the log has it whole, and what else is open.
    else if (this.files.database.isCommitting()) this.inFlightWaiters.push(closed);
    else this.host.timers.endOfTurn(closed);
  }

  abandon(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.hasFailed = true;
    this.timer?.cancel();
    this.stamper?.close();
    this.files.close();
  }

  retire(): void {
    // Who has asked for a pin before gets it before.
    this.commit(() => this.files.retire());
  }
}
