// A bbolt file opened for writing: the built root, the durable root, and the way between.
//
//   Opening  = readMeta → Walk (in steps) → free set → Database
//   build()  : sealed batches → page images, and the built root moves, in one turn
//   commit() : the images go to disk; the durable root moves; then the next build may begin
//
// Only one commit is between built and durable. The free set follows from the walk: what the root
// does not reach is free, whatever a stored freelist says; that list's own pages stay until the
// first commit, which stores none (etcd: NoFreelistSync).

import { fromLatin1 } from '../../base/bytes.js';
import { assert } from '../../base/assert.js';
import type { Clock, DiskError, DiskFile, Timers } from '../../host/host.js';
import { startDiskTime } from '../disk-time.js';
import type { SortedBatch } from './batch.js';
import { Builder, type Built, type Root } from './build.js';
import { ChecksumPass, type ChecksumSources, type OpenedChecksums } from './checksum-pass.js';
import { Commit, joinRuns } from './commit.js';
import { Freelist } from './freelist.js';
import { freelistExtent, readMeta } from './meta.js';
import { DamagedFile, encodeMetaPage, type Meta, viewOf } from './page.js';
import { PageCache } from './page-cache.js';
import { type History, readHistoryStamp, writeHistoryStamp } from './history-stamp.js';
import { type LogWitness, NO_WITNESS, writeChecksumStamp } from './page-checksums.js';
import { firstPageMissing, ReachedPages } from './reached-pages.js';
import { Cursor, type TreePlace } from './tree.js';
import { type ElementVisitor, Walk } from './walk.js';

export interface DatabaseOptions {
  /** Opened read-write and locked. */
  readonly file: DiskFile;
  readonly timers: Pick<Timers, 'endOfTurn'>;
  readonly clock: Pick<Clock, 'monotonicUs'>;
  readonly cacheBytes: number;
  readonly unsafeNoSync: boolean;
  /** Buckets that must not hold buckets: a file in which they do is refused. */
  readonly flatBuckets?: ReadonlySet<string>;
  /** What the walk reads instead of `file`. */
  readonly source?: Pick<DiskFile, 'readAt'> | undefined;
  readonly known?: KnownPages | undefined;
  /** Without it, pages have no checksums. */
  readonly checksums?: ChecksumSources | undefined;
}

/** What a checkpoint says about the newest root, so that most of one bucket need not be walked. */
export interface KnownPages {
  readonly reached: Uint32Array;
  readonly from: { readonly bucket: string; readonly key: Uint8Array };
}

/** Adds to the meta page of each commit, before any page of that commit is written. */
export interface MetaStamper {
  stamp(metaPage: Uint8Array, txid: number, reached: Uint32Array): void;
  /** The database is damaged: the next boot must read all of it. */
  discard(): void;
  close(): void;
}

/** Durations of one commit, microseconds (etcd_disk_backend_*_duration_seconds). */
export interface CommitTimings {
  /** Merging, splitting and writing the page images in memory. */
  readonly buildUs: number;
  /** Growing, writing and syncing the data pages. */
  readonly writeUs: number;
  /** Writing and syncing the meta page. */
  readonly metaUs: number;
  /** Their sum, which omits the waits for the WAL and for the event loop. */
  readonly totalUs: number;
  readonly pages: number;
}

/** An opening in steps, so that a received file is read while raft goes on. */
export class Opening {
  private readonly options: DatabaseOptions;
  private readonly meta: Meta;
  private readonly walk: Walk;
  private readonly checksums: ChecksumPass | undefined;

  /** Throws DamagedFile, DiskError. */
  constructor(options: DatabaseOptions, visitors: ReadonlyMap<string, ElementVisitor>) {
    this.options = options;
    this.meta = readMeta(options.file, 4096);
    const { pageSizeBytes, rootPage, pagesEnd } = this.meta;
    const { file, flatBuckets, checksums, known } = options;
    this.checksums = checksums && new ChecksumPass(file, this.meta, checksums, known?.reached);
    this.walk = new Walk({
      checksums: this.checksums,
      file: options.source ?? file,
      pageSizeBytes,
      rootPage,
      pagesEnd,
      visitors,
      from: options.known?.from,
      ...(flatBuckets === undefined ? {} : { flatBuckets }),
    });
  }

  /** True when the file is read. Throws DamagedFile, DiskError; the file is not changed. */
  advance(pastBudget: () => boolean): boolean {
    return this.walk.advance(pastBudget) && this.checksums?.advance(pastBudget) !== false;
  }

