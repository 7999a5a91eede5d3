// Pages in memory: one arena of frames for what was read, one arena of page images for the commit
// that is being built or in flight, and private buffers for pages with overflow.
//
// `table` says where a page is: frame + 1, or −(arena page + 1), or 0 for "not here". A reader
// calls `locate(page)` and then uses `bytes`, `view` and `base`, which point at the page.
//
// No view of a page may outlive the turn, but within a turn it must stay: so a frame that was
// located in this turn is not evicted before the turn ends. When a turn touches more pages than
// there are frames, the rest get buffers of their own. The commit arena is reused only after the
// turn in which its commit ended. Numbers: a hit is 5 ns, a miss one readAt (2.2 µs hot in the OS).

import { assert } from '../../base/assert.js';
import type { DiskFile, Timers } from '../../host/host.js';
import {
  DamagedFile,
  FLAG_LEAF,
  pageComplaint,
  pageFlags,
  pageOverflow,
  type PagePlace,
  readU64,
  viewOf,
} from './page.js';
import { type OverflowPage, OverflowPages } from './overflow-pages.js';
import type { PageChecksums } from './page-checksums.js';
import { ScanWindow } from './scan-window.js';

/** A commit arena above this size is not kept for the next commit. */
const SPARE_ARENA_BYTES_MAX = 16 * 1024 * 1024;
const ARENA_BYTES_MIN = 64 * 1024;
/** Pages fetched at once when misses ascend (a scan): one read of 8 costs less than two of 1. */
const READ_AHEAD_PAGES = 8;
const SPAN_DECAY = 0.98;

export interface CacheOptions {
  readonly file: DiskFile;
  readonly timers: Pick<Timers, 'endOfTurn'>;
  readonly pageSizeBytes: number;
  readonly cacheBytes: number;
  readonly pagesEnd: number;
  readonly checksums?: PageChecksums | undefined;
}

export class PageCache {
  /** Where the page located last is. */
  bytes: Uint8Array;
  view: DataView;
  base = 0;

  readonly pageSizeBytes: number;
  /** Times a page had to be read from the file. */
  misses = 0;
  /** The pages of the longest leaf that `accept` has had of late. A second read costs more than a longer one. */
  recentSpan = 1;
  /** Whether committed pages stay cached. A bulk copy would only fill the memory with them. */
  keepsWritten = true;

  private readonly file: DiskFile;
  private readonly checksums: PageChecksums | undefined;
  private readonly timers: Pick<Timers, 'endOfTurn'>;
  /** Made once; it is handed to the timers every turn. */
  private readonly turnEnded = (): void => this.endTurn();
  private table: Int32Array;
  private pagesEnd: number;

  private readonly frames: Uint8Array;
  private readonly framesView: DataView;
  private readonly framesMax: number;
  private framesUsed = 0;
  /** By frame: the page in it (0: none), and whether it was used since the hand came by. */
  private readonly pageOf: Int32Array;
  private readonly referenced: Uint8Array;
  /** Turn in which a frame was located last; what was located in this one stays where it is. */
  private readonly touched: Uint32Array;
  turn = 1;
  private isTurnOpen = false;
  /** The clock's hand: eviction is second chance, which needs no list to keep in order. */
  private hand = 0;

  /** Of the commit in flight; one kept for the next; one that views of this turn still need. */
  private arena: Uint8Array;
  private arenaView: DataView;
  private spareArena: Uint8Array | undefined;
  private retiredArena: Uint8Array | undefined;

  /** The page missed last, and room for what is read behind an ascending one. */
  private lastMiss = 0;
  private readonly ahead: Uint8Array;

  /** Reused: optimized code gave each new literal an outdated shape, which V8 had to migrate. */
  private readonly checked: { -readonly [Field in keyof PagePlace]: PagePlace[Field] };
  /** One for scans and one for lookups, because the visitor of a scan may look up another record. */
  private readonly windows: (ScanWindow | undefined)[] = [undefined, undefined];
  private readonly bigPages = new OverflowPages();
  /** The overflow page that was located last. */
  private lastBig: OverflowPage | undefined = undefined;

