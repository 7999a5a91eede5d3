// Decides whether this member uploads. The leader does. Another member takes over when the archive
// stops advancing, as under a Go etcd leader, and stands down when it sees another writer.
//
// This only avoids duplicate work: the archive stays correct with any number of writers.

import type { BackedUpMember } from './target.js';

/** One survey notices a pending entry, and the next that it is still pending. */
const STALLED_SURVEYS_MIN = 2;
const RANK_MAX = 5;

export class UploaderRole {
  private readonly member: BackedUpMember;
  private role: 'leader' | 'substitute' | 'standby' = 'standby';
  private stalledSurveys = 0;

  constructor(member: BackedUpMember) {
    this.member = member;
  }

  get isActive(): boolean {
    return this.role !== 'standby';
  }

  /** Returns true if the member has just become the leader. */
  followLeadership(isPending: boolean): boolean {
    const wasLeader = this.role === 'leader';
    if (this.member.isLeader()) this.role = 'leader';
    else if (wasLeader) this.role = isPending ? 'substitute' : 'standby';
    return !wasLeader && this.role === 'leader';
  }

  onSurvey(isPending: boolean, hasOtherWriter: boolean): void {
    const isStalled = this.role === 'standby' && isPending && !hasOtherWriter;
    this.stalledSurveys = isStalled ? this.stalledSurveys + 1 : 0;
    if (this.role === 'substitute' && hasOtherWriter) this.role = 'standby';
    else if (this.stalledSurveys >= STALLED_SURVEYS_MIN + this.rank()) this.role = 'substitute';
  }

  /** After an outage, the current uploader gets the first chance. */
  onFailure(): void {
    this.stalledSurveys = 0;
  }

  /** Members take over one survey apart, learners first. */
  private rank(): number {
    const { state, lead, localId } = this.member;
    const rank = state.membership
      .members()
      .filter(({ id }) => id !== lead)
      .sort((a, b) => Number(b.isLearner) - Number(a.isLearner))
      .findIndex(({ id }) => id === localId);
    return rank < 0 ? RANK_MAX : Math.min(rank, RANK_MAX);
  }
}
