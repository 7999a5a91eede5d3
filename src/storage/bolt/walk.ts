// One pass over a whole root: every branch and leaf once, in key order, with all checks, in steps.
//
// It yields which pages are reached (the rest is free: etcd stores no freelist) and shows the
// elements of chosen buckets, so that boot builds the key index, lease map and members from the
// same reads. The children of a branch are fetched together: sorted by page, adjacent ones in one
// read of at most 1 MiB. A frame is kept for each level; there is no recursion.
//
// What bbolt's own walk at open refuses is refused here too (tx_check.go): a page reached twice,
// out of bounds, of the wrong kind, keys out of order or outside what their branch promises.
// Nothing is written; the first complaint ends the pass with DamagedFile.

import { latin1 } from '../../base/bytes.js';
import type { DiskFile } from '../../host/host.js';
import {
  BUCKET_HEADER_BYTES,
  compareKeys,
  DamagedFile,
  ELEMENT_BYTES,
  ELEMENT_IS_BUCKET,
  FLAG_LEAF,
  PAGE_HEADER_BYTES,
  pageComplaint,
  pageCount,
  pageFlags,
  pageOverflow,
  readU64,
  viewOf,
} from './page.js';
import type { PageChecksums } from './page-checksums.js';
import { DEPTH_MAX } from './tree.js';

const WINDOW_BYTES = 1024 * 1024;

/** Positions of one element in `bytes`, which is reused after the call. */
export type ElementVisitor = (
  bytes: Uint8Array,
  keyAt: number,
  keyBytes: number,
  valueAt: number,
  valueBytes: number,
) => void;

/** Sees the buckets of the top level, in the order of the file, each before its elements. */
export interface BucketObserver {
  enter(bucket: string): void;
  readonly element: ElementVisitor;
}

export interface WalkOptions {
  readonly file: Pick<DiskFile, 'readAt'>;
  readonly pageSizeBytes: number;
  readonly rootPage: number;
  readonly pagesEnd: number;
  readonly checksums?: Pick<PageChecksums, 'verify'> | undefined;
  /** By bucket name (latin1). */
  readonly visitors: ReadonlyMap<string, ElementVisitor>;
  /** Only buckets with a visitor are walked; then `reached` says little. */
  readonly onlyVisited?: boolean;
  /** Buckets (latin1) that must not hold buckets. */
  readonly flatBuckets?: ReadonlySet<string>;
  /** Sees everything; there are no other visitors then. */
  readonly observer?: BucketObserver;
  /** Says once of each page, before it is read, whether it is passed over with all below it. */
  readonly leaveOut?: (page: number) => boolean;
  /** Read at once; smaller where others wait for the end of a turn. 1 MiB. */
  readonly windowBytes?: number;
  /** In this bucket, the walk starts at the leaf that `key` belongs in. */
  readonly from?: { readonly bucket: string; readonly key: Uint8Array } | undefined;
}

/** A key that bounds others: a place in a branch that is kept while the bound is used. */
interface Bound {
  readonly bytes: Uint8Array;
  readonly at: number;
  readonly keyBytes: number;
}

/** A page in memory. */
interface Loaded {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  readonly base: number;
}

/** A branch whose children are being walked. */
interface Frame {
  readonly branch: Loaded;
  readonly page: number;
  readonly upper: Bound | undefined;
  readonly count: number;
  next: number;
  /**
   * Children [windowFrom, windowEnd) are in `window`, child i at slots[i − windowFrom]; −1: it is
   * left out.
   */
  windowFrom: number;
  windowEnd: number;
  window: Uint8Array;
  windowView: DataView;
  slots: Int32Array;
}

/** A tree still to be walked. */
interface Pending {
  readonly name: string;
  readonly isTopLevel: boolean;
  /** Named by the top level. */
  readonly isBucket: boolean;
  readonly root: number;
  readonly inline: Uint8Array | undefined;
  readonly visitor: ElementVisitor | undefined;
}

export class Walk {
  /** Names of the buckets at the top level. */
  readonly buckets: string[] = [];
  /** One bit a page. */
  readonly reached: Uint32Array;