  constructor(options: CacheOptions) {
    this.file = options.file;
    this.checksums = options.checksums;
    this.timers = options.timers;
    this.pageSizeBytes = options.pageSizeBytes;
    this.pagesEnd = options.pagesEnd;
    this.table = new Int32Array(options.pagesEnd + (options.pagesEnd >> 2) + 1024);
    this.framesMax = Math.max(8, Math.floor(options.cacheBytes / options.pageSizeBytes));
    this.frames = new Uint8Array(this.framesMax * options.pageSizeBytes);
    this.framesView = viewOf(this.frames);
    this.pageOf = new Int32Array(this.framesMax);
    this.referenced = new Uint8Array(this.framesMax);
    this.touched = new Uint32Array(this.framesMax);
    this.ahead = new Uint8Array(READ_AHEAD_PAGES * options.pageSizeBytes);
    this.arena = new Uint8Array(0);
    this.arenaView = viewOf(this.arena);
    this.bytes = this.frames;
    this.view = this.framesView;
    this.checked = { view: this.view, base: 0, sizeBytes: 0, id: 0, pagesEnd: 0 };
  }

  /** Points `bytes`, `view`, `base` at a page. Throws DiskError or DamagedFile. HOT: bolt.ts. */
  locate(page: number): void {
    assert(page < this.pagesEnd, 'a page lies below the high-water mark');
    if (!this.isTurnOpen) this.beginTurn();
    const slot = this.table[page] as number;
    if (slot > 0) {
      this.referenced[slot - 1] = 1;
      this.touched[slot - 1] = this.turn;
      this.pointAt(this.frames, this.framesView, (slot - 1) * this.pageSizeBytes);
    } else if (slot < 0) {
      this.pointAt(this.arena, this.arenaView, (-slot - 1) * this.pageSizeBytes);
    } else {
      this.fetch(page);
    }
  }

  /** Like `locate`, but an uncached leaf stays uncached, and is valid only until the next call of its kind. */
  locateOnce(page: number, isLookup = false): void {
    const kind = Number(isLookup);
    const window = this.windows[kind] ?? new ScanWindow(this.file, this.pageSizeBytes);
    this.windows[kind] = window;
    const { bytes, view } = window;
    const base = this.isHere(page) ? -1 : window.load(page, isLookup);
    const span = base < 0 ? 0 : pageOverflow(view, base) + 1;
    if (base < 0 || page + span > this.pagesEnd || pageFlags(view, base) !== FLAG_LEAF) {
      this.locate(page);
      return;
    }
    if (window.checkedPage !== page) this.check(page, view, base, span);
    window.checkedPage = page;
    this.pointAt(bytes, view, base);
  }

  /** See `Backend.isInOverflowPage`. */
  isInOverflowPage(value: Uint8Array): boolean {
    return this.lastBig?.bytes.buffer === value.buffer;
  }

  /** See `Backend.keepPage`. */
  keepPage(buffer: ArrayBufferLike, isKept: boolean): void {
    this.bigPages.keep(buffer, isKept);
  }

  isHere(page: number): boolean {
    return this.table[page] !== 0 || this.bigPages.get(page) !== undefined;
  }

  /** Frames that a prefetch may fill without pushing out what it just brought. */
  prefetchPagesMax(): number {
    return this.framesMax >> 1;
  }

  private pointAt(bytes: Uint8Array, view: DataView, base: number): void {
    this.bytes = bytes;
    this.view = view;
    this.base = base;
  }

  // ------------------------------------------------------------------------------------ reading

  private fetch(page: number): void {
    const big = this.bigPages.get(page);
    if (big !== undefined) {
      this.lastBig = big;
      this.pointAt(big.bytes, big.view, 0);
      return;
    }
    this.misses++;
    // Two misses in a row on adjacent pages look like a scan.
    const isAscending = page === this.lastMiss + 1;
    this.lastMiss = page;
    if (isAscending && this.fetchAhead(page)) return;
    const frame = this.victim();
    const size = this.pageSizeBytes;
    const target =
      frame < 0 ? new Uint8Array(size) : this.frames.subarray(frame * size, frame * size + size);
    this.readExactly(target, page);
    const view = frame < 0 ? viewOf(target) : this.framesView;
    const base = frame < 0 ? 0 : frame * size;
    const overflow = pageOverflow(view, base);
    if (overflow > 0) {
      this.fetchBig(page, overflow);
      return;
    }
    this.check(page, view, base, 1);
    if (frame >= 0) this.occupy(frame, page);
    this.pointAt(frame < 0 ? target : this.frames, view, base);
  }

