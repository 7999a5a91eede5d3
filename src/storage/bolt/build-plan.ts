// The plan of a build: which nodes the changes touch, and which neighbours become one.
//
// `touchLeaves` goes down once per touched leaf: the smallest key of a next sibling on the way
// down bounds the changes that fall into that leaf, so a run of ascending puts costs one descent.
// `planFamily` looks at the touched children of one branch: a child that lost keys and is under a
// quarter of a page is grouped with its right neighbours until the group is large enough, at the
// end of the branch with its left ones.

import { assert } from '../../base/assert.js';
import { keyBytesOf, type SortedBatch, valueBytesOf } from './batch.js';
import { branchUse, type Children, measureLeaf, type PageRef, pageUse } from './gather.js';
import { isWasteful } from './leaf-split.js';
import {
  compareKeys,
  DamagedFile,
  ELEMENT_BYTES,
  FLAG_LEAF,
  PAGE_HEADER_BYTES,
  pageCount,
  pageFlags,
} from './page.js';
import type { PageCache } from './page-cache.js';
import { branchChild, branchIndex, DEPTH_MAX, type TreePlace } from './tree.js';

/** Children [from, to] of a branch are replaced by new children [first, end). */
export interface Edit {
  readonly from: number;
  readonly to: number;
  readonly first: number;
  readonly end: number;
}

/** A node that changes. */
export interface Touched {
  readonly page: number;
  readonly isLeaf: boolean;
  readonly parent: Touched | undefined;
  /** Its place in the parent. */
  readonly childIndex: number;
  /** Leaf: the changes [opFrom, opTo) fall into it. */
  readonly opFrom: number;
  readonly opTo: number;
  /** Branch: what becomes of its touched children, ascending; filled level by level. */
  readonly edits: Edit[];
}

/** Adjacent children [from, to] that are rewritten together. */
export interface Group {
  from: number;
  to: number;
  readonly isLeaf: boolean;
}

export function pageRef(cache: PageCache, page: number, offset: number): PageRef {
  cache.locate(page);
  return { bytes: cache.bytes, view: cache.view, base: cache.base + offset };
}

// ---------------------------------------------------------------------------------- touched nodes

/** Touched nodes by depth, each level in key order; level 0 is the root alone. */
export function touchLeaves(cache: PageCache, place: TreePlace, batch: SortedBatch): Touched[][] {
  const levels: Touched[][] = [];
  if (place.inlineBase >= 0) {
    const range = { opFrom: 0, opTo: batch.count };
    return [[{ page: 0, isLeaf: true, parent: undefined, childIndex: 0, ...range, edits: [] }]];
  }
  const descent = new Descent(cache, levels);
  for (let op = 0; op < batch.count; ) op = descent.touch(place.root, batch, op);
  return levels;
}

class Descent {
  private readonly cache: PageCache;
  private readonly levels: Touched[][];
  /** The tightest upper bound met on the way down: a branch key in its page. */
  private bound: PageRef | undefined;
  private boundAt = 0;

  constructor(cache: PageCache, levels: Touched[][]) {
    this.cache = cache;
    this.levels = levels;
  }

  /** Goes down for change `op`; returns the first change that does not fall into the same leaf. */
  touch(root: number, batch: SortedBatch, op: number): number {
    this.bound = undefined;
    let page = root;
    let parent: Touched | undefined;
    let childIndex = 0;
    for (let depth = 0; ; depth++) {
      if (depth === DEPTH_MAX) throw new DamagedFile(`page ${page}: the tree is too deep`);
      const ref = pageRef(this.cache, page, 0);
      if (pageFlags(ref.view, ref.base) === FLAG_LEAF) {
        const opTo = this.opsEnd(batch, op);
        const node = { page, isLeaf: true, parent, childIndex, opFrom: op, opTo, edits: [] };
        this.level(depth).push(node);
        return opTo;
      }
      parent = this.touchBranch(depth, page, parent, childIndex);
      childIndex = this.childFor(ref, batch, op);
      page = branchChild(ref.view, ref.base, childIndex);
    }
  }