  private readonly options: WalkOptions;
  private readonly pending: Pending[] = [];
  private readonly frames: Frame[] = [];
  private tree: Pending | undefined;
  /**
   * Windows by depth, and room for a page with overflow: used over and over, since a pass over a
   * large file would otherwise leave as many bytes to the garbage collector.
   */
  private readonly windows: Uint8Array[] = [];
  private alone: Uint8Array = NOTHING;
  private hadOverflow = false;

  constructor(options: WalkOptions) {
    this.options = options;
    this.reached = new Uint32Array((options.pagesEnd + 32) >> 5);
    // Pages 0 and 1 are the metas.
    this.reached[0] = 3;
    this.pending.push({
      name: '',
      isTopLevel: true,
      isBucket: false,
      root: options.rootPage,
      inline: undefined,
      visitor: undefined,
    });
  }

  /** Works until `pastBudget` says so; true when all is walked. Throws DiskError, DamagedFile. */
  advance(pastBudget: () => boolean): boolean {
    do {
      const frame = this.frames[this.frames.length - 1];
      if (frame !== undefined) this.step(frame, pastBudget);
      else if (!this.startTree()) return true;
    } while (!pastBudget());
    return false;
  }

  isReached(page: number): boolean {
    return (((this.reached[page >> 5] as number) >>> (page & 31)) & 1) === 1;
  }

  // -------------------------------------------------------------------------------------- trees

  /** False when no tree is left. Buckets come up while the tree that names them is walked. */
  private startTree(): boolean {
    const tree = this.pending.shift();
    if (tree === undefined) return false;
    this.tree = tree;
    if (tree.isBucket) this.options.observer?.enter(tree.name);
    if (tree.inline !== undefined) {
      const view = viewOf(tree.inline);
      const leaf = { bytes: tree.inline, view, base: BUCKET_HEADER_BYTES };
      this.visitLeaf(0, leaf, undefined, undefined);
      return true;
    }
    if (this.options.leaveOut?.(tree.root) === true) return true;
    const loaded = this.loadAlone(tree.root);
    this.visitPage(tree.root, loaded, undefined, undefined);
    return true;
  }

  private visitPage(
    page: number,
    loaded: Loaded,
    lower: Bound | undefined,
    upper: Bound | undefined,
  ): void {
    this.mark(page, pageOverflow(loaded.view, loaded.base) + 1);
    if (pageFlags(loaded.view, loaded.base) === FLAG_LEAF) {
      this.visitLeaf(page, loaded, lower, upper);
    } else {
      this.enterBranch(page, loaded, lower, upper);
    }
  }

  /** A page with its overflow is reached; once only, which also ends loops of pages. */
  private mark(page: number, count: number): void {
    for (let i = page; i < page + count; i++) {
      if (this.isReached(i)) throw new DamagedFile(`page ${i}: multiple references`);
      this.reached[i >> 5] = (this.reached[i >> 5] as number) | (1 << (i & 31));
    }
  }

  // ------------------------------------------------------------------------------------ branches

  /** Checks all keys of a branch before any child is read: children are judged by them. */
  private enterBranch(
    page: number,
    loaded: Loaded,
    lower: Bound | undefined,
    upper: Bound | undefined,
  ): void {
    if (this.frames.length === DEPTH_MAX) {
      throw new DamagedFile(`page ${page}: the tree is too deep`);
    }
    const count = pageCount(loaded.view, loaded.base);
    for (let i = 0; i < count; i++) {
      const key = branchKey(loaded, i);
      const before = i === 0 ? lower : branchKey(loaded, i - 1);
      checkOrder({ page, kind: 'branch', index: i, key, before, upper });
    }
    const next = this.firstChild(loaded, count);
    this.frames.push({
      branch: this.keep(loaded),
      page,
      upper,
      count,
      next,
      windowFrom: next,
      windowEnd: next,
      window: NOTHING,
      windowView: viewOf(NOTHING),
      slots: NO_SLOTS,
    });
  }

  private firstChild(branch: Loaded, count: number): number {
    const { from } = this.options;
    if (from === undefined || from.bucket !== this.tree?.name) return 0;
    const bound = { bytes: from.key, at: 0, keyBytes: from.key.length };
    let child = 0;
    while (child + 1 < count && compareBounds(branchKey(branch, child + 1), bound) <= 0) child++;
    return child;
  }

