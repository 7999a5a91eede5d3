// The elements of the pages that are about to be written: where each lies now, and its size.
//
// A gathering is the merge of some adjacent old pages with the changes that fall into them
// (leaves), or with the children that replace their old ones (branches). Nothing is copied here:
// an element is a position in an old page, or the number of a change or new child. The writer
// (image.ts) copies each once, into its place in the new page.
//
// Typed arrays that grow and are reused: a batch of 10,000 changes makes no objects.

import { assert } from '../../base/assert.js';
import { keyBytesOf, type SortedBatch, valueBytesOf } from './batch.js';
import {
  compareKeys,
  ELEMENT_BYTES,
  ELEMENT_IS_BUCKET,
  PAGE_HEADER_BYTES,
  pageCount,
} from './page.js';
import { leafIndex } from './tree.js';

/** Source of an element that comes from the batch, or from the list of new children. */
export const FROM_NEW = -1;

/** New children of a level: page, and where its first key lies in the arena. */
export class Children {
  count = 0;
  pages = new Int32Array(256);
  /** Doubles: the arena may pass 2 GiB. */
  keyAt = new Float64Array(256);
  keyBytes = new Int32Array(256);

  clear(): void {
    this.count = 0;
  }

  add(page: number, keyAt: number, keyBytes: number): void {
    if (this.count === this.pages.length) this.grow();
    this.pages[this.count] = page;
    this.keyAt[this.count] = keyAt;
    this.keyBytes[this.count] = keyBytes;
    this.count++;
  }

  private grow(): void {
    const capacity = this.count * 2;
    const pages = new Int32Array(capacity);
    pages.set(this.pages);
    const keyAt = new Float64Array(capacity);
    keyAt.set(this.keyAt);
    const keyBytes = new Int32Array(capacity);
    keyBytes.set(this.keyBytes);
    this.pages = pages;
    this.keyAt = keyAt;
    this.keyBytes = keyBytes;
  }
}

/** A page in memory. */
export interface PageRef {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  readonly base: number;
}

/** Changes [from, to) of a batch. */
export interface OpRange {
  readonly batch: SortedBatch;
  readonly from: number;
  readonly to: number;
}

export class Gathering {
  count = 0;
  /** Bytes as one page: header, elements, keys and values. */
  sizeBytes = PAGE_HEADER_BYTES;
  /** An element is a bucket: such a leaf is not inlined. */
  holdsBucket = false;
  sources: PageRef[] = [];
  /** Index into `sources`, or FROM_NEW. */
  source = new Int32Array(1024);
  /** Position of the element in its page; or number of the change or child. */
  at = new Int32Array(1024);
  /** Bytes of key and value. */
  size = new Int32Array(1024);

  clear(): void {
    this.count = 0;
    this.sizeBytes = PAGE_HEADER_BYTES;
    this.holdsBucket = false;
    this.sources = [];
  }

  /** The bytes that elements [from, end) take in a page. */
  elementsBytes(from: number, end: number): number {
    let sizeBytes = 0;
    for (let i = from; i < end; i++) sizeBytes += ELEMENT_BYTES + this.size[i];
    return sizeBytes;
  }

  /** An element at the end; its size counts as it would in one page. */
  private add(source: number, at: number, size: number): void {
    if (this.count === this.source.length) this.grow();
    const i = this.count++;
    this.source[i] = source;
    this.at[i] = at;
    this.size[i] = size;
    this.sizeBytes += ELEMENT_BYTES + size;
  }

  private grow(): void {
    const capacity = this.count * 2;
    const source = new Int32Array(capacity);
    source.set(this.source);
    const at = new Int32Array(capacity);
    at.set(this.at);
    const size = new Int32Array(capacity);
    size.set(this.size);
    this.source = source;
    this.at = at;
    this.size = size;
  }

  // ------------------------------------------------------------------------------------- leaves

  /** A leaf with the changes that fall into it. HOT: bench/micro/bolt.ts. */
  addLeaf(leaf: PageRef, ops: OpRange | undefined, opsAreBuckets: boolean): void {
    const count = pageCount(leaf.view, leaf.base);
    this.sources.push(leaf);
    if (ops === undefined) {
      this.addOldLeaf(leaf, 0, count);
      return;
    }
    const { batch, to } = ops;
    let done = 0;
    for (let op = ops.from; op < to; op++) {
      // Old elements before the change stay; one with the same key gives way to it.
      const found = findOp(leaf, batch, op, done);
      const index = found < 0 ? ~found : found;
      if (index > done) this.addOldLeaf(leaf, done, index);
      done = index;
      if (found >= 0) {
        assert(isBucketAt(leaf, index) === opsAreBuckets, 'a key stays a value or a bucket');
        done = index + 1;
      }
      const valueBytes = valueBytesOf(batch, op);
      if (valueBytes >= 0) this.add(FROM_NEW, op, keyBytesOf(batch, op) + valueBytes);
    }
    if (opsAreBuckets) this.holdsBucket = true;
    if (done < count) this.addOldLeaf(leaf, done, count);
  }

