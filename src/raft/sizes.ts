// Encoded sizes of entries, and how many of them fit a limit.
//
// Limits count the protobuf size of an entry alone (no tag, no length), as etcd's core does; an
// unset type is two bytes less than a type of 0, so it matters for where a message is cut.

import type { Entry } from '../wire/gen/raftpb.js';
import { sizeEntry } from '../wire/gen/raftpb.js';

/** Encoded size of all of them. */
export function entriesBytes(entries: readonly Entry[]): number {
  let sum = 0;
  for (const entry of entries) sum += sizeEntry(entry);
  return sum;
}

/**
 * HOT: bench/load put. The end of the longest run entries[from, …) that fits in `bytesMax`, at
 * most `end`; always at least one entry if there is one.
 */
export function fittingEnd(
  entries: readonly Entry[],
  from: number,
  end: number,
  bytesMax: number,
): number {
  if (bytesMax === Infinity || end <= from) return end;
  let sum = 0;
  for (let at = from; at < end; at++) {
    const entry = entries[at];
    if (entry !== undefined) sum += sizeEntry(entry);
    if (sum > bytesMax && at > from) return at;
  }
  return end;
}
