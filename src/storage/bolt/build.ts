// Building a transaction: sealed batches become new pages (copy on write), and a new root.
//
// For each bucket, then for the top level that names the buckets:
// 1. Changes go down the tree in groups: all that fall into one leaf at once. This gives the
//    touched nodes, each knowing its parent and its place there.
// 2. Level by level from the leaves: adjacent nodes that are to become one (an emptied leaf and its
//    neighbour) form a group; the group is gathered, split, and written; its parent learns which
//    children [from, to] are replaced by which new ones.
// 3. The root: no page (an inline bucket), one page, or new branches above until one is left.
//
// Splits follow bbolt (node.go): while more than a page is left, a part takes elements up to
// fill × page; leaf-split.ts has the exceptions for large elements.
// Like bbolt, only nodes that lost a key look for a neighbour, when under a
// quarter of a page; they join the right one, at the end the left one. Other shapes would be as
// valid: bbolt reads any. No page of an older root is overwritten.

import { assert } from '../../base/assert.js';
import { assertSorted, batchSizeBytes, type SortedBatch } from './batch.js';
import { isChanged, pageRef, planFamily, type Touched, touchLeaves } from './build-plan.js';
import type { Freelist } from './freelist.js';
import { Children, Gathering, type PageRef } from './gather.js';
import { ImageWriter, type OpSource, type PlacedPages } from './image.js';
import { LeafSplit } from './leaf-split.js';
import {
  BUCKET_HEADER_BYTES,
  DamagedFile,
  ELEMENT_BYTES,
  EMPTY_INLINE_BYTES,
  FLAG_LEAF,
  PAGE_HEADER_BYTES,
  pageCount,
  pageFlags,
  pageOverflow,
  viewOf,
  writePageHeader,
  writeU64,
} from './page.js';
import type { PageCache } from './page-cache.js';
import { branchChild, Cursor, DEPTH_MAX, type TreePlace } from './tree.js';

/** The root of the whole file that a build starts from. */
export interface Root {
  readonly page: number;
  readonly pagesEnd: number;
  readonly txid: number;
}

export interface Built {
  readonly root: Root;
  readonly arena: Uint8Array;
  readonly placed: readonly PlacedPages[];
}

/** What becomes of a tree: a root page, or an inline bucket's value. */
type TreeResult =
  | { readonly kind: 'page'; readonly page: number }
  | { readonly kind: 'inline'; readonly value: Uint8Array }
  | { readonly kind: 'unchanged' };

interface TreeTask {
  /** undefined: the bucket does not exist yet. */
  readonly place: TreePlace | undefined;
  readonly ops: OpSource;
  readonly isTopLevel: boolean;
}

export class Builder {
  private readonly cache: PageCache;
  private readonly freelist: Freelist;
  private readonly pageSizeBytes: number;
  private readonly cursor: Cursor;
  private readonly gathering = new Gathering();
  private readonly split: LeafSplit;
  /** New children of the level below and of the level being written. */
  private lower = new Children();
  private upper = new Children();
  private writer: ImageWriter | undefined;

  constructor(cache: PageCache, freelist: Freelist) {
    this.cache = cache;
    this.freelist = freelist;
    this.pageSizeBytes = cache.pageSizeBytes;
    this.cursor = new Cursor(cache);
    this.split = new LeafSplit(this.gathering, cache.pageSizeBytes);
  }

  /**
   * Pages of transaction `root.txid + 1`, installed in the cache. Throws DiskError or DamagedFile
   * when an old page cannot be read; the builder is of no use then.
   */
  build(root: Root, batches: readonly SortedBatch[]): Built {
    const txid = root.txid + 1;
    let sizeBytes = 0;
    let changes = 0;
    for (const batch of batches) {
      assertSorted(batch);
      sizeBytes += batchSizeBytes(batch);
      changes += batch.count;
    }
    // A guess, to ask for one long run: the content, a leaf for each scattered change (up to some:
    // what is too much is given back), and the branches above.
    const contentPages = Math.ceil((sizeBytes * 1.2) / this.pageSizeBytes);
    const writer = new ImageWriter({
      cache: this.cache,
      freelist: this.freelist,
      pageSizeBytes: this.pageSizeBytes,
      pagesEnd: root.pagesEnd,
      txid,
      pagesExpected: contentPages + Math.min(changes, 256) + 8,
    });
    this.writer = writer;
    const page = this.buildAll({ root: root.page, inlineBase: -1 }, batches);
    writer.finish();
    this.install(writer);
    this.writer = undefined;
    this.gathering.clear();
    return {
      root: { page, pagesEnd: writer.pagesEnd, txid },
      arena: writer.arena,
      placed: writer.placed,
    };
  }

