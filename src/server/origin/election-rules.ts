// When a peer holds back an election. No I/O.
//
// Members that have lost entries, or were restored, could elect one of themselves although a peer has more.

import type { MemberRecord } from '../../cluster/member-record.js';
import { hasHadLeader } from './comparison.js';
import type { LocalView } from './local-view.js';
import { isBlocked, judge, type PeerRecord, standingOf } from './peer-record.js';

/** Never true of a log that could win an election in a cluster that has lost nothing. */
export function hasCommittedMore(peer: PeerRecord, local: LocalView, lastIndex: number): boolean {
  const theirs = standingOf(peer);
  if (theirs === undefined || theirs.commit.index <= lastIndex) return false;
  return local.isVoter(peer.id) && local.isConnected(peer.id) && !isBlocked(judge(peer, local));
}

/** Whether the peer may have more than a member that has never had a leader. */
export function mayHaveNewerData(peer: PeerRecord, local: LocalView): boolean {
  const theirs = standingOf(peer);
  if (peer.conflict !== undefined && theirs !== undefined) {
    const hasOnlyData = local.standing.revision <= 1 && theirs.revision > 1;
    if (hasHadLeader(theirs) || hasOnlyData) return true;
  }
  if (!needsReport(peer, local)) return false;
  const { report } = peer;
  return typeof report === 'object' ? hasAnyServed(report.members) : report === 'loading';
}

/** Whether neither a greeting nor a report describes the peer. */
export function isUnheard(peer: PeerRecord, local: LocalView): boolean {
  return needsReport(peer, local) && typeof peer.report !== 'object';
}

export function needsReport({ id, greeting }: PeerRecord, local: LocalView): boolean {
  return greeting === 'none' || !local.isConnected(id);
}

/** A member publishes its client URLs through Raft before it serves, and a restore clears them. */
export function hasAnyServed(members: readonly MemberRecord[]): boolean {
  return members.some(({ clientUrls }) => clientUrls.length > 0);
}
