// The one form of message for second-cluster-rule.ts: the cause, both positions, and one next step.

import { hex } from '../../base/units.js';
import { JOIN_ADVICE, SECOND_CLUSTER_SECTION } from '../../client/admin/doctor/wording.js';
import type { DataPosition } from '../../cluster/restore-source.js';
import { type Claim, listedUrlsOf, type Outcome, type Rival } from './second-cluster-rule.js';

const CAUSES = {
  forced: '--force-new-cluster would split the cluster',
  recovered: 'this recovered member would start a second cluster',
  restored: 'this restored member would start a second cluster',
  serving: 'this restored member serves as a second cluster',
};

export function secondClusterText(own: Claim, rival: Rival, outcome: Outcome): string {
  const [who, theirs] = describe(rival);
  const positions = `This member has ${positionText(own.position)}, and the other side ${theirs}`;
  const step = stepText(own, rival, outcome);
  return `${CAUSES[own.kind]}: ${who}. ${positions}. Each side may have writes that the other lacks. ${step}. ${SECOND_CLUSTER_SECTION}`;
}

function stepText(own: Claim, rival: Rival, outcome: Outcome): string {
  const isForced = own.kind === 'forced';
  if (outcome === 'has-newer-data') return "That cluster's data is older: stop its members";
  if (outcome === 'maybe-copy') {
    const flag = isForced ? 'its own peer URL' : '--restore-check=false';
    return `This process is not reachable at its peer URL. If it is a copy, give it ${flag}`;
  }
  const isUnknown = 'members' in rival && rival.standing === undefined;
  const goal = isUnknown ? 'If that cluster has your data' : 'To continue with the other side';
  if (listedUrlsOf(own, rival)) return `${goal}, remove the flag`;
  if (isForced) return `${goal}, remove the flag and ${JOIN_ADVICE}`;
  if (!own.isMoved) return `${goal}, ${JOIN_ADVICE}`;
  // A member that was restored with the same default flags is listed at an address that it does not have.
  const isAlone = 'url' in rival || rival.members.length === 1;
  const condition = isAlone ? ', once "etcdctl doctor" accepts the peer URL of that member' : '';
  return `${goal}, ${JOIN_ADVICE} with --peer-urls ${own.urls.join()}${condition}`;
}

function describe(rival: Rival): [who: string, position: string] {
  if ('url' in rival)
    return [`the member at ${rival.url} is starting a cluster too`, positionText(rival.position)];
  const { clusterId, members, standing, source } = rival;
  const names = members.map(({ id, name }) => name || hex(id)).join(', ');
  const revision = standing ? `revision ${standing.revision}` : 'does not report its revision';
  const origin = source ? `, recovered from ${positionText(source)}` : '';
  return [`cluster ${hex(clusterId)} (${names}) has a quorum`, revision + origin];
}

/** A restore begins a new log, in term 1. */
function positionText({ term, index, revision }: DataPosition): string {
  return `revision ${revision}${term > 1 ? ` (entry ${index} of term ${term})` : ''}`;
}