  private install(writer: ImageWriter): void {
    // From here on reads find the new pages, while they are still on their way to the disk.
    this.cache.install(writer.arena, writer.pagesEnd);
    for (const { page, count, arenaPage } of writer.placed) {
      this.cache.place(page, count, arenaPage);
    }
  }

  /** All buckets, then the top level; returns its root page. */
  private buildAll(topLevel: TreePlace, batches: readonly SortedBatch[]): number {
    const values: Uint8Array[] = [];
    const changed: SortedBatch[] = [];
    for (const batch of batches) {
      const value = this.buildBucket(topLevel, batch);
      if (value === undefined) continue;
      values.push(value);
      changed.push(batch);
    }
    const ops: OpSource = { batch: topLevelBatch(changed, values), areBuckets: true };
    const result = this.buildTree({ place: topLevel, ops, isTopLevel: true });
    assert(result.kind !== 'inline', 'the top level is never inline');
    return result.kind === 'page' ? result.page : topLevel.root;
  }

  /**
   * The bucket's new value in the top level: its header, {root page, sequence}, and behind it the
   * page of an inline one; undefined if nothing changes.
   */
  private buildBucket(topLevel: TreePlace, batch: SortedBatch): Uint8Array | undefined {
    const cursor = this.cursor;
    const isThere = cursor.find(topLevel, batch.bucket, batch.bucket.length);
    assert(!isThere || cursor.isBucket, 'the top level holds buckets only');
    const header = new Uint8Array(BUCKET_HEADER_BYTES);
    if (isThere) {
      const at = cursor.valueAt;
      // The sequence number is not ours to change.
      header.set(cursor.bytes.subarray(at + 8, at + BUCKET_HEADER_BYTES), 8);
    }
    const place = isThere ? cursor.bucketPlace(topLevel) : undefined;
    const ops: OpSource = { batch, areBuckets: false };
    const result = this.buildTree({ place, ops, isTopLevel: false });
    if (result.kind === 'unchanged') return undefined;
    if (result.kind === 'inline') {
      result.value.set(header);
      return result.value;
    }
    writeU64(viewOf(header), 0, result.page);
    return header;
  }

  // ------------------------------------------------------------------------------------ one tree

  /** Steps 1 to 3 of the head; a bucket that does not exist yet is made of new elements alone. */
  private buildTree(task: TreeTask): TreeResult {
    const { batch } = task.ops;
    if (task.place === undefined) {
      this.gathering.clear();
      this.gathering.addOps({ batch, from: 0, to: batch.count });
      return this.finishLeafRoot(task);
    }
    if (batch.count === 0) return { kind: 'unchanged' };
    const levels = touchLeaves(this.cache, task.place, batch);
    this.lower.clear();
    for (let depth = levels.length - 1; depth > 0; depth--) {
      this.buildLevel(levels[depth] as Touched[], task);
      const done = this.lower;
      this.lower = this.upper;
      this.upper = done;
      this.upper.clear();
    }
    return this.buildRoot((levels[0] as Touched[])[0] as Touched, task);
  }

  /** Writes all groups of a level into `upper`, reading new children from `lower`. */
  private buildLevel(nodes: readonly Touched[], task: TreeTask): void {
    this.upper.clear();
    for (let first = 0; first < nodes.length; ) {
      const parent = (nodes[first] as Touched).parent as Touched;
      let end = first + 1;
      while (end < nodes.length && (nodes[end] as Touched).parent === parent) end++;
      const family = nodes.slice(first, end);
      for (const group of planFamily(this.cache, parent, family, this.lower, task.ops.batch)) {
        const from = this.upper.count;
        this.gatherGroup(parent, family, group, task);
        if (group.isLeaf) this.writeLeaves(task);
        else this.writeBranches(task);
        parent.edits.push({ from: group.from, to: group.to, first: from, end: this.upper.count });
      }
      first = end;
    }
  }

