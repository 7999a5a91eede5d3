// Writing page images: gathered elements become pages in one arena, on page numbers taken from the
// free runs.
//
// Page numbers are handed out along runs, in the order in which pages are written, so that what
// lies side by side in the arena mostly lies side by side in the file and goes down in one write.
// Layout as bbolt's: elements, then key, value, key, value … without gaps, the rest of the page
// zero.

import { assert } from '../../base/assert.js';
import { ViewList } from '../../base/view-list.js';
import { keyBytesOf, type SortedBatch, valueBytesOf } from './batch.js';
import type { Freelist } from './freelist.js';
import { type Children, FROM_NEW, type Gathering } from './gather.js';
import {
  ELEMENT_BYTES,
  ELEMENT_IS_BUCKET,
  ELEMENTS_END,
  FLAG_BRANCH,
  FLAG_LEAF,
  PAGE_HEADER_BYTES,
  PAGES_MAX,
  pageCount,
  pageFlags,
  viewOf,
  writePageHeader,
} from './page.js';
import type { PageCache } from './page-cache.js';

/** Up to this size a loop copies faster than `set` with its subarray. */
const LOOP_COPY_BYTES_MAX = 24;

/** Pages written by one build: first page, number of pages, place in the arena (in pages). */
export interface PlacedPages {
  readonly page: number;
  readonly count: number;
  readonly arenaPage: number;
}

/** Where the value of a change comes from, and whether its elements are buckets. */
export interface OpSource {
  readonly batch: SortedBatch;
  readonly areBuckets: boolean;
}

export interface ImageOptions {
  readonly cache: PageCache;
  readonly freelist: Freelist;
  readonly pageSizeBytes: number;
  readonly pagesEnd: number;
  readonly txid: number;
  /** How many pages this build is likely to write. */
  readonly pagesExpected: number;
}

export class ImageWriter {
  arena: Uint8Array;
  readonly placed: PlacedPages[] = [];
  pagesEnd: number;

  private view: DataView;
  /** Pages of the arena in use; the next page is written behind them. */
  private arenaPages = 0;
  private readonly freelist: Freelist;
  private readonly pageSizeBytes: number;
  private readonly txid: number;
  /** How long a run to ask for: one run for the whole build is one write to the disk. */
  private readonly pagesExpected: number;
  /** What is left of the run that pages are taken from. */
  private runNext = 0;
  private runLeft = 0;

  constructor(options: ImageOptions) {
    this.freelist = options.freelist;
    this.pageSizeBytes = options.pageSizeBytes;
    this.pagesEnd = options.pagesEnd;
    this.txid = options.txid;
    this.pagesExpected = options.pagesExpected;
    this.arena = options.cache.takeArena(options.pagesExpected * options.pageSizeBytes);
    this.view = viewOf(this.arena);
  }

  /** No more pages: what was taken and not used is free again. */
  finish(): void {
    this.freelist.giveBack(this.runNext, this.runLeft);
    this.runLeft = 0;
  }

  /** Whether this build wrote the page. Only for the rare collapse of a root. */
  isNew(page: number): boolean {
    return this.placed.some((placed) => placed.page === page);
  }

  /**
   * A new branch with one child is not needed as a root: returns the child, and drops the
   * branch.
   */
  dropIfOnlyChild(page: number): number | undefined {
    const index = this.placed.findIndex((placed) => placed.page === page);
    const placed = this.placed[index];
    assert(placed !== undefined, 'a new page was placed');
    const base = placed.arenaPage * this.pageSizeBytes;
    if (pageFlags(this.view, base) === FLAG_LEAF || pageCount(this.view, base) > 1)
      return undefined;
    this.placed.splice(index, 1);
    this.freelist.giveBack(page, placed.count);
    return this.view.getUint32(base + PAGE_HEADER_BYTES + 8, true);
  }

  /** Elements [from, end) as a new leaf; adds it to `children`. */
  writeLeaf(
    gathering: Gathering,
    from: number,
    end: number,
    ops: OpSource | undefined,
    children: Children,
  ): void {
    const page = this.newPage(FLAG_LEAF, gathering, from, end);
    const base = page.arenaPage * this.pageSizeBytes;
    const dataEnd = this.fillLeaf(gathering, { from, end, base }, ops);
    this.arena.fill(0, dataEnd, this.arenaPages * this.pageSizeBytes);
    const keyAt = base + PAGE_HEADER_BYTES + (end - from) * ELEMENT_BYTES;
    const keyBytes = end > from ? this.view.getUint32(base + PAGE_HEADER_BYTES + 8, true) : 0;
    // The parent's element names the child's first key; it is copied from the arena later.
    children.add(page.page, keyAt, keyBytes);
  }

