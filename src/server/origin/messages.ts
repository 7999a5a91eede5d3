// What members of different histories say to the operator.

import { HISTORIES_SECTION } from '../../client/admin/doctor/wording.js';

const CHOICE = `Run etcdctl doctor with the endpoints of all members, or ${HISTORIES_SECTION}`;

export const CONFLICT = 'a peer has another history, so no Raft messages are exchanged with it';
export const CONFLICT_HINT = `No data was changed. ${CHOICE}`;
export const WAITING = 'not electing a leader, because a peer may have newer data';
export const WAITING_HINT = `To keep the data of that peer, first stop the waiting members, and then continue from it with --force-new-cluster. To give up its writes, stop it, also if it is a read replica. ${CHOICE}`;
export const MAYBE_UNRESTORED = `one of them may have the data from before the restore (if both were restored, start the other members, or use --restore-check=false)`;
export const UNCOMPARED = 'waiting to compare the restored data with a peer';
export const UNCOMPARED_HINT =
  'Start that member. If it runs and has the same data, --restore-check=false skips the comparison';

const REMEDY = `This data directory may have writes that the others lack. ${CHOICE}. If the others have the right data, move this data directory aside and start with --join and --join-replace; otherwise stop them`;

export function revisionsText(own: number, theirs: number | undefined): string {
  if (theirs === undefined) return `this member has revision ${own}`;
  const order = own === theirs ? '' : `, which is ${theirs > own ? 'newer' : 'older'}`;
  return `this member has revision ${own}, and the other side ${theirs}${order}`;
}

export function secondLeaderText(leader: string, evidence: string): string {
  return `the log of this member belongs to another history than that of leader ${leader}: ${evidence}. ${REMEDY}`;
}

/** Begins as Raft's panic in Go etcd. */
export function lostEntriesText(leader: string, commit: number, lastIndex: number): string {
  return (
    `tocommit(${commit}) is out of range [lastIndex(${lastIndex})]. Was the raft log corrupted, truncated, or lost? ` +
    `This member lacks entries that it acknowledged to leader ${leader}. ${REMEDY}`
  );
}

export function misappliedText(peer: string): string {
  return `this member was restored from other data than its peers have: it differs from ${peer} after the same log entries. ${REMEDY}`;
}
