// The order side of the key index: a B+tree of record numbers, in slabs.
//
// Leaves hold up to LEAF_MAX record numbers in key order and are linked in both directions. Inner
// nodes hold, for each child: its number, the record of its smallest key (the separator, kept
// exact), how many of its keys are live now, and the newest main revision in it. Parents are known
// from below, so a change of a record walks up from its leaf without a search.
//
// What the counts are for: a subtree whose newest revision is <= r has as many live keys at r as it
// has now. So a count at revision r skips every subtree that did not change since, and at the
// current revision takes O(log n) steps.
//
// Cursors are only good until the next insert or remove; whoever works in slices keeps the key and
// seeks again.

import { assert } from '../../base/assert.js';
import type { KeyBytes } from './key-bytes.js';
import { KEY_LEAF, KEY_MAIN } from './key-record.js';
import type { Slab } from './slab.js';
import { TreeBuild } from './tree-build.js';
import {
  INNER_CHILD,
  INNER_COUNT,
  INNER_LEVEL,
  INNER_LIVE,
  INNER_MAX,
  INNER_PARENT,
  LEAF_COUNT,
  LEAF_IDS,
  LEAF_MAX,
  LEAF_NEXT,
  LEAF_PARENT,
  LEAF_PREVIOUS,
  TreeNodes,
} from './tree-nodes.js';

/** Children of an inner node that may stay before it is merged into its neighbour. */
const INNER_FEW = 12;
const LEAF_FEW = 15;

/** A place in the tree. */
export class TreeCursor {
  leaf = 0;
  position = 0;
  /** The tree's count of changes when the place was found. */
  stamp = -1;
}

export class KeyTree {
  private readonly records: Slab;
  private readonly bytes: KeyBytes;
  private readonly nodes: TreeNodes;
  private readonly leaves: Slab;
  private readonly inners: Slab;
  private root: number;
  /** Levels above the leaves; 0: the root is a leaf. */
  private height = 0;
  /** Counts inserts and removes: cursors from before are stale. */
  private stamp = 0;

  constructor(records: Slab, bytes: KeyBytes) {
    this.records = records;
    this.bytes = bytes;
    this.nodes = new TreeNodes(records, bytes);
    this.leaves = this.nodes.leaves;
    this.inners = this.nodes.inners;
    this.root = this.leaves.take();
  }

  sizeBytes(): number {
    return this.nodes.sizeBytes();
  }

  // ------------------------------------------------------------------------------------ reading

  /** To the first record whose key is >= the probe; false: there is none. */
  seek(cursor: TreeCursor): boolean {
    const node = this.leafOfProbe();
    cursor.leaf = node;
    cursor.position = this.nodes.leafKeys.search(node, 0, false);
    cursor.stamp = this.stamp;
    return cursor.position < this.leaves.word(node, LEAF_COUNT) || this.nextLeaf(cursor);
  }

  /** To the first record of the next leaf; false (and behind the end) if this was the last. */
  nextLeaf(cursor: TreeCursor): boolean {
    const next = this.leaves.word(cursor.leaf, LEAF_NEXT);
    if (next === 0) {
      cursor.position = this.leaves.word(cursor.leaf, LEAF_COUNT);
      return false;
    }
    cursor.leaf = next;
    cursor.position = 0;
    return true;
  }

  /** The record at the cursor; 0 behind the end of the last leaf. */
  current(cursor: TreeCursor): number {
    assert(cursor.stamp === this.stamp, 'a cursor is only good until the tree changes');
    const words = this.leaves.u32[cursor.leaf >>> this.leaves.shift];
    const at = (cursor.leaf & this.leaves.mask) * this.leaves.words;
    return cursor.position < words[at + LEAF_COUNT] ? words[at + LEAF_IDS + cursor.position] : 0;
  }

  /** To the next record; false behind the last. */
  step(cursor: TreeCursor): boolean {
    cursor.position++;
    if (cursor.position < this.leaves.word(cursor.leaf, LEAF_COUNT)) return true;
    return this.nextLeaf(cursor);
  }

  /** Live keys of the whole tree. */
  liveCount(): number {
    if (this.height === 0) return this.nodes.liveOfLeaf(this.root);
    return this.nodes.liveOfInner(this.root);
  }

