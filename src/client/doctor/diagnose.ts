// Turns facts about a cluster into findings, for `etcdctl doctor` and the console. It does no I/O.

import { backup } from './backup-checks.js';
import type { ClusterFacts, Finding, Observation } from './facts.js';
import { certificates, lag, quorum, versions } from './member-checks.js';
import { alarms, compaction, disk, space } from './storage-checks.js';

const CHECKS = { quorum, alarms, lag, disk, space, compaction, versions, certificates, backup };

/** Each check has at least one finding. If no member has a status, only certificates are checked. */
export function diagnose(facts: ClusterFacts): Finding[] {
  const checks = facts.members.some(({ status }) => status) ? CHECKS : { certificates };
  return Object.entries(checks).flatMap(([check, run]) =>
    run(facts).map((observation) => ({ check, ...observation })),
  );
}

export function isProblem({ severity }: Observation): boolean {
  return severity === 'warning' || severity === 'critical';
}
