// Decides from hashes and log positions whether the members have the same data, and which differ.
//
// A member is named only if a majority of the voters agree with each other and contradict it.
// Learners do not count, because they may have copied a damaged leader. An alarm is no evidence:
// a Go etcd leader blames the members that differ from itself.

import type { ClusterFacts, HashRound, MemberFacts } from './facts.js';

export interface Conflict {
  readonly pair: readonly [MemberFacts, MemberFacts];
  readonly evidence: string;
}

export interface Consistency {
  readonly conflicts: readonly Conflict[];
  /** Both are empty unless the minority explains every conflict. */
  readonly majority: readonly MemberFacts[];
  readonly minority: readonly MemberFacts[];
  readonly uncompared: readonly MemberFacts[];
}

export interface Position {
  readonly appliedIndex: number;
  readonly revision: number;
}

export function consistencyOf({ members, hashes }: ClusterFacts): Consistency {
  const rounds = hashes?.rounds ?? [];
  const conflicts = members.flatMap((a, at) =>
    members.slice(at + 1).flatMap((b): Conflict[] => {
      const evidence = hashConflict(rounds, a, b) ?? stateConflict(a, b);
      return evidence === undefined ? [] : [{ pair: [a, b], evidence }];
    }),
  );
  const compared = rounds.flatMap((round) => {
    const [largest = []] = groupsOf(members, round, ({ compactRevision }) => `${compactRevision}`);
    return largest.length > 1 ? largest : [];
  });
  const uncompared = members.filter((member) => !compared.includes(member));
  for (const round of conflicts.length > 0 ? rounds : []) {
    for (const group of groupsOf(members, round, (one) => `${one.compactRevision} ${one.hash}`)) {
      const minority = outvotedBy(group, members, conflicts);
      const majority = group.filter((member) => !minority.includes(member));
      if (minority.length > 0) return { conflicts, majority, minority, uncompared };
    }
  }
  return { conflicts, majority: [], minority: [], uncompared };
}

/** Within one history, each entry raises the revision by 0 or 1. */
export function canShareHistory(a: Position, b: Position): boolean {
  if (a.appliedIndex > b.appliedIndex) return canShareHistory(b, a);
  const revisions = b.revision - a.revision;
  return revisions >= 0 && revisions <= b.appliedIndex - a.appliedIndex;
}

/** Largest first. */
function groupsOf(
  members: readonly MemberFacts[],
  { hashes }: HashRound,
  keyOf: (hash: { readonly hash: number; readonly compactRevision: number }) => string,
): MemberFacts[][] {
  const groups = new Map<string, MemberFacts[]>();
  for (const member of members) {
    const hash = hashes.get(member.id);
    if (hash) groups.set(keyOf(hash), [...(groups.get(keyOf(hash)) ?? []), member]);
  }
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

/** The members that a majority within `group` contradicts. None if another conflict remains. */
function outvotedBy(
  group: readonly MemberFacts[],
  members: readonly MemberFacts[],
  conflicts: readonly Conflict[],
): MemberFacts[] {
  const votersIn = (all: readonly MemberFacts[]): number =>
    all.filter(({ isLearner }) => !isLearner).length;
  const opponentsOf = (member: MemberFacts): MemberFacts[] =>
    group.filter(
      (other) =>
        other !== member &&
        conflicts.some(({ pair }) => pair.includes(member) && pair.includes(other)),
    );
  const minority = members.filter((one) => 2 * votersIn(opponentsOf(one)) > votersIn(members));
  const majority = group.filter((member) => !minority.includes(member));
  const isExplained = conflicts.every(({ pair }) => pair.some((one) => minority.includes(one)));
  // The word of a single voter needs the support of learners.
  const isConfirmed = votersIn(majority) > 1 || majority.length > minority.length;
  return isExplained && isConfirmed && 2 * votersIn(majority) > votersIn(members) ? minority : [];
}

function hashConflict(
  rounds: readonly HashRound[],
  a: MemberFacts,
  b: MemberFacts,
): string | undefined {
  const round = rounds.find(({ hashes }) => {
    const [first, second] = [hashes.get(a.id), hashes.get(b.id)];
    return first?.compactRevision === second?.compactRevision && first?.hash !== second?.hash;
  });
  return round && `the hashes at revision ${round.revision} differ`;
}

function stateConflict(a: MemberFacts, b: MemberFacts): string | undefined {
  if (excludes(a, b) || excludes(b, a)) return 'one of them runs as a single-member cluster';
  const [first, second] = [settledStateOf(a), settledStateOf(b)];
  if (first === undefined || second === undefined) return undefined;
  if (!canShareHistory(first, second)) {
    const text = (one: Position): string => `revision ${one.revision} at index ${one.appliedIndex}`;
    return `${text(first)} and ${text(second)} cannot be in one log`;
  }
  const compacted = [first.compacted, second.compacted];
  if (first.appliedIndex !== second.appliedIndex || compacted.includes(undefined)) return undefined;
  if (first.compacted === second.compacted) return undefined;
  return `at index ${first.appliedIndex} they are compacted to revisions ${compacted.join(' and ')}`;
}

/** The only voter takes part in every addition, so it cannot have missed that of `other`. */
function excludes({ id, memberIds }: MemberFacts, other: MemberFacts): boolean {
  return memberIds?.length === 1 && memberIds[0] === id && other.memberIds?.includes(id) === true;
}

/** A status is not read atomically, so it counts only while the member is idle. */
function settledStateOf(
  member: MemberFacts,
): (Position & { readonly compacted: number | undefined }) | undefined {
  const { status, earlierStatus, metrics, earlierMetrics } = member;
  if (!status?.hasLeader || earlierStatus === undefined) return undefined;
  const { appliedIndex, committedIndex, revision } = status;
  const isIdle = appliedIndex === committedIndex && appliedIndex === earlierStatus.appliedIndex;
  if (!isIdle || revision !== earlierStatus.revision) return undefined;
  const [now, before] = [metrics, earlierMetrics].map((one) =>
    one?.value('etcd_debugging_mvcc_compact_revision'),
  );
  const compacted = now === undefined || now !== before ? undefined : Math.max(0, now);
  return { appliedIndex, revision, compacted };
}