  /** The open database, once `advance` has said true. Throws DamagedFile, DiskError. */
  finish(): Database {
    const { meta, walk } = this;
    const freelist = new Freelist(meta.txid, meta.pagesEnd);
    const words = this.options.known?.reached ?? walk.reached;
    const missing = firstPageMissing(walk.reached, words);
    if (missing !== undefined) throw new DamagedFile(`page ${missing}: missing from the page map`);
    const reached = new ReachedPages(words);
    // The pages of a stored freelist are reached by the meta, not by the tree.
    const stored = freelistExtent(this.options.file, meta) ?? { first: 0, count: 0 };
    const storedEnd = stored.first + stored.count;
    for (let page = stored.first; page < storedEnd; page++) {
      if (reached.has(page)) throw new DamagedFile(`page ${page}: multiple references`);
    }
    const checksums = this.checksums?.finish(reached);
    checksums?.pages.sums.fill(0, stored.first, storedEnd);
    reached.add(stored.first, stored.count);
    for (let page = reached.next(2, meta.pagesEnd, false); page < meta.pagesEnd; ) {
      const end = reached.next(page, meta.pagesEnd, true);
      freelist.addFree(page, end);
      page = reached.next(end, meta.pagesEnd, false);
    }
    // Free for good once our first commit, which stores no list, is durable.
    if (stored.count > 0) freelist.free(stored.first, stored.count);
    return new Database(this.options, meta, { freelist, reached, checksums }, walk.buckets);
  }
}

export class Database {
  readonly pageSizeBytes: number;
  readonly cache: PageCache;
  readonly freelist: Freelist;
  /** Of the built root. */
  readonly reached: ReachedPages;
  /** Bucket names found at the opening. */
  readonly bucketsAtOpen: readonly string[];
  /** Its `pages` follow the commits; the rest describes the opening. */
  readonly checksums: OpenedChecksums | undefined;
  /** For the stamp of the next commit. */
  witness: LogWitness = NO_WITNESS;
  history: History;
  durableHistory: History;

  /** Of the built root. */
  private digest: number;
  private readonly options: DatabaseOptions;
  private readonly builder: Builder;
  private readonly cursor: Cursor;
  private built: Root;
  private durable: Root;
  /** Transaction that the file was opened at: until the first commit is durable. */
  readonly bootTxid: number;
  private commitInFlight = false;
  private newestCommit: Commit | undefined;
  /** Where buckets are in the built root, as far as asked. */
  private readonly places = new Map<string, TreePlace>();

  constructor(
    options: DatabaseOptions,
    meta: Meta,
    { freelist, reached, checksums }: Pick<Database, 'freelist' | 'reached' | 'checksums'>,
    bucketsAtOpen: readonly string[],
  ) {
    this.options = options;
    this.pageSizeBytes = meta.pageSizeBytes;
    this.bucketsAtOpen = bucketsAtOpen;
    this.freelist = freelist;
    this.reached = reached;
    this.checksums = checksums;
    this.digest = checksums?.digest ?? 0;
    this.cache = new PageCache({
      checksums: checksums?.pages,
      file: options.file,
      timers: options.timers,
      pageSizeBytes: meta.pageSizeBytes,
      cacheBytes: options.cacheBytes,
      pagesEnd: meta.pagesEnd,
    });
    this.builder = new Builder(this.cache, freelist);
    this.cursor = new Cursor(this.cache);
    this.built = { page: meta.rootPage, pagesEnd: meta.pagesEnd, txid: meta.txid };
    this.durable = this.built;
    this.bootTxid = meta.txid;
    this.history = readHistoryStamp(options.file, meta);
    this.durableHistory = this.history;
  }

  /** The root that reads see. */
  root(): Root {
    return this.built;
  }

  isCommitting(): boolean {
    return this.commitInFlight;
  }

  sizeBytes(): number {
    return this.built.pagesEnd * this.pageSizeBytes;
  }

  sizeInUseBytes(): number {
    return (this.built.pagesEnd - this.freelist.freePages()) * this.pageSizeBytes;
  }

  /** Where a bucket's tree is in the built root; undefined if there is no such bucket. */
  place(bucket: string): TreePlace | undefined {
    const known = this.places.get(bucket);
    if (known !== undefined) return known;
    const topLevel = { root: this.built.page, inlineBase: -1 };
    const name = fromLatin1(bucket);
    if (!this.cursor.find(topLevel, name, name.length) || !this.cursor.isBucket) return undefined;
    const place = this.cursor.bucketPlace(topLevel);
    this.places.set(bucket, place);
    return place;
  }

