// Where a lease's keys are in the wait queues of locks and elections. Such a key is NAME/LEASE, with
// the lease ID in hexadecimal, and the oldest key below NAME/ holds the lock.

import { parseTenantKey } from '../format/tenant-key.js';
import { hexOf } from './cluster.js';
import type { Lease } from './leases.js';
import { rangeOfPrefix, type Store } from './store.js';

export interface LockPlace {
  /** 0 for the holder. Undefined beyond the first QUEUE_KEYS_MAX. */
  readonly position: number | undefined;
  readonly waiters: number;
}

const QUEUE_KEYS_MAX = 200;
const LOCKS_PER_LEASE_MAX = 5;

/** By key. A queue that the user may not read is left out. */
export async function readLockPlaces(
  store: Store,
  leases: readonly Lease[],
  signal: AbortSignal,
): Promise<Map<string, LockPlace>> {
  const keys = leases
    .flatMap(({ id, keys }) =>
      keys.filter((key) => isNamedAfter(key, id)).slice(0, LOCKS_PER_LEASE_MAX),
    )
    .filter((key) => store.readable.covers(rangeOfPrefix(queueOf(key))));
  const prefixes = [...new Set(keys.map(queueOf))];
  const options = { keysOnly: true, limit: QUEUE_KEYS_MAX, isOldestFirst: true };
  const queues = await store.ranges(
    prefixes.map((prefix) => ({ ...rangeOfPrefix(prefix), ...options })),
    { at: undefined, signal },
  );
  const places = new Map<string, LockPlace>();
  for (const key of keys) {
    const { keyValues, count } = queues[prefixes.indexOf(queueOf(key))];
    const at = keyValues.findIndex((one) => one.key === key);
    if (at >= 0 || count > keyValues.length)
      places.set(key, { position: at < 0 ? undefined : at, waiters: count - 1 });
  }
  return places;
}

/** A tenant knows its lease by another ID than root does (api/tenants/leases.ts). */
function isNamedAfter(stored: string, leaseId: string): boolean {
  const { key = stored, tenantId = 0n } = parseTenantKey(stored) ?? {};
  const id = BigInt(leaseId);
  return key.endsWith(`/${hexOf(String(id === tenantId ? id : id ^ tenantId))}`);
}

function queueOf(key: string): string {
  return key.slice(0, key.lastIndexOf('/') + 1);
}