  /** All gathered elements as an inline bucket's page image, behind `headerBytes` of room. */
  inlineImage(gathering: Gathering, ops: OpSource | undefined, headerBytes: number): Uint8Array {
    const image = new Uint8Array(headerBytes + gathering.sizeBytes);
    // The fill functions write into `arena`: for one call that is the image.
    const { arena, view } = this;
    this.arena = image;
    this.view = viewOf(image);
    const header = { id: 0, flags: FLAG_LEAF, count: gathering.count, overflow: 0 };
    writePageHeader(this.view, headerBytes, header);
    this.fillLeaf(gathering, { from: 0, end: gathering.count, base: headerBytes }, ops);
    this.arena = arena;
    this.view = view;
    return image;
  }

  /** Elements [from, end) as a new branch; new children come from `lower`. */
  writeBranch(
    gathering: Gathering,
    from: number,
    end: number,
    lower: Children,
    children: Children,
  ): void {
    const page = this.newPage(FLAG_BRANCH, gathering, from, end);
    const base = page.arenaPage * this.pageSizeBytes;
    const dataEnd = this.fillBranch(gathering, { from, end, base }, lower);
    this.arena.fill(0, dataEnd, this.arenaPages * this.pageSizeBytes);
    const keyAt = base + PAGE_HEADER_BYTES + (end - from) * ELEMENT_BYTES;
    children.add(page.page, keyAt, this.view.getUint32(base + PAGE_HEADER_BYTES + 4, true));
  }

  // ------------------------------------------------------------------------------------ content

  private fillLeaf(
    gathering: Gathering,
    place: { readonly from: number; readonly end: number; readonly base: number },
    ops: OpSource | undefined,
  ): number {
    const { from, end, base } = place;
    const elementsAt = base + PAGE_HEADER_BYTES;
    let at = elementsAt + (end - from) * ELEMENT_BYTES;
    for (let i = from; i < end; ) {
      const elementAt = elementsAt + (i - from) * ELEMENT_BYTES;
      if (gathering.source[i] === FROM_NEW) {
        assert(ops !== undefined, 'a change has its batch');
        at = this.copyOp(ops, gathering.at[i] as number, elementAt, at);
        i++;
        continue;
      }
      const run = this.fillOldLeaf(gathering, { from: i, end, elementAt, at });
      at += run.sizeBytes;
      i += run.count;
    }
    return at;
  }

  /** Old elements whose data lies back to back are copied at once. HOT: bench/micro/bolt.ts. */
  private fillOldLeaf(
    gathering: Gathering,
    run: {
      readonly from: number;
      readonly end: number;
      readonly elementAt: number;
      readonly at: number;
    },
  ): { readonly count: number; readonly sizeBytes: number } {
    const sourceIndex = gathering.source[run.from] as number;
    const source = gathering.sources[sourceIndex];
    assert(source !== undefined, 'an element has its page');
    const { view } = source;
    const firstAt = gathering.at[run.from] as number;
    // Positions in elements count from the element itself, so each is set anew; the data behind
    // stays a block as long as the old page has it without a gap.
    const dataAt = firstAt + view.getUint32(firstAt + 4, true);
    let elementAt = run.elementAt;
    let sizeBytes = 0;
    let i = run.from;
    for (; i < run.end && gathering.source[i] === sourceIndex; i++, elementAt += ELEMENT_BYTES) {
      const oldAt = gathering.at[i] as number;
      if (oldAt + view.getUint32(oldAt + 4, true) !== dataAt + sizeBytes) break;
      this.view.setUint32(elementAt, view.getUint32(oldAt, true), true);
      this.view.setUint32(elementAt + 4, run.at + sizeBytes - elementAt, true);
      this.view.setUint32(elementAt + 8, view.getUint32(oldAt + 8, true), true);
      this.view.setUint32(elementAt + 12, view.getUint32(oldAt + 12, true), true);
      sizeBytes += gathering.size[i] as number;
    }
    this.copy(source.bytes, dataAt, sizeBytes, run.at);
    return { count: i - run.from, sizeBytes };
  }

  /** HOT: bench/micro/bolt.ts (build). */
  private copyOp(ops: OpSource, op: number, elementAt: number, keyAt: number): number {
    const { batch } = ops;
    const keyBytes = keyBytesOf(batch, op);
    const valueBytes = valueBytesOf(batch, op);
    assert(valueBytes >= 0, 'a deletion is never written');
    this.view.setUint32(elementAt, ops.areBuckets ? ELEMENT_IS_BUCKET : 0, true);
    this.view.setUint32(elementAt + 4, keyAt - elementAt, true);
    this.view.setUint32(elementAt + 8, keyBytes, true);
    this.view.setUint32(elementAt + 12, valueBytes, true);
    const valueAt = this.copy(batch.keys, batch.keyAt[op] as number, keyBytes, keyAt);
    const { values } = batch;
    if (values instanceof ViewList)
      return this.copy(values.sourceAt(op), values.offsetAt(op), valueBytes, valueAt);
    return this.copy(values.at(op) as Uint8Array, 0, valueBytes, valueAt);
  }