  /**
   * Reads a page and those behind it, which a scan is likely to want next. What lies there need not
   * be a page of the tree: it is kept if it looks like one, and nobody asks for it if it is none.
   * False: the page itself has to be fetched alone.
   */
  private fetchAhead(page: number): boolean {
    const { ahead, pageSizeBytes } = this;
    const count = this.file.readAt(ahead, page * pageSizeBytes);
    const pages = Math.min(Math.floor(count / pageSizeBytes), this.pagesEnd - page);
    const view = viewOf(ahead);
    // The wanted page last, so that none of the others can take its frame.
    for (let i = pages - 1; i >= 0; i--) {
      const isWanted = (this.table[page + i] as number) === 0;
      const base = i * pageSizeBytes;
      if (!isWanted || readU64(view, base) !== page + i || pageOverflow(view, base) > 0) continue;
      if (this.problemOf(page + i, view, base, 1) !== undefined) continue;
      if (this.checksums?.matches(view, base, page + i) === false) continue;
      const frame = this.victim();
      if (frame < 0) return false;
      this.frames.set(ahead.subarray(base, base + pageSizeBytes), frame * pageSizeBytes);
      this.occupy(frame, page + i);
      // Nobody has a view of these: they may be evicted again within the turn.
      if (i > 0) this.touched[frame] = 0;
    }
    const slot = this.table[page] as number;
    if (slot <= 0) return false;
    this.lastMiss = page + Math.max(0, pages - 1);
    this.pointAt(this.frames, this.framesView, (slot - 1) * pageSizeBytes);
    return true;
  }

  private fetchBig(page: number, overflow: number): void {
    if (page + overflow >= this.pagesEnd) {
      throw new DamagedFile(
        `page ${page}: overflow of ${overflow} pages extends past the end of the file`,
      );
    }
    const bytes = new Uint8Array((overflow + 1) * this.pageSizeBytes);
    this.readExactly(bytes, page);
    this.lastBig = this.acceptBig(page, bytes);
    this.pointAt(bytes, this.lastBig.view, 0);
  }

  private acceptBig(page: number, bytes: Uint8Array): OverflowPage {
    const view = viewOf(bytes);
    this.check(page, view, 0, bytes.length / this.pageSizeBytes);
    return this.bigPages.add(page, bytes, view);
  }

  private readExactly(target: Uint8Array, page: number): void {
    const count = this.file.readAt(target, page * this.pageSizeBytes);
    if (count < target.length) throw new DamagedFile(`page ${page}: beyond the end of the file`);
  }

  private check(page: number, view: DataView, base: number, span: number): void {
    this.checksums?.verify(view, base, page, span);
    const problem = this.problemOf(page, view, base, span);
    if (problem !== undefined) throw new DamagedFile(problem);
  }

  private problemOf(page: number, view: DataView, base: number, span: number): string | undefined {
    const { checked } = this;
    checked.view = view;
    checked.base = base;
    checked.sizeBytes = span * this.pageSizeBytes;
    checked.id = page;
    checked.pagesEnd = this.pagesEnd;
    return pageComplaint(checked);
  }

  /**
   * A page that was read in bulk, while its root was pinned. Ignored if the page came in by another
   * way. It is copied from `base` of `read`, whose start `view` shares. Returns 0, or the pages needed
   * if `read` is too short.
   */
  accept(page: number, read: Uint8Array, view: DataView, base: number): number {
    if (read.length < base + this.pageSizeBytes) return 1;
    const span = pageOverflow(view, base) + 1;
    this.recentSpan = Math.max(span, Math.min(4 * span, SPAN_DECAY * this.recentSpan));
    const end = base + span * this.pageSizeBytes;
    if (read.length < end || page + span > this.pagesEnd) return span;
    if (this.isHere(page)) return 0;
    const bytes = end - base === read.length ? read : read.subarray(base, end);
    if (span > 1) {
      this.acceptBig(page, new Uint8Array(bytes));
      return 0;
    }
    this.check(page, view, base, 1);
    const frame = this.victim();
    if (frame < 0) return 0;
    this.frames.set(bytes, frame * this.pageSizeBytes);
    this.occupy(frame, page);
    this.touched[frame] = 0;
    return 0;
  }

  // ------------------------------------------------------------------------------------- frames