  /** All children of a group, changed or not, become one row of elements. */
  private gatherGroup(
    parent: Touched,
    family: readonly Touched[],
    group: { readonly from: number; readonly to: number },
    task: TreeTask,
  ): void {
    this.gathering.clear();
    let next = 0;
    for (let index = group.from; index <= group.to; index++) {
      // Anew for each child: gathering one leaves the cache at another page.
      this.cache.locate(parent.page);
      const page = branchChild(this.cache.view, this.cache.base, index);
      while (next < family.length && (family[next] as Touched).childIndex < index) next++;
      const node = family[next];
      this.gatherNode(page, node?.childIndex === index ? node : undefined, task);
    }
  }

  /** Adds an old page with its changes, and frees it. */
  private gatherNode(page: number, node: Touched | undefined, task: TreeTask): void {
    const ref = pageRef(this.cache, page, 0);
    this.freelist.free(page, pageOverflow(ref.view, ref.base) + 1);
    if (pageFlags(ref.view, ref.base) === FLAG_LEAF) {
      const ops =
        node === undefined
          ? undefined
          : { batch: task.ops.batch, from: node.opFrom, to: node.opTo };
      this.gathering.addLeaf(ref, ops, task.ops.areBuckets);
      return;
    }
    this.gathering.addSource(ref);
    this.gatherBranch(ref, node);
  }

  /** Old children between the edits, new ones in their place. */
  private gatherBranch(ref: PageRef, node: Touched | undefined): void {
    let done = 0;
    if (node !== undefined) {
      for (const edit of node.edits) {
        this.gathering.addOldBranch(ref, done, edit.from);
        this.gathering.addChildren(this.lower, edit.first, edit.end);
        done = edit.to + 1;
      }
    }
    this.gathering.addOldBranch(ref, done, pageCount(ref.view, ref.base));
  }

  // ---------------------------------------------------------------------------------------- roots

  /** A root has no siblings to join: it is written, inlined, or gives way to its only child. */
  private buildRoot(node: Touched, task: TreeTask): TreeResult {
    const place = task.place as TreePlace;
    this.gathering.clear();
    if (!isChanged(this.cache, node, place, task.ops.batch)) return { kind: 'unchanged' };
    if (place.inlineBase >= 0) {
      const ops = { batch: task.ops.batch, from: node.opFrom, to: node.opTo };
      this.gathering.addLeaf(pageRef(this.cache, place.root, place.inlineBase), ops, false);
      return this.finishLeafRoot(task);
    }
    this.gatherNode(node.page, node, task);
    if (node.isLeaf) return this.finishLeafRoot(task);
    return this.finishBranchRoot(task);
  }

  private finishLeafRoot(task: TreeTask): TreeResult {
    const { gathering } = this;
    // As bbolt decides (bucket.go, inlineable): a leaf of up to a quarter of a page.
    const inlineBytesMax = this.pageSizeBytes >> 2;
    if (!task.isTopLevel && !gathering.holdsBucket && gathering.sizeBytes <= inlineBytesMax) {
      const writer = this.writer as ImageWriter;
      const value = writer.inlineImage(gathering, task.ops, BUCKET_HEADER_BYTES);
      return { kind: 'inline', value };
    }
    this.upper.clear();
    this.writeLeaves(task);
    if (this.upper.count === 0) {
      // An empty tree is one empty leaf.
      (this.writer as ImageWriter).writeLeaf(gathering, 0, 0, task.ops, this.upper);
    }
    return this.raise(task);
  }

  private finishBranchRoot(task: TreeTask): TreeResult {
    const { gathering } = this;
    if (gathering.count === 0) {
      if (!task.isTopLevel) return { kind: 'inline', value: emptyInline() };
      return this.finishLeafRoot(task);
    }
    if (gathering.count === 1) return { kind: 'page', page: this.onlyChild() };
    this.upper.clear();
    this.writeBranches(task);
    return this.raise(task);
  }

  /** The root branch has one child left: that becomes the root, unless it, too, has only one. */
  private onlyChild(): number {
    const { gathering } = this;
    const where = gathering.at[0] as number;
    const source = gathering.sources[gathering.source[0] as number];
    let page =
      source === undefined
        ? (this.lower.pages[where] as number)
        : source.view.getUint32(where + 8, true);
    for (let level = 0; level < DEPTH_MAX; level++) {
      const child = this.skipOnlyChild(page);
      if (child === undefined) return page;
      page = child;
    }
    throw new DamagedFile(`page ${page}: the tree is too deep`);
  }

