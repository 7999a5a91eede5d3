// Reading a B+tree of the file: point search and a cursor that walks in key order.
//
// Both go down with a loop over a small stack; a tree deeper than DEPTH_MAX is damaged (each branch
// has two children or more, so 2^32 pages need 32 levels; a loop of pages ends here too). Results
// are positions in the cached page, not copies: good until the end of the turn.
//
// A bucket is found by its root page, or, if it is inline, by the place of its page image inside
// the leaf of the top level that names it. Sources: bbolt cursor.go, bucket.go.

import {
  BUCKET_HEADER_BYTES,
  compareKeys,
  DamagedFile,
  ELEMENT_BYTES,
  ELEMENT_IS_BUCKET,
  FLAG_LEAF,
  PAGE_HEADER_BYTES,
  pageCount,
  pageFlags,
  readU64,
} from './page.js';
import type { PageCache } from './page-cache.js';

export const DEPTH_MAX = 48;

/**
 * HOT: bench/micro/bolt.ts. Index of the last branch element whose key is ≤ the wanted one, which
 * is `keyBytes` of `key` from `keyFrom` on; 0 if there is none: keys below the first belong there.
 */
export function branchIndex(
  bytes: Uint8Array,
  view: DataView,
  base: number,
  key: Uint8Array,
  keyFrom: number,
  keyBytes: number,
): number {
  let low = 0;
  let high = pageCount(view, base);
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    const at = base + PAGE_HEADER_BYTES + middle * ELEMENT_BYTES;
    const keyAt = at + view.getUint32(at, true);
    const order = compareKeys(bytes, keyAt, view.getUint32(at + 4, true), key, keyFrom, keyBytes);
    if (order <= 0) low = middle;
    else high = middle;
  }
  return low;
}

