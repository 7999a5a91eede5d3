// The checks of `diagnose` that show the faults that members have recently hidden from clients, and the
// members that avoid the leadership.

import { servingVoters, urlsOf } from './commands.js';
import type { ClusterFacts, MemberFacts, Observation } from './facts.js';
import type { Metrics } from './metrics-text.js';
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

export function leadership({ members }: ClusterFacts): Observation[] {
  const avoiding = members.filter(({ metrics }) => avoidsLeadership(metrics));
  const isEverywhere = members.every((one) => one.isLearner || avoiding.includes(one));
  const effect = isEverywhere
    ? 'So does every voter, so any of them can lead.'
    : 'It leads only while no healthy voter without the flag can, or after etcdctl move-leader.';
  const successor = servingVoters(members).find((one) => !avoiding.includes(one));
  return avoiding.map((one) => {
    if (successor !== undefined && one.metrics?.value('etcd_server_is_leader') === 1)
      return unwantedLeader(one, successor);
    return {
      severity: 'info',
      member: one.id,
      message: `${labelOf(one)} has --avoid-leadership. ${one.isLearner ? 'The flag has no effect on a learner.' : effect}`,
    };
  });
}

function unwantedLeader(leader: MemberFacts, successor: MemberFacts): Observation {
  return {
    severity: 'warning',
    member: leader.id,
    message: `${labelOf(leader)} has --avoid-leadership, but is the leader. After a leadership transfer, as by a maintenance tool, it leads until the next election.`,
    fix: 'Move the leadership to a voter without the flag:',
    commands: [`etcdctl move-leader ${successor.id} --endpoints ${urlsOf([leader])}`],
  };
}

export function avoidsLeadership(metrics: Metrics | undefined): boolean {
  return metrics?.value('etcd_server_avoids_leadership') === 1;
}
