// The members that a starting member will remove as soon as it has replayed its log.
//
// After --force-new-cluster on a copy, they are a running cluster, which would take this process for the original.

import type { Index, MemberId } from '../../base/units.js';
import type { Membership } from '../../cluster/membership.js';
import { ConfChangeType, decodeConfChange, type Entry, EntryType } from '../../wire/gen/raftpb.js';

export interface CommittedRemovals {
  readonly ids: ReadonlySet<MemberId>;
  /** From this applied index on, the membership decides: a removal may be rejected. */
  readonly lastIndex: Index;
}

export function committedRemovals(
  entries: readonly Entry[],
  { applied, committed }: { readonly applied: Index; readonly committed: Index },
): CommittedRemovals | undefined {
  const ids = new Set<MemberId>();
  let lastIndex: Index | undefined;
  for (const { index, type, data } of entries) {
    if (index <= applied || index > committed) continue;
    const change = type === EntryType.confChange && data ? decodeConfChange(data) : undefined;
    if (change?.type !== ConfChangeType.removeNode) continue;
    ids.add(change.nodeId);
    lastIndex = index;
  }
  return lastIndex === undefined ? undefined : { ids, lastIndex };
}

export function removesAllPeers(
  removals: CommittedRemovals | undefined,
  membership: Membership,
): boolean {
  if (removals === undefined) return false;
  return membership.members().every(({ id }) => id === membership.localId || removals.ids.has(id));
}
