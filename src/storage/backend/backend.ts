// The backend: etcd's ten buckets in one bbolt file, as the rooms above see it.
//
// Two layers answer a read: the open batch (this program's changes since the last seal, deletions
// included) over the built root (the tree in memory and file). A seal turns the open batch into
// pages in one go and moves the built root in the same turn; the commit then runs asynchronously,
// one at a time, and the durable root follows. Nothing a client is promised depends on a commit:
// the WAL is what acknowledges (etcd: server/storage/backend).
//
// What always holds
// - A seal never happens inside a call but `commit`; so what one turn (or one hold) writes lies in
//   one transaction of the file, with the consistent index that names it.
// - A view that a read returns is valid for this turn only: copy what lives longer.
// - A failed read, write or sync reaches `onFatal` once; after it the backend does nothing more.

import type { Logger } from '../../base/log.js';
import type { Clock, Disk, DiskError, DiskFile, Jobs, Timers } from '../../host/host.js';
import type { CommitTimings, KnownPages, MetaStamper } from '../bolt/database.js';
import type { DamagedFile } from '../bolt/page.js';
import type { BucketObserver, ElementVisitor } from '../bolt/walk.js';
import type { History, Origin } from '../bolt/history-stamp.js';

export type { BucketObserver, CommitTimings, ElementVisitor, KnownPages, MetaStamper };

/** etcd's buckets, in the order of the file. All exist once a backend is open. */
export const BUCKETS = [
  'alarm',
  'auth',
  'authRoles',
  'authUsers',
  'cluster',
  'key',
  'lease',
  'members',
  'members_removed',
  'meta',
] as const;

export type BucketName = (typeof BUCKETS)[number];

/** Which buckets' elements the boot pass shows, in key order, bucket by bucket. */
export type BootVisitors = Partial<Record<BucketName, ElementVisitor>>;

/** The parts of a Host that the backend uses. */
export interface BackendHost {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly jobs: Jobs;
  readonly disk: Disk;
}

export interface BackendOptions {
  /** The db file (`member/snap/db`); its directory exists. Made if missing. */
  readonly path: string;
  readonly logger: Logger;
  /** Stops the member: a failed read, write or sync of the file, or damage found while reading. */
  readonly onFatal: (error: DiskError | DamagedFile) => void;
  /** Longest time a change waits for its seal (`--backend-batch-interval`). 0: 100 ms to 1 s. */
  readonly batchIntervalMs?: number;
  /** Changes after which the batch is sealed (`--backend-batch-limit`); 10,000. */
  readonly batchOpsMax?: number;
  /** Memory of the page cache; 64 MiB. */
  readonly cacheBytes?: number;
  /** The size of the open batch at which writers wait for the commit before it. */
  readonly openBytesMax?: number;
  /** No sync at all (`--unsafe-no-fsync`). */
  readonly unsafeNoSync?: boolean;
  /** Go on where this machine cannot lock files (`--unsafe-no-lock`). */
  readonly unsafeNoLock?: boolean;
  /** How long another process may hold the lock; for ever if not given, as with etcd. */
  readonly lockWaitMs?: number | undefined;
  /** An opened and locked file at `path`, durable as it is (a snapshot that was received). */
  readonly file?: DiskFile;
  /** Reads that file for the opening pass. It may omit bytes that no visitor looks at. */
  readonly source?: Pick<DiskFile, 'readAt'>;
  /** Told after each durable commit, for the metrics. */
  readonly onCommit?: (timings: CommitTimings) => void;
  readonly resumption?: Resumption | undefined;
  /** 'rebuild' accepts the pages as they are. The default is 'verify'. */
  readonly checksums?: 'verify' | 'rebuild' | 'off';
  /** Read at the opening, and written after `belongTo`. */
  readonly checksumsPath?: string;
  /** The page checksums of `file`, taken while this process wrote it. */
  readonly writtenChecksums?: Uint32Array | undefined;
}

/** Loads a checkpoint once the database is locked, before the pass over it. */
export interface Resumption {
  /** 'again': past the budget. undefined: there is no usable checkpoint. */
  load(database: DiskFile, pastBudget: () => boolean): KnownPages | 'again' | undefined;
}

