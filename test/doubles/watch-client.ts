// One stream of watchers as the feed sees it, for tests: keeps what it is given, and reads only
// when the test lets it.

import assert from 'node:assert/strict';
import { concatBytes, latin1 } from '../../src/base/bytes.js';
import type { WatchFeed } from '../../src/mvcc/watch/watch.js';
import type { EventBatch } from '../../src/mvcc/watch/watch-events.js';
import { endOf, type Watcher, type WatchSink } from '../../src/mvcc/watch/watchers.js';
import { decodeWatchResponse } from '../../src/wire/gen/etcdserverpb.js';

/** What one watcher was given. */
export interface Seen {
  readonly startedAt: number;
  /** Revisions of each message's events, one list a message. */
  readonly messages: number[][];
  /** `5 put a=1 (was 0)`. */
  readonly events: string[];
  compacted: number;
}

export interface WatchWish {
  readonly rangeEnd?: string;
  readonly start?: number;
  readonly variant?: number;
}

export class WatchClient implements WatchSink {
  readonly stalled: Watcher[] = [];
  readonly seen = new Map<Watcher, Seen>();
  /** Messages that it takes before it stops to read. */
  room = Number.POSITIVE_INFINITY;
  busy = false;
  private readonly feed: WatchFeed;
  private nextId = 0n;

  constructor(feed: WatchFeed) {
    this.feed = feed;
  }

  watch(key: string, wish: WatchWish = {}): Watcher {
    const watcher = this.feed.add({
      id: this.nextId++,
      sink: this,
      key,
      end: endOf(key, wish.rangeEnd ?? '') ?? '',
      variant: wish.variant ?? 0,
      startRevision: wish.start ?? 0,
      isFragmented: false,
    });
    this.seen.set(watcher, { startedAt: watcher.next, messages: [], events: [], compacted: 0 });
    return watcher;
  }

  /** Reads on. */
  read(messages = Number.POSITIVE_INFINITY): void {
    this.room = messages;
    if (messages > 0) this.feed.resume(this.stalled.splice(0));
  }

  of(watcher: Watcher): Seen {
    const seen = this.seen.get(watcher);
    if (seen === undefined) throw new Error('a watcher of another client');
    return seen;
  }

  isBusy(): boolean {
    return this.busy;
  }

  hasRoom(): boolean {
    return this.room > 0;
  }

  deliver(watcher: Watcher, batch: EventBatch): void {
    this.room--;
    const { messages, events } = this.of(watcher);
    messages.push([...batch.revisions]);
    const last = batch.revisions.at(-1) ?? 0;
    assert.ok(batch.headerRevision >= last, `header ${batch.headerRevision}, event ${last}`);
    for (const event of decodeWatchResponse(concatBytes(batch.events)).events) {
      const { kv, prevKv } = event;
      const what = event.type === 1 ? `delete ${kv?.key}` : `put ${kv?.key}=${textOf(kv?.value)}`;
      const before = prevKv === undefined ? '' : ` (was ${textOf(prevKv.value)})`;
      events.push(`${kv?.modRevision} ${what}${before}`);
    }
  }

  deliverCompacted(watcher: Watcher, compactRevision: number): void {
    this.of(watcher).compacted = compactRevision;
  }
}

function textOf(value: Uint8Array | undefined): string {
  return value === undefined ? '' : latin1(value);
}
