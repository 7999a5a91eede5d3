// Bounds in bytes the log that a member keeps for slow followers.
//
// Go etcd keeps those entries in memory. Here they are read back from the WAL, so they would keep
// its segments on disk. They are therefore limited to the segments that --max-wals retains anyway.
// A connected follower gets more: it may have just received a snapshot, and would need the next.

import type { Index } from '../../base/units.js';

/** The newest segment may be empty, and a follower's restart should not cost a snapshot. */
const CLUSTER_SEGMENTS_MIN = 2;
/** For a connected follower, plus twice the database for the writes during a snapshot's transfer. */
const CONNECTED_SEGMENTS = 16;

export interface CatchUpFacts {
  /** Oldest first, each with its first index. */
  readonly segments: readonly { readonly index: Index }[];
  readonly options: { readonly walsMax: number; readonly walSegmentBytes: number };
  readonly databaseBytes: number;
  readonly hasPeers: boolean;
  /** On a leader, the last index that each connected follower is known to have. */
  readonly connectedMatches: readonly Index[];
}

/** The index up to which followers have no claim to the log, or 0. */
export function catchUpBound(facts: CatchUpFacts): Index {
  const { walsMax, walSegmentBytes } = facts.options;
  if (walsMax === 0) return 0;
  const kept = facts.hasPeers ? Math.max(walsMax, CLUSTER_SEGMENTS_MIN) : walsMax;
  const extra = CONNECTED_SEGMENTS + Math.ceil((2 * facts.databaseBytes) / walSegmentBytes);
  const wanted = Math.min(indexKeeping(facts, kept), ...facts.connectedMatches);
  return Math.max(wanted, indexKeeping(facts, kept + extra));
}

/** The WAL releases a segment once the index is past the first one of the next segment. */
function indexKeeping({ segments }: CatchUpFacts, count: number): Index {
  return segments.length > count ? segments[segments.length - count].index + 1 : 0;
}