  /** The child of a branch that has only one; that branch is free then. */
  private skipOnlyChild(page: number): number | undefined {
    const writer = this.writer as ImageWriter;
    if (writer.isNew(page)) return writer.dropIfOnlyChild(page);
    const ref = pageRef(this.cache, page, 0);
    if (pageFlags(ref.view, ref.base) === FLAG_LEAF || pageCount(ref.view, ref.base) > 1) {
      return undefined;
    }
    this.freelist.free(page, pageOverflow(ref.view, ref.base) + 1);
    return branchChild(ref.view, ref.base, 0);
  }

  /** New branches above the written pages until one is left. */
  private raise(task: TreeTask): TreeResult {
    while (this.upper.count > 1) {
      const done = this.lower;
      this.lower = this.upper;
      this.upper = done;
      this.upper.clear();
      this.gathering.clear();
      this.gathering.addChildren(this.lower, 0, this.lower.count);
      this.writeBranches(task);
    }
    return { kind: 'page', page: this.upper.pages[0] as number };
  }

  // --------------------------------------------------------------------------------------- splits

  /** The gathered elements as leaves; none if there are no elements. */
  private writeLeaves(task: TreeTask): void {
    const { gathering } = this;
    const writer = this.writer as ImageWriter;
    for (let from = 0; from < gathering.count; ) {
      const end = this.split.leafEnd(from, task.ops.batch);
      writer.writeLeaf(gathering, from, end, task.ops, this.upper);
      from = end;
    }
  }

  /** The gathered children as branches; none if there are no children. */
  private writeBranches(task: TreeTask): void {
    const { gathering, pageSizeBytes } = this;
    const writer = this.writer as ImageWriter;
    const fillBytes = Math.floor(pageSizeBytes * task.ops.batch.fill);
    let from = 0;
    let left = gathering.sizeBytes;
    // A branch has two children or more, or the tree would gain levels for nothing.
    while (left > pageSizeBytes && gathering.count - from >= 4) {
      const end = this.partEnd({ from, least: 2, fillBytes });
      left -= gathering.elementsBytes(from, end);
      writer.writeBranch(gathering, from, end, this.lower, this.upper);
      from = end;
    }
    if (gathering.count > 0) {
      writer.writeBranch(gathering, from, gathering.count, this.lower, this.upper);
    }
  }

  /**
   * End of a part that starts at `from`: at least `least` elements, and `least` stay for the
   * rest.
   */
  private partEnd(part: {
    readonly from: number;
    readonly least: number;
    readonly fillBytes: number;
  }): number {
    const { gathering } = this;
    const last = gathering.count - part.least;
    let end = part.from;
    let sizeBytes = PAGE_HEADER_BYTES;
    while (end < last) {
      sizeBytes += ELEMENT_BYTES + (gathering.size[end] as number);
      if (end - part.from >= part.least && sizeBytes > part.fillBytes) break;
      end++;
    }
    return end;
  }
}

function emptyInline(): Uint8Array {
  const value = new Uint8Array(EMPTY_INLINE_BYTES);
  const header = { id: 0, flags: FLAG_LEAF, count: 0, overflow: 0 };
  writePageHeader(viewOf(value), BUCKET_HEADER_BYTES, header);
  return value;
}

/** The changes of the top level: each changed bucket's new value, by name. */
function topLevelBatch(
  batches: readonly SortedBatch[],
  values: readonly Uint8Array[],
): SortedBatch {
  let sizeBytes = 0;
  for (const { bucket } of batches) sizeBytes += bucket.length;
  const keys = new Uint8Array(sizeBytes);
  const keyAt = new Uint32Array(batches.length + 1);
  let at = 0;
  for (let i = 0; i < batches.length; i++) {
    const { bucket } = batches[i] as SortedBatch;
    keys.set(bucket, at);
    at += bucket.length;
    keyAt[i + 1] = at;
  }
  const bucket = new Uint8Array(0);
  return { bucket, count: batches.length, keys, keyAt, values, fill: 0.5 };
}
