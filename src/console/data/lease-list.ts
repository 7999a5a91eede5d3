// Lists leases, and finds them by ID or by attached key.
//
// etcd has no index for this, and each lease takes a request. A key or a key prefix leads to its
// leases directly, however many there are. Any other part of a key is searched lease by lease.

import { keyOfText, keyText } from '../format/bytes.js';
import { hexOf } from './cluster.js';
import { type Lease, readLease } from './leases.js';
import { rangeOfPrefix, type Store } from './store.js';

export interface LeaseQuery {
  readonly filter: string;
  /** Leases to return. */
  readonly limit: number;
  /** Leases whose keys may be searched. */
  readonly searchedMax: number;
}

export interface LeaseMatches {
  readonly total: number;
  readonly matching: number;
  /** Leases that do not match so far, and whose keys were not searched. */
  readonly unsearched: number;
  /** The keys that match come first in each. */
  readonly leases: readonly Lease[];
}

interface KnownKeys {
  readonly keys: readonly string[];
  readonly readMs: number;
}

const REQUESTS_AT_ONCE = 25;
const KEYS_FRESH_MS = 60_000;
/** A listed lease with more keys than this does not read them again with every poll. */
const POLLED_KEYS_MAX = 100;
const PREFIX_MAX = { keys: 500, bytes: 1_048_576 };

export class LeaseList {
  private readonly store: Store;
  private readonly known = new Map<string, KnownKeys>();

  constructor(store: Store) {
    this.store = store;
  }

  async find(query: LeaseQuery, signal: AbortSignal): Promise<LeaseMatches> {
    const { filter, limit, searchedMax } = query;
    const ids = await this.readIds(signal);
    const text = filter.toLowerCase();
    const isMatch = (key: string): boolean => keyText(key).toLowerCase().includes(text);
    const byPrefix = filter === '' ? new Set() : await this.leasesUnder(keyOfText(filter), signal);
    const found = new Set(
      ids.filter((id) => byPrefix.has(id) || hexOf(id).padStart(16, '0').includes(text)),
    );
    const others = ids.filter((id) => !found.has(id));
    let searched = 0;
    while (searched < Math.min(others.length, searchedMax) && found.size <= limit) {
      const part = others.slice(searched, searched + REQUESTS_AT_ONCE);
      const keys = await Promise.all(
        part.map(async (id) => this.known.get(id)?.keys ?? (await this.read(id, signal))?.keys),
      );
      for (const [i, id] of part.entries()) if (keys[i]?.some(isMatch)) found.add(id);
      searched += part.length;
    }
    const shown = ids.filter((id) => found.has(id)).slice(0, limit);
    const leases = (await Promise.all(shown.map((id) => this.read(id, signal))))
      .filter((lease) => lease !== undefined)
      .map((lease) => ({
        ...lease,
        keys: filter ? matchesFirst(lease.keys, isMatch) : lease.keys,
      }));
    return {
      total: ids.length,
      matching: found.size,
      unsearched: others.length - searched,
      leases,
    };
  }

  private async readIds(signal: AbortSignal): Promise<string[]> {
    type Message = { readonly leases?: readonly { readonly ID: string }[] };
    const { leases = [] } = await this.store.gateway.call<Message>('lease/leases', {}, signal);
    for (const [id, { readMs }] of this.known)
      if (performance.now() - readMs > KEYS_FRESH_MS) this.known.delete(id);
    return leases.map(({ ID }) => ID).sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  }

  /** A keys-only range does not report leases, so this reads values too. */
  private async leasesUnder(prefix: string, signal: AbortSignal): Promise<Set<string>> {
    const ids = new Set<string>();
    const read = { keys: 0, bytes: 0 };
    for await (const { keyValues } of this.store.scan({ ...rangeOfPrefix(prefix), signal }, 1)) {
      for (const { key, value, lease } of keyValues) {
        if (lease !== undefined) ids.add(lease);
        read.keys += 1;
        read.bytes += key.length + value.length;
      }
      if (read.keys >= PREFIX_MAX.keys || read.bytes >= PREFIX_MAX.bytes) break;
    }
    return ids;
  }

  private async read(id: string, signal: AbortSignal): Promise<Lease | undefined> {
    const keys = this.known.get(id)?.keys ?? [];
    const isKept = keys.length > POLLED_KEYS_MAX;
    const lease = await readLease(this.store.gateway, id, signal, !isKept);
    if (lease === undefined) return undefined;
    if (isKept) return { ...lease, keys };
    this.known.set(id, { keys: lease.keys, readMs: performance.now() });
    return lease;
  }
}

function matchesFirst(keys: readonly string[], isMatch: (key: string) => boolean): string[] {
  return [...keys.filter(isMatch), ...keys.filter((key) => !isMatch(key))];
}
