// The one form of message for second-cluster-rule.ts: the cause, both positions, and one next step.

import {
  JOIN_ADVICE,
  KEEP_MEMBER_SECTION,
  SECOND_CLUSTER_SECTION,
} from '../../base/operator-advice.js';
import { hex } from '../../base/units.js';
import { type DataPosition, unraisedRevision } from '../../cluster/restore-source.js';
import { type Claim, listedUrlsOf, type Outcome, type Rival } from './second-cluster-rule.js';

const CAUSES = {
  forced: '--force-new-cluster would split the cluster',
  recovered: 'this recovered member would start a second cluster',
  restored: 'this restored member would start a second cluster',
  serving: 'this restored member serves as a second cluster',
};

export function secondClusterText(own: Claim, rival: Rival, outcome: Outcome): string {
  const [who, theirs] = describe(rival);
  const note = own.kind === 'forced' ? "; a starting member's revision omits its WAL" : '';
  const positions = `This member has ${positionText(own.position)}, and the other side ${theirs}${note}`;
  const keepsMember = outcome !== 'gives-way';
  const section = keepsMember ? SECOND_CLUSTER_SECTION : KEEP_MEMBER_SECTION;
  return `${CAUSES[own.kind]}: ${who}. ${positions}. Each side may have writes that the other lacks. ${stepText(own, rival, outcome)}. ${section}`;
}

function stepText(own: Claim, rival: Rival, outcome: Outcome): string {
  const quorum = 'url' in rival ? undefined : rival;
  // Clients may have seen the raised revision of a recovered cluster, which only a later recovery passes.
  const raise = quorum?.source
    ? ', and run "etcdutl recover --in-place" here instead of deleting start-refused'
    : '';
  if (outcome === 'has-newer-data')
    return `That cluster's data is older: stop its members until they have joined this one${raise}`;
  if (outcome === 'maybe-unrelated')
    return "That cluster has peer URLs that the old cluster did not have, and lacks this member's. If it is unrelated, start this member with --restore-check=false";
  const apart = own.kind === 'restored' ? '--restore-check=false' : 'a peer URL of its own';
  if (outcome === 'maybe-copy')
    return `This process is not reachable at its peer URL. If it is a copy, ${own.kind === 'recovered' ? 'recover it --in-place with' : 'give it'} ${apart}`;
  // A higher revision proves nothing after a deliberate restore, or beside wiped members.
  const goal = quorum ? "Check that cluster's data. To keep it" : 'To keep that side';
  if (listedUrlsOf(own, rival)) return `${goal}, remove the flag`;
  if (own.kind === 'forced') return `${goal}, remove the flag and ${JOIN_ADVICE}`;
  if (!own.isMoved) return `${goal}, ${JOIN_ADVICE}`;
  // A member that was restored with the same default flags is listed at an address that it does not have.
  const isAlone = quorum === undefined || quorum.members.length === 1;
  const condition = isAlone ? ', once "etcdctl doctor" accepts the peer URL of that member' : '';
  return `${goal}, ${JOIN_ADVICE} with --peer-urls ${own.urls.join()}${condition}`;
}

function describe(rival: Rival): [who: string, position: string] {
  if ('url' in rival)
    return [`the member at ${rival.url} is starting a cluster too`, positionText(rival.position)];
  const { clusterId, members, standing, source } = rival;
  const who = `cluster ${hex(clusterId)} (${members.map(({ id, name }) => name || hex(id)).join(', ')}) has a quorum`;
  if (standing === undefined) return [who, 'does not report its revision'];
  const writes = source && standing.revision - source.startRevision;
  const origin = source ? `, ${writes} past its recovery from ${positionText(source)}` : '';
  return [who, `revision ${standing.revision}${origin}`];
}

/** A restore begins a new log, in term 1. */
function positionText(position: DataPosition): string {
  const { term, index, revision, raisedBy } = position;
  const raise = raisedBy ? `, raised to ${revision}` : '';
  return `revision ${unraisedRevision(position)}${raise}${term > 1 ? ` (entry ${index} of term ${term})` : ''}`;
}
