// The feed: brings every published change to the watchers that it concerns.
//
//   synced     they lack nothing; a new revision goes to them in the turn in which it is published
//   walking    they lack some history and are in a walk through it (catch-up.ts)
//   deferred   their client is busy: they are in a walk that starts after WATCH_DEFER_MS
//   waiting    they lack some and are not in a walk yet
//   stalled    their client does not read: nothing is kept for them but the revision to go on from
//
// Whatever is too much for one turn (a revision with very many changes, or with very many watchers)
// is not queued either: all synced watchers go on a walk from that revision, as a whole, and come
// back when they have it. So memory does not grow with events, whatever clients do.
//
// Promises: events of a watcher come in order, each once, none left out, a revision never split.
// Source: etcd server/storage/mvcc/{watchable_store,watcher_group}.go for what clients see.

import { Arena } from '../../base/arena.js';
import { assert } from '../../base/assert.js';
import {
  WATCH_ARENA_BLOCK_BYTES,
  WATCH_BATCH_BYTES,
  WATCH_BATCH_REVISIONS,
  WATCH_CHANGES_AT_ONCE,
  WATCH_DEFER_MS,
  WATCH_DELIVERIES_PER_TURN,
  WATCH_FETCH_REVISIONS,
  WATCH_HEAD_BYTES,
  WATCH_JOIN_REVISIONS,
  WATCH_WALKS_MAX,
} from '../../base/limits.js';
import type { KeySpace } from '../../base/key-space.js';
import type { Revision } from '../../base/units.js';
import type { Job, Jobs, SliceResult, Timers } from '../../host/host.js';
import type { Change, Publication } from '../answers.js';
import { CatchUp, ChangeSizes, type WalkBounds } from './catch-up.js';
import type { Store } from '../store.js';
import {
  addEvent,
  type EventBatch,
  encodeEvent,
  LARGE_RECORD_BYTES,
  newBatch,
} from './watch-events.js';
import { type Interest, Watcher, WatcherIndex, type WatcherOptions } from './watchers.js';
import { Slice } from '../work.js';

/** Watchers moved from one index to another between two looks at the clock. */
const MOVES_PER_CHECK = 128;

export interface WatchFeedPorts {
  readonly timers: Timers;
  readonly jobs: Jobs;
  /** Tests and simulations take small ones, to see every way through. */
  readonly watchBounds?: WatchBounds;
}

export interface WatchBounds extends WalkBounds {
  readonly deliveriesPerTurn: number;
  readonly changesAtOnce: number;
  readonly joinRevisions: number;
  readonly walksMax: number;
}

const BOUNDS: WatchBounds = {
  deliveriesPerTurn: WATCH_DELIVERIES_PER_TURN,
  changesAtOnce: WATCH_CHANGES_AT_ONCE,
  joinRevisions: WATCH_JOIN_REVISIONS,
  walksMax: WATCH_WALKS_MAX,
  batchBytes: WATCH_BATCH_BYTES,
  headBytes: WATCH_HEAD_BYTES,
  batchRevisions: WATCH_BATCH_REVISIONS,
  fetchRevisions: WATCH_FETCH_REVISIONS,
};

interface Walk {
  readonly catchUp: CatchUp;
  isFetching: boolean;
}

export class WatchFeed {
  /** Grows whenever a watcher comes, goes or may have lost its place among the synced. */
  changeCount = 0;
  private stepCount = 0;
  /** Those who get events, now or when they are there. */
  watchersCount = 0;

  private readonly ports: WatchFeedPorts;
  private readonly bounds: WatchBounds;
  private store: Store;
  private readonly arena = new Arena(WATCH_ARENA_BLOCK_BYTES);
  private readonly sizes = new ChangeSizes();
  private synced = new WatcherIndex();
  private walks: Walk[] = [];
  private deferred: Walk | undefined;
  private waiting: Watcher[] = [];
  /** Those for whom there was no walk; they ask again when one has ended. */
  private unplaced: Watcher[] = [];
  /** Those of streams that are gone: taken out bit by bit. */
  private readonly leaving: Iterator<Watcher>[] = [];
  private job: Job | undefined;
  private isClosed = false;

  private deliveriesLeft: number;
  private readonly turnEnded = (): void => {
    this.deliveriesLeft = this.bounds.deliveriesPerTurn;
  };

  constructor(ports: WatchFeedPorts, store: Store) {
    this.ports = ports;
    this.bounds = ports.watchBounds ?? BOUNDS;
    this.deliveriesLeft = this.bounds.deliveriesPerTurn;
    this.store = store;
  }

  // ------------------------------------------------------------------------------------ watchers

