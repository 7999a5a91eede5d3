// The feed against a naive twin: a log of all events, filtered the obvious way for each watcher.
// Random writes, compactions, watchers that come, go, stall and read on; every promise is judged:
// ordered, unique, reliable, atomic, and "up to date" only when that is true.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { put, txn, world } from '../../../test/doubles/mvcc-requests.js';
import { SteppedJobs } from '../../../test/doubles/stepped-jobs.js';
import { WatchClient } from '../../../test/doubles/watch-client.js';
import { createPrng } from '../../host/prng.js';
import { type WatchBounds, WatchFeed } from './watch.js';
import { type Watcher, WatchVariant } from './watchers.js';

interface TwinEvent {
  readonly revision: number;
  readonly key: string;
  readonly isDelete: boolean;
  readonly text: string;
  /** ` (was …)`, empty for a key that is new. */
  readonly before: string;
}

class Twin {
  revision = 1;
  compacted = -1;
  readonly log: TwinEvent[] = [];
  readonly live = new Map<string, string>();

  put(key: string, value: string): void {
    this.note(key, false, `put ${key}=${value}`);
    this.live.set(key, value);
  }

  delete(from: string, end: string): void {
    const keys = [...this.live.keys()].filter((key) => inRange(key, from, end)).sort();
    for (const key of keys) {
      this.note(key, true, `delete ${key}`);
      this.live.delete(key);
    }
  }

  private note(key: string, isDelete: boolean, text: string): void {
    const old = this.live.get(key);
    const before = old === undefined ? '' : ` (was ${old})`;
    const revision = this.revision + 1;
    this.log.push({ revision, key, isDelete, text: `${revision} ${text}`, before });
  }
}

function inRange(key: string, from: string, end: string): boolean {
  if (end === '') return key === from;
  return key >= from && (end === '\0' || key < end);
}

interface Wish {
  readonly client: WatchClient;
  readonly key: string;
  readonly end: string;
  readonly variant: number;
  readonly from: number;
}

const TINY: WatchBounds = {
  deliveriesPerTurn: 3,
  changesAtOnce: 3,
  joinRevisions: 20,
  walksMax: 2,
  batchBytes: 150,
  headBytes: 1e6,
  batchRevisions: 6,
  fetchRevisions: 5,
};

class Comparison {
  private readonly random;
  private readonly w = world();
  private readonly jobs = new SteppedJobs();
  private readonly twin = new Twin();
  private readonly feed: WatchFeed;
  private readonly clients: WatchClient[];
  private readonly wishes = new Map<Watcher, Wish>();
  private value = 0;

  constructor(seed: number, bounds: WatchBounds | undefined) {
    this.random = createPrng(seed);
    const ports = { timers: this.w.time, jobs: this.jobs };
    const watchBounds = bounds === undefined ? {} : { watchBounds: bounds };
    this.feed = new WatchFeed({ ...ports, ...watchBounds }, this.w.store);
    this.w.onPublished = (publication) => this.feed.publish(publication);
    this.clients = [0, 1, 2, 3].map(() => new WatchClient(this.feed));
  }

  step(): void {
    const { random, w } = this;
    const kind = random.below(100);
    if (kind < 45) this.write();
    else if (kind < 60) this.watch();
    else if (kind < 66) this.cancel();
    else if (kind < 70) this.client().read(random.below(4));
    else if (kind < 74) this.client().busy = random.chance(1, 2);
    else if (kind < 84) this.client().read();
    else if (kind < 87) this.compact();
    // Compactions run, and pages come, only here.
    else if (kind < 92) w.time.advance(20);
    else this.jobs.step(1 + random.below(2));
    this.judgeUpToDate();
  }

  /** Everybody reads to the end. */
  finish(): void {
    for (let isBusy = true; isBusy; ) {
      for (const client of this.clients) client.read();
      this.w.time.advance(20);
      isBusy = this.jobs.step(1000);
    }
    for (const [watcher, wish] of this.wishes) this.judgeAll(watcher, wish);
  }

  private client(): WatchClient {
    return this.clients[this.random.below(this.clients.length)];
  }

  private key(): string {
    return String.fromCharCode(97 + this.random.below(10));
  }

