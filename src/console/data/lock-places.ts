// Where a lease's keys are in the wait queues of locks and elections. The oldest keys below NAME/ hold
// the lock.

import { isLockKey, READ_WRITE_KEY, SEMAPHORE_KEY } from '../../client/admin/lock-keys.js';
import { parseTenantKey } from '../format/tenant-key.js';
import type { Lease } from './leases.js';
import { type KeyValue, rangeOfPrefix, type Store } from './store.js';

export interface LockPlace {
  /** 0 for a holder. Undefined beyond the first QUEUE_KEYS_MAX. */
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
      keys.filter((key) => isQueued(key, id)).slice(0, LOCKS_PER_LEASE_MAX),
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
    const holders = Math.min(count, holdersOf(key, keyValues));
    const position = at < 0 ? undefined : Math.max(0, at + 1 - holders);
    // Beyond the keys that were read, there may be more holders.
    if (at >= 0 || (count > keyValues.length && holders < keyValues.length))
      places.set(key, { position, waiters: count - holders });
  }
  return places;
}

/** How many of the oldest keys may hold the lock of `key`. */
function holdersOf(key: string, queue: readonly KeyValue[]): number {
  if (!READ_WRITE_KEY.test(key)) return Number(SEMAPHORE_KEY.exec(key)?.[1] ?? 1);
  const writer = queue.findIndex((one) => READ_WRITE_KEY.exec(one.key)?.[1] === 'write');
  return writer < 0 ? Infinity : Math.max(1, writer);
}

/** The owner key of a tenant's lease is named after it too. */
function isQueued(key: string, leaseId: string): boolean {
  return isLockKey(key, BigInt(leaseId)) && !parseTenantKey(key)?.isOwnerKey;
}

function queueOf(key: string): string {
  return key.slice(0, (READ_WRITE_KEY.exec(key)?.index ?? key.lastIndexOf('/')) + 1);
}