  private fillBranch(
    gathering: Gathering,
    place: { readonly from: number; readonly end: number; readonly base: number },
    lower: Children,
  ): number {
    const { from, end, base } = place;
    const elementsAt = base + PAGE_HEADER_BYTES;
    let at = elementsAt + (end - from) * ELEMENT_BYTES;
    for (let i = from; i < end; ) {
      const elementAt = elementsAt + (i - from) * ELEMENT_BYTES;
      if (gathering.source[i] !== FROM_NEW) {
        const run = this.fillOldBranch(gathering, { from: i, end, elementAt, at });
        at += run.sizeBytes;
        i += run.count;
        continue;
      }
      // A branch element: position, size of the key, and the child's page as 64 bits.
      const child = gathering.at[i] as number;
      const keyBytes = gathering.size[i] as number;
      this.view.setUint32(elementAt, at - elementAt, true);
      this.view.setUint32(elementAt + 4, keyBytes, true);
      this.view.setUint32(elementAt + 8, lower.pages[child] as number, true);
      this.view.setUint32(elementAt + 12, 0, true);
      at = this.copy(this.arena, lower.keyAt[child] as number, keyBytes, at);
      i++;
    }
    return at;
  }

  private fillOldBranch(
    gathering: Gathering,
    run: {
      readonly from: number;
      readonly end: number;
      readonly elementAt: number;
      readonly at: number;
    },
  ): { readonly count: number; readonly sizeBytes: number } {
    const sourceIndex = gathering.source[run.from] as number;
    const source = gathering.sources[sourceIndex];
    assert(source !== undefined, 'an element has its page');
    const { view } = source;
    const firstAt = gathering.at[run.from] as number;
    const keysAt = firstAt + view.getUint32(firstAt, true);
    let elementAt = run.elementAt;
    let sizeBytes = 0;
    let i = run.from;
    for (; i < run.end && gathering.source[i] === sourceIndex; i++, elementAt += ELEMENT_BYTES) {
      const oldAt = gathering.at[i] as number;
      if (oldAt + view.getUint32(oldAt, true) !== keysAt + sizeBytes) break;
      this.view.setUint32(elementAt, run.at + sizeBytes - elementAt, true);
      this.view.setUint32(elementAt + 4, gathering.size[i] as number, true);
      this.view.setUint32(elementAt + 8, view.getUint32(oldAt + 8, true), true);
      this.view.setUint32(elementAt + 12, 0, true);
      sizeBytes += gathering.size[i] as number;
    }
    this.copy(source.bytes, keysAt, sizeBytes, run.at);
    return { count: i - run.from, sizeBytes };
  }

  private copy(source: Uint8Array, from: number, count: number, to: number): number {
    const arena = this.arena;
    if (count <= LOOP_COPY_BYTES_MAX) {
      for (let i = 0; i < count; i++) arena[to + i] = source[from + i] as number;
    } else {
      arena.set(count === source.length ? source : source.subarray(from, from + count), to);
    }
    return to + count;
  }

  // ----------------------------------------------------------------------------- room and numbers

  /** A page as long as these elements need: with overflow if one element alone is larger. */
  private newPage(flags: number, gathering: Gathering, from: number, end: number): PlacedPages {
    assert(end - from < ELEMENTS_END, 'a page holds fewer than 65535 elements');
    let sizeBytes = PAGE_HEADER_BYTES + (end - from) * ELEMENT_BYTES;
    for (let i = from; i < end; i++) sizeBytes += gathering.size[i] as number;
    const count = Math.ceil(sizeBytes / this.pageSizeBytes);
    const placed = { page: this.takePages(count), count, arenaPage: this.arenaPages };
    this.reserve((this.arenaPages + count) * this.pageSizeBytes);
    this.arenaPages += count;
    this.placed.push(placed);
    const header = { id: placed.page, flags, count: end - from, overflow: count - 1 };
    writePageHeader(this.view, placed.arenaPage * this.pageSizeBytes, header);
    return placed;
  }

  private reserve(sizeBytes: number): void {
    if (sizeBytes <= this.arena.length) return;
    const arena = new Uint8Array(Math.max(sizeBytes, this.arena.length * 2));
    arena.set(this.arena);
    this.arena = arena;
    this.view = viewOf(arena);
  }

  /** From the present run; a page that does not fit into its rest takes an own place. */
  private takePages(count: number): number {
    if (this.runLeft === 0) this.nextRun(count);
    if (count <= this.runLeft) {
      const page = this.runNext;
      this.runNext += count;
      this.runLeft -= count;
      return page;
    }
    const page = this.freelist.takeExactly(count, this.txid);
    return page >= 0 ? page : this.growBy(count);
  }

  private nextRun(count: number): void {
    const wanted = Math.max(count, this.pagesExpected - this.arenaPages, 1);
    const run = this.freelist.takeRun(wanted, this.txid);
    if (run === undefined) return;
    this.runNext = run.start;
    this.runLeft = run.length;
  }

  /** No free run is long enough: the file grows. It is made longer before the commit writes. */
  private growBy(count: number): number {
    const page = this.pagesEnd;
    assert(page + count < PAGES_MAX, 'the file stays below 2^31 pages');
    this.pagesEnd += count;
    this.freelist.grew(page, count, this.txid);
    return page;
  }
}