  /**
   * From the start of a leaf: passes over the greatest subtree that begins here, does not hold the
   * leaf `endLeaf`, and has not changed after `revision`, and over such siblings behind it; returns
   * their live keys, the cursor stands behind them. -1: the leaf must be looked through.
   */
  skipUnchanged(cursor: TreeCursor, endLeaf: number, revision: number): number {
    assert(cursor.position === 0, 'a skip begins at the start of a leaf');
    if (this.height === 0 || cursor.leaf === endLeaf) return -1;
    let node = cursor.leaf;
    let parent = this.leaves.word(node, LEAF_PARENT);
    let bestParent = 0;
    let bestSlot = 0;
    for (let level = 1; ; level++) {
      const slot = this.nodes.slotOfChild(parent, node);
      if (this.inners.double(parent, slot) > revision) break;
      if (level > 1 && this.ancestorOf(endLeaf, level - 1).node === node) break;
      bestParent = parent;
      bestSlot = slot;
      if (slot !== 0 || level === this.height) break;
      node = parent;
      parent = this.inners.word(node, INNER_PARENT);
    }
    return bestParent === 0 ? -1 : this.skipRun(cursor, bestParent, bestSlot, endLeaf, revision);
  }

  /** Passes over child `from` of `inner` and those behind it that are the same. */
  private skipRun(
    cursor: TreeCursor,
    inner: number,
    from: number,
    endLeaf: number,
    revision: number,
  ): number {
    const inners = this.inners;
    const level = inners.word(inner, INNER_LEVEL);
    let end = inners.word(inner, INNER_COUNT);
    const above = this.ancestorOf(endLeaf, level - 1);
    if (above.parent === inner) end = this.nodes.slotOfChild(inner, above.node);
    let live = 0;
    let slot = from;
    while (slot < end && inners.double(inner, slot) <= revision) {
      live += inners.word(inner, INNER_LIVE + slot);
      slot++;
    }
    cursor.leaf = this.lastLeafOf(inner, slot - 1);
    this.nextLeaf(cursor);
    return live;
  }

  // ------------------------------------------------------------------------------------ changing

  /** Adds a record whose key is the probe and is not in the tree; its other words are set. */
  insert(id: number): void {
    this.stamp++;
    let node = this.leafOfProbe();
    const leaves = this.leaves;
    let at = this.nodes.leafKeys.search(node, 0, false);
    if (leaves.word(node, LEAF_COUNT) === LEAF_MAX) {
      const right = this.splitLeaf(node, at);
      const kept = leaves.word(node, LEAF_COUNT);
      if (at > kept || (at === kept && leaves.word(right, LEAF_COUNT) === 0)) {
        node = right;
        at -= kept;
      }
    }
    this.insertInLeaf(node, at, id);
  }

  /** Takes a record out; it must not be live any more. */
  remove(id: number): void {
    this.stamp++;
    const leaves = this.leaves;
    const leaf = this.records.word(id, KEY_LEAF);
    const words = leaves.u32[leaf >>> leaves.shift];
    const base = (leaf & leaves.mask) * leaves.words;
    const count = words[base + LEAF_COUNT];
    let at = 0;
    while (at < count && words[base + LEAF_IDS + at] !== id) at++;
    assert(at < count, 'a record is in the leaf it names');
    this.nodes.shiftLeafSlots(leaf, at + 1, at, count - at - 1);
    words[base + LEAF_COUNT] = count - 1;
    if (count === 1) {
      this.dropLeaf(leaf);
      return;
    }
    if (at === 0) this.nodes.setFirst(leaf, words[base + LEAF_IDS]);
    if (count - 1 < LEAF_FEW) this.mergeLeaf(leaf);
  }

  /** The record changed in `main`; `liveDelta` keys more (or less) are live. */
  touch(id: number, main: number, liveDelta: number): void {
    if (this.height > 0) this.nodes.touch(id, main, liveDelta);
  }

  /** Begins to fill an empty tree with all records below `end`; `adopt` takes the result. */
  beginBuild(end: number, sortedEnd: number): TreeBuild {
    assert(
      this.isRootLeaf(this.root) && this.leaves.word(this.root, LEAF_COUNT) === 0,
      'only an empty tree is built',
    );
    return new TreeBuild(this.nodes, this.records, this.bytes, { end, sortedEnd });
  }

  adopt(build: TreeBuild): void {
    this.stamp++;
    this.leaves.free(this.root);
    this.root = build.root();
    this.height = build.height;
  }

  // ------------------------------------------------------------------------------------ searches

  /** The leaf that holds the probe, or would. */
  private leafOfProbe(): number {
    const inners = this.inners;
    let node = this.root;
    for (let level = this.height; level > 0; level--) {
      // The child whose keys may hold the probe is the last one whose smallest key is <= it.
      const behind = this.nodes.innerKeys.search(node, 1, true);
      node = inners.word(node, INNER_CHILD + behind - 1);
    }
    return node;
  }

  /** The node at `level` above a leaf (0: the leaf itself), and its parent; zeros for leaf 0. */
  private ancestorOf(leaf: number, level: number): { node: number; parent: number } {
    if (leaf === 0) return { node: 0, parent: 0 };
    let node = leaf;
    let parent = this.leaves.word(leaf, LEAF_PARENT);
    for (let l = 0; l < level; l++) {
      node = parent;
      parent = this.inners.word(node, INNER_PARENT);
    }
    return { node, parent };
  }