/** A root that stays readable, page by page, whatever is committed meanwhile. */
export interface RootPin {
  /** Transaction of the pinned root; durable. */
  readonly txid: number;
  readonly pageSizeBytes: number;
  /** Bytes of the whole image: high-water mark times page size. */
  readonly sizeBytes: number;
  /**
   * Bytes [positionBytes, positionBytes + target.length) of the image: two metas of this root, then
   * the raw pages. `bytes` is `target`, cut at the end of the image. One read at a time.
   */
  read(target: Uint8Array, positionBytes: number, done: (bytes: Uint8Array) => void): void;
  /** Shows all of its content, in steps. */
  walk(observer: BucketObserver): RootWalk;
  release(): void;
}

/** A pass over a pinned root; `advance` works until `pastBudget`, and says true at the end. */
export interface RootWalk {
  advance(pastBudget: () => boolean): boolean;
}

/** A walk with all checks of a boot. Damage is reported as fatal, and then thrown. */
export interface RootCheck extends RootWalk {
  release(): void;
}

/** Names of the database and of the file that is to take its place. */
export interface DefragmentationPlace {
  readonly path: string;
  readonly temporaryPath: string;
}

export interface Backend {
  /** Newest value; the view is valid this turn only. Keys are latin1 strings. */
  get(bucket: BucketName, key: string): Uint8Array | undefined;
  /** Ascending over [from, end), to the last key if `end` is undefined; false from visit stops. */
  scan(
    bucket: BucketName,
    from: string,
    end: string | undefined,
    visit: (key: string, value: Uint8Array) => boolean,
  ): void;
  /** The value is kept by reference until the seal: it must not change. */
  put(bucket: BucketName, key: string, value: Uint8Array): void;
  /** A missing key is fine. */
  delete(bucket: BucketName, key: string): void;

  // HOT: the same for bucket `key`, without strings. A revision is main, sub and the tombstone
  // mark.
  getRevision(
    main: number,
    sub: number,
    tombstone?: boolean,
    /** Bypasses the page cache. The value is then valid only until the next read. */
    isOnePass?: boolean,
  ): Uint8Array | undefined;
  /**
   * Whether the view that `getRevision` has just returned is in a page with overflow. Few such pages are
   * cached. Each has a buffer of its own, which never changes, so the caller may keep the view.
   */
  isInOverflowPage(value: Uint8Array): boolean;
  /** Whether the caller keeps the buffer of such a view. Meanwhile, its page is not read again. */
  keepPage(buffer: ArrayBufferLike, isKept: boolean): void;
  /** Ascending over revisions [from, end), both as (main, sub); false from visit stops. */
  scanRevisions(
    from: { readonly main: number; readonly sub: number },
    end: { readonly main: number; readonly sub: number } | undefined,
    visit: (main: number, sub: number, tombstone: boolean, value: Uint8Array) => boolean,
    /** Bypasses the page cache. A value is then valid only during its `visit`. */
    isOnePass?: boolean,
  ): void;
  putRevision(main: number, sub: number, tombstone: boolean, value: Uint8Array): void;
  deleteRevision(main: number, sub: number, tombstone: boolean): void;

  /**
   * Entry `index` of `term` is applied: goes into bucket `meta` in the transaction of everything
   * written since. Counts as a change even alone (rejected entries move it too).
   */
  setConsistentIndex(index: number, term: number, data?: Uint8Array): void;
  /** Up to the consistent index. It includes each entry whose `data` was passed along. */
  history(): History;
  /** Forgets the history except for the entries of `known`, from the next commit on. */
  beginHistory(origin: Origin | undefined, known?: History): void;
  /** The newest, as set or as found in the file; 0 if never set. */
  consistentIndex(): number;
  consistentTerm(): number;
  /** The one that a crash now would leave behind. */
  durableConsistentIndex(): number;
  /** Called after each durable commit. Listeners stay until close. */
  onDurable(listener: (consistentIndex: number) => void): void;

  /** No seal until the matching `release`: a transaction that is applied over several turns. */
  hold(): void;
  release(): void;
  /** Seal at the end of this turn. */
  commitSoon(): void;
  /** Seal now, or as soon as the commit in flight and holds allow; `durable` when that batch is. */
  commit(durable: () => void): void;
  /** From now on, a sealed batch is written only when `barrier` calls back. */
  commitAfter(barrier: (write: () => void) => void): void;
  /** Keys and values of the open batch. */
  openBatchBytes(): number;
  /** Open batch over 64 MiB while a commit is in flight: apply pauses. */
  isOverfull(): boolean;
  /** A sealed batch is not durable yet. */
  isCommitting(): boolean;
  /** Runs once when not overfull (at the end of this turn if it is not now). */
  onRoom(run: () => void): void;

