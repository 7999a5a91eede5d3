// Point search in a tree whose keys begin with a number that grows, as revisions do.
//
// A binary search over 100,000 records touches some thirty cache lines, and waits for most. Here
// every page is entered with the numbers its keys lie between, known from the page above, and the
// search begins where the wanted one would be if they were spread evenly: mostly it is there, or
// next to it. Guesses only choose where to look first. What counts is the order of whole keys, so
// any tree is searched rightly, only no faster.
//
// Results are positions in the cached page, not copies: good until the end of the turn.

import { EMPTY_BYTES, readU64BigEndian } from '../../base/bytes.js';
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
import { branchChild, DEPTH_MAX, type TreePlace } from './tree.js';

const NUMBER_BYTES = 8;
const TWO_32 = 4_294_967_296;
/** Where an element of a branch, and of a leaf, says where its key is; the key's size follows. */
const BRANCH_KEY_FIELD = 0;
const LEAF_KEY_FIELD = 4;

export class NumberedSearch {
  /** The value found: `valueBytes` of `bytes` from `valueAt` on. */
  bytes: Uint8Array;
  valueAt = 0;
  valueBytes = 0;

  private readonly cache: PageCache;
  private view: DataView;
  private base = 0;
  private count = 0;
  /** Element that the last search ended at. */
  private index = 0;
  /** The last result of `leafOf`; 0: none. */
  private leaf = 0;
  private keyField = BRANCH_KEY_FIELD;

  private key: Uint8Array = EMPTY_BYTES;
  private keyBytes = 0;
  private wanted = 0;
  /** No key of the page entered has a number less than `below` or greater than `above`. */
  private below = 0;
  private above = 0;
  /** The same for the elements around the one found in it; NaN where a key has no number. */
  private nearestBelow = 0;
  private nearestAbove = 0;

  /** Where and when the page entered was come to: neighbours in the same turn need no way down. */
  private place: TreePlace | undefined = undefined;
  private turn = 0;
  /** See `PageCache.locateOnce`. */
  private isOnePass = false;

  constructor(cache: PageCache) {
    this.cache = cache;
    this.bytes = cache.bytes;
    this.view = cache.view;
  }

  /** To exactly this key, of eight bytes or more; false if it is not there. HOT: bolt.ts. */
  find(place: TreePlace, key: Uint8Array, keyBytes: number, isOnePass = false): boolean {
    this.isOnePass = isOnePass;
    this.key = key;
    this.keyBytes = keyBytes;
    this.wanted = readU64BigEndian(key, 0);
    if (!this.isInLeaf(place)) this.descend(place);
    this.index = this.lastUpTo();
    if (this.index < 0) return false;
    const { view } = this;
    const at = this.base + PAGE_HEADER_BYTES + this.index * ELEMENT_BYTES;
    const foundBytes = view.getUint32(at + 8, true);
    const keyAt = at + view.getUint32(at + 4, true);
    this.valueAt = keyAt + foundBytes;
    this.valueBytes = view.getUint32(at + 12, true);
    return compareKeys(this.bytes, keyAt, foundBytes, key, 0, keyBytes) === 0;
  }

  /**
   * The leaf that would hold the key, which is not read. The tree has `depth` levels and is not inline.
   * A search that is used for this serves one tree, in one event-loop iteration, and never calls `find`.
   * It shares no helper with `descend`, because the calls cost warm lists 5 %.
   */
  leafOf(place: TreePlace, key: Uint8Array, keyBytes: number, depth: number): number {
    this.key = key;
    this.keyBytes = keyBytes;
    this.wanted = readU64BigEndian(key, 0);
    if (this.leaf !== 0 && this.isInChild()) return this.leaf;
    this.below = Number.NEGATIVE_INFINITY;
    this.above = Number.POSITIVE_INFINITY;
    this.leaf = place.root;
    for (let level = 1; level < depth; level++) {
      this.enter(this.leaf);
      this.count = pageCount(this.view, this.base);
      this.index = Math.max(0, this.lastUpTo());
      this.below = this.nearestBelow;
      this.above = this.nearestAbove;
      this.leaf = branchChild(this.view, this.base, this.index);
    }
    return this.leaf;
  }