  /** A frame to fill, emptied; −1 if all were touched in this turn. */
  private victim(): number {
    if (this.framesUsed < this.framesMax) {
      this.pageOf[this.framesUsed] = 0;
      return this.framesUsed++;
    }
    // Twice around: the first round may only take away second chances.
    for (let step = 0; step < 2 * this.framesMax; step++) {
      const frame = this.hand;
      this.hand = frame + 1 === this.framesMax ? 0 : frame + 1;
      if (this.touched[frame] === this.turn) continue;
      if (this.referenced[frame] === 1) {
        this.referenced[frame] = 0;
        continue;
      }
      const page = this.pageOf[frame] as number;
      if (page !== 0) this.table[page] = 0;
      this.pageOf[frame] = 0;
      return frame;
    }
    return -1;
  }

  /** The page is in this frame from now on. */
  private occupy(frame: number, page: number): void {
    this.pageOf[frame] = page;
    this.referenced[frame] = 1;
    this.touched[frame] = this.turn;
    this.table[page] = frame + 1;
  }

  private beginTurn(): void {
    this.isTurnOpen = true;
    this.timers.endOfTurn(this.turnEnded);
  }

  private endTurn(): void {
    this.isTurnOpen = false;
    this.turn = this.turn === 0xffffffff ? 1 : this.turn + 1;
    if (this.retiredArena !== undefined) {
      this.spareArena = this.retiredArena;
      this.retiredArena = undefined;
    }
  }

  // --------------------------------------------------------------------------- the commit's arena

  /** An arena of at least this size for a new commit; its bytes are whatever they were. */
  takeArena(sizeBytes: number): Uint8Array {
    const spare = this.spareArena;
    this.spareArena = undefined;
    if (spare !== undefined && spare.length >= sizeBytes) return spare;
    if (sizeBytes > SPARE_ARENA_BYTES_MAX) return new Uint8Array(sizeBytes);
    // Rounded up, so that a slightly larger commit can reuse it.
    return new Uint8Array(Math.max(ARENA_BYTES_MIN, 2 ** Math.ceil(Math.log2(sizeBytes))));
  }

  /** The commit is built: from now on its pages are read from the arena. */
  install(arena: Uint8Array, pagesEnd: number): void {
    this.pagesEnd = pagesEnd;
    this.reserve(pagesEnd);
    this.arena = arena;
    this.arenaView = viewOf(arena);
  }

  /**
   * Page `page` with `count − 1` overflow pages lies at `arenaPage`; what was there is
   * forgotten.
   */
  place(page: number, count: number, arenaPage: number): void {
    for (let i = page; i < page + count; i++) this.forget(i);
    this.table[page] = -(arenaPage + 1);
  }

  private forget(page: number): void {
    const slot = this.table[page] as number;
    assert(slot >= 0, 'one commit in flight');
    if (slot > 0) {
      this.pageOf[slot - 1] = 0;
      this.referenced[slot - 1] = 0;
      this.table[page] = 0;
    }
    this.bigPages.delete(page);
  }

  /** The commit is durable: a placed page moves into a frame if it is small, and can be fetched. */
  settle(page: number, count: number): void {
    const slot = this.table[page] as number;
    assert(slot < 0, 'a placed page lies in the arena');
    this.table[page] = 0;
    for (const window of this.windows) window?.invalidate();
    // Pages with overflow have no frame; the next reader fetches them from the file.
    if (count > 1 || !this.keepsWritten) return;
    const frame = this.victim();
    if (frame < 0) return;
    const at = (-slot - 1) * this.pageSizeBytes;
    const size = this.pageSizeBytes;
    this.frames.set(this.arena.subarray(at, at + size), frame * size);
    this.occupy(frame, page);
    this.referenced[frame] = 0;
    this.touched[frame] = 0;
  }

  /** All pages are settled: the arena may be used again once no view of this turn is left. */
  retireArena(): void {
    const arena = this.arena;
    this.arena = new Uint8Array(0);
    this.arenaView = viewOf(this.arena);
    if (arena.length === 0 || arena.length > SPARE_ARENA_BYTES_MAX) return;
    if (this.isTurnOpen) this.retiredArena = arena;
    else this.spareArena = arena;
  }

  private reserve(pagesEnd: number): void {
    if (pagesEnd <= this.table.length) return;
    const table = new Int32Array(pagesEnd + (pagesEnd >> 2) + 1024);
    table.set(this.table);
    this.table = table;
  }
}
