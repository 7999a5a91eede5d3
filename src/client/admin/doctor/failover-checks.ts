// The check of `diagnose` that shows the faults that members have recently hidden from clients.

import type { ClusterFacts, Observation } from './facts.js';
import { labelOf } from './wording.js';

const RECENT_MINUTES = 60;
const ACTIONS: Readonly<Record<string, string>> = {
  'leader-exited': 'saw the leader exit',
  'leader-timed-out': 'replaced a silent leader',
  'link-broken': 'handed over because it could not reach a voter',
  'links-slow': 'handed over because its links were slow',
  'appends-blocked': 'handed over because its large packets did not arrive',
  'wal-stalled': 'handed over because a WAL write stalled',
  'database-stalled': 'handed over because a database write stalled',
  'wal-slow': 'did not wait for its slow WAL',
  'proposals-repeated': 'repeated lost proposals',
};

export function failover({ members, nowMs }: ClusterFacts): Observation[] {
  return members.flatMap((one) => {
    const times = one.metrics?.samples('etcd_server_failover_last_action_timestamp_seconds') ?? [];
    return times.flatMap(({ labels: { action }, value }): Observation[] => {
      const minutes = Math.max(1, Math.ceil((nowMs / 1000 - value) / 60));
      if (minutes > RECENT_MINUTES) return [];
      const message = `${labelOf(one)} ${ACTIONS[action] ?? action} within the last ${minutes} min. Search its log for ${action}.`;
      return [{ severity: 'info', member: one.id, message }];
    });
  });
}