  /** A copy of a branch: its window is reused before its children are done. */
  private keep(loaded: Loaded): Loaded {
    const { view, base } = loaded;
    const sizeBytes = (pageOverflow(view, base) + 1) * this.options.pageSizeBytes;
    const bytes = loaded.bytes.slice(base, base + sizeBytes);
    return { bytes, view: viewOf(bytes), base: 0 };
  }

  /**
   * Visits children of the innermost branch: to the end of its window, or into a branch. Each may
   * hold megabytes, so the budget is looked at between them.
   */
  private step(frame: Frame, pastBudget: () => boolean): void {
    if (frame.next === frame.count) {
      this.frames.pop();
      return;
    }
    if (frame.next === frame.windowEnd) this.fillWindow(frame);
    while (frame.next < frame.windowEnd) {
      const index = frame.next++;
      if (frame.slots[index - frame.windowFrom] === LEFT_OUT) continue;
      const page = branchChildOf(frame.branch, index);
      const loaded = this.fromWindow(frame, page, index);
      const upper = index + 1 < frame.count ? branchKey(frame.branch, index + 1) : frame.upper;
      const depth = this.frames.length;
      this.visitPage(page, loaded, branchKey(frame.branch, index), upper);
      // The child was a branch: it is walked next, and this window is taken up again later.
      if (this.frames.length > depth || pastBudget()) return;
    }
  }

  /** Reads the next children, those that lie side by side with one read. */
  private fillWindow(frame: Frame): void {
    const { pageSizeBytes, file, windowBytes = WINDOW_BYTES } = this.options;
    const slotsMax = Math.max(1, Math.floor(windowBytes / pageSizeBytes));
    // Reading the first pages of many long leaves, and then the rest, would defeat the kernel's read-ahead.
    const count = Math.min(this.hadOverflow ? 1 : slotsMax, frame.count - frame.next);
    if (frame.window.length < count * pageSizeBytes) {
      frame.window = this.windowOf(count * pageSizeBytes);
      frame.windowView = viewOf(frame.window);
    }
    if (frame.slots.length < count) frame.slots = new Int32Array(count);
    frame.windowFrom = frame.next;
    frame.windowEnd = frame.next + count;
    const order = this.slotOrder(frame, count);
    for (let from = 0; from < order.length; ) {
      const first = branchChildOf(frame.branch, frame.next + (order[from] as number));
      let end = from + 1;
      while (
        end < order.length &&
        branchChildOf(frame.branch, frame.next + (order[end] as number)) === first + end - from
      ) {
        end++;
      }
      const target = frame.window.subarray(from * pageSizeBytes, end * pageSizeBytes);
      const got = file.readAt(target, first * pageSizeBytes);
      if (got < target.length) throw new DamagedFile(`page ${first}: beyond the end of the file`);
      this.verifyRun(frame.windowView, from * pageSizeBytes, first, end - from);
      from = end;
    }
  }

  /** Adjacent pages hash several times faster together. `loadAlone` verifies a page with overflow. */
  private verifyRun(view: DataView, at: number, first: number, count: number): void {
    const { checksums, pageSizeBytes } = this.options;
    const endsInOverflow = pageOverflow(view, at + (count - 1) * pageSizeBytes) > 0;
    checksums?.verify(view, at, first, endsInOverflow ? count - 1 : count);
  }

  /** Of the innermost frame: the ones above keep theirs. */
  private windowOf(sizeBytes: number): Uint8Array {
    const depth = this.frames.length;
    const before = this.windows[depth];
    if (before !== undefined && before.length >= sizeBytes) return before;
    const window = new Uint8Array(sizeBytes);
    this.windows[depth] = window;
    return window;
  }

  /** Children of the window sorted by page; also sets which slot each child gets. */
  private slotOrder(frame: Frame, count: number): Uint32Array {
    const { leaveOut } = this.options;
    const keyed = new Float64Array(count);
    let kept = 0;
    for (let i = 0; i < count; i++) {
      const page = branchChildOf(frame.branch, frame.next + i);
      frame.slots[i] = LEFT_OUT;
      // Page and child in one double (31 + 16 bits), so that a plain sort of numbers will do.
      if (leaveOut?.(page) !== true) keyed[kept++] = page * 0x10000 + i;
    }
    const sorted = keyed.subarray(0, kept).sort();
    const order = new Uint32Array(kept);
    for (let slot = 0; slot < kept; slot++) {
      const child = (sorted[slot] as number) % 0x10000;
      order[slot] = child;
      frame.slots[child] = slot;
    }
    return order;
  }