  add(options: WatcherOptions): Watcher {
    const newest = this.store.currentRevision;
    const { startRevision } = options;
    const watcher = new Watcher(options, startRevision === 0 ? newest + 1 : startRevision);
    this.changeCount++;
    this.watchersCount++;
    if (watcher.next > newest) this.synced.add(watcher);
    else this.wait(watcher);
    return watcher;
  }

  remove(watcher: Watcher): void {
    if (!watcher.isOver) this.watchersCount--;
    watcher.isOver = true;
    this.changeCount++;
    watcher.interest?.index.remove(watcher);
  }

  /** Watchers that lack some history, or whose client does not read. */
  get behindCount(): number {
    return this.watchersCount - this.synced.watchersCount;
  }

  /** A stream is gone: its watchers get nothing any more and leave in slices. */
  removeAll(watchers: Iterable<Watcher>): void {
    this.leaving.push(watchers[Symbol.iterator]());
    this.wake();
  }

  /** There is room again for those who waited for it. */
  resume(stalled: readonly Watcher[]): void {
    for (const watcher of stalled) if (!watcher.isOver) this.waiting.push(watcher);
    if (this.waiting.length > 0) this.wake();
  }

  /** Whether it was given everything up to now and asks for nothing later. */
  isUpToDate(watcher: Watcher): boolean {
    return (
      watcher.interest?.index === this.synced && watcher.startRevision <= this.store.currentRevision
    );
  }

  /** The revisions that have not been examined for this watcher yet. */
  lagOf(watcher: Watcher): number {
    const index = watcher.interest?.index;
    if (index === this.synced) return 0;
    const walk = this.walks.find(({ catchUp }) => catchUp.index === index);
    const next = Math.max(watcher.next, walk?.catchUp.deliveredTo ?? 0);
    return Math.max(0, this.store.currentRevision + 1 - next);
  }

  /** Another store takes over, with the same history and more: everybody looks what is missing. */
  moveTo(store: Store): void {
    for (const { catchUp } of this.walks) {
      this.disband(catchUp.index, catchUp.deliveredTo);
      catchUp.close();
    }
    this.disband(this.synced, this.store.currentRevision + 1);
    this.walks = [];
    this.deferred = undefined;
    // There is no walk left whose end they could wait for.
    this.waiting = this.waiting.concat(this.unplaced);
    this.unplaced = [];
    this.store = store;
  }

  private disband(index: WatcherIndex, from: Revision): void {
    for (const interest of [...index.interests]) {
      interest.batch = undefined;
      for (let watcher = interest.at(0); watcher !== undefined; watcher = interest.at(0)) {
        watcher.next = Math.max(watcher.next, from);
        index.remove(watcher);
        this.wait(watcher);
      }
    }
  }

  private wait(watcher: Watcher): void {
    this.waiting.push(watcher);
    this.wake();
  }

  // ------------------------------------------------------------------------------------ live

  /** HOT: bench/suites/watch. A new revision, in the turn in which it becomes readable. */
  publish({ revision, changes }: Publication): void {
    if (this.synced.isEmpty() || this.isClosed) return;
    if (changes.length > this.bounds.changesAtOnce) {
      this.walkAll(revision);
    } else if (changes.length === 1) {
      this.publishOne(revision, changes[0]);
    } else {
      this.publishSeveral(revision, changes);
    }
  }

  private publishOne(revision: Revision, change: Change): void {
    let plain: EventBatch | undefined;
    let whole: EventBatch | undefined;
    let translated: EventBatch[] | undefined;
    const interests = this.synced.around(change.key);
    // From the last: an interest whose last watcher stalls leaves the index, not this list.
    for (let i = interests.length - 1; i >= 0; i--) {
      const interest = interests[i];
      if (!interest.wants(change.tombstone)) continue;
      let batch: EventBatch;
      const { space } = interest;
      if (space !== undefined) {
        const hasPrevious = interest.wantsPrevious();
        translated ??= [];
        batch = translated[Number(hasPrevious)] ??= this.batchOfOne(
          revision,
          change,
          hasPrevious,
          space,
        );
      } else if (interest.wantsPrevious())
        batch = whole ??= this.batchOfOne(revision, change, true);
      else batch = plain ??= this.batchOfOne(revision, change, false);
      if (this.deliver(interest, batch, revision)) continue;
      this.walkAll(revision);
      return;
    }
  }

  private batchOfOne(
    revision: Revision,
    change: Change,
    hasPrevious: boolean,
    space?: KeySpace,
  ): EventBatch {
    const batch = newBatch(revision);
    addEvent(batch, this.encode(revision, change, hasPrevious, space), revision);
    return batch;
  }

