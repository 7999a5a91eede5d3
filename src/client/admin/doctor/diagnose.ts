// Turns facts about a cluster into findings, for `etcdctl doctor` and the console. It does no I/O.

import { addresses } from './address-checks.js';
import { backup } from './backup-checks.js';
import type { ClusterFacts, Finding, Observation } from './facts.js';
import { failover, leadership } from './failover-checks.js';
import { consistency } from './consistency-checks.js';
import { certificates } from './certificate-checks.js';
import { lag, quorum, versions } from './member-checks.js';
import { recovery } from './recovery-checks.js';
import { scrub } from './scrub-checks.js';
import { space } from './space-checks.js';
import { alarms, compaction, disk } from './storage-checks.js';
import { mainThread } from './thread-checks.js';
import { traffic } from './traffic-checks.js';

const CHECKS = {
  quorum,
  addresses,
  recovery,
  consistency,
  alarms,
  lag,
  traffic,
  cpu: mainThread,
  disk,
  failover,
  leadership,
  space,
  scrub,
  compaction,
  versions,
  certificates,
  backup,
};

/** Each check except `addresses`, `recovery`, `traffic`, `cpu`, `failover` and `leadership` has at least one finding. Most need the status of some member. */
export function diagnose(facts: ClusterFacts): Finding[] {
  const checks = facts.members.some(({ status }) => status) ? CHECKS : { recovery, certificates };
  return Object.entries(checks).flatMap(([check, run]) =>
    run(facts).map((observation) => ({ check, ...observation })),
  );
}

export function isProblem({ severity }: Observation): boolean {
  return severity === 'warning' || severity === 'critical';
}
