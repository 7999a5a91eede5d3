// Building the tree of a whole key index at once: records sorted by key, leaves three quarters
// full, then row by row the inner nodes above. Used after a restore, where a million inserts in
// revision order would each search the tree; it goes in slices, since a received snapshot is built
// up while the member goes on answering.

import { KEY_LEAF, KEY_LENGTH, KEY_PLACE } from './key-record.js';
import type { KeyBytes } from './key-bytes.js';
import { KeySort } from './key-sort.js';
import type { Slab } from './slab.js';
import {
  INNER_CHILD,
  INNER_COUNT,
  INNER_FIRST,
  INNER_LEVEL,
  INNER_MAX,
  LEAF_COUNT,
  LEAF_IDS,
  LEAF_MAX,
  LEAF_NEXT,
  LEAF_PREVIOUS,
  type TreeNodes,
} from './tree-nodes.js';

const PER_LEAF = (LEAF_MAX * 3) >> 2;
const PER_INNER = (INNER_MAX * 3) >> 2;
/** Nodes between two looks at the clock. */
const NODES_PER_CHECK = 16;

export class TreeBuild {
  /** The result: levels above the leaves. */
  height = 0;

  private readonly nodes: TreeNodes;
  private readonly records: Slab;
  private readonly ids: Uint32Array;
  private readonly sort: KeySort;
  private readonly bytes: KeyBytes;
  private sortedEnd: number;
  /** The row under work: its nodes so far; `below` are the finished ones under it. */
  private row: number[] = [];
  private below: number[] = [];
  private nextRecord = 0;

  /** From all records below `end`, all in use. Those below `sortedEnd` are in key order. */
  constructor(
    nodes: TreeNodes,
    records: Slab,
    bytes: KeyBytes,
    { end, sortedEnd }: { readonly end: number; readonly sortedEnd: number },
  ) {
    this.nodes = nodes;
    this.records = records;
    this.bytes = bytes;
    this.ids = new Uint32Array(end - 1);
    for (let id = 1; id < end; id++) this.ids[id - 1] = id;
    this.sort = new KeySort(this.ids.subarray(sortedEnd - 1), records, bytes);
    this.sortedEnd = sortedEnd;
  }

  /** True when all is built; else called again in a later slice. */
  run(pastBudget: () => boolean): boolean {
    if (!this.sort.run(pastBudget)) return false;
    if (this.sortedEnd > 1) this.merge();
    if (this.height === 0 && !this.buildLeaves(pastBudget)) return false;
    while (this.row.length < this.rowEnd()) {
      this.buildInner();
      if (this.row.length === this.rowEnd() && this.row.length > 1) this.beginRow();
      if (this.row.length % NODES_PER_CHECK === 0 && pastBudget()) return false;
    }
    return true;
  }

  /** The topmost node. */
  root(): number {
    return this.row[0];
  }

  /** Merges the two sorted parts of `ids`. Only a boot has two, so this need not yield. */
  private merge(): void {
    const { ids, records, bytes, sortedEnd } = this;
    const isAfter = (id: number): boolean =>
      bytes.compareProbe(records.word(id, KEY_PLACE), records.word(id, KEY_LENGTH)) > 0;
    let at = 0;
    let next = 1;
    for (let i = sortedEnd - 1; i < ids.length; i++) {
      const id = ids[i];
      bytes.setProbeStored(records.word(id, KEY_PLACE), records.word(id, KEY_LENGTH));
      // Doubling and then halving the step skips a long run in few comparisons.
      for (let step = 1, isGrowing = true; step > 0; step = isGrowing ? step * 2 : step >> 1) {
        const end = next + step;
        if (end <= sortedEnd && isAfter(end - 1)) while (next < end) ids[at++] = next++;
        else isGrowing = false;
      }
      ids[at++] = id;
    }
    while (next < sortedEnd) ids[at++] = next++;
    this.sortedEnd = 1;
  }

  private buildLeaves(pastBudget: () => boolean): boolean {
    while (this.nextRecord < this.ids.length || this.row.length === 0) {
      this.buildLeaf();
      if (this.row.length % NODES_PER_CHECK === 0 && pastBudget()) return false;
    }
    if (this.row.length > 1) this.beginRow();
    return true;
  }

  private buildLeaf(): void {
    const leaves = this.nodes.leaves;
    const leaf = leaves.take();
    const previous = this.row.at(-1);
    if (previous !== undefined) {
      leaves.setWord(previous, LEAF_NEXT, leaf);
      leaves.setWord(leaf, LEAF_PREVIOUS, previous);
    }
    const start = this.nextRecord;
    const end = Math.min(this.ids.length, start + PER_LEAF);
    for (let i = start; i < end; i++) {
      leaves.setWord(leaf, LEAF_IDS + i - start, this.ids[i]);
      this.records.setWord(this.ids[i], KEY_LEAF, leaf);
    }
    leaves.setWord(leaf, LEAF_COUNT, end - start);
    this.nodes.leafKeys.refresh(leaf);
    this.row.push(leaf);
    this.nextRecord = end;
  }

  private beginRow(): void {
    this.below = this.row;
    this.row = [];
    this.height++;
  }

  /** Nodes that the row under work will have. */
  private rowEnd(): number {
    return this.height === 0 ? this.row.length : Math.ceil(this.below.length / PER_INNER);
  }

  /** The next parent of the row; each has about as many children. */
  private buildInner(): void {
    const { nodes, below, height } = this;
    const start = Math.floor((below.length * this.row.length) / this.rowEnd());
    const end = Math.floor((below.length * (this.row.length + 1)) / this.rowEnd());
    const parent = nodes.inners.take();
    nodes.inners.setWord(parent, INNER_LEVEL, height);
    nodes.inners.setWord(parent, INNER_COUNT, end - start);
    for (let at = start; at < end; at++) {
      const child = below[at];
      nodes.inners.setWord(parent, INNER_CHILD + at - start, child);
      nodes.inners.setWord(parent, INNER_FIRST + at - start, nodes.firstOf(child, height - 1));
      nodes.setParent(child, height - 1, parent);
      nodes.recount(child, height);
    }
    nodes.innerKeys.refresh(parent);
    this.row.push(parent);
  }
}