  private fromWindow(frame: Frame, page: number, index: number): Loaded {
    const base = (frame.slots[index - frame.windowFrom] as number) * this.options.pageSizeBytes;
    // The window has one slot a child; what is longer is read again by itself.
    const overflow = pageOverflow(frame.windowView, base);
    this.hadOverflow = overflow > 0;
    if (overflow > 0) return this.loadAlone(page, overflow);
    this.check(page, frame.windowView, base, this.options.pageSizeBytes);
    return { bytes: frame.window, view: frame.windowView, base };
  }

  /** A page with its overflow; good until the next one that is loaded so. */
  private loadAlone(page: number, knownOverflow = 0): Loaded {
    const { file, pageSizeBytes, pagesEnd } = this.options;
    let bytes = this.room(pageSizeBytes);
    let got = knownOverflow > 0 ? 0 : file.readAt(bytes, page * pageSizeBytes);
    const overflow = got < pageSizeBytes ? knownOverflow : pageOverflow(viewOf(bytes), 0);
    if (page + overflow >= pagesEnd) {
      throw new DamagedFile(`page ${page}: out of bounds: ${pagesEnd} (overflow ${overflow})`);
    }
    if (overflow > 0) {
      bytes = this.room((overflow + 1) * pageSizeBytes);
      got = file.readAt(bytes, page * pageSizeBytes);
    }
    if (got < bytes.length) throw new DamagedFile(`page ${page}: beyond the end of the file`);
    const view = viewOf(bytes);
    this.options.checksums?.verify(view, 0, page, overflow + 1);
    this.check(page, view, 0, bytes.length);
    return { bytes, view, base: 0 };
  }

  private room(sizeBytes: number): Uint8Array {
    if (this.alone.length < sizeBytes) this.alone = new Uint8Array(sizeBytes);
    return this.alone.subarray(0, sizeBytes);
  }

  private check(page: number, view: DataView, base: number, sizeBytes: number): void {
    const { pagesEnd } = this.options;
    const complaint = pageComplaint({ view, base, sizeBytes, id: page, pagesEnd });
    if (complaint !== undefined) throw new DamagedFile(complaint);
  }

  // -------------------------------------------------------------------------------------- leaves

  /** HOT: a million keys pass here at boot. */
  private visitLeaf(
    page: number,
    leaf: Loaded,
    lower: Bound | undefined,
    upper: Bound | undefined,
  ): void {
    const { bytes, view, base } = leaf;
    const count = pageCount(view, base);
    if (count === 0) return;
    checkOrder({ page, kind: 'leaf', index: 0, key: leafKey(leaf, 0), before: lower, upper });
    const visitor = this.tree?.visitor;
    let at = base + PAGE_HEADER_BYTES;
    let previousAt = 0;
    let previousBytes = 0;
    for (let i = 0; i < count; i++, at += ELEMENT_BYTES) {
      const keyAt = at + view.getUint32(at + 4, true);
      const keyBytes = view.getUint32(at + 8, true);
      if (i > 0 && compareKeys(bytes, previousAt, previousBytes, bytes, keyAt, keyBytes) >= 0) {
        // Out of order: this throws, in bbolt's words.
        const before = leafKey(leaf, i - 1);
        checkOrder({ page, kind: 'leaf', index: i, key: leafKey(leaf, i), before, upper });
      }
      previousAt = keyAt;
      previousBytes = keyBytes;
      const valueBytes = view.getUint32(at + 12, true);
      if ((view.getUint32(at, true) & ELEMENT_IS_BUCKET) !== 0) {
        this.addBucket(leaf, { keyAt, keyBytes, valueBytes });
      } else if (this.tree?.isTopLevel === true) {
        throw new DamagedFile(`page ${page}: element ${i} of the top level is not a bucket`);
      } else if (visitor !== undefined) {
        visitor(bytes, keyAt, keyBytes, keyAt + keyBytes, valueBytes);
      }
    }
    // Inside the page the order is known by now, so the last key alone can pass the upper bound.
    const last = count - 1;
    const before = last > 0 ? leafKey(leaf, last - 1) : lower;
    checkOrder({ page, kind: 'leaf', index: last, key: leafKey(leaf, last), before, upper });
  }

