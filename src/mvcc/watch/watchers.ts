// Watchers, and the index that tells which of them a changed key concerns.
//
// Watchers that want the same (range, kinds of events, previous values) share one Interest: its
// events are found and encoded once, however many watchers there are. Single keys lie in a map,
// ranges and very long keys in a tree, so a change costs what it concerns.
// Watchers of one position in history have
// one index: those that have everything, and those of each catch-up (catch-up.ts). An index moves
// from one role to another as a whole.
//
// What always holds
// - A watcher is in at most one index; `interest` and `place` say where.
// - `next` is the first revision that it has not been given; whoever delivers moves it. It may lag
//   behind for a watcher whose index has gone on without an event for it.

import { assert } from '../../base/assert.js';
import type { KeySpace } from '../../base/key-space.js';
import type { Revision } from '../../base/units.js';
import type { EventBatch } from './watch-events.js';
import { RangeTree, type WatchedRange } from './watch-ranges.js';

/** Bits of `variant`: what a watcher wants besides its range. */
export const WatchVariant = { prevKv: 1, noPut: 2, noDelete: 4, translated: 8 } as const;

/** `end` of a range that is one key. */
const SINGLE = '';
/** Behind every key: greater than any latin1 text. */
const END_OF_KEYS = '\u0100';
/** V8 hashes a longer string by its length alone, so such keys would collide in a Map. */
const HASHED_KEY_BYTES_MAX = 16_383;

/** One stream of watchers: who gets what they see. */
export interface WatchSink {
  /** Of its watchers with the variant `translated`. A stored key belongs to one key space at most. */
  readonly space?: KeySpace | undefined;
  /** False: this watcher's events wait in the store until `WatchFeed.resume`. */
  hasRoom(watcher: Watcher): boolean;
  /** True: the client gets so many messages that this revision should wait for a batch. */
  isBusy(revision: Revision): boolean;
  /** Events of the whole revisions [watcher.next, …]; the batch is shared and never changes. */
  deliver(watcher: Watcher, batch: EventBatch): void;
  /** History was read for this watcher, at this cost (base/cost.ts). */
  noteCatchUp?(watcher: Watcher, workUnits: number): void;
  /** What the watcher needs is compacted; it gets nothing any more. */
  deliverCompacted(watcher: Watcher, compactRevision: Revision): void;
  /** Those that wait for room. */
  readonly stalled: Watcher[];
}

export interface WatcherOptions extends WatchedRange {
  readonly id: bigint;
  readonly sink: WatchSink;
  /** As the client gave it: 0 is "from now on". */
  readonly startRevision: Revision;
  /** Large messages may come in parts. */
  readonly isFragmented: boolean;
}

export class Watcher implements WatchedRange {
  readonly id: bigint;
  readonly sink: WatchSink;
  readonly key: string;
  readonly end: string;
  readonly variant: number;
  readonly startRevision: Revision;
  readonly isFragmented: boolean;
  next: Revision;
  /** Cancelled, compacted, or its stream is gone. */
  isOver = false;
  /** For its sink: the auth revision at which it was last authorized; 0 without authentication. */
  authRevision = 0;
  /** For its sink: the revision from which its client would resume it on a new stream. */
  resumeRevision = 0;
  interest: Interest | undefined = undefined;
  place = 0;

  constructor(options: WatcherOptions, next: Revision) {
    this.id = options.id;
    this.sink = options.sink;
    this.key = options.key;
    this.end = options.end;
    this.variant = options.variant;
    this.startRevision = options.startRevision;
    this.isFragmented = options.isFragmented;
    this.next = next;
  }
}

/** The end of a request's range as the index has it; undefined: the range is empty. */
export function endOf(key: string, rangeEnd: string): string | undefined {
  if (rangeEnd === '') return SINGLE;
  if (rangeEnd === '\0') return END_OF_KEYS;
  return key < rangeEnd ? rangeEnd : undefined;
}

/** The inverse of `endOf`. */
export function rangeEndOf({ end }: WatchedRange): string {
  return end === END_OF_KEYS ? '\0' : end;
}

export class Interest implements WatchedRange {
  readonly key: string;
  readonly end: string;
  readonly variant: number;
  /** Most interests have one watcher: a list for it would be a third of what both take. */
  private first: Watcher | undefined;
  private others: Watcher[] | undefined = undefined;
  index: WatcherIndex;
  /** In the index's list of interests. */
  place = 0;
  /** The next one for the same single key. */
  sibling: Interest | undefined = undefined;
  /** What is gathered for its watchers and not delivered. */
  batch: EventBatch | undefined = undefined;

  constructor(index: WatcherIndex, watcher: Watcher) {
    this.index = index;
    this.key = watcher.key;
    this.end = watcher.end;
    this.variant = watcher.variant;
    this.first = watcher;
  }

  get count(): number {
    if (this.others !== undefined) return 1 + this.others.length;
    return this.first === undefined ? 0 : 1;
  }

  /** Its watchers have the places from 0 to `count`, in no order. */
  at(place: number): Watcher | undefined {
    return place === 0 ? this.first : this.others?.[place - 1];
  }

