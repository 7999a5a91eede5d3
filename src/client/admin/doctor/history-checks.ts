// The checks of `diagnose` for members that keep apart because their histories differ.
//
// Neither a majority nor a revision proves which history the operator wants. So each one that has writes of
// its own gets the commands that continue it, with what the others would lose.

import {
  HISTORIES_SECTION,
  isRaisedApart,
  RAISED_REVISION_NOTE,
} from '../../../base/operator-advice.js';
import { replaceCommands, servingVoters, withCommands } from './commands.js';
import type { ClusterFacts, MemberFacts, Observation } from './facts.js';
import { CONDITION, recoverSteps } from './recovery-checks.js';
import { labelOf, namesOf } from './wording.js';

/** The members of one history, the most recent first. */
type Side = readonly MemberFacts[];

function foreignIdsOf({ metrics }: MemberFacts): string[] {
  return (metrics?.active('etcd_server_foreign_peer') ?? []).map(({ Remote }) => Remote);
}

export function splitHistories({ members }: ClusterFacts): Observation[] {
  const sides = sidesOf(members);
  if (sides.length < 2) return members.flatMap(unseenPeers);
  const served = sides.filter((side) => hasServed(side, members));
  const unused = sides.filter((side) => !served.includes(side)).flat();
  const summary = {
    severity: 'critical',
    message: `The members have different histories, and exchange no Raft messages: ${sides.map(sideText).join('; ')}.`,
  } as const;
  if (served.length === 0) {
    const fix = `None has served. Restore all members from one snapshot file with the same flags; ${HISTORIES_SECTION}.`;
    return [{ ...summary, fix }];
  }
  if (served.length === 1) {
    const advice = continuation(served[0], sides, members);
    const names = namesOf(served[0]);
    const restore = `To keep the data of ${namesOf(sides[0])}, stop all members, and restore them all from the same snapshot. Otherwise: `;
    const choice = servingVoters(served[0]).length
      ? sides[0] === served[0]
        ? ''
        : restore
      : `If you restored them on purpose, stop ${names}: they then start without the writes that only it has. The following keeps those writes instead. `;
    const fix = `${namesOf(unused)} began from other data, and acknowledged no write. ${choice}${advice.fix}`;
    return [{ ...summary, ...advice, fix }];
  }
  const fix = `Each history may have writes that the others lack. Stop the clients, and choose one; ${HISTORIES_SECTION}.`;
  return [
    { ...summary, fix },
    ...served.map((side): Observation => {
      const message = `To keep the history of ${sideText(side)}:`;
      return { severity: 'info', message, ...continuation(side, sides, members) };
    }),
  ];
}

/** The highest revision first. */
function sidesOf(members: readonly MemberFacts[]): Side[] {
  const areApart = (a: MemberFacts, b: MemberFacts): boolean =>
    foreignIdsOf(a).includes(b.id) || foreignIdsOf(b).includes(a.id);
  const sides: MemberFacts[][] = [];
  const known = members.filter(({ status }) => status !== undefined);
  for (const member of known.sort((a, b) => revisionOf([b]) - revisionOf([a]))) {
    const side = sides.find((one) => one.every((other) => !areApart(member, other)));
    if (side === undefined) sides.push([member]);
    else side.push(member);
  }
  return sides;
}

/** A bootstrap and a restore commit one entry for each member. */
function hasServed(side: Side, members: readonly MemberFacts[]): boolean {
  return side.some(
    ({ status }) => status?.hasLeader || Number(status?.committedIndex) > members.length,
  );
}

function revisionOf([newest]: Side): number {
  return newest.status?.revision ?? 0;
}

function sideText(side: Side): string {
  // A member without a quorum since its start lists no names.
  const names = side.map(({ name, id, endpoint }) => name || `${id} (${endpoint})`);
  return `${names.join(', ')} at revision ${revisionOf(side)}`;
}

function newerDataWarning(side: Side, rest: readonly Side[]): string {
  if (rest.some((one) => isRaisedApart(revisionOf(one), revisionOf(side))))
    return ` That may include newer data: ${RAISED_REVISION_NOTE}.`;
  const newer = rest.filter((one) => revisionOf(one) > revisionOf(side)).map(sideText);
  return newer.length > 0 ? ` That includes newer data: ${newer.join('; ')}.` : '';
}

function continuation(
  side: Side,
  sides: readonly Side[],
  members: readonly MemberFacts[],
): Pick<Observation, 'fix' | 'commands'> {
  const rest = sides.filter((one) => one !== side);
  const others = rest.flat();
  const warning = newerDataWarning(side, rest);
  const loss = `The writes that only ${namesOf(others)} had then remain only in member/replaced-TIME.${warning}`;
  const isListed = ({ id }: MemberFacts): boolean => side[0].memberIds?.includes(id) ?? true;
  const voters = members.filter((one) => isListed(one) && !one.isLearner);
  // Go etcd does not compare histories, so one leader may have followers on both sides.
  const keepsQuorum = 2 * voters.filter((one) => !others.includes(one)).length > voters.length;
  if (servingVoters(side).length > 0 && keepsQuorum) {
    const commands = replaceCommands(others, side, others.filter(isListed));
    return withCommands(`Replace ${namesOf(others)}. ${loss}`, commands);
  }
  const condition = members.every(({ status }) => status)
    ? 'Continue'
    : `First start the missing members, and run doctor again. ${CONDITION}, continue`;
  const steps = recoverSteps([...side, ...others], 'DATA_DIR');
  return withCommands(
    `${condition} from ${namesOf([side[0]])}. ${loss}`,
    steps.flatMap(({ commands }) => commands),
  );
}

/** Doctor has no status of these, or they are not in the member list. */
function unseenPeers(member: MemberFacts): Observation[] {
  return foreignIdsOf(member).map((id) => {
    const samples = member.metrics?.samples('etcd_server_foreign_peer_revision') ?? [];
    const theirs = samples.find(({ labels }) => labels.Remote === id)?.value || 'unknown';
    return {
      severity: 'critical',
      member: member.id,
      message: `${labelOf(member)}, at revision ${revisionOf([member])}, exchanges no Raft messages with member ${id}, at revision ${theirs}, which belongs to another history.`,
      fix: `Each may have writes that the other lacks. If it is left from before a restore, such as a read replica, stop it to give up its writes; /readyz?verbose has its address. To compare them, include its client URL in --endpoints, or ${HISTORIES_SECTION}.`,
    };
  });
}