  private addBucket(
    leaf: Loaded,
    at: { readonly keyAt: number; readonly keyBytes: number; readonly valueBytes: number },
  ): void {
    const valueAt = at.keyAt + at.keyBytes;
    const name = latin1(leaf.bytes, at.keyAt, valueAt);
    const isTop = this.tree?.isTopLevel === true;
    if (!isTop && this.options.flatBuckets?.has(this.tree?.name ?? '') === true) {
      throw new DamagedFile(`bucket ${this.tree?.name} contains a nested bucket`);
    }
    if (isTop) this.buckets.push(name);
    const visitor = isTop ? this.visitorOf(name) : undefined;
    if (visitor === undefined && this.options.onlyVisited === true) return;
    const root = readU64(leaf.view, valueAt);
    // A copy: the window may be read over before the bucket's turn comes.
    const inline = root === 0 ? leaf.bytes.slice(valueAt, valueAt + at.valueBytes) : undefined;
    const path = isTop ? name : `${this.tree?.name}/${name}`;
    this.pending.push({ name: path, isTopLevel: false, isBucket: isTop, root, inline, visitor });
  }

  private visitorOf(bucket: string): ElementVisitor | undefined {
    const { observer, visitors } = this.options;
    return observer === undefined ? visitors.get(bucket) : observer.element;
  }
}

const LEFT_OUT = -1;
const NOTHING = new Uint8Array(0);
const NO_SLOTS = new Int32Array(0);

function branchKey(branch: Loaded, index: number): Bound {
  const at = branch.base + PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
  const keyAt = at + branch.view.getUint32(at, true);
  return { bytes: branch.bytes, at: keyAt, keyBytes: branch.view.getUint32(at + 4, true) };
}

function branchChildOf(branch: Loaded, index: number): number {
  return branch.view.getUint32(branch.base + PAGE_HEADER_BYTES + index * ELEMENT_BYTES + 8, true);
}

function leafKey(leaf: Loaded, index: number): Bound {
  const at = leaf.base + PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
  const keyAt = at + leaf.view.getUint32(at + 4, true);
  return { bytes: leaf.bytes, at: keyAt, keyBytes: leaf.view.getUint32(at + 8, true) };
}

function compareBounds(a: Bound, b: Bound): number {
  return compareKeys(a.bytes, a.at, a.keyBytes, b.bytes, b.at, b.keyBytes);
}

function hexOf(bound: Bound): string {
  let text = '';
  for (let i = 0; i < bound.keyBytes; i++) {
    text += (bound.bytes[bound.at + i] as number).toString(16).padStart(2, '0');
  }
  return text;
}

/** bbolt's verifyKeyOrder, in its words: `before` is the previous key, or the ancestor's for 0. */
function checkOrder(check: {
  readonly page: number;
  readonly kind: 'leaf' | 'branch';
  readonly index: number;
  readonly key: Bound;
  readonly before: Bound | undefined;
  readonly upper: Bound | undefined;
}): void {
  const { page, kind, index, key, before, upper } = check;
  const order = before === undefined ? -1 : compareBounds(before, key);
  if (before !== undefined && index === 0 && order > 0) {
    throw new DamagedFile(
      `the first key[0]=(hex)${hexOf(key)} on ${kind} page(${page}) needs to be >= ` +
        `the key in the ancestor (${hexOf(before)})`,
    );
  }
  if (before !== undefined && index > 0 && order >= 0) {
    throw new DamagedFile(
      `key[${index}]=(hex)${hexOf(key)} on ${kind} page(${page}) needs to be > ` +
        `(found ${order === 0 ? '=' : '<'}) than previous element (hex)${hexOf(before)}`,
    );
  }
  if (upper !== undefined && compareBounds(key, upper) >= 0) {
    throw new DamagedFile(
      `key[${index}]=(hex)${hexOf(key)} on ${kind} page(${page}) needs to be < ` +
        `than key of the next element in ancestor (hex)${hexOf(upper)}`,
    );
  }
}