  /** For the index alone. */
  push(watcher: Watcher): void {
    watcher.place = this.count;
    this.put(watcher, watcher.place);
  }

  /** The last one takes the free place. For the index alone. */
  free(place: number): void {
    const last = this.at(this.count - 1);
    assert(last !== undefined, 'its interest has watchers');
    if (this.others === undefined) this.first = undefined;
    else if (this.others.length === 1) this.others = undefined;
    else this.others.pop();
    if (last.place === place) return;
    last.place = place;
    this.put(last, place);
  }

  private put(watcher: Watcher, place: number): void {
    if (place === 0) {
      this.first = watcher;
      return;
    }
    this.others ??= [];
    this.others[place - 1] = watcher;
  }

  /** Whether events of this kind are wanted. */
  wants(isDelete: boolean): boolean {
    return (this.variant & (isDelete ? WatchVariant.noDelete : WatchVariant.noPut)) === 0;
  }

  includes(key: string): boolean {
    return this.end === SINGLE ? key === this.key : key >= this.key && key < this.end;
  }

  get space(): KeySpace | undefined {
    return (this.variant & WatchVariant.translated) === 0 ? undefined : this.first?.sink.space;
  }

  wantsPrevious(): boolean {
    return (this.variant & WatchVariant.prevKv) !== 0;
  }
}

function isMapped({ key, end }: WatchedRange): boolean {
  return end === SINGLE && key.length <= HASHED_KEY_BYTES_MAX;
}

export class WatcherIndex {
  /** In no order. */
  readonly interests: Interest[] = [];
  watchersCount = 0;
  private readonly single = new Map<string, Interest>();
  private readonly ranges = new RangeTree<Interest>();

  isEmpty(): boolean {
    return this.interests.length === 0;
  }

  /** Interests whose range holds `key`. HOT. */
  around(key: string): readonly Interest[] {
    const found: Interest[] = [];
    let interest = this.single.get(key);
    for (; interest !== undefined; interest = interest.sibling) found.push(interest);
    this.ranges.around(key, found);
    return found;
  }

  wantsPrevious(key: string): boolean {
    return this.around(key).some((interest) => interest.wantsPrevious());
  }

  add(watcher: Watcher): void {
    assert(watcher.interest === undefined, 'a watcher is in one index');
    this.watchersCount++;
    const shared = this.find(watcher);
    if (shared === undefined) {
      const interest = new Interest(this, watcher);
      this.insert(interest);
      watcher.interest = interest;
      watcher.place = 0;
      return;
    }
    watcher.interest = shared;
    shared.push(watcher);
  }

  remove(watcher: Watcher): void {
    const { interest, place } = watcher;
    assert(interest !== undefined && interest.index === this, 'the watcher is in this index');
    this.watchersCount--;
    watcher.interest = undefined;
    interest.free(place);
    if (interest.count === 0) this.drop(interest);
  }

  /**
   * Takes over watchers of another index; `limit` is how many may be touched one by one. Returns
   * how many were; an interest that is new here comes over as a whole and counts as one.
   */
  takeFrom(other: WatcherIndex, limit: number): number {
    let touched = 0;
    while (touched < limit) {
      const interest = other.interests[other.interests.length - 1];
      if (interest === undefined) return touched;
      assert(interest.batch === undefined, 'what was gathered has been delivered');
      touched++;
      if (this.find(interest) === undefined) {
        other.drop(interest);
        interest.index = this;
        this.insert(interest);
        this.watchersCount += interest.count;
        other.watchersCount -= interest.count;
        continue;
      }
      for (let left = interest.count; left > 0 && touched < limit; left--, touched++) {
        const watcher = interest.at(left - 1);
        assert(watcher !== undefined, 'every place below the count is taken');
        other.remove(watcher);
        this.add(watcher);
      }
    }
    return touched;
  }

  private find(range: WatchedRange): Interest | undefined {
    if (!isMapped(range)) return this.ranges.find(range);
    let interest = this.single.get(range.key);
    while (interest !== undefined && interest.variant !== range.variant)
      interest = interest.sibling;
    return interest;
  }

  private insert(interest: Interest): void {
    interest.place = this.interests.push(interest) - 1;
    if (!isMapped(interest)) {
      this.ranges.insert(interest);
      return;
    }
    interest.sibling = this.single.get(interest.key);
    this.single.set(interest.key, interest);
  }

  private drop(interest: Interest): void {
    const last = this.interests.pop();
    assert(last !== undefined, 'the interest is in this index');
    if (last !== interest) {
      this.interests[interest.place] = last;
      last.place = interest.place;
    }
    if (isMapped(interest)) this.dropSingle(interest);
    else this.ranges.remove(interest);
  }

  private dropSingle(interest: Interest): void {
    const first = this.single.get(interest.key);
    if (first === interest) {
      if (interest.sibling === undefined) this.single.delete(interest.key);
      else this.single.set(interest.key, interest.sibling);
    } else {
      let before = first;
      while (before !== undefined && before.sibling !== interest) before = before.sibling;
      assert(before !== undefined, 'siblings form a chain');
      before.sibling = interest.sibling;
    }
    interest.sibling = undefined;
  }
}