  private touchBranch(
    depth: number,
    page: number,
    parent: Touched | undefined,
    childIndex: number,
  ): Touched {
    const level = this.level(depth);
    // The branch of the change before, if it is the same: changes ascend, so no other can be.
    const last = level[level.length - 1];
    if (last !== undefined && last.page === page) return last;
    const node: Touched = {
      page,
      isLeaf: false,
      parent,
      childIndex,
      opFrom: 0,
      opTo: 0,
      edits: [],
    };
    level.push(node);
    return node;
  }

  /** Ops ascend, so nodes come in key order within their level. */
  private level(depth: number): Touched[] {
    while (this.levels.length <= depth) this.levels.push([]);
    return this.levels[depth] as Touched[];
  }

  /** The child that the change's key belongs to; the key of its next sibling bounds the leaf. */
  private childFor(branch: PageRef, batch: SortedBatch, op: number): number {
    const { bytes, view, base } = branch;
    const keyAt = batch.keyAt[op] as number;
    const index = branchIndex(bytes, view, base, batch.keys, keyAt, keyBytesOf(batch, op));
    if (index + 1 < pageCount(view, base)) {
      this.bound = branch;
      this.boundAt = base + PAGE_HEADER_BYTES + (index + 1) * ELEMENT_BYTES;
    }
    return index;
  }

  /** The first change at or after `op` whose key is not below the bound. */
  private opsEnd(batch: SortedBatch, op: number): number {
    const bound = this.bound;
    if (bound === undefined) return batch.count;
    const boundKeyAt = this.boundAt + bound.view.getUint32(this.boundAt, true);
    const boundBytes = bound.view.getUint32(this.boundAt + 4, true);
    let end = op + 1;
    while (end < batch.count) {
      const keyAt = batch.keyAt[end] as number;
      const keyBytes = keyBytesOf(batch, end);
      const order = compareKeys(batch.keys, keyAt, keyBytes, bound.bytes, boundKeyAt, boundBytes);
      if (order >= 0) break;
      end++;
    }
    return end;
  }
}

// ----------------------------------------------------------------------------------------- groups

/** Only a deletion can leave a page without a change, or too empty. */
function hasDeletion(node: Touched, batch: SortedBatch): boolean {
  for (let op = node.opFrom; op < node.opTo; op++) if (valueBytesOf(batch, op) < 0) return true;
  return false;
}

/** Whether a touched root has to be written again. */
export function isChanged(
  cache: PageCache,
  node: Touched,
  place: TreePlace,
  batch: SortedBatch,
): boolean {
  if (!node.isLeaf) return node.edits.length > 0;
  if (!hasDeletion(node, batch)) return true;
  const leaf = pageRef(cache, place.root, Math.max(0, place.inlineBase));
  return measureLeaf(leaf, { batch, from: node.opFrom, to: node.opTo }).isChanged;
}

/** The groups of one branch's touched children, in order; unchanged children get none. */
export function planFamily(
  cache: PageCache,
  parent: Touched,
  family: readonly Touched[],
  lower: Children,
  batch: SortedBatch,
): Group[] {
  const plan = new FamilyPlan(cache, parent, family, lower, batch);
  return plan.groups();
}

class FamilyPlan {
  private readonly cache: PageCache;
  private readonly parent: PageRef;
  private readonly family: readonly Touched[];
  private readonly lower: Children;
  private readonly batch: SortedBatch;
  private readonly thresholdBytes: number;

  constructor(
    cache: PageCache,
    parent: Touched,
    family: readonly Touched[],
    lower: Children,
    batch: SortedBatch,
  ) {
    this.cache = cache;
    this.parent = pageRef(cache, parent.page, 0);
    this.family = family;
    this.lower = lower;
    this.batch = batch;
    this.thresholdBytes = cache.pageSizeBytes >> 2;
  }

  groups(): Group[] {
    const groups: Group[] = [];
    let covered = -1;
    for (const node of this.family) {
      // A group before has taken it in.
      if (node.childIndex <= covered) continue;
      const lacking = this.lackingBytes(node);
      if (lacking === undefined) continue;
      const { childIndex, isLeaf } = node;
      const group: Group = { from: childIndex, to: childIndex, isLeaf };
      if (lacking > 0) this.extend(group, lacking, groups);
      covered = group.to;
      groups.push(group);
    }
    return groups;
  }

