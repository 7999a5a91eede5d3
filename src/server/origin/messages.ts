// What members of different histories say to the operator.

import {
  HISTORIES_SECTION,
  isRaisedApart,
  JOIN_ADVICE,
  RAISED_REVISION_NOTE,
  RECOVERY_PAGE,
} from '../../base/operator-advice.js';

export const CONFLICT = 'a peer has another history, so no Raft messages are exchanged with it';
export const CONFLICT_ENDED = 'a peer of another history has stopped or changed';
export const CONFLICT_HINT = `No data was changed. Run etcdctl doctor with the endpoints of all members. For the choice, ${HISTORIES_SECTION}`;
export const WAITING = 'not electing a leader, because a peer may have newer data';
export const MAYBE_UNRESTORED = `one of them may have the data from before the restore (if both were restored, start the other members, or use --restore-check=false)`;
export const UNCOMPARED = 'waiting to compare the restored data with a peer';
export const UNCOMPARED_HINT =
  'Start that member. If it runs and has the same data, --restore-check=false skips the comparison';

const REMEDY = `This data directory may have writes that the others lack. If the others have the right data, ${JOIN_ADVICE}. For other cases, see "A member refuses to restart" in ${RECOVERY_PAGE}`;

export function revisionsText(own: number, theirs: number | undefined): string {
  if (theirs === undefined) return `this member has revision ${own}`;
  const both = `this member has revision ${own}, and the other side ${theirs}`;
  if (isRaisedApart(own, theirs)) return `${both} (${RAISED_REVISION_NOTE})`;
  return own === theirs ? both : `${both}, which is ${theirs > own ? 'newer' : 'older'}`;
}

export function secondLeaderText(leader: string, evidence: string): string {
  return `the log of this member belongs to another history than that of leader ${leader}: ${evidence}. ${REMEDY}`;
}

interface Loss {
  readonly leader: string;
  readonly commit: number;
  readonly lastIndex: number;
}

export function lostEntriesText(loss: Loss): string {
  return `${outOfRangeText(loss)} This member lacks entries that it acknowledged to leader ${loss.leader}, as after a return to a disk image. ${REMEDY}`;
}

export function outdatedCopyText(loss: Loss, storedUrls: readonly string[]): string {
  const cause = `This data directory lacks entries that the member at ${storedUrls.join()} acknowledged to leader ${loss.leader}, so it may be a copy`;
  return `${outOfRangeText(loss)} ${cause}. To make a separate cluster of it, start this copy with --force-new-cluster. For other cases, see "Copies of a member" in docs/internals/RESTORE.md`;
}

export function misappliedText(peer: string): string {
  return `this member was restored from other data than its peers have: it differs from ${peer} after the same log entries. ${REMEDY}`;
}

/** Raft's panic in Go etcd. */
function outOfRangeText({ commit, lastIndex }: Loss): string {
  return `tocommit(${commit}) is out of range [lastIndex(${lastIndex})]. Was the raft log corrupted, truncated, or lost?`;
}
