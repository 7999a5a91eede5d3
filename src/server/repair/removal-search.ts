// Finds out from the Raft log whether a member removed itself for a repair. The database cannot record
// that, because it must stay as Go etcd writes it.

import { EMPTY_BYTES } from '../../base/bytes.js';
import type { MemberId } from '../../base/units.js';
import { membershipChangeOf } from '../../cluster/conf-change.js';
import type { Host, TimerHandle } from '../../host/host.js';
import type { MemoryStableLog } from '../../raft/raft.js';
import { decodeConfChange, type Entry, EntryType } from '../../wire/gen/raftpb.js';

/** How long to wait for entries that are being read back from the WAL. */
const READ_WAIT_MS = 5;

/**
 * Calls `done` once, possibly at once, with undefined if the log no longer has the removal. The first
 * removal counts, because a later one has no effect.
 */
export function searchRemoval(
  { timers, log }: { readonly timers: Host['timers']; readonly log: MemoryStableLog },
  { id, appliedIndex }: { readonly id: MemberId; readonly appliedIndex: number },
  done: (isRepair: boolean | undefined) => void,
): { cancel(): void } {
  let waiting: TimerHandle | undefined;
  let next = 0;
  const search = (): void => {
    const end = Math.min(appliedIndex, log.lastIndex()) + 1;
    next = Math.max(next, log.firstIndex());
    let isRepair: boolean | undefined;
    while (next < end && isRepair === undefined) {
      const entries = log.entries(next, end, Number.POSITIVE_INFINITY);
      if (typeof entries === 'string') {
        waiting = timers.after(READ_WAIT_MS, search);
        return;
      }
      for (const entry of entries) isRepair ??= removalMark(entry, id);
      next += entries.length;
    }
    done(isRepair);
  };
  search();
  return { cancel: () => waiting?.cancel() };
}

/** Undefined unless the entry removes that member. */
function removalMark({ type, data = EMPTY_BYTES }: Entry, id: MemberId): boolean | undefined {
  if (type !== EntryType.confChange) return undefined;
  const change = membershipChangeOf(decodeConfChange(data));
  return change?.kind === 'remove' && change.id === id ? change.isRepair : undefined;
}
