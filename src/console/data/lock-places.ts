// Where a lease's keys are in the wait queues of locks and elections. Such a key is NAME/LEASE, with
// the lease ID in hexadecimal, and the oldest key below NAME/ holds the lock.

import { SortOrder, SortTarget } from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { endOfPrefix } from '../format/bytes.js';
import { hexOf } from './cluster.js';
import { type Gateway, isDenied } from './gateway.js';
import type { Lease } from './leases.js';

export interface LockPlace {
  /** 0 for the holder. Undefined beyond the first QUEUE_KEYS_MAX. */
  readonly position: number | undefined;
  readonly waiters: number;
}

const QUEUE_KEYS_MAX = 200;
const LOCKS_PER_LEASE_MAX = 5;

/** By key. A queue that the user may not read is left out. */
export async function readLockPlaces(
  gateway: Gateway,
  leases: readonly Lease[],
  signal: AbortSignal,
): Promise<Map<string, LockPlace>> {
  const keys = leases.flatMap(({ id, keys }) => {
    const suffix = `/${hexOf(id)}`;
    return keys.filter((key) => key.endsWith(suffix)).slice(0, LOCKS_PER_LEASE_MAX);
  });
  const places = new Map<string, LockPlace>();
  const read = async (prefix: string): Promise<void> => {
    const range = {
      key: prefix,
      rangeEnd: endOfPrefix(prefix),
      keysOnly: true,
      limit: QUEUE_KEYS_MAX,
    };
    const order = { sortTarget: SortTarget.create, sortOrder: SortOrder.ascend };
    const { kvs, count, more } = await gateway.client.once(
      kvMethods.range,
      { ...range, ...order },
      signal,
    );
    for (const key of keys.filter((one) => queueOf(one) === prefix)) {
      const at = kvs.findIndex((one) => one.key === key);
      if (at >= 0 || more)
        places.set(key, { position: at < 0 ? undefined : at, waiters: count - 1 });
    }
  };
  await Promise.all(
    Array.from(new Set(keys.map(queueOf)), (prefix) =>
      read(prefix).catch((error) => isDenied(error) || Promise.reject(error)),
    ),
  );
  return places;
}

function queueOf(key: string): string {
  return key.slice(0, key.lastIndexOf('/') + 1);
}
