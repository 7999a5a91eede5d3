// Chooses the voter to which a leader hands over, because it stops or because of its disk.

import type { MemberId } from '../../base/units.js';
import type { Raft } from '../../raft/raft.js';

export interface SuccessorTraits {
  /** False if the voter reports a fault, or has stopped reporting. */
  readonly isHealthy: (id: MemberId) => boolean;
  readonly avoidsLeadership: (id: MemberId) => boolean;
  /** Whether the voter responds, and lacks at most the latest entries. */
  readonly keepsUp: (id: MemberId) => boolean;
}

export interface SuccessorPorts extends SuccessorTraits {
  readonly raft: Pick<Raft, 'id' | 'members' | 'isVoter' | 'committedIndex'>;
  readonly activeSinceUs: (id: MemberId) => number | undefined;
}

/**
 * Among the connected voters it prefers, in this order: a healthy one, one that has stored all committed
 * entries, one that was not `tried`, and the one that has been connected longest, as Go etcd does.
 * A voter with --avoid-leadership is a candidate only if no voter without it can take over at once.
 */
export function chooseSuccessor(
  { raft, activeSinceUs, isHealthy, avoidsLeadership, keepsUp }: SuccessorPorts,
  tried?: ReadonlySet<MemberId>,
): MemberId | undefined {
  const candidates = raft.members.flatMap(({ id, match }) => {
    const sinceUs = activeSinceUs(id);
    if (id === raft.id || !raft.isVoter(id) || sinceUs === undefined) return [];
    const flaws = [!isHealthy(id), match < raft.committedIndex, tried?.has(id) === true];
    return [{ id, sinceUs, rank: flaws.reduce((sum, has) => 2 * sum + Number(has), 0) }];
  });
  const ids = candidates
    .sort((a, b) => a.rank - b.rank || a.sinceUs - b.sinceUs)
    .map(({ id }) => id);
  const [best] = ids;
  if (best === undefined || !avoidsLeadership(best)) return best;
  const isReady = (id: MemberId): boolean => isHealthy(id) && keepsUp(id) && !tried?.has(id);
  return ids.find((id) => !avoidsLeadership(id) && isReady(id)) ?? best;
}