  private publishSeveral(revision: Revision, changes: readonly Change[]): void {
    const gathered: Interest[] = [];
    let encodedBytes = 0;
    let isTooMuch = false;
    for (const change of changes) {
      isTooMuch = encodedBytes > this.bounds.headBytes;
      if (isTooMuch) break;
      let plain: Uint8Array | undefined;
      let whole: Uint8Array | undefined;
      let translated: Uint8Array[] | undefined;
      for (const interest of this.synced.around(change.key)) {
        if (!interest.wants(change.tombstone)) continue;
        let event: Uint8Array;
        const { space } = interest;
        if (space !== undefined) {
          const hasPrevious = interest.wantsPrevious();
          translated ??= [];
          event = translated[Number(hasPrevious)] ??= this.encode(
            revision,
            change,
            hasPrevious,
            space,
          );
        } else if (interest.wantsPrevious()) event = whole ??= this.encode(revision, change, true);
        else event = plain ??= this.encode(revision, change, false);
        if (interest.batch === undefined) {
          interest.batch = newBatch(revision);
          gathered.push(interest);
        }
        addEvent(interest.batch, event, revision);
      }
      encodedBytes += (whole ?? translated?.at(-1) ?? plain)?.length ?? 0;
    }
    for (const interest of gathered) {
      const { batch } = interest;
      interest.batch = undefined;
      if (batch === undefined || isTooMuch) continue;
      isTooMuch = !this.deliver(interest, batch, revision);
    }
    if (isTooMuch) this.walkAll(revision);
  }

  private encode(
    revision: Revision,
    change: Change,
    hasPrevious: boolean,
    space?: KeySpace,
  ): Uint8Array {
    const isCreate = !change.tombstone && change.version === 1;
    const isLarge = change.bytes.length >= LARGE_RECORD_BYTES;
    const previous =
      hasPrevious && !isCreate
        ? this.store.replacedRecord(change.key, revision, isLarge)
        : undefined;
    const stored = { revision, isDelete: change.tombstone, record: change.bytes };
    return encodeEvent(stored, previous, this.arena, space);
  }

  /** From the last watcher: one that stalls is replaced by one that was served. False: too much. */
  private deliver(interest: Interest, batch: EventBatch, revision: Revision): boolean {
    for (let i = interest.count - 1; i >= 0; i--) {
      if (this.deliveriesLeft === 0) return false;
      const watcher = interest.at(i);
      assert(watcher !== undefined, 'every place below the count is taken');
      if (watcher.next > revision) continue;
      if (this.deliveriesLeft-- === this.bounds.deliveriesPerTurn) {
        this.ports.timers.endOfTurn(this.turnEnded);
      }
      if (watcher.sink.isBusy(revision)) this.defer(watcher, revision);
      else if (watcher.sink.hasRoom(watcher)) {
        watcher.next = revision + 1;
        watcher.sink.deliver(watcher, batch);
      } else {
        watcher.next = revision;
        this.synced.remove(watcher);
        this.stall(watcher);
      }
    }
    return true;
  }

  /** The walk pins `revision`, so a compaction during the wait cancels no watcher. */
  private defer(watcher: Watcher, revision: Revision): void {
    this.changeCount++;
    if (this.deferred === undefined) {
      this.startWalk(new WatcherIndex(), revision);
      const walk = this.walks[this.walks.length - 1];
      walk.isFetching = true;
      this.deferred = walk;
      this.ports.timers.after(WATCH_DEFER_MS, () => {
        if (this.deferred === walk) this.deferred = undefined;
        walk.isFetching = false;
        this.wake();
      });
    }
    watcher.next = Math.max(watcher.next, revision);
    this.synced.remove(watcher);
    this.deferred.catchUp.index.add(watcher);
  }

  /** All synced watchers read on from the store; those who were served already know it. */
  private walkAll(revision: Revision): void {
    this.changeCount++;
    this.startWalk(this.synced, revision);
    this.synced = new WatcherIndex();
    this.wake();
  }

  private stall(watcher: Watcher): void {
    this.changeCount++;
    watcher.sink.stalled.push(watcher);
  }

  // ------------------------------------------------------------------------------------ history

  private startWalk(index: WatcherIndex, from: Revision): CatchUp {
    const { store, arena, sizes, bounds } = this;
    const onStalled = (watcher: Watcher): void => this.stall(watcher);
    const catchUp = new CatchUp({ store, arena, sizes, bounds, index, from, onStalled });
    this.walks.push({ catchUp, isFetching: false });
    return catchUp;
  }

  /** Whether a watcher would receive the previous record if the key changed. */
  wantsPrevious(key: string): boolean {
    if (this.synced.wantsPrevious(key)) return true;
    return this.walks.some(({ catchUp }) => catchUp.index.wantsPrevious(key));
  }

  /** Nobody gets anything any more. */
  close(): void {
    this.job?.cancel();
    this.isClosed = true;
  }

