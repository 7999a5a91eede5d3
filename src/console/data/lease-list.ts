// Lists leases, and finds them by ID or by attached key.
//
// A KeyValue names its lease, so a key or a key prefix takes a range read. Any other part of a key
// is first found in the list of all keys. If that list is too long, the search takes one
// LeaseTimeToLive request per lease instead.

import { keyOfText, keyText, visible } from '../format/bytes.js';
import { hexOf } from './cluster.js';
import type { KeyRange } from './key-set.js';
import { type Lease, readLease, stalestFirst } from './leases.js';
import { rangeOfPrefix, type Store } from './store.js';

export interface LeaseQuery {
  readonly filter: string;
  /** Leases to return. */
  readonly limit: number;
  /** Leases whose keys may be searched. */
  readonly searchedMax: number;
  /** If an ID or the start of a key matches, returns that without searching further. */
  readonly isQuick: boolean;
  /** Reads a few new leases and a few others, and reuses what is known of the rest. */
  readonly isPoll?: boolean;
}

export interface LeaseMatches {
  readonly total: number;
  readonly matching: number;
  /** Leases that do not match so far, and whose keys were not searched. */
  readonly unsearched: number;
  /** The keys that match come first in each. */
  readonly leases: readonly Lease[];
  /** The IDs of further leases to show, which a poll has left to the next ones. */
  readonly unread: readonly string[];
}

interface KnownLease extends Lease {
  readonly keysReadMs: number;
}

const REQUESTS_AT_ONCE = 25;
const LEASES_PER_POLL = 10;
const KEYS_FRESH_MS = 60_000;
/** A listed lease with more keys than this does not read them again with every poll. */
const POLLED_KEYS_MAX = 100;
/** Bounds the list of all keys. With few leases, a request for each costs less than that list. */
const LISTED_KEYS_MAX = 10_000;
const LISTED_KEYS_PER_LEASE = 20;
/** Bounds the matching keys that are read with their values. */
const MATCHED_KEYS_MAX = 500;
const MATCHED_RANGES_MAX = 50;
/** Each of the two reads ends after the page that reaches this size. */
const READ_BYTES_MAX = 1_048_576;

export class LeaseList {
  private readonly store: Store;
  private readonly known = new Map<string, KnownLease>();

  constructor(store: Store) {
    this.store = store;
  }

  async find(query: LeaseQuery, signal: AbortSignal): Promise<LeaseMatches> {
    const { filter, limit, searchedMax, isQuick, isPoll = false } = query;
    const ids = await this.readIds(signal);
    this.forget(new Set(ids), isPoll);
    const text = visible(filter).toLowerCase();
    const isMatch = (key: string): boolean => keyText(key).toLowerCase().includes(text);
    const found = new Set(ids.filter((id) => hexOf(id).padStart(16, '0').includes(text)));
    if (filter) await this.addLeases([rangeOfPrefix(keyOfText(filter))], found, signal);
    const isEnough = found.size > (isQuick ? 0 : limit);
    const ranges = filter && !isEnough && (await this.findKeys(isMatch, ids.length, signal));
    const isComplete = ranges && (await this.addLeases(ranges, found, signal));
    const others = isComplete ? [] : ids.filter((id) => !found.has(id));
    let searched = 0;
    while (!isEnough && searched < Math.min(others.length, searchedMax) && found.size <= limit) {
      const part = others.slice(searched, searched + REQUESTS_AT_ONCE);
      const keys = await Promise.all(
        part.map(async (id) => this.known.get(id)?.keys ?? (await this.read(id, signal))?.keys),
      );
      for (const [i, id] of part.entries()) if (keys[i]?.some(isMatch)) found.add(id);
      searched += part.length;
    }
    const matching = ids.filter((id) => found.has(id));
    const shown = matching.slice(0, limit);
    const due = isPoll ? this.dueOf(shown) : shown;
    await Promise.all(due.map((id) => this.read(id, signal)));
    const leases = shown
      .flatMap((id) => this.known.get(id) ?? [])
      .map((lease) => ({
        ...lease,
        keys: filter ? matchesFirst(lease.keys, isMatch) : lease.keys,
      }));
    return {
      total: ids.length,
      matching: matching.length,
      unsearched: others.length - searched,
      leases,
      unread: shown.filter((id) => !this.known.has(id) && !due.includes(id)),
    };
  }

