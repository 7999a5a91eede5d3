// Finds the cluster of a damaged member, and its own entry there, from the peer URLs that it knows.

import { hex } from '../../base/units.js';
import type { RunningCluster } from '../../cluster/joining.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { type MemberOptions, requestTimeoutMs } from '../../config/member-options.js';
import { logOwnerOf } from '../../storage/bolt/page-checksums.js';
import type { BootstrapPorts } from '../boot/join.js';
import { conflictOf } from '../origin/comparison.js';
import { askReport, type PeerReport } from '../origin/peer-report.js';
import type { Evidence } from './evidence.js';
import { REPAIRING } from './protocol.js';
import type { ReplacementPlan } from '../examination/replacement-plan.js';

export interface FoundCluster extends RunningCluster {
  readonly own: MemberRecord;
  /** Those of the other voters. */
  readonly donorUrls: readonly string[];
}

export interface Leads {
  readonly evidence: Evidence;
  /** The damage has hit a member that was still replacing an earlier one. */
  readonly plan: ReplacementPlan | undefined;
}

export function knownPeerUrls(member: MemberOptions, { evidence, plan }: Leads): string[] {
  const others = evidence.members.filter(({ id }) => id !== evidence.identity?.nodeId);
  const urls = [
    ...others.flatMap(({ peerUrls }) => peerUrls),
    ...[...member.initialCluster].flatMap(([name, listed]) => (name === member.name ? [] : listed)),
    ...(plan?.donorUrls ?? []),
  ];
  return [...new Set(urls)].filter((url) => !member.advertisePeerUrls.includes(url));
}

/** Calls `done` once, later. A string lists what each peer said. There must be a known peer URL. */
export function findCluster(
  ports: BootstrapPorts,
  leads: Leads,
  done: (result: FoundCluster | string) => void,
): { cancel(): void } {
  const { member } = ports;
  const reasons: string[] = [];
  const timeoutMs = requestTimeoutMs(member);
  const cancel = (): void => {
    for (const question of questions) question.cancel();
  };
  const questions = knownPeerUrls(member, leads).map((url) =>
    askReport({ ...ports, timeoutMs }, [url], (report, reason) => {
      const isDamaged = typeof report === 'string' && report.startsWith(REPAIRING);
      const failure = isDamaged ? 'it is damaged too' : reason || 'it is not serving';
      const result = typeof report === 'object' ? placeIn(report, member, leads) : failure;
      if (typeof result !== 'string') {
        cancel();
        done(result);
      } else if (reasons.push(`${url}: ${result}`) === questions.length)
        done(reasons.sort().join('; '));
    }),
  );
  return { cancel };
}

function placeIn(
  { standing, ...cluster }: PeerReport,
  { advertisePeerUrls }: MemberOptions,
  { evidence, plan }: Leads,
): FoundCluster | string {
  const { identity, history } = evidence;
  const clusterId = identity ? hex(identity.clusterId) : plan?.clusterId;
  if (clusterId !== undefined && clusterId !== hex(cluster.clusterId))
    return `it belongs to cluster ${hex(cluster.clusterId)}, and this member to ${clusterId}`;
  const commit = history?.last ?? { index: 0, term: 0 };
  const conflict = history && standing && conflictOf({ history, commit }, standing);
  if (conflict) return `the cluster has another history: ${conflict}`;
  // Without the WAL's header, the other files must name the ID that the cluster has for our URL.
  const ownUrls = plan?.peerUrls ?? advertisePeerUrls;
  const isOwn = ({ id, peerUrls }: MemberRecord): boolean =>
    identity
      ? id === identity.nodeId
      : peerUrls.some((url) => ownUrls.includes(url)) &&
        (plan !== undefined || evidence.members.some((known) => known.id === id));
  // The flags need not have that URL. The donor checks that this process responds at the member's own.
  const isStamped = ({ id }: MemberRecord): boolean =>
    identity === undefined && evidence.logOwners.includes(logOwnerOf(id));
  const own = cluster.members.find(isOwn) ?? cluster.members.find(isStamped);
  if (own === undefined) return 'its cluster does not list this member';
  const donors = cluster.members.filter((one) => one !== own && !one.isLearner);
  return { ...cluster, own, donorUrls: donors.flatMap(({ peerUrls }) => peerUrls) };
}
