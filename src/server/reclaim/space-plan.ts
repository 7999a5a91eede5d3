// The thresholds of --auto-reclaim, as functions of the database's sizes.

import type { Revision } from '../../base/units.js';
import type { HistoryStep } from '../../mvcc/history-sizes.js';

/** Live data and history may fill this share of the quota, or half of what the live data leaves. */
const COMPACTION_SHARE = 0.75;
/** From the leader's threshold to the quota: where other members compact, and where writes wait. */
const FOLLOWER_MARK = 0.15;
const DELAY_MARK = 0.4;
/** Of the history that fits. Each compaction reads all live data, so it must be worth that. */
const DISCARDED_SHARE = 0.3;
/** Go etcd's file grows during a compaction, and must never reach the quota. So it gets a margin. */
const GO_HISTORY_SHARE = 0.4;
/** Pages are at least a quarter full. Anything beyond that belongs to leases and users. */
const OVERHEAD_MAX = 4;

export interface SpaceUse {
  readonly quotaBytes: number;
  /** Of pages, without those that only a snapshot still reads. */
  readonly usedBytes: number;
  readonly liveRecordBytes: number;
  readonly history: readonly HistoryStep[];
  readonly hasGoMember: boolean;
}

export interface SpacePlan {
  /** Bytes of pages per byte of records. */
  readonly overhead: number;
  /** The estimated use after a compaction of all history. */
  readonly liveBytes: number;
  readonly leaderCompactsAtBytes: number;
  readonly followerCompactsAtBytes: number;
  readonly writesWaitAtBytes: number;
}

export function planSpace(use: SpaceUse): SpacePlan {
  const { quotaBytes, usedBytes, liveRecordBytes, history } = use;
  const historyBytes = history.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const overhead = Math.min(OVERHEAD_MAX, usedBytes / (liveRecordBytes + historyBytes));
  const liveBytes = usedBytes - overhead * historyBytes;
  const compactBytes = Math.max(COMPACTION_SHARE * quotaBytes, (liveBytes + quotaBytes) / 2);
  const scale = use.hasGoMember ? GO_HISTORY_SHARE : 1;
  const mark = (share: number): number =>
    liveBytes + scale * (compactBytes + share * (quotaBytes - compactBytes) - liveBytes);
  return {
    overhead,
    liveBytes,
    leaderCompactsAtBytes: mark(0),
    followerCompactsAtBytes: mark(FOLLOWER_MARK),
    writesWaitAtBytes: mark(DELAY_MARK),
  };
}

/** The revision to compact to, or undefined if no compaction is due or none would help. */
export function revisionToCompact(
  use: SpaceUse,
  member: { readonly isLeader: boolean; readonly floorRevision: Revision },
): Revision | undefined {
  const { overhead, liveBytes, leaderCompactsAtBytes, followerCompactsAtBytes } = planSpace(use);
  // A mistyped quota on one member must not cost the cluster its history.
  if (liveBytes >= use.quotaBytes) return undefined;
  if (use.usedBytes < (member.isLeader ? leaderCompactsAtBytes : followerCompactsAtBytes))
    return undefined;
  const leastBytes = DISCARDED_SHARE * (leaderCompactsAtBytes - liveBytes);
  const wantedBytes = leastBytes + use.usedBytes - leaderCompactsAtBytes;
  let freedBytes = 0;
  let chosen: Revision | undefined;
  for (const { revision, sizeBytes } of use.history) {
    if (freedBytes >= wantedBytes || revision > member.floorRevision) break;
    chosen = revision;
    freedBytes += overhead * sizeBytes;
  }
  return freedBytes >= leastBytes ? chosen : undefined;
}
