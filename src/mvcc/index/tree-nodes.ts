// The nodes of the key index's tree, in two slabs, and what can be said of a node without
// searching: its slots, its parent, its counts.
//
//   leaf    512 bytes: count, next, previous, parent, skip, then up to LEAF_MAX record numbers in
//          key order, and their heads (key-column.ts)
//   inner  1216 bytes: one slot per child, in columns: newest main revision in it (double), number,
//          record of its smallest key, live keys, head; and count, parent, skip, level (1: the
//          children are leaves)
//
// Numbers of leaves and inner nodes overlap: a number means something only with its level.

import { assert } from '../../base/assert.js';
import type { KeyBytes } from './key-bytes.js';
import { KeyColumn } from './key-column.js';
import { KEY_LEAF, KEY_MAIN, KEY_SUB } from './key-record.js';
import { Slab } from './slab.js';

// A leaf: 128 words.
const LEAF_BYTES = 512;
export const LEAF_COUNT = 0;
export const LEAF_NEXT = 1;
export const LEAF_PREVIOUS = 2;
export const LEAF_PARENT = 3;
const LEAF_SKIP = 4;
export const LEAF_IDS = 5;
const LEAF_HEADS = 65;
export const LEAF_MAX = 60;

// An inner node: doubles 0..49 are the newest mains, then words.
const INNER_BYTES = 1216;
export const INNER_MAX = 50;
export const INNER_COUNT = 100;
export const INNER_PARENT = 101;
/** 1: the children are leaves. */
export const INNER_LEVEL = 102;
const INNER_SKIP = 103;
export const INNER_CHILD = 104;
export const INNER_FIRST = 154;
export const INNER_LIVE = 204;
const INNER_HEADS = 254;

const INNER_COLUMNS = [INNER_CHILD, INNER_FIRST, INNER_LIVE, INNER_HEADS] as const;

export class TreeNodes {
  readonly leaves = new Slab(LEAF_BYTES);
  readonly inners = new Slab(INNER_BYTES);
  /** The keys of leaves, and the smallest keys of an inner node's children. */
  readonly leafKeys: KeyColumn;
  readonly innerKeys: KeyColumn;
  private readonly records: Slab;

  constructor(records: Slab, bytes: KeyBytes) {
    this.records = records;
    this.leafKeys = new KeyColumn(this.leaves, records, bytes, {
      count: LEAF_COUNT,
      skip: LEAF_SKIP,
      ids: LEAF_IDS,
      heads: LEAF_HEADS,
    });
    this.innerKeys = new KeyColumn(this.inners, records, bytes, {
      count: INNER_COUNT,
      skip: INNER_SKIP,
      ids: INNER_FIRST,
      heads: INNER_HEADS,
    });
  }

  sizeBytes(): number {
    return this.leaves.sizeBytes() + this.inners.sizeBytes();
  }

  // ------------------------------------------------------------------------------------ slots

  slotOfChild(node: number, child: number): number {
    const words = this.inners.u32[node >>> this.inners.shift];
    const at = (node & this.inners.mask) * this.inners.words;
    const count = words[at + INNER_COUNT];
    let slot = 0;
    while (slot < count && words[at + INNER_CHILD + slot] !== child) slot++;
    assert(slot < count, 'a child is in the parent it names');
    return slot;
  }

  setParent(child: number, level: number, parent: number): void {
    if (level === 0) this.leaves.setWord(child, LEAF_PARENT, parent);
    else this.inners.setWord(child, INNER_PARENT, parent);
  }

  firstOf(node: number, level: number): number {
    return level === 0 ? this.leaves.word(node, LEAF_IDS) : this.inners.word(node, INNER_FIRST);
  }

  /** Moves `count` slots of an inner node from `from` to `to`, in all columns. */
  shiftSlots(node: number, from: number, to: number, count: number): void {
    const inners = this.inners;
    const words = inners.u32[node >>> inners.shift];
    const doubles = inners.f64[node >>> inners.shift];
    const at = (node & inners.mask) * inners.words;
    const atDouble = (node & inners.mask) * inners.doubles;
    for (const column of INNER_COLUMNS) {
      const start = at + column;
      words.copyWithin(start + to, start + from, start + from + count);
    }
    doubles.copyWithin(atDouble + to, atDouble + from, atDouble + from + count);
  }

  /** Copies `count` slots of one node behind the slots of another, children included. */
  moveSlots(from: number, slot: number, count: number, to: number): void {
    const inners = this.inners;
    const level = inners.word(from, INNER_LEVEL);
    const used = inners.word(to, INNER_COUNT);
    for (let i = 0; i < count; i++) {
      const child = inners.word(from, INNER_CHILD + slot + i);
      inners.setWord(to, INNER_CHILD + used + i, child);
      inners.setWord(to, INNER_FIRST + used + i, inners.word(from, INNER_FIRST + slot + i));
      inners.setWord(to, INNER_LIVE + used + i, inners.word(from, INNER_LIVE + slot + i));
      inners.setDouble(to, used + i, inners.double(from, slot + i));
      this.setParent(child, level - 1, to);
    }
    inners.setWord(to, INNER_COUNT, used + count);
    inners.setWord(from, INNER_COUNT, slot);
    this.innerKeys.refresh(to);
    this.innerKeys.refresh(from);
  }

  /** Moves `count` slots of a leaf from `from` to `to`. */
  shiftLeafSlots(leaf: number, from: number, to: number, count: number): void {
    const words = this.leaves.u32[leaf >>> this.leaves.shift];
    const ids = (leaf & this.leaves.mask) * this.leaves.words + LEAF_IDS;
    const heads = ids - LEAF_IDS + LEAF_HEADS;
    words.copyWithin(ids + to, ids + from, ids + from + count);
    words.copyWithin(heads + to, heads + from, heads + from + count);
  }

