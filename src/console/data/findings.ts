// Runs the checks of `etcdctl doctor` on a cluster report.

import { diagnose } from '../../client/admin/doctor/diagnose.js';
import type { Finding, MemberFacts, MemberStatus } from '../../client/admin/doctor/facts.js';
import { Metrics } from '../../client/admin/doctor/metrics-text.js';
import { type Cluster, hexOf, type Member } from './cluster.js';
import type { Contents } from './contents.js';

export function metricsOf(member: Member | undefined): Metrics | undefined {
  return member?.status?.metrics ? new Metrics(member.status.metrics) : undefined;
}

/** Entries that the member has not applied, of those committed in the earlier report. */
export function lagOf({ status }: Member, earlier: Cluster | undefined): number | undefined {
  if (status === undefined || earlier === undefined) return undefined;
  const committed = Math.max(...earlier.members.map((one) => one.status?.raftIndex ?? 0));
  return Math.max(0, committed - status.appliedIndex);
}

/** Without `contents`, which needs the root role, no hashes are compared. */
export function findingsOf(
  cluster: Cluster,
  earlier: Cluster | undefined,
  contents: Contents | undefined,
): Finding[] {
  const members = cluster.members.map((member): MemberFacts => {
    const before = earlier?.members.find(({ id }) => id === member.id);
    return {
      id: hexOf(member.id),
      name: member.name && member.label,
      isLearner: member.isLearner,
      isReadReplica: member.status?.isReadReplica,
      isEtcdTs: Boolean(member.status?.metrics),
      isUp: member.isReachable,
      endpoint: member.clientUrls[0],
      peerUrls: member.peerUrls,
      memberIds: member.status?.memberIds?.map(hexOf),
      lagEntries: lagOf(member, earlier),
      metrics: metricsOf(member),
      earlierMetrics: metricsOf(before),
      status: statusOf(member, cluster),
      earlierStatus: before && statusOf(before, cluster),
    };
  });
  const clusterId = cluster.clusterId && hexOf(cluster.clusterId);
  return diagnose({
    nowMs: cluster.nowMs,
    clusterId,
    members,
    ...contents?.update(cluster, members),
  });
}

function statusOf({ status }: Member, { alarms }: Cluster): MemberStatus | undefined {
  return (
    status && {
      version: status.version,
      hasLeader: status.leader !== '0',
      committedIndex: status.raftIndex,
      appliedIndex: status.appliedIndex,
      revision: status.revision,
      dbBytes: status.dbSize,
      dbInUseBytes: status.dbSizeInUse,
      quotaBytes: status.dbSizeQuota,
      alarms: alarms.map(({ memberId, kind }) => ({ memberId: hexOf(memberId), type: kind })),
    }
  );
}
