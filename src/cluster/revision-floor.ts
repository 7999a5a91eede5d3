// The revision at which a cluster continues after a recovery, a restore or a forced start.
//
// It must exceed every revision that a client has seen, also in a cluster that was recovered from the same
// source earlier and has left no trace. Only the clock relates the two. The same holds for the Raft index of
// a recovery: a simple token names one, and Go etcd holds a request until it has applied that entry.
//
// Members that are restored on separate hosts must agree, so they use a fixed step instead of their clocks.
// Two such restores of one file reach the same revision, so a raised cluster allows no future watch.

import { RESTORE_STEP } from '../base/limits.js';
import { isRaisedApart } from '../base/operator-advice.js';

/** An earlier clock has not been set. */
export const CLOCK_MS_MIN = Date.UTC(2020, 0);

/** Above any sustained write rate. Revisions stay below 10^14, which Lua's JSON prints, until 2096. */
const REVISIONS_PER_MS = 25;

export interface RestoredData {
  readonly revision: number;
  /** The highest revision that the source knows of. An archive may have later timelines. */
  readonly highestRevision: number;
  readonly memberCount: number;
}

/** A source is ahead of the clock after a large --bump-revision. The result still grows with time. */
export function recoveredRevision(sourceRevision: number, nowMs: number): number {
  const floor = nowMs * REVISIONS_PER_MS;
  return sourceRevision < floor ? floor : sourceRevision + nowMs;
}

export function restoredRevision(data: RestoredData, nowMs: number): number {
  const { revision, memberCount } = data;
  const highest = Math.max(revision, data.highestRevision);
  if (memberCount === 1 && nowMs >= CLOCK_MS_MIN) return recoveredRevision(highest, nowMs);
  // The rounding hides the uploads that reach an archive between the restores of two hosts.
  const earlierSteps = Math.round((highest - revision) / RESTORE_STEP);
  return revision + (earlierSteps + 1) * RESTORE_STEP;
}

/** If `currentRevision` is linearizable, a watch from `startRevision` belongs to a replaced history. */
export function isAheadOfRaised(startRevision: number, currentRevision: number): boolean {
  return startRevision > currentRevision + 1 && isRaisedApart(currentRevision, 0);
}
