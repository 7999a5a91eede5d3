// The finding of `diagnose` for a member whose stored peer URLs differ from its flags.

import { servingVoters, urlsOf } from './commands.js';
import { type ClusterFacts, hasLeader, type Observation } from './facts.js';
import { labelOf, shellWord } from './wording.js';

export function addresses({ members }: ClusterFacts): Observation[] {
  return members.flatMap((member) =>
    (member.metrics?.active('etcd_server_peer_url_mismatch') ?? []).map((labels): Observation => {
      const { stored, configured } = labels;
      const isReachable = labels.stored_is_reachable === 'true';
      const finding = {
        severity: isReachable ? 'info' : 'warning',
        member: member.id,
        message: `${labelOf(member)} has the peer URL ${configured} in its flags, but the cluster has stored ${stored}${isReachable ? ', which still works' : ''}.`,
      } as const;
      if (!hasLeader(members))
        return { ...finding, fix: 'Restart it with its previous flags: an update needs a quorum.' };
      return {
        ...finding,
        fix: 'Correct its flags, or else update the cluster before you move or add another member:',
        commands: [
          `etcdctl member update ${member.id} --peer-urls ${shellWord(configured)} --endpoints ${urlsOf(servingVoters(members))}`,
        ],
      };
    }),
  );
}