  private wake(): void {
    if (this.isClosed) return;
    if (this.job !== undefined) this.job.wake();
    else this.job = this.ports.jobs.start('normal', (pastBudget) => this.slice(pastBudget));
  }

  /** Comings and goings first, then each walk in turn. */
  private slice(pastBudget: () => boolean): SliceResult {
    if (!this.letGo(pastBudget) || !this.admit(pastBudget)) return 'again';
    for (let count = this.walks.length; count > 0; count--) {
      const walk = this.walks.shift();
      if (walk === undefined) break;
      if (walk.isFetching || !this.step(walk, pastBudget)) this.walks.push(walk);
      if (pastBudget()) break;
    }
    const isBusy = this.waiting.length > 0 || this.walks.some((walk) => !walk.isFetching);
    return isBusy ? 'again' : 'wait';
  }

  /** True: the walk is over. */
  private step(walk: Walk, pastBudget: () => boolean): boolean {
    const { catchUp } = walk;
    // The watchers of a walk share its work, so each slice is charged to another one.
    const { interests } = catchUp.index;
    const interest = interests.at(this.stepCount++ % interests.length);
    const payer = interest?.at(Math.floor(this.stepCount / interests.length) % interest.count);
    const account = { workUnits: 0 };
    const progress = catchUp.run(new Slice(pastBudget, account));
    payer?.sink.noteCatchUp?.(payer, account.workUnits);
    // Without watchers it would read all that follows, for nobody.
    if (progress === 'fetch' && !catchUp.index.isEmpty()) {
      walk.isFetching = true;
      catchUp.fetch(() => {
        walk.isFetching = false;
        this.wake();
      });
      return false;
    }
    if (progress === 'again' && !catchUp.index.isEmpty()) return false;
    if (!catchUp.index.isEmpty() && !this.merge(catchUp.index, pastBudget)) return false;
    catchUp.close();
    this.placeAgain();
    return true;
  }

  /** A walk has ended: a new one begins where the farthest behind of those without one is. */
  private placeAgain(): void {
    if (this.unplaced.length === 0) return;
    let from = Number.POSITIVE_INFINITY;
    for (const watcher of this.unplaced) from = Math.min(from, watcher.next);
    if (from >= this.store.compactRevision) this.startWalk(new WatcherIndex(), from);
    this.waiting = this.waiting.concat(this.unplaced);
    this.unplaced = [];
  }

  /** Nothing is missing in `index` now: it and the synced become one, the smaller moves. */
  private merge(index: WatcherIndex, pastBudget: () => boolean): boolean {
    const isLarger = index.interests.length > this.synced.interests.length;
    const [to, from] = isLarger ? [index, this.synced] : [this.synced, index];
    this.changeCount++;
    while (!from.isEmpty()) {
      to.takeFrom(from, MOVES_PER_CHECK);
      if (pastBudget() && !from.isEmpty()) return false;
    }
    this.synced = to;
    return true;
  }

  private letGo(pastBudget: () => boolean): boolean {
    for (let last = this.leaving.at(-1); last !== undefined; last = this.leaving.at(-1)) {
      for (let next = last.next(); next.done !== true; next = last.next()) {
        this.remove(next.value);
        if (pastBudget()) return false;
      }
      this.leaving.pop();
    }
    return true;
  }

  /** Waiting watchers join a walk, as far as there are walks. */
  private admit(pastBudget: () => boolean): boolean {
    for (let next = this.waiting.pop(); next !== undefined; next = this.waiting.pop()) {
      if (!next.isOver && !this.place(next)) this.unplaced.push(next);
      if (pastBudget()) return false;
    }
    return true;
  }

  private place(watcher: Watcher): boolean {
    const { compactRevision, currentRevision } = this.store;
    if (watcher.next < compactRevision) {
      watcher.isOver = true;
      this.watchersCount--;
      watcher.sink.deliverCompacted(watcher, compactRevision);
      return true;
    }
    if (watcher.next > currentRevision) {
      this.synced.add(watcher);
      return true;
    }
    const { walksMax, joinRevisions } = this.bounds;
    const isRoom = this.walks.length < walksMax;
    const walk = this.walkFor(watcher, isRoom ? joinRevisions : Number.POSITIVE_INFINITY);
    if (walk === undefined && !isRoom) return false;
    (walk ?? this.startWalk(new WatcherIndex(), watcher.next)).index.add(watcher);
    return true;
  }

  /** The walk that comes by soonest. */
  private walkFor(watcher: Watcher, revisionsMax: number): CatchUp | undefined {
    let best: CatchUp | undefined;
    for (const { catchUp } of this.walks) {
      const behind = watcher.next - catchUp.position;
      if (behind < 0 || behind > revisionsMax) continue;
      if (best === undefined || catchUp.position > best.position) best = catchUp;
    }
    return best;
  }
}