  /** Elements [from, end) of the page added last. */
  private addOldLeaf(leaf: PageRef, from: number, end: number): void {
    const view = leaf.view;
    const source = this.sources.length - 1;
    let at = leaf.base + PAGE_HEADER_BYTES + from * ELEMENT_BYTES;
    for (let i = from; i < end; i++, at += ELEMENT_BYTES) {
      if ((view.getUint32(at, true) & ELEMENT_IS_BUCKET) !== 0) this.holdsBucket = true;
      this.add(source, at, view.getUint32(at + 8, true) + view.getUint32(at + 12, true));
    }
  }

  /** Changes alone: a tree that has no page yet. */
  addOps(ops: OpRange): void {
    for (let op = ops.from; op < ops.to; op++) {
      const valueBytes = valueBytesOf(ops.batch, op);
      if (valueBytes >= 0) this.add(FROM_NEW, op, keyBytesOf(ops.batch, op) + valueBytes);
    }
  }

  // ----------------------------------------------------------------------------------- branches

  /** Children [from, end) of a branch, as they are. */
  addOldBranch(branch: PageRef, from: number, end: number): void {
    const view = branch.view;
    const source = this.sources.length - 1;
    let at = branch.base + PAGE_HEADER_BYTES + from * ELEMENT_BYTES;
    for (let i = from; i < end; i++, at += ELEMENT_BYTES) {
      this.add(source, at, view.getUint32(at + 4, true));
    }
  }

  /** Names the page that the next old children come from. */
  addSource(page: PageRef): void {
    this.sources.push(page);
  }

  /** New children [from, end). */
  addChildren(children: Children, from: number, end: number): void {
    for (let i = from; i < end; i++) this.add(FROM_NEW, i, children.keyBytes[i] as number);
  }
}

/** What a leaf would be with its changes. */
export interface Measure {
  readonly count: number;
  readonly sizeBytes: number;
  /** Changes that have an effect: false lets the page be. */
  readonly isChanged: boolean;
}

export function measureLeaf(leaf: PageRef, ops: OpRange): Measure {
  const { batch } = ops;
  const old = pageUse(leaf);
  let { count, sizeBytes } = old;
  let isChanged = false;
  let from = 0;
  for (let op = ops.from; op < ops.to; op++) {
    const valueBytes = valueBytesOf(batch, op);
    const index = findOp(leaf, batch, op, from);
    const isThere = index >= 0;
    from = isThere ? index + 1 : ~index;
    if (isThere) {
      const at = leaf.base + PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
      count--;
      sizeBytes -= ELEMENT_BYTES + leaf.view.getUint32(at + 8, true);
      sizeBytes -= leaf.view.getUint32(at + 12, true);
    }
    if (valueBytes >= 0) {
      count++;
      sizeBytes += ELEMENT_BYTES + keyBytesOf(batch, op) + valueBytes;
    }
    // Deleting what is not there is the only change without effect.
    if (isThere || valueBytes >= 0) isChanged = true;
  }
  return { count, sizeBytes, isChanged };
}

/** Elements of a leaf and the bytes in use: header, elements, keys and values. */
export function pageUse(leaf: PageRef): { readonly count: number; readonly sizeBytes: number } {
  const count = pageCount(leaf.view, leaf.base);
  let sizeBytes = PAGE_HEADER_BYTES + count * ELEMENT_BYTES;
  let at = leaf.base + PAGE_HEADER_BYTES;
  for (let i = 0; i < count; i++, at += ELEMENT_BYTES) {
    sizeBytes += leaf.view.getUint32(at + 8, true) + leaf.view.getUint32(at + 12, true);
  }
  return { count, sizeBytes };
}

/** The same for a branch. */
export function branchUse(branch: PageRef): { readonly count: number; readonly sizeBytes: number } {
  const count = pageCount(branch.view, branch.base);
  let sizeBytes = PAGE_HEADER_BYTES + count * ELEMENT_BYTES;
  let at = branch.base + PAGE_HEADER_BYTES;
  for (let i = 0; i < count; i++, at += ELEMENT_BYTES)
    sizeBytes += branch.view.getUint32(at + 4, true);
  return { count, sizeBytes };
}

/** The index of the change's key, from `from` on. If it is missing, `~index` of the next key. */
function findOp(leaf: PageRef, batch: SortedBatch, op: number, from: number): number {
  const { bytes, view, base } = leaf;
  const count = pageCount(view, base);
  if (from === count) return ~count;
  // A compaction mostly deletes neighbours.
  if (isOpAt(leaf, batch, op, from)) return from;
  const keyAt = batch.keyAt[op] as number;
  const index = leafIndex(bytes, view, base, batch.keys, keyAt, keyBytesOf(batch, op), from);
  return index < count && isOpAt(leaf, batch, op, index) ? index : ~index;
}

function isOpAt(leaf: PageRef, batch: SortedBatch, op: number, index: number): boolean {
  const at = leaf.base + PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
  const keyAt = batch.keyAt[op] as number;
  const keyBytes = keyBytesOf(batch, op);
  if (leaf.view.getUint32(at + 8, true) !== keyBytes) return false;
  const otherAt = at + leaf.view.getUint32(at + 4, true);
  return compareKeys(leaf.bytes, otherAt, keyBytes, batch.keys, keyAt, keyBytes) === 0;
}

function isBucketAt(leaf: PageRef, index: number): boolean {
  const at = leaf.base + PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
  return (leaf.view.getUint32(at, true) & ELEMENT_IS_BUCKET) !== 0;
}
