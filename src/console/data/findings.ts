// Runs the checks of `etcdctl doctor` on a cluster report.

import { diagnose } from '../../client/doctor/diagnose.js';
import type { Finding, MemberFacts } from '../../client/doctor/facts.js';
import { Metrics } from '../../client/doctor/metrics-text.js';
import { type Cluster, hexOf, type Member } from './cluster.js';

export function metricsOf(member: Member | undefined): Metrics | undefined {
  return member?.status?.metrics ? new Metrics(member.status.metrics) : undefined;
}

/** Entries that the member has not applied, of those committed in the earlier report. */
export function lagOf({ status }: Member, earlier: Cluster | undefined): number | undefined {
  if (status === undefined || earlier === undefined) return undefined;
  const committed = Math.max(...earlier.members.map((one) => one.status?.raftIndex ?? 0));
  return Math.max(0, committed - status.appliedIndex);
}

export function findingsOf(cluster: Cluster, earlier: Cluster | undefined): Finding[] {
  const alarms = cluster.alarms.map(({ memberId, kind }) => ({
    memberId: hexOf(memberId),
    type: kind,
  }));
  const members = cluster.members.map((member): MemberFacts => {
    const { status } = member;
    return {
      id: hexOf(member.id),
      name: member.name && member.label,
      isLearner: member.isLearner,
      isUp: member.isReachable,
      endpoint: member.clientUrls[0],
      lagEntries: lagOf(member, earlier),
      metrics: metricsOf(member),
      earlierMetrics: metricsOf(earlier?.members.find(({ id }) => id === member.id)),
      status: status && {
        version: status.version,
        hasLeader: status.leader !== '0',
        committedIndex: status.raftIndex,
        appliedIndex: status.appliedIndex,
        revision: status.revision,
        dbBytes: status.dbSize,
        dbInUseBytes: status.dbSizeInUse,
        quotaBytes: status.dbSizeQuota,
        alarms,
      },
    };
  });
  return diagnose({ nowMs: cluster.nowMs, members });
}