  /** Whether the leaf that `leafOf` returned last must hold the key too. */
  private isInChild(): boolean {
    const { wanted, below, above, index } = this;
    if (below < wanted && wanted < above) return true;
    if (wanted !== below && wanted !== above) return false;
    return index + 1 < this.count && this.isUpTo(index) && !this.isUpTo(index + 1);
  }

  /** Whether the leaf found last must hold the key: what was written together is read together. */
  private isInLeaf(place: TreePlace): boolean {
    if (place !== this.place || this.turn !== this.cache.turn) return false;
    const { wanted, below, above, count } = this;
    if (below < wanted && wanted < above) return true;
    // Changes of one transaction have one number: what lies between two of the leaf is in it.
    if (wanted !== below && wanted !== above) return false;
    return count > 0 && this.isUpTo(0) && !this.isUpTo(count - 1);
  }

  private descend(place: TreePlace): void {
    this.place = undefined;
    this.below = Number.NEGATIVE_INFINITY;
    this.above = Number.POSITIVE_INFINITY;
    this.enter(place.root);
    if (place.inlineBase >= 0) this.base += place.inlineBase;
    for (let depth = 0; pageFlags(this.view, this.base) !== FLAG_LEAF; depth++) {
      if (depth === DEPTH_MAX) throw new DamagedFile(`page ${place.root}: the tree is too deep`);
      this.keyField = BRANCH_KEY_FIELD;
      this.count = pageCount(this.view, this.base);
      // Keys before the first belong to the first child.
      const index = Math.max(0, this.lastUpTo());
      this.below = this.nearestBelow;
      this.above = this.nearestAbove;
      this.enter(branchChild(this.view, this.base, index));
    }
    this.keyField = LEAF_KEY_FIELD;
    this.count = pageCount(this.view, this.base);
    if (!this.isOnePass) this.place = place;
    this.turn = this.cache.turn;
  }

  private enter(page: number): void {
    const { cache } = this;
    if (this.isOnePass) cache.locateOnce(page, true);
    else cache.locate(page);
    this.bytes = cache.bytes;
    this.view = cache.view;
    this.base = cache.base;
  }

  /**
   * Index of the last element of the page whose key is the wanted one or before it; −1 if there is
   * none. `nearestBelow` and `nearestAbove` are then the numbers that what lies there is between.
   */
  private lastUpTo(): number {
    let low = -1;
    let high = this.count;
    this.nearestBelow = this.below;
    this.nearestAbove = this.above;
    // At the edges of the tree one bound is not known yet.
    if (high > 0 && this.above === Number.POSITIVE_INFINITY) {
      if (this.isUpTo(high - 1)) return high - 1;
      high--;
    }
    if (high > 0 && this.below === Number.NEGATIVE_INFINITY) {
      if (!this.isUpTo(0)) return -1;
      low = 0;
    }
    const span = this.nearestAbove - this.nearestBelow;
    // Within one number the next element is a good guess: keys are often asked for in turn.
    const guess = ((this.wanted - this.nearestBelow) / span) * high;
    let at = span > 0 ? Math.floor(guess) : this.index + 1;
    // Steps grow away from the guess until the key is passed; then halves of what is left.
    for (let step = 1; high - low > 1; step *= 2) {
      if (!(at > low && at < high)) at = (low + high) >> 1;
      if (this.isUpTo(at)) {
        low = at;
        at += step;
      } else {
        high = at;
        at -= step;
      }
    }
    return low;
  }

  /** Whether the key of an element is the wanted one or before it; moves a bound to its number. */
  private isUpTo(index: number): boolean {
    const { view } = this;
    const elementAt = this.base + PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
    const field = elementAt + this.keyField;
    const keyAt = elementAt + view.getUint32(field, true);
    const keyBytes = view.getUint32(field + 4, true);
    const number =
      keyBytes < NUMBER_BYTES
        ? Number.NaN
        : view.getUint32(keyAt) * TWO_32 + view.getUint32(keyAt + 4);
    const isUpTo =
      number < this.wanted ||
      (!(number > this.wanted) &&
        compareKeys(this.bytes, keyAt, keyBytes, this.key, 0, this.keyBytes) <= 0);
    if (isUpTo) this.nearestBelow = number;
    else this.nearestAbove = number;
    return isUpTo;
  }
}