  /** The last leaf under child `slot` of `inner`. */
  private lastLeafOf(inner: number, slot: number): number {
    let node = this.inners.word(inner, INNER_CHILD + slot);
    for (let level = this.inners.word(inner, INNER_LEVEL) - 1; level > 0; level--) {
      node = this.inners.word(node, INNER_CHILD + this.inners.word(node, INNER_COUNT) - 1);
    }
    return node;
  }

  // ------------------------------------------------------------------------------------ leaves

  private insertInLeaf(leaf: number, at: number, id: number): void {
    const leaves = this.leaves;
    const count = leaves.word(leaf, LEAF_COUNT);
    this.nodes.shiftLeafSlots(leaf, at, at + 1, count - at);
    leaves.setWord(leaf, LEAF_COUNT, count + 1);
    this.nodes.leafKeys.place(leaf, at, id);
    this.records.setWord(id, KEY_LEAF, leaf);
    const main = this.records.double(id, KEY_MAIN);
    const live = this.nodes.isLive(id) ? 1 : 0;
    if (count > 0 || this.isRootLeaf(leaf)) {
      if (at === 0) this.nodes.setFirst(leaf, id);
      this.nodes.raise(leaf, leaves.word(leaf, LEAF_PARENT), main, live);
      return;
    }
    // Linking counts the record into the lowest inner node; those above are still to be told.
    this.linkNewLeaf(leaf);
    const parent = leaves.word(leaf, LEAF_PARENT);
    this.nodes.raise(parent, this.inners.word(parent, INNER_PARENT), main, live);
  }

  /**
   * Makes room in a full leaf. In the middle: half moves right. Behind the last key of the tree: an
   * empty right leaf is started, so that ascending keys leave full leaves behind; it is linked into
   * the parents when its first record comes.
   */
  private splitLeaf(leaf: number, at: number): number {
    const leaves = this.leaves;
    const isLast = leaves.word(leaf, LEAF_NEXT) === 0;
    const right = this.appendLeaf(leaf);
    if (isLast && at === LEAF_MAX) return right;
    const half = LEAF_MAX >> 1;
    this.nodes.moveLeafSlots(leaf, half, LEAF_MAX - half, right);
    this.linkNewLeaf(right);
    return right;
  }

  /** An empty leaf behind `leaf` in the chain, not yet in any parent. */
  private appendLeaf(leaf: number): number {
    const leaves = this.leaves;
    const right = leaves.take();
    const next = leaves.word(leaf, LEAF_NEXT);
    leaves.setWord(right, LEAF_PREVIOUS, leaf);
    leaves.setWord(right, LEAF_NEXT, next);
    leaves.setWord(leaf, LEAF_NEXT, right);
    if (next !== 0) leaves.setWord(next, LEAF_PREVIOUS, right);
    return right;
  }

  /** Puts a leaf that has records into the parent, behind its left neighbour. */
  private linkNewLeaf(leaf: number): void {
    const left = this.leaves.word(leaf, LEAF_PREVIOUS);
    if (this.height === 0) this.growRoot(left);
    const parent = this.leaves.word(left, LEAF_PARENT);
    this.addChild(parent, this.nodes.slotOfChild(parent, left) + 1, leaf);
    this.nodes.recount(left, 1);
    this.nodes.recount(leaf, 1);
  }

  /** Leaves and inner nodes are numbered apart, so the number alone does not tell. */
  private isRootLeaf(leaf: number): boolean {
    return this.height === 0 && leaf === this.root;
  }

  private dropLeaf(leaf: number): void {
    if (this.isRootLeaf(leaf)) return;
    const leaves = this.leaves;
    const previous = leaves.word(leaf, LEAF_PREVIOUS);
    const next = leaves.word(leaf, LEAF_NEXT);
    if (previous !== 0) leaves.setWord(previous, LEAF_NEXT, next);
    if (next !== 0) leaves.setWord(next, LEAF_PREVIOUS, previous);
    this.removeChild(leaves.word(leaf, LEAF_PARENT), leaf);
    leaves.free(leaf);
  }

  /** Moves the records of a nearly empty leaf into its right neighbour's place, or the reverse. */
  private mergeLeaf(leaf: number): void {
    if (this.height === 0) return;
    const leaves = this.leaves;
    const parent = leaves.word(leaf, LEAF_PARENT);
    const slot = this.nodes.slotOfChild(parent, leaf);
    const isLastSlot = slot + 1 === this.inners.word(parent, INNER_COUNT);
    if (isLastSlot && slot === 0) return;
    const left = isLastSlot ? this.inners.word(parent, INNER_CHILD + slot - 1) : leaf;
    const right = leaves.word(left, LEAF_NEXT);
    const rightCount = leaves.word(right, LEAF_COUNT);
    if (leaves.word(left, LEAF_COUNT) + rightCount > (LEAF_MAX * 3) >> 2) return;
    this.nodes.moveLeafSlots(right, 0, rightCount, left);
    this.nodes.takeOver(parent, left, right);
    this.dropLeaf(right);
  }