  /**
   * Builds the next transaction and starts its commit. Throws DiskError or DamagedFile if an old
   * page cannot be read. `done` when durable, or with the error that ended it. Returns the new pages.
   */
  commit(
    batches: readonly SortedBatch[],
    done: (error: DiskError | undefined, timings: CommitTimings | undefined) => void,
    stamper?: MetaStamper,
    barrier: (write: () => void) => void = (write) => write(),
  ): Built['placed'] {
    assert(!this.commitInFlight, 'one commit in flight');
    this.commitInFlight = true;
    const startUs = this.options.clock.monotonicUs();
    // If this throws, pages were taken and nothing written: the owner stops, nothing goes on.
    const built = this.builder.build(this.built, batches);
    this.built = built.root;
    this.places.clear();
    this.updateReached(built);
    const task = this.taskOf(built);
    const { history } = this;
    this.stampChecksums(built, task.metaPage);
    writeHistoryStamp(task.metaPage, history);
    stamper?.stamp(task.metaPage, built.root.txid, this.reached.below(built.root.pagesEnd));
    const buildUs = this.options.clock.monotonicUs() - startUs;
    let diskTimeUs: () => number;
    let writeUs = 0;
    const commit = new Commit(task, {
      onPages: () => {
        writeUs = diskTimeUs();
      },
      onDurable: () => {
        const diskUs = diskTimeUs();
        this.durableHistory = history;
        this.settle(built);
        done(undefined, {
          buildUs,
          writeUs,
          metaUs: diskUs - writeUs,
          totalUs: buildUs + diskUs,
          pages: built.placed.length,
        });
      },
      onError: (error) => done(error, undefined),
    });
    this.newestCommit = commit;
    barrier(() => {
      diskTimeUs = startDiskTime(this.options.clock, task.file);
      commit.start();
    });
    return built.placed;
  }

  /** Closes the file, also while a commit is on its way. */
  close(): void {
    this.newestCommit?.abandon();
    this.options.file.close();
  }

  private updateReached(built: Built): void {
    for (const { page, count } of built.placed) this.reached.add(page, count);
    const freed = this.freelist.freedRuns();
    for (let i = 0; i < freed.length; i += 2) this.reached.delete(freed[i], freed[i + 1]);
  }

  private stampChecksums({ arena, placed }: Built, metaPage: Uint8Array): void {
    const pages = this.checksums?.pages;
    if (pages === undefined) return;
    const view = viewOf(arena);
    const { pageSizeBytes } = this;
    for (const { page, count, arenaPage } of joinRuns({ placed, pageSizeBytes })) {
      pages.record(view, arenaPage * pageSizeBytes, page, count);
      this.digest = (this.digest + pages.sumOf(page, count)) >>> 0;
    }
    const freed = this.freelist.freedRuns();
    for (let i = 0; i < freed.length; i += 2)
      this.digest = (this.digest - pages.sumOf(freed[i], freed[i + 1])) >>> 0;
    writeChecksumStamp(metaPage, { ...this.witness, digest: this.digest });
  }

  private taskOf(built: Built): ConstructorParameters<typeof Commit>[0] {
    const meta = {
      pageSizeBytes: this.pageSizeBytes,
      rootPage: built.root.page,
      freelistPage: undefined,
      pagesEnd: built.root.pagesEnd,
      txid: built.root.txid,
    };
    return {
      file: this.options.file,
      pageSizeBytes: this.pageSizeBytes,
      pagesEnd: built.root.pagesEnd,
      arena: built.arena,
      placed: built.placed,
      metaPage: encodeMetaPage(meta),
      // The two metas take turns, so that the older root survives a torn write of the newer.
      metaPageId: built.root.txid % 2,
      unsafeNoSync: this.options.unsafeNoSync,
      syncFirst: this.durable.txid === this.bootTxid,
    };
  }

  private settle(built: Built): void {
    this.durable = built.root;
    for (const { page, count } of built.placed) this.cache.settle(page, count);
    this.cache.retireArena();
    this.freelist.durable(built.root.txid);
    this.commitInFlight = false;
  }

  /** Meta of the durable root, as transaction `txid` of page `txid % 2`. */
  durableMeta(): Meta {
    const { page, pagesEnd, txid } = this.durable;
    const { pageSizeBytes } = this;
    return { pageSizeBytes, rootPage: page, freelistPage: undefined, pagesEnd, txid };
  }
}
