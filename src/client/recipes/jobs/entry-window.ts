// The first waiting or delayed entries of a job queue, as the dispatcher knows them.
//
// The window has every entry below its horizon, and reads a page when it runs empty. etcd counts all
// keys of a range whatever the limit, so a page's range ends near where the page is expected to end.

import type { KeyValue } from '../../calls/key-value.js';
import type { Keys } from '../../calls/keys.js';
import type { List } from '../../calls/operations.js';
import type { WatchEvent } from '../../keyspace/watch.js';
import { splitEntry, timedKey } from './job-keys.js';

const PAGE_ENTRIES = 1000;
const ENTRIES_MAX = 4 * PAGE_ENTRIES;

export type PageReader = (keys: Keys, limit: number) => Promise<List>;

export class EntryWindow {
  readonly prefix: string;
  /** Above every key of an entry, because those continue with a digit. */
  private readonly end: string;
  private entries: KeyValue[] = [];
  private horizon: string;
  /** The time that the next page is expected to cover, if the last one allows an estimate. */
  private spanUs: number | undefined;

  constructor(prefix: string) {
    this.prefix = prefix;
    this.end = `${prefix}:`;
    this.horizon = prefix;
  }

  get size(): number {
    return this.entries.length;
  }

  get first(): KeyValue | undefined {
    return this.entries[0];
  }

  timeUsOf(key: string): number {
    return Number(splitEntry(this.prefix, key).place);
  }

  /** Removes up to `count` entries whose time is at most `untilUs`. */
  take(count: number, untilUs = Number.POSITIVE_INFINITY): KeyValue[] {
    const { entries } = this;
    const limit = Math.min(count, entries.length);
    let taken = 0;
    while (taken < limit && this.timeUsOf(entries[taken].key) <= untilUs) taken++;
    return entries.splice(0, taken);
  }

  apply({ type, kv }: WatchEvent): void {
    if (kv.key >= this.horizon) return;
    const at = this.indexOf(kv.key);
    const known = this.entries[at]?.key === kv.key ? 1 : 0;
    if (type === 'put') this.entries.splice(at, known, kv);
    else if (known > 0) this.entries.splice(at, 1);
    if (this.entries.length > ENTRIES_MAX) this.keep(this.entries, ENTRIES_MAX - PAGE_ENTRIES);
  }

  /** `read` must read at the revision of the last event that was applied. */
  async fill(read: PageReader): Promise<void> {
    while (this.entries.length === 0 && this.horizon !== this.end) {
      const from = this.horizon;
      const spanUs = this.spanUs;
      const to = spanUs ? timedKey(this.prefix, this.timeUsOf(from) + 2 * spanUs, '') : this.end;
      const { kvs } = await read({ from, to }, PAGE_ENTRIES + 1);
      this.entries = [...kvs];
      this.horizon = to;
      if (kvs.length > PAGE_ENTRIES) this.keep(kvs, PAGE_ENTRIES);
      else this.spanUs = spanUs && kvs.length > 0 ? 2 * spanUs : undefined;
    }
  }

  /** Keeps the first `count` entries, and moves the horizon to the next one. */
  private keep(entries: readonly KeyValue[], count: number): void {
    this.horizon = entries[count].key;
    this.spanUs = this.timeUsOf(this.horizon) - this.timeUsOf(entries[count - PAGE_ENTRIES].key);
    this.entries = entries.slice(0, count);
  }

  private indexOf(key: string): number {
    let low = 0;
    let high = this.entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.entries[middle].key < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