/** HOT: bench/micro/bolt.ts. Index of the first leaf element from `from` on whose key is ≥. */
export function leafIndex(
  bytes: Uint8Array,
  view: DataView,
  base: number,
  key: Uint8Array,
  keyFrom: number,
  keyBytes: number,
  from: number,
): number {
  let low = from;
  let high = pageCount(view, base);
  while (low < high) {
    const middle = (low + high) >>> 1;
    const at = base + PAGE_HEADER_BYTES + middle * ELEMENT_BYTES;
    const keyAt = at + view.getUint32(at + 4, true);
    const order = compareKeys(bytes, keyAt, view.getUint32(at + 8, true), key, keyFrom, keyBytes);
    if (order < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function branchChild(view: DataView, base: number, index: number): number {
  return view.getUint32(base + PAGE_HEADER_BYTES + index * ELEMENT_BYTES + 8, true);
}

/** Whether an element's key is the wanted one. */
function isKeyAt(cursor: Cursor, key: Uint8Array, keyBytes: number): boolean {
  if (cursor.keyBytes !== keyBytes) return false;
  return compareKeys(cursor.bytes, cursor.keyAt, cursor.keyBytes, key, 0, keyBytes) === 0;
}

/**
 * A position in one tree. After `seek`, `first` or `next`: `isValid`, and then the element as
 * positions in `bytes`. Only good within the turn of its last `seek` or `first`, and only while the
 * root it was given is the built one.
 */
export class Cursor {
  isValid = false;
  bytes: Uint8Array;
  keyAt = 0;
  keyBytes = 0;
  valueAt = 0;
  valueBytes = 0;
  isBucket = false;

  private readonly cache: PageCache;
  private view: DataView;
  private base = 0;
  private index = 0;
  private count = 0;
  private depth = 0;
  /**
   * The way down: branch pages, and which child was taken in each. Numbers, not views: what the
   * cache holds of them may be gone when the cursor comes back up. Plain arrays: typed ones of this
   * size lie outside of the heap, and cost a short scan more than all its steps.
   */
  private readonly pages: number[] = [];
  private readonly indexes: number[] = [];

  /** See `PageCache.locateOnce`. */
  private readonly isOnePass: boolean;

  constructor(cache: PageCache, isOnePass = false) {
    this.cache = cache;
    this.isOnePass = isOnePass;
    this.bytes = cache.bytes;
    this.view = cache.view;
  }

  /** To the first element whose key is ≥ `key`. */
  seek(place: TreePlace, key: Uint8Array, keyBytes: number): void {
    this.descend(place, key, keyBytes);
    this.index = leafIndex(this.bytes, this.view, this.base, key, 0, keyBytes, 0);
    this.settle();
  }

  /** To exactly this key; false if it is not there. */
  find(place: TreePlace, key: Uint8Array, keyBytes: number): boolean {
    this.descend(place, key, keyBytes);
    this.index = leafIndex(this.bytes, this.view, this.base, key, 0, keyBytes, 0);
    if (this.index >= this.count) return false;
    this.load();
    return isKeyAt(this, key, keyBytes);
  }

  next(): void {
    this.index++;
    this.settle();
  }

  /** Levels of the tree, leaves included. */
  depthOf(place: TreePlace): number {
    this.descend(place, NO_KEY, 0);
    return this.depth + 1;
  }

  private descend(place: TreePlace, key: Uint8Array, keyBytes: number): void {
    this.depth = 0;
    if (place.inlineBase >= 0) {
      this.enterInline(place);
      return;
    }
    let page = place.root;
    for (;;) {
      this.enter(page);
      if (pageFlags(this.view, this.base) === FLAG_LEAF) break;
      if (this.depth === DEPTH_MAX) throw new DamagedFile(`page ${page}: the tree is too deep`);
      const index = branchIndex(this.bytes, this.view, this.base, key, 0, keyBytes);
      this.pages[this.depth] = page;
      this.indexes[this.depth] = index;
      this.depth++;
      page = branchChild(this.view, this.base, index);
    }
    this.count = pageCount(this.view, this.base);
  }

  private enter(page: number): void {
    const cache = this.cache;
    if (this.isOnePass) cache.locateOnce(page);
    else cache.locate(page);
    this.bytes = cache.bytes;
    this.view = cache.view;
    this.base = cache.base;
  }

  private enterInline(place: TreePlace): void {
    this.enter(place.root);
    this.base += place.inlineBase;
    this.count = pageCount(this.view, this.base);
  }

  /** Goes to the next leaf while the index is behind this one's end; reads the element. */
  private settle(): void {
    while (this.index >= this.count) {
      if (!this.nextLeaf()) {
        this.isValid = false;
        return;
      }
    }
    this.isValid = true;
    this.load();
  }

  /** Up to the first branch with a further child, then down its left edge. */
  private nextLeaf(): boolean {
    while (this.depth > 0) {
      const level = this.depth - 1;
      this.enter(this.pages[level] as number);
      const index = (this.indexes[level] as number) + 1;
      if (index >= pageCount(this.view, this.base)) {
        this.depth = level;
        continue;
      }
      this.indexes[level] = index;
      this.enterFirstLeaf(branchChild(this.view, this.base, index));
      return true;
    }
    return false;
  }

  private enterFirstLeaf(from: number): void {
    let page = from;
    for (;;) {
      this.enter(page);
      if (pageFlags(this.view, this.base) === FLAG_LEAF) break;
      if (this.depth === DEPTH_MAX) throw new DamagedFile(`page ${page}: the tree is too deep`);
      this.pages[this.depth] = page;
      this.indexes[this.depth] = 0;
      this.depth++;
      page = branchChild(this.view, this.base, 0);
    }
    this.index = 0;
    this.count = pageCount(this.view, this.base);
  }

  private load(): void {
    const view = this.view;
    const at = this.base + PAGE_HEADER_BYTES + this.index * ELEMENT_BYTES;
    this.isBucket = (view.getUint32(at, true) & ELEMENT_IS_BUCKET) !== 0;
    this.keyAt = at + view.getUint32(at + 4, true);
    this.keyBytes = view.getUint32(at + 8, true);
    this.valueAt = this.keyAt + this.keyBytes;
    this.valueBytes = view.getUint32(at + 12, true);
  }

  /** The bucket that the element found is (`isBucket` holds), in the tree at `topLevel`. */
  bucketPlace(topLevel: TreePlace): TreePlace {
    const root = readU64(this.view, this.valueAt);
    if (root !== 0) return { root, inlineBase: -1 };
    const inlineBase = this.valueAt + BUCKET_HEADER_BYTES - this.base;
    return { root: this.leafPage(topLevel), inlineBase };
  }

  /** Page of the leaf the cursor stands in; only for trees that are not inline. */
  private leafPage(place: TreePlace): number {
    if (this.depth === 0) return place.root;
    const level = this.depth - 1;
    this.cache.locate(this.pages[level] as number);
    return branchChild(this.cache.view, this.cache.base, this.indexes[level] as number);
  }
}

/** A tree: its root page; for an inline bucket, the leaf that holds it and the offset therein. */
export interface TreePlace {
  readonly root: number;
  /** −1 if not inline. */
  readonly inlineBase: number;
}

const NO_KEY = new Uint8Array(0);
