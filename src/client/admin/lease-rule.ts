// The rule for tools that write keys in bulk, in the console and in the programs.
//
// A key on a live lease belongs to a running client. Deleting a lock's key admits a second holder,
// and re-creating one queues a client that no longer waits. Such a change needs the user's consent.
// A key whose lease has ended is not written, because without a lease it would outlive its owner.

import type { RequestOptions } from '../calls/calls.js';
import type { CoreScope } from '../core-scope.js';

/** A key as it is and as it would become. Undefined is an absent key, and lease 0n is no lease. */
export interface LeaseChange {
  readonly current: { readonly lease: bigint } | undefined;
  readonly target: { readonly lease: bigint } | undefined;
}

const PARALLEL_LOOKUPS = 16;

/** Whether a change takes a key from a lease, alters it there, or attaches it to one. */
export function isLeased({ current, target }: LeaseChange): boolean {
  return (current?.lease ?? 0n) !== 0n || (target?.lease ?? 0n) !== 0n;
}

/** Sets apart the changes whose target lease has ended. The leases of all others are live. */
export async function separateExpired<Change extends LeaseChange>(
  scope: CoreScope,
  all: readonly Change[],
  request: RequestOptions,
): Promise<{ changes: Change[]; expired: Change[] }> {
  const ids = [...new Set(all.map(({ target }) => target?.lease ?? 0n))].filter((id) => id !== 0n);
  const ended = new Set<bigint>();
  const lookUp = async (id: bigint): Promise<void> => {
    if ((await scope.lookUpLease(id, request)).leftSeconds === undefined) ended.add(id);
  };
  while (ids.length > 0) await Promise.all(ids.splice(-PARALLEL_LOOKUPS).map(lookUp));
  const isExpired = ({ target }: Change): boolean => ended.has(target?.lease ?? 0n);
  return { changes: all.filter((change) => !isExpired(change)), expired: all.filter(isExpired) };
}
