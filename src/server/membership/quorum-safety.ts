// May the membership be changed without risk to the quorum? (`--strict-reconfig-check`)
//
// Two things are counted among the voters: who has started, that is, has told its name; and who has
// answered this member without a break for a while, itself included. A change is refused if the
// quorum of the configuration behind it could not be made of those; a new voter counts as down.
// Source: etcd server/etcdserver/server.go (mayAddMember, mayRemoveMember, mayPromoteMember),
// server/etcdserver/api/membership/cluster.go (IsReadyTo…).

import { type EtcdError, Errors } from '../../base/errors.js';
import type { MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';

export interface ClusterHealth {
  readonly members: readonly MemberRecord[];
  /** Whether it has answered long enough; true for this member itself. */
  readonly isConnected: (id: MemberId) => boolean;
  /** Whether it answers at all now; true for this member itself. */
  readonly isActive: (id: MemberId) => boolean;
}

export function additionRefusal(health: ClusterHealth, isLearner: boolean): EtcdError | undefined {
  const voters = votersOf(health);
  const started = startedCount(voters);
  // The way back from a backup: one member, and the next is added before it runs.
  const isRestored = voters.length === 1 && started === 1;
  if (!isLearner && !isRestored && started < quorumOf(voters.length + 1)) {
    return Errors.memberNotEnoughStarted;
  }
  if (voters.length === 1) return undefined;
  // A learner changes no quorum. Go etcd counts it as a voter that is down.
  const isSafe = connectedCount(health, voters) >= quorumOf(voters.length + (isLearner ? 0 : 1));
  return isSafe ? undefined : Errors.unhealthy;
}

export function removalRefusal(health: ClusterHealth, id: MemberId): EtcdError | undefined {
  if (health.members.some((member) => member.id === id && member.isLearner)) return undefined;
  const voters = votersOf(health);
  const others = voters.filter((member) => member.id !== id);
  if (startedCount(others) < quorumOf(others.length)) return Errors.memberNotEnoughStarted;
  // One that is down is no part of the quorum that works.
  if (!health.isActive(id)) return undefined;
  const isSafe = connectedCount(health, voters) - 1 >= quorumOf(voters.length - 1);
  return isSafe ? undefined : Errors.unhealthy;
}

/** The learner itself counts as a started voter. */
export function promotionRefusal(health: ClusterHealth): EtcdError | undefined {
  const voters = votersOf(health);
  const isSafe = startedCount(voters) + 1 >= quorumOf(voters.length + 1);
  return isSafe ? undefined : Errors.memberNotEnoughStarted;
}

function votersOf({ members }: ClusterHealth): MemberRecord[] {
  return members.filter((member) => !member.isLearner);
}

function startedCount(members: readonly MemberRecord[]): number {
  return members.filter((member) => member.name !== '').length;
}

function connectedCount(health: ClusterHealth, voters: readonly MemberRecord[]): number {
  return voters.filter((member) => health.isConnected(member.id)).length;
}

function quorumOf(votersCount: number): number {
  return Math.floor(votersCount / 2) + 1;
}
