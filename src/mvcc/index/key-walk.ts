// A walk over the live keys of [key, end) at a revision, in key order, that can stop anywhere.
//
// Within a slice it is two positions in the tree; between slices it is the next key to look at,
// since inserts move positions. Records come and go meanwhile, but none that is live at a pinned
// revision.
//
// `count` goes on from where the walk stands without naming the keys; it passes over whole subtrees
// that have not changed since the revision, so the count of a range at (or near) the current
// revision costs a few steps, and one at an old revision looks only where something changed.

import { assert } from '../../base/assert.js';
import type { Revision } from '../../base/units.js';
import type { KeyId, KeyIndex } from './key-index.js';
import { TreeCursor } from './key-tree.js';
import type { Slice } from '../work.js';

/** What `next` answers besides a key. */
export const WALK_END = 0;
export const WALK_PAUSED = -1;

/** etcd's reading of `range_end`. */
export type KeyEnd =
  | { readonly kind: 'single' }
  | { readonly kind: 'before'; readonly key: string }
  | { readonly kind: 'open' };

const SINGLE: KeyEnd = { kind: 'single' };
const OPEN: KeyEnd = { kind: 'open' };

export function keyEndOf(rangeEnd: string): KeyEnd {
  if (rangeEnd === '') return SINGLE;
  if (rangeEnd === '\0') return OPEN;
  return { kind: 'before', key: rangeEnd };
}

export class KeyWalk {
  /** Live keys that `next` named or `count` passed. */
  counted = 0;

  private readonly index: KeyIndex;
  private readonly end: KeyEnd;
  private readonly revision: Revision;
  /** The key to go on from; undefined: nothing is left. */
  private from: string | undefined;
  private isStanding = false;
  private readonly at = new TreeCursor();
  /** Behind the range; leaf 0 if it is open. */
  private readonly behind = new TreeCursor();

  constructor(index: KeyIndex, key: string, end: KeyEnd, revision: Revision) {
    this.index = index;
    this.end = end;
    this.revision = revision;
    this.from = end.kind === 'before' && end.key <= key ? undefined : key;
  }

  /**
   * The next live key, with the index's found fields set; WALK_END; or WALK_PAUSED when the slice
   * is over (then go on in a later one).
   */
  next(slice: Slice): KeyId {
    if (this.end.kind === 'single') return this.nextSingle();
    if (!this.isStanding && !this.stand()) return WALK_END;
    const tree = this.index.tree;
    for (;;) {
      const id = this.current();
      if (id === WALK_END) {
        this.finish();
        return WALK_END;
      }
      const isLive = this.index.get(id, this.revision);
      tree.step(this.at);
      if (isLive) {
        this.counted++;
        return id;
      }
      if (slice.isOver(1)) {
        this.pause();
        return WALK_PAUSED;
      }
    }
  }

  /** To be called before the turn ends if the walk goes on later. */
  pause(): void {
    if (!this.isStanding) return;
    this.isStanding = false;
    const id = this.current();
    this.from = id === WALK_END ? undefined : this.index.key(id);
  }

  /** Counts the rest of the live keys into `counted`; false: the slice is over. */
  count(slice: Slice): boolean {
    if (this.end.kind === 'single') {
      this.nextSingle();
      return true;
    }
    if (!this.isStanding && !this.stand()) return true;
    for (let id = this.current(); id !== WALK_END; id = this.current()) {
      this.countOn(id);
      if (slice.isOver(1)) {
        this.pause();
        return false;
      }
    }
    this.finish();
    return true;
  }

  /** Passes over the record at hand, or over everything unchanged that begins with it. */
  private countOn(id: KeyId): void {
    const tree = this.index.tree;
    if (this.at.position === 0) {
      const skipped = tree.skipUnchanged(this.at, this.behind.leaf, this.revision);
      if (skipped >= 0) {
        this.counted += skipped;
        return;
      }
    }
    if (this.index.get(id, this.revision)) this.counted++;
    tree.step(this.at);
  }

  private nextSingle(): KeyId {
    if (this.from === undefined) return WALK_END;
    const id = this.index.find(this.from);
    this.from = undefined;
    if (id === 0 || !this.index.get(id, this.revision)) return WALK_END;
    this.counted++;
    return id;
  }

  private stand(): boolean {
    if (this.from === undefined) return false;
    if (this.end.kind === 'before') this.index.seek(this.behind, this.end.key);
    this.index.seek(this.at, this.from);
    this.isStanding = true;
    return true;
  }

  /** The record at hand; WALK_END behind the range or the tree. */
  private current(): KeyId {
    const at = this.at;
    if (at.leaf === this.behind.leaf && at.position >= this.behind.position) return WALK_END;
    return this.index.tree.current(at);
  }

  private finish(): void {
    assert(this.isStanding, 'a walk ends where it stands');
    this.isStanding = false;
    this.from = undefined;
  }
}