  /**
   * Bytes that a changed node lacks to stand alone: 0 if it may, undefined if it is not changed.
   * An empty one stands alone, too: it vanishes.
   */
  private lackingBytes(node: Touched): number | undefined {
    if (!node.isLeaf) {
      if (node.edits.length === 0) return undefined;
      return this.lackingOf(this.branchAfter(node), 2);
    }
    if (!hasDeletion(node, this.batch)) return 0;
    const range = { batch: this.batch, from: node.opFrom, to: node.opTo };
    const after = measureLeaf(pageRef(this.cache, node.page, 0), range);
    if (!after.isChanged) return undefined;
    return this.lackingOf(after, isWasteful(after.sizeBytes, this.cache.pageSizeBytes) ? 2 : 1);
  }

  /** `countMin`: a branch of one child looks for company even when it is large enough. */
  private lackingOf(
    use: { readonly count: number; readonly sizeBytes: number },
    countMin: number,
  ): number {
    if (use.count === 0) return 0;
    const lacking = Math.max(0, this.thresholdBytes - use.sizeBytes);
    return use.count < countMin ? Math.max(1, lacking) : lacking;
  }

  /** Elements and bytes of a branch after its edits. */
  private branchAfter(node: Touched): { readonly count: number; readonly sizeBytes: number } {
    const ref = pageRef(this.cache, node.page, 0);
    const before = branchUse(ref);
    let { count, sizeBytes } = before;
    for (const edit of node.edits) {
      for (let i = edit.from; i <= edit.to; i++) {
        const at = ref.base + PAGE_HEADER_BYTES + i * ELEMENT_BYTES;
        sizeBytes -= ELEMENT_BYTES + ref.view.getUint32(at + 4, true);
        count--;
      }
      for (let i = edit.first; i < edit.end; i++) {
        sizeBytes += ELEMENT_BYTES + (this.lower.keyBytes[i] as number);
        count++;
      }
    }
    // Only who has lost children looks for neighbours (bbolt: `unbalanced`).
    const lostChildren = count < before.count;
    return { count, sizeBytes: lostChildren ? sizeBytes : this.thresholdBytes + sizeBytes };
  }

  /** Takes neighbours in until the group is large enough, to the right first. */
  private extend(group: Group, lackingBytes: number, before: Group[]): void {
    const childCount = pageCount(this.parent.view, this.parent.base);
    let lacking = lackingBytes;
    while (lacking > 0 && group.to + 1 < childCount) {
      const use = this.useOf(group.to + 1, group.isLeaf);
      if (use === undefined) break;
      group.to++;
      lacking -= use;
    }
    while (lacking > 0 && group.from > 0) {
      const last = before[before.length - 1];
      // The left neighbour is a group already: both become one, which is large enough.
      if (last !== undefined && last.to === group.from - 1) {
        if (last.isLeaf !== group.isLeaf) return;
        before.pop();
        group.from = last.from;
        return;
      }
      const use = this.useOf(group.from - 1, group.isLeaf);
      if (use === undefined) return;
      group.from--;
      lacking -= use;
    }
  }

  /**
   * Bytes that child `index` brings into a group; undefined if it is of the other kind. At least 1,
   * so that a branch of one child is content with any neighbour.
   */
  private useOf(index: number, isLeaf: boolean): number | undefined {
    const page = branchChild(this.parent.view, this.parent.base, index);
    const ref = pageRef(this.cache, page, 0);
    if ((pageFlags(ref.view, ref.base) === FLAG_LEAF) !== isLeaf) return undefined;
    // A neighbour with changes of its own is measured with them.
    const node = this.family.find((touched) => touched.childIndex === index);
    if (!isLeaf) {
      const use = node === undefined ? branchUse(ref) : this.branchAfter(node);
      return use.count === 0 ? 0 : Math.max(1, use.sizeBytes - PAGE_HEADER_BYTES);
    }
    if (node === undefined) return pageUse(ref).sizeBytes - PAGE_HEADER_BYTES;
    const range = { batch: this.batch, from: node.opFrom, to: node.opTo };
    const after = measureLeaf(ref, range);
    assert(after.count > 0 || after.sizeBytes === PAGE_HEADER_BYTES, 'an empty leaf is a header');
    return after.sizeBytes - PAGE_HEADER_BYTES;
  }
}
