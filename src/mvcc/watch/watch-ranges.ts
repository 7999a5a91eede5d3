// Ranges that are watched, ordered so that those around a key are found without looking at all.
//
// An AVL tree, ordered by where a range begins; each node knows the farthest end below it, so a
// search leaves out subtrees that end before the key. n ranges, m of them around the key: about
// log n + m steps. The recursion is as deep as the tree, which balance keeps below 1.44 * log2(n).
// Source: Cormen et al., Introduction to Algorithms, "interval trees"; Adelson-Velsky and Landis.

import { assert } from '../../base/assert.js';

/** What the tree needs of its elements; two are never equal in all three. */
export interface WatchedRange {
  readonly key: string;
  /** The first key after the range, or '' for only `key`. The tree holds no empty ranges. */
  readonly end: string;
  readonly variant: number;
}

class RangeNode<R extends WatchedRange> {
  readonly range: R;
  readonly end: string;
  farthestEnd: string;
  height = 1;
  left: RangeNode<R> | undefined = undefined;
  right: RangeNode<R> | undefined = undefined;

  constructor(range: R) {
    this.range = range;
    this.end = range.end || `${range.key}\0`;
    this.farthestEnd = this.end;
  }
}

type Subtree<R extends WatchedRange> = RangeNode<R> | undefined;

export class RangeTree<R extends WatchedRange> {
  private root: Subtree<R>;

  insert(range: R): void {
    this.root = inserted(this.root, new RangeNode(range));
  }

  remove(range: R): void {
    this.root = removed(this.root, range);
  }

  find(range: WatchedRange): R | undefined {
    let node = this.root;
    while (node !== undefined) {
      const order = compare(range, node.range);
      if (order === 0) return node.range;
      node = order < 0 ? node.left : node.right;
    }
    return undefined;
  }

  /** Adds the ranges that hold `key` to `found`. HOT: bench/suites/watch. */
  around(key: string, found: R[]): void {
    collect(this.root, key, found);
  }
}

function collect<R extends WatchedRange>(node: Subtree<R>, key: string, found: R[]): void {
  let at = node;
  while (at !== undefined && key < at.farthestEnd) {
    if (at.left !== undefined) collect(at.left, key, found);
    if (key < at.range.key) return;
    if (key < at.end) found.push(at.range);
    at = at.right;
  }
}

function compare(a: WatchedRange, b: WatchedRange): number {
  if (a.key !== b.key) return a.key < b.key ? -1 : 1;
  if (a.end !== b.end) return a.end < b.end ? -1 : 1;
  return a.variant - b.variant;
}

function inserted<R extends WatchedRange>(node: Subtree<R>, fresh: RangeNode<R>): RangeNode<R> {
  if (node === undefined) return fresh;
  const order = compare(fresh.range, node.range);
  assert(order !== 0, 'a range is in the tree once');
  if (order < 0) node.left = inserted(node.left, fresh);
  else node.right = inserted(node.right, fresh);
  return balanced(node);
}

function removed<R extends WatchedRange>(node: Subtree<R>, range: WatchedRange): Subtree<R> {
  assert(node !== undefined, 'only what is in the tree is removed');
  const order = compare(range, node.range);
  if (order < 0) node.left = removed(node.left, range);
  else if (order > 0) node.right = removed(node.right, range);
  else {
    if (node.left === undefined) return node.right;
    if (node.right === undefined) return node.left;
    const successor = first(node.right);
    successor.right = withoutFirst(node.right);
    successor.left = node.left;
    return balanced(successor);
  }
  return balanced(node);
}

function first<R extends WatchedRange>(node: RangeNode<R>): RangeNode<R> {
  let at = node;
  while (at.left !== undefined) at = at.left;
  return at;
}

function withoutFirst<R extends WatchedRange>(node: RangeNode<R>): Subtree<R> {
  if (node.left === undefined) return node.right;
  node.left = withoutFirst(node.left);
  return balanced(node);
}

function heightOf<R extends WatchedRange>(node: Subtree<R>): number {
  return node === undefined ? 0 : node.height;
}

/** The subtree with heights that differ by at most one, after a change by one below it. */
function balanced<R extends WatchedRange>(node: RangeNode<R>): RangeNode<R> {
  const tilt = heightOf(node.left) - heightOf(node.right);
  if (tilt > 1 && node.left !== undefined) {
    const { left } = node;
    if (heightOf(left.left) < heightOf(left.right)) node.left = raisedRight(left);
    return raisedLeft(node);
  }
  if (tilt < -1 && node.right !== undefined) {
    const { right } = node;
    if (heightOf(right.right) < heightOf(right.left)) node.right = raisedLeft(right);
    return raisedRight(node);
  }
  measure(node);
  return node;
}

/** The left child takes the place of its parent. */
function raisedLeft<R extends WatchedRange>(node: RangeNode<R>): RangeNode<R> {
  const child = node.left;
  assert(child !== undefined, 'the higher side is there');
  node.left = child.right;
  child.right = node;
  measure(node);
  measure(child);
  return child;
}

function raisedRight<R extends WatchedRange>(node: RangeNode<R>): RangeNode<R> {
  const child = node.right;
  assert(child !== undefined, 'the higher side is there');
  node.right = child.left;
  child.left = node;
  measure(node);
  measure(child);
  return child;
}

function measure<R extends WatchedRange>(node: RangeNode<R>): void {
  const { left, right } = node;
  let farthest = node.end;
  if (left !== undefined && left.farthestEnd > farthest) farthest = left.farthestEnd;
  if (right !== undefined && right.farthestEnd > farthest) farthest = right.farthestEnd;
  node.farthestEnd = farthest;
  node.height = 1 + Math.max(heightOf(left), heightOf(right));
}