  // ------------------------------------------------------------------------------------ inner
  // nodes

  private growRoot(child: number): void {
    const root = this.inners.take();
    this.height++;
    this.inners.setWord(root, INNER_LEVEL, this.height);
    this.inners.setWord(root, INNER_COUNT, 1);
    this.inners.setWord(root, INNER_CHILD, child);
    this.root = root;
    this.nodes.setParent(child, this.height - 1, root);
    this.nodes.innerKeys.place(root, 0, this.nodes.firstOf(child, this.height - 1));
    this.nodes.recount(child, this.height);
  }

  /** Inserts `child` at `slot`; its count and newest main are set by `recount` afterwards. */
  private addChild(node: number, slot: number, child: number): void {
    const inners = this.inners;
    let target = node;
    let at = slot;
    if (inners.word(node, INNER_COUNT) === INNER_MAX) {
      const right = this.splitInner(node);
      const kept = inners.word(node, INNER_COUNT);
      if (slot > kept) {
        target = right;
        at = slot - kept;
      }
    }
    const level = inners.word(target, INNER_LEVEL);
    const count = inners.word(target, INNER_COUNT);
    this.nodes.shiftSlots(target, at, at + 1, count - at);
    inners.setWord(target, INNER_COUNT, count + 1);
    inners.setWord(target, INNER_CHILD + at, child);
    inners.setWord(target, INNER_LIVE + at, 0);
    inners.setDouble(target, at, 0);
    this.nodes.innerKeys.place(target, at, this.nodes.firstOf(child, level - 1));
    this.nodes.setParent(child, level - 1, target);
  }

  private splitInner(node: number): number {
    const inners = this.inners;
    if (node === this.root) this.growRoot(node);
    const right = inners.take();
    const level = inners.word(node, INNER_LEVEL);
    inners.setWord(right, INNER_LEVEL, level);
    const parent = inners.word(node, INNER_PARENT);
    const slot = this.nodes.slotOfChild(parent, node);
    const half = INNER_MAX >> 1;
    this.nodes.moveSlots(node, half, INNER_MAX - half, right);
    this.addChild(parent, slot + 1, right);
    this.nodes.recount(node, level + 1);
    this.nodes.recount(right, level + 1);
    return right;
  }

  private removeChild(node: number, child: number): void {
    const inners = this.inners;
    const slot = this.nodes.slotOfChild(node, child);
    const count = inners.word(node, INNER_COUNT);
    this.nodes.shiftSlots(node, slot + 1, slot, count - slot - 1);
    inners.setWord(node, INNER_COUNT, count - 1);
    const level = inners.word(node, INNER_LEVEL);
    if (count === 1) {
      this.dropInner(node);
      return;
    }
    if (slot === 0) this.nodes.setFirstOfInner(node, level);
    if (node !== this.root) {
      if (count - 1 < INNER_FEW) this.mergeInner(node, level);
    } else if (count === 2) {
      this.lowerRoot();
    }
  }

  /** A node lost its last child. The root never does: it is lowered when one child is left. */
  private dropInner(node: number): void {
    assert(node !== this.root, 'a root above the leaves has two children');
    this.removeChild(this.inners.word(node, INNER_PARENT), node);
    this.inners.free(node);
  }

  /** The root has one child left: that child is the root. */
  private lowerRoot(): void {
    while (this.height > 0 && this.inners.word(this.root, INNER_COUNT) === 1) {
      const old = this.root;
      this.root = this.inners.word(old, INNER_CHILD);
      this.height--;
      this.nodes.setParent(this.root, this.height, 0);
      this.inners.free(old);
    }
  }

  private mergeInner(node: number, level: number): void {
    const inners = this.inners;
    const parent = inners.word(node, INNER_PARENT);
    const slot = this.nodes.slotOfChild(parent, node);
    const count = inners.word(parent, INNER_COUNT);
    if (count === 1) return;
    const leftSlot = slot + 1 < count ? slot : slot - 1;
    const left = inners.word(parent, INNER_CHILD + leftSlot);
    const right = inners.word(parent, INNER_CHILD + leftSlot + 1);
    const rightCount = inners.word(right, INNER_COUNT);
    if (inners.word(left, INNER_COUNT) + rightCount > (INNER_MAX * 3) >> 2) return;
    this.nodes.moveSlots(right, 0, rightCount, left);
    this.nodes.takeOver(parent, left, right);
    assert(level + 1 === inners.word(parent, INNER_LEVEL), 'a parent is one level up');
    this.removeChild(parent, right);
    inners.free(right);
  }
}
