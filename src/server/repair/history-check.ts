// Compares what a damaged member knows to be committed with a donor's log and records.
//
// IDs do not prove a common history: a cluster that was restored or bootstrapped again can have the
// same ones, and the damaged member may then hold the only copy of its writes. What the donor has
// compacted can only be compared by position, as Raft does before it sends a snapshot.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import type { MemoryStableLog } from '../../raft/raft.js';
import type { State } from '../state/state.js';
import type { EntryMark, RecordMark } from './protocol.js';

/** Call both after a linearizable read. 'later': the entry is being written or read back. */
export function entryConflict(
  log: MemoryStableLog,
  appliedIndex: number,
  [index, term, crc]: EntryMark,
): { readonly conflict: string } | 'later' | undefined {
  if (index > appliedIndex)
    return {
      conflict: `this member has committed entry ${index}, and the cluster only ${appliedIndex}`,
    };
  if (index > log.lastIndex()) return 'later';
  const different = { conflict: `entry ${index} differs` };
  const base = log.firstIndex() - 1;
  if (index < base) return (log.term(base) ?? 0) < term ? different : undefined;
  if (log.term(index) !== term) return different;
  const entries = crc < 0 ? 'compacted' : log.entries(index, index + 1, 0);
  if (entries === 'not-now') return 'later';
  if (entries === 'compacted') return undefined;
  return crc32c(0, entries[0].data ?? EMPTY_BYTES) === crc ? undefined : different;
}

export function recordConflict(
  { backend, store }: State,
  [revision, sub, crc]: RecordMark,
): { readonly conflict: string } | undefined {
  const value = backend.getRevision(revision, sub) ?? backend.getRevision(revision, sub, true);
  const agrees = value ? crc32c(0, value) === crc : revision <= store.compactRevision;
  return agrees ? undefined : { conflict: `revision ${revision} differs` };
}