  /** Pages that reads have fetched from the file at once so far: what a prefetch is to save. */
  pageMisses(): number;
  /**
   * True while a miss costs less than a prefetch, because the kernel has the file in its cache. False
   * after slow reads, and undefined if the host does not measure them.
   */
  isFileCached(): boolean | undefined;
  /** Whether `getRevision` would need no read of a leaf from the file. */
  isResident(main: number, sub: number): boolean;
  /**
   * Brings the leaf pages of revisions into the cache: the first `count` pairs (mains[i], subs[i]),
   * in any order, unless `isFileCached`. `done` in a later event.
   */
  prefetchRevisions(
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    count: number,
    done: () => void,
    options?: PrefetchOptions,
  ): void;

  /**
   * Seals, waits until durable, and pins that root. `sealed` runs in the moment whose content it
   * has: in this call, if nothing is open.
   */
  pinRoot(done: (pin: RootPin) => void, sealed?: () => void): void;

  /**
   * Puts a file without free pages in the place of this one, while reads and writes go on. `done`
   * with the reason if it did not come to that: then all is as before. One at a time.
   */
  defragment(place: DefragmentationPlace, done: (complaint: string | undefined) => void): void;
  /** `done` when no defragmentation takes this file's place any more; none begins from now on. */
  keepPlace(done: () => void): void;

  /** Commits from now on carry this stamp, or none. The backend closes the stamper. */
  stampWith(stamper: MetaStamper | undefined): void;
  /** Like `commit`, but writes a meta page even if nothing has changed. */
  commitStamp(durable: () => void): void;
  /** The restore cost of all revisions put since the file was opened. */
  revisionsCostBytes(): number;
  /** Pins the root, which must be durable, to check its pages and show bucket `key` to `visitor`. */
  checkRoot(visitor: ElementVisitor): RootCheck;
  /** This is the database of a running member: keeps its checksum file, and vouches for its WAL. */
  belongTo(memberId: bigint, path: string): void;
  /** The index that this member's WAL had reached when the database was last committed, or 0. */
  loggedIndex(memberId: bigint): number;
  /** Like `RootPin.read` at the durable root, but from the device. Damage is reported as fatal. */
  scrub(target: Uint8Array, positionBytes: number, done: (bytes: Uint8Array) => void): void;
  /** Fails the backend for damage that a caller found in its records, and throws DamagedFile. */
  reportDamage(message: string): never;

  /** High-water mark times page size (etcd: dbSize), of the built root. */
  sizeBytes(): number;
  /** The same without the free pages; pages that wait for a commit or a pin count as used. */
  sizeInUseBytes(): number;
  /** Pins open now (etcd: open read transactions), and pages that wait for them or for a commit. */
  pinCount(): number;
  pendingPages(): number;
  pendingBytes(): number;

  /**
   * Seals, waits until all is durable, releases the lock. No other call after it. While something
   * is held the open batch is dropped instead: it holds half a write.
   */
  close(done: () => void): void;
  /** Drops the file at once, without a commit (the WAL has it all). */
  abandon(): void;
  /**
   * Another file has taken its place. Nothing is written any more; who has a pin, or has asked for
   * one, may read on, and the last one closes it.
   */
  retire(): void;
}

/** Why a backend does not open, as one line for the log; the file was not changed. */
export interface BackendRefusal {
  readonly kind: 'locked-out' | 'unlockable' | 'damaged' | 'disk' | 'canceled';
  readonly message: string;
  readonly cause?: Error | undefined;
}

export type OpenDone = (refusal: BackendRefusal | undefined, backend: Backend | undefined) => void;

export interface PrefetchOptions {
  /** Its reads go before those of other prefetches. */
  readonly isUrgent: boolean;
  /** Its request has already waited for an earlier prefetch. */
  readonly isContinued?: boolean;
  /** Once this is true, no further read starts. */
  isCanceled?(): boolean;
}
