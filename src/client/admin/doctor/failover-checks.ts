// The check of `diagnose` that shows the faults that members have recently hidden from clients.

import type { ClusterFacts, Observation } from './facts.js';
import { labelOf } from './wording.js';

const RECENT_MINUTES = 60;

export function failover({ members, nowMs }: ClusterFacts): Observation[] {
  return members.flatMap((one) => {
    const times = one.metrics?.samples('etcd_server_failover_last_action_timestamp_seconds') ?? [];
    return times.flatMap(({ labels: { action }, value }): Observation[] => {
      const minutes = Math.max(1, Math.ceil((nowMs / 1000 - value) / 60));
      if (minutes > RECENT_MINUTES) return [];
      const message = `${labelOf(one)} logged the failover action "${action}" within the last ${minutes} min. See its log, and docs/operating/FAILOVER.md.`;
      return [{ severity: 'info', member: one.id, message }];
    });
  });
}