  /** Copies `count` slots of one leaf behind those of another. */
  moveLeafSlots(from: number, slot: number, count: number, to: number): void {
    const leaves = this.leaves;
    const used = leaves.word(to, LEAF_COUNT);
    for (let i = 0; i < count; i++) {
      const id = leaves.word(from, LEAF_IDS + slot + i);
      leaves.setWord(to, LEAF_IDS + used + i, id);
      this.records.setWord(id, KEY_LEAF, to);
    }
    leaves.setWord(to, LEAF_COUNT, used + count);
    leaves.setWord(from, LEAF_COUNT, slot);
    this.leafKeys.refresh(to);
    this.leafKeys.refresh(from);
  }

  // ------------------------------------------------------------------------------------ upwards

  /** The record changed in `main`; `liveDelta` keys more (or less) are live. HOT: mvcc.put */
  touch(id: number, main: number, liveDelta: number): void {
    const inners = this.inners;
    let child = this.records.word(id, KEY_LEAF);
    let node = this.leaves.word(child, LEAF_PARENT);
    while (node !== 0) {
      const words = inners.u32[node >>> inners.shift];
      const at = (node & inners.mask) * inners.words;
      let slot = 0;
      while (words[at + INNER_CHILD + slot] !== child) slot++;
      inners.f64[node >>> inners.shift][(node & inners.mask) * inners.doubles + slot] = main;
      words[at + INNER_LIVE + slot] += liveDelta;
      child = node;
      node = words[at + INNER_PARENT];
    }
  }

  /** From `child` in `node` upwards: a record of revision `main` came in. */
  raise(child: number, node: number, main: number, liveDelta: number): void {
    let below = child;
    let at = node;
    while (at !== 0) {
      const slot = this.slotOfChild(at, below);
      if (this.inners.double(at, slot) < main) this.inners.setDouble(at, slot, main);
      const live = this.inners.word(at, INNER_LIVE + slot) + liveDelta;
      this.inners.setWord(at, INNER_LIVE + slot, live);
      below = at;
      at = this.inners.word(at, INNER_PARENT);
    }
  }

  /** The smallest key of a leaf changed: the separators above say so. */
  setFirst(leaf: number, id: number): void {
    let child = leaf;
    let node = this.leaves.word(leaf, LEAF_PARENT);
    while (node !== 0) {
      const slot = this.slotOfChild(node, child);
      this.innerKeys.place(node, slot, id);
      if (slot !== 0) return;
      child = node;
      node = this.inners.word(node, INNER_PARENT);
    }
  }

  setFirstOfInner(inner: number, level: number): void {
    let child = inner;
    let node = this.inners.word(inner, INNER_PARENT);
    const first = this.inners.word(inner, INNER_FIRST);
    assert(level > 0, 'inner nodes are above the leaves');
    while (node !== 0) {
      const slot = this.slotOfChild(node, child);
      this.innerKeys.place(node, slot, first);
      if (slot !== 0) return;
      child = node;
      node = this.inners.word(node, INNER_PARENT);
    }
  }

  // ------------------------------------------------------------------------------------ counts

  /** The left child of `parent` got all that the right one had: so do its count and newest main. */
  takeOver(parent: number, left: number, right: number): void {
    const inners = this.inners;
    const to = this.slotOfChild(parent, left);
    const from = this.slotOfChild(parent, right);
    const live = inners.word(parent, INNER_LIVE + to) + inners.word(parent, INNER_LIVE + from);
    inners.setWord(parent, INNER_LIVE + to, live);
    inners.setWord(parent, INNER_LIVE + from, 0);
    inners.setDouble(parent, to, Math.max(inners.double(parent, to), inners.double(parent, from)));
  }

  /** Sets count and newest main of `child` in its parent, which is at `level`. */
  recount(child: number, level: number): void {
    const isLeaf = level === 1;
    const parent = isLeaf
      ? this.leaves.word(child, LEAF_PARENT)
      : this.inners.word(child, INNER_PARENT);
    const slot = this.slotOfChild(parent, child);
    const live = isLeaf ? this.liveOfLeaf(child) : this.liveOfInner(child);
    const newest = isLeaf ? this.newestOfLeaf(child) : this.newestOfInner(child);
    this.inners.setWord(parent, INNER_LIVE + slot, live);
    this.inners.setDouble(parent, slot, newest);
  }

  liveOfLeaf(leaf: number): number {
    const count = this.leaves.word(leaf, LEAF_COUNT);
    let live = 0;
    for (let i = 0; i < count; i++) {
      if (this.isLive(this.leaves.word(leaf, LEAF_IDS + i))) live++;
    }
    return live;
  }

  newestOfLeaf(leaf: number): number {
    const count = this.leaves.word(leaf, LEAF_COUNT);
    let newest = 0;
    for (let i = 0; i < count; i++) {
      const main = this.records.double(this.leaves.word(leaf, LEAF_IDS + i), KEY_MAIN);
      if (main > newest) newest = main;
    }
    return newest;
  }

  liveOfInner(inner: number): number {
    const count = this.inners.word(inner, INNER_COUNT);
    let live = 0;
    for (let i = 0; i < count; i++) live += this.inners.word(inner, INNER_LIVE + i);
    return live;
  }

  newestOfInner(inner: number): number {
    const count = this.inners.word(inner, INNER_COUNT);
    let newest = 0;
    for (let i = 0; i < count; i++) {
      const main = this.inners.double(inner, i);
      if (main > newest) newest = main;
    }
    return newest;
  }

  isLive(id: number): boolean {
    return (this.records.word(id, KEY_SUB) & 1) === 0;
  }
}