  private async readIds(signal: AbortSignal): Promise<string[]> {
    type Message = { readonly leases?: readonly { readonly ID: string }[] };
    const { leases = [] } = await this.store.gateway.call<Message>('lease/leases', {}, signal);
    return leases.map(({ ID }) => ID).sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  }

  private forget(live: ReadonlySet<string>, isPoll: boolean): void {
    for (const [id, lease] of this.known)
      if (!live.has(id) || (!isPoll && !hasFreshKeys(lease))) this.known.delete(id);
  }

  /** Clients can grant leases faster than a poll may read them, so the new ones have their own limit. */
  private dueOf(ids: readonly string[]): string[] {
    const stalest = stalestFirst(ids, (id) => this.known.get(id));
    return [false, true].flatMap((isKnown) =>
      stalest.filter((id) => this.known.has(id) === isKnown).slice(0, LEASES_PER_POLL),
    );
  }

  /** The ranges of adjacent keys that match, or undefined if there are too many keys to list. */
  private async findKeys(
    isMatch: (key: string) => boolean,
    leaseCount: number,
    signal: AbortSignal,
  ): Promise<KeyRange[] | undefined> {
    const keysMax = Math.min(LISTED_KEYS_MAX, LISTED_KEYS_PER_LEASE * leaseCount);
    const ranges: KeyRange[] = [];
    let from: string | undefined;
    let bytes = 0;
    for await (const page of this.store.scan({ ...rangeOfPrefix(''), keysOnly: true, signal })) {
      for (const { key } of page.keyValues) {
        bytes += key.length;
        if (isMatch(key)) {
          if (from) ranges.pop();
          from ??= key;
          ranges.push({ from, end: `${key}\0` });
        } else from = undefined;
      }
      if (page.count > keysMax || bytes >= READ_BYTES_MAX) return undefined;
    }
    return ranges;
  }

  /**
   * Adds the leases of the keys in `ranges` to `found`, and returns false if a limit ended that early.
   * A keys-only range does not report leases, so this reads values too.
   */
  private async addLeases(
    ranges: readonly KeyRange[],
    found: Set<string>,
    signal: AbortSignal,
  ): Promise<boolean> {
    let keys = 0;
    let bytes = 0;
    for (const range of ranges.slice(0, MATCHED_RANGES_MAX)) {
      for await (const { keyValues } of this.store.scan({ ...range, signal }, 1)) {
        for (const { key, value, lease } of keyValues) {
          if (lease !== undefined) found.add(lease);
          keys += 1;
          bytes += key.length + value.length;
        }
        if (keys >= MATCHED_KEYS_MAX || bytes >= READ_BYTES_MAX) return false;
      }
    }
    return ranges.length <= MATCHED_RANGES_MAX;
  }

  private async read(id: string, signal: AbortSignal): Promise<Lease | undefined> {
    const last = this.known.get(id);
    const isKept = last !== undefined && last.keys.length > POLLED_KEYS_MAX && hasFreshKeys(last);
    const lease = await readLease(this.store.gateway, id, signal, !isKept);
    if (lease === undefined) this.known.delete(id);
    else if (isKept) this.known.set(id, { ...last, ...lease, keys: last.keys });
    else this.known.set(id, { ...lease, keysReadMs: lease.readMs });
    return this.known.get(id);
  }
}

function hasFreshKeys({ keysReadMs }: KnownLease): boolean {
  return performance.now() - keysReadMs <= KEYS_FRESH_MS;
}

function matchesFirst(keys: readonly string[], isMatch: (key: string) => boolean): string[] {
  return [...keys.filter(isMatch), ...keys.filter((key) => !isMatch(key))];
}
