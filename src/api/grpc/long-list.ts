// The bytes of a list that may have a million items, made in slices: encodings that follow each
// other are one message whose repeated fields follow each other, so no part is encoded twice.

import type { Host } from '../../host/host.js';
import type { SlicedSort } from '../../mvcc/sliced-sort.js';
import { type Progress, runAsJob, type Slice, tryNow, type Work } from '../../mvcc/work.js';
import type { ServerCall } from '../../rpc/server-call.js';

/** Up to so many items a list is short: made at once, in one part. */
export const PART_ITEMS = 64;
/** Encoding an item costs about as much as looking at so many index records. */
const VISITS_PER_ITEM = 2;
/** The items of all lists that are being built. A single list may have more. */
const BUILDING_ITEMS_MAX = 262_144;

interface ListResponse<Item> {
  readonly head: readonly Uint8Array[];
  readonly itemsCount: number;
  readonly make: () => LongList<Item>;
}

/** Bounds the lists that are being built, which the budget for unread responses does not count yet. */
export class LongLists {
  private readonly host: Pick<Host, 'jobs'>;
  private buildingCount = 0;
  private readonly waiting = new Map<ServerCall, () => void>();

  constructor(host: Pick<Host, 'jobs'>) {
    this.host = host;
  }

  /** Responds, or calls `again` when the list may be built. */
  answer<Item>(call: ServerCall, response: ListResponse<Item>, again: () => void): void {
    const { itemsCount } = response;
    if (this.buildingCount > 0 && this.buildingCount + itemsCount > BUILDING_ITEMS_MAX) {
      this.waiting.set(call, again);
      call.onCancel(() => this.waiting.delete(call));
    } else if (itemsCount > PART_ITEMS && !call.reserve('read')) call.whenRoom(again);
    else this.build(call, response);
  }

  private build<Item>(call: ServerCall, { head, itemsCount, make }: ListResponse<Item>): void {
    const list = make();
    const respond = (): void => call.respondChunks([...head, ...list.chunks]);
    if (tryNow(list)) {
      respond();
      return;
    }
    this.buildingCount += itemsCount;
    const job = runAsJob(this.host.jobs, 'normal', list, () => {
      respond();
      this.release(itemsCount);
    });
    call.onCancel(() => {
      job.cancel();
      this.release(itemsCount);
    });
  }

  /** In a job, because a connection that closes cancels all of its calls in one event. */
  private release(itemsCount: number): void {
    this.host.jobs.start('normal', () => {
      this.buildingCount -= itemsCount;
      for (const [call, again] of this.waiting) {
        if (this.buildingCount > 0) break;
        this.waiting.delete(call);
        again();
      }
      return 'done';
    });
  }
}

export class LongList<Item> implements Work {
  readonly chunks: Uint8Array[] = [];
  private readonly items: ArrayLike<Item>;
  private readonly encode: (part: Item[]) => Uint8Array;
  /** Gives the order; undefined: as they are. */
  private sort: SlicedSort | undefined;
  private order: Uint32Array | undefined;
  private next = 0;

  constructor(
    items: ArrayLike<Item>,
    encode: (part: Item[]) => Uint8Array,
    sort: SlicedSort | undefined,
  ) {
    this.items = items;
    this.encode = encode;
    this.sort = sort;
  }

  run(slice: Slice): Progress {
    if (this.sort !== undefined) {
      if (!this.sort.run(slice)) return 'again';
      this.order = this.sort.order;
      this.sort = undefined;
    }
    while (this.next < this.items.length) {
      const end = Math.min(this.items.length, this.next + PART_ITEMS);
      const chunk = this.encode(this.part(end));
      this.chunks.push(chunk);
      this.next = end;
      const isOver = slice.isOverWith(PART_ITEMS * VISITS_PER_ITEM, chunk.length);
      if (isOver && end < this.items.length) return 'again';
    }
    return 'done';
  }

  /** It reads nothing from the file. */
  fetch(done: () => void): void {
    done();
  }

  private part(end: number): Item[] {
    const { order, items } = this;
    const part: Item[] = [];
    for (let i = this.next; i < end; i++) part.push(items[order?.[i] ?? i]);
    return part;
  }
}
