// Chooses the voter to which a leader hands over, because it stops or because of its disk.

import type { MemberId } from '../../base/units.js';
import type { Raft } from '../../raft/raft.js';

export interface SuccessorPorts {
  readonly raft: Pick<Raft, 'id' | 'members' | 'isVoter' | 'committedIndex'>;
  readonly activeSinceUs: (id: MemberId) => number | undefined;
  /** False if the voter reports a fault, or has stopped reporting. */
  readonly isHealthy: (id: MemberId) => boolean;
}

/**
 * Among the connected voters it prefers, in this order: a healthy one, one that has stored all committed
 * entries, one that was not `tried`, and the one that has been connected longest, as Go etcd does.
 */
export function chooseSuccessor(
  { raft, activeSinceUs, isHealthy }: SuccessorPorts,
  tried?: ReadonlySet<MemberId>,
): MemberId | undefined {
  const candidates = raft.members.flatMap(({ id, match }) => {
    const sinceUs = activeSinceUs(id);
    if (id === raft.id || !raft.isVoter(id) || sinceUs === undefined) return [];
    const flaws = [!isHealthy(id), match < raft.committedIndex, tried?.has(id) === true];
    return [{ id, sinceUs, rank: flaws.reduce((sum, has) => 2 * sum + Number(has), 0) }];
  });
  return candidates.sort((a, b) => a.rank - b.rank || a.sinceUs - b.sinceUs)[0]?.id;
}
