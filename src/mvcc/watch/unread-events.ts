// The events of a very large revision that a walk has only measured. Each watcher reads them from the
// store as its client consumes them. Watchers at about the same position share their pages, so many
// watchers hold no more than one copy.

import type { Arena } from '../../base/arena.js';
import { latin1 } from '../../base/bytes.js';
import type { KeySpace } from '../../base/key-space.js';
import type { Revision } from '../../base/units.js';
import { KeyValueFields } from '../key-value.js';
import type { Store } from '../store.js';
import type { Pages, Tail } from '../tail.js';
import { type Progress, type Slice, VISITS_PER_VALUE } from '../work.js';
import { type EventsRest, encodeEvent } from './watch-events.js';
import type { Interest } from './watchers.js';

const PAGE_BYTES = 262_144;
/** A watcher's latest pages stay shared, because they can still be part of its unsent fragments. */
const HELD_BYTES = 4 * 1_048_576;

export interface UnreadOptions {
  readonly store: Store;
  readonly arena: Arena;
  readonly interest: Interest;
  readonly revision: Revision;
  readonly firstSub: number;
  readonly hasPrevious: boolean;
}

interface Page {
  readonly firstSub: number;
  readonly events: Uint8Array[];
  nextSub: number;
  sizeBytes: number;
  readersCount: number;
}

export class UnreadEvents implements EventsRest {
  readonly revision: Revision;
  readonly space: KeySpace | undefined;
  sizeBytes = 0;
  /** After the last event. */
  endSub = 0;
  private readonly options: UnreadOptions;
  private readonly fields = new KeyValueFields();
  private readonly pages = new Map<number, Page>();

  constructor(options: UnreadOptions) {
    this.options = options;
    this.revision = options.revision;
    this.space = options.interest.space;
  }

  add(sub: number, eventBytes: number): void {
    this.endSub = sub + 1;
    this.sizeBytes += eventBytes;
  }

  open(): Tail {
    const { store, revision, firstSub, hasPrevious } = this.options;
    const parts = [{ pages: new EventPages(this, firstSub) }];
    // No budget covers the watchers of all connections.
    return store.openTail(parts, hasPrevious ? revision - 1 : revision, { mayBuffer: () => false });
  }

  hold(firstSub: number): Page {
    const fresh = { firstSub, events: [], nextSub: firstSub, sizeBytes: 0, readersCount: 0 };
    const page = this.pages.get(firstSub) ?? fresh;
    this.pages.set(firstSub, page);
    page.readersCount++;
    return page;
  }

  release(page: Page): void {
    if (--page.readersCount === 0) this.pages.delete(page.firstSub);
  }

  /** Any of a page's readers may continue it. */
  fill(page: Page, slice: Slice): Progress {
    if (this.isComplete(page)) return 'done';
    let isPaused = false;
    const from = { main: this.revision, sub: page.nextSub };
    this.options.store.scanChanges(from, (main, sub, isDelete, record) => {
      if (main !== this.revision) return false;
      const event = this.encode(isDelete, record);
      if (event !== undefined) {
        page.events.push(event);
        page.sizeBytes += event.length;
      }
      page.nextSub = sub + 1;
      isPaused =
        slice.isOverWith(VISITS_PER_VALUE, (event ?? record).length) || this.isComplete(page);
      return !isPaused;
    });
    // A running compaction can have removed the last change.
    if (!isPaused) page.nextSub = this.endSub;
    return this.isComplete(page) ? 'done' : 'again';
  }

  private isComplete(page: Page): boolean {
    return page.sizeBytes >= PAGE_BYTES || page.nextSub >= this.endSub;
  }

  private encode(isDelete: boolean, record: Uint8Array): Uint8Array | undefined {
    const { store, arena, interest, revision, hasPrevious } = this.options;
    const fields = this.fields;
    fields.parse(record);
    const key = latin1(record, fields.keyAt, fields.keyAt + fields.keyLength);
    if (!interest.wants(isDelete) || !interest.includes(key)) return undefined;
    const isCreate = fields.version === 1;
    const previous =
      hasPrevious && !isCreate ? store.replacedRecord(key, revision, false) : undefined;
    return encodeEvent({ revision, isDelete, record }, previous, arena, this.space);
  }
}

/** One watcher's position. Each chunk of a page is one event. */
class EventPages implements Pages {
  readonly tailBytes: number;
  readonly isBrief: boolean;
  private readonly source: UnreadEvents;
  private nextSub: number;
  /** The last is being read, and does not count in `heldBytes` yet. */
  private readonly held: Page[] = [];
  private heldBytes = 0;

  constructor(source: UnreadEvents, firstSub: number) {
    this.source = source;
    this.tailBytes = source.sizeBytes;
    this.isBrief = source.space !== undefined;
    this.nextSub = firstSub;
  }

  get hasMore(): boolean {
    return this.nextSub < this.source.endSub;
  }

  beginPage(): void {
    this.held.push(this.source.hold(this.nextSub));
    while (this.heldBytes > HELD_BYTES) {
      const [oldest] = this.held.splice(0, 1);
      this.heldBytes -= oldest.sizeBytes;
      this.source.release(oldest);
    }
  }

  run(slice: Slice): Progress {
    return this.source.fill(this.held[this.held.length - 1], slice);
  }

  /** `run` never asks for it. */
  fetch(done: () => void): void {
    done();
  }

  page(): readonly Uint8Array[] {
    const { events, nextSub, sizeBytes } = this.held[this.held.length - 1];
    this.nextSub = nextSub;
    this.heldBytes += sizeBytes;
    return events;
  }
}