  private write(): void {
    const { random, w, twin } = this;
    const kind = random.below(10);
    const value = `v${this.value++}`;
    // Another turn, mostly.
    if (random.chance(3, 4)) w.time.settle();
    if (kind < 6) {
      const key = this.key();
      w.put(key, value);
      twin.put(key, value);
    } else if (kind < 8) {
      const from = this.key();
      const end = random.chance(1, 2) ? '' : this.key();
      w.delete(from, end);
      twin.delete(from, end);
    } else {
      const keys = [...new Set([this.key(), this.key(), this.key(), this.key(), this.key()])];
      w.txn(txn(keys.map((key) => put(key, value))));
      for (const key of keys) twin.put(key, value);
    }
    twin.revision = twin.log.at(-1)?.revision ?? twin.revision;
    assert.equal(w.store.currentRevision, twin.revision);
  }

  private watch(): void {
    const { random, twin } = this;
    const client = this.client();
    // Half of them want the same, and share an interest.
    const isUsual = random.chance(1, 2);
    const key = isUsual ? 'b' : this.key();
    const end = isUsual ? '' : ['', '\0', `${key}z`, 'z'][random.below(4)];
    const variant = isUsual ? 0 : random.below(8);
    const start = random.chance(1, 2) ? 0 : 1 + random.below(twin.revision + 5);
    const watcher = client.watch(key, { rangeEnd: end, variant, start });
    const from = start === 0 ? twin.revision + 1 : start;
    this.wishes.set(watcher, { client, key, end, variant, from });
  }

  /** What it has seen stays as it is from now on. */
  private cancel(): void {
    const all = [...this.wishes];
    if (all.length === 0) return;
    const [watcher, wish] = all[this.random.below(all.length)];
    this.feed.remove(watcher);
    this.judgeSoFar(watcher, wish);
    this.wishes.delete(watcher);
    const { events } = wish.client.of(watcher);
    Object.freeze(events);
  }

  private compact(): void {
    const { random, twin, w } = this;
    const revision = Math.max(1, twin.revision - random.below(12));
    if (revision <= twin.compacted) return;
    assert.equal(
      w.store.compact(revision, () => undefined),
      undefined,
    );
    twin.compacted = revision;
  }

  // ---------------------------------------------------------------------------------- judgement

  private expected(wish: Wish): TwinEvent[] {
    const { key, end, variant, from } = wish;
    return this.twin.log.filter(
      (event) =>
        event.revision >= from &&
        inRange(event.key, key, end) &&
        (variant & (event.isDelete ? WatchVariant.noDelete : WatchVariant.noPut)) === 0,
    );
  }

  /** Ordered, unique, without a gap; returns what has not come. */
  private judgeSoFar(watcher: Watcher, wish: Wish): TwinEvent[] {
    const { events, messages } = wish.client.of(watcher);
    const expected = this.expected(wish);
    events.forEach((text, i) => {
      const event = expected[i];
      assert.ok(event !== undefined, `more than there is: ${text}`);
      const wantsBefore = (wish.variant & WatchVariant.prevKv) !== 0;
      const isBeforeGone = event.revision - 1 < this.twin.compacted;
      if (wantsBefore && isBeforeGone && text === event.text) return;
      assert.equal(text, wantsBefore ? event.text + event.before : event.text);
    });
    const lastOfMessage = messages.map((revisions) => revisions.at(-1) ?? 0);
    messages.slice(1).forEach((revisions, i) => {
      assert.ok(revisions[0] > lastOfMessage[i], 'a revision in two messages');
    });
    return expected.slice(events.length);
  }

  private judgeUpToDate(): void {
    for (const [watcher, wish] of this.wishes) {
      if (!this.feed.isUpToDate(watcher)) continue;
      assert.deepEqual(this.judgeSoFar(watcher, wish), [], 'said to be up to date');
    }
  }

  private judgeAll(watcher: Watcher, wish: Wish): void {
    const missing = this.judgeSoFar(watcher, wish);
    const { compacted } = wish.client.of(watcher);
    if (compacted === 0) assert.deepEqual(missing, [], `lost from ${wish.from}`);
    else assert.ok(compacted <= this.twin.compacted && compacted > wish.from);
  }
}

for (let seed = 1; seed <= 12; seed++) {
  test(`watch: like a log that is filtered (seed ${seed})`, () => {
    const comparison = new Comparison(seed * 7919, seed % 3 === 0 ? undefined : TINY);
    for (let step = 0; step < 600; step++) comparison.step();
    comparison.finish();
  });
}
