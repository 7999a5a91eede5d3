// The order in which voters campaign after a leader's exit. Each computes it from the same notices.
// Two that disagree about it campaign at the same time, and can split the vote.

import type { Index, MemberId } from '../../base/units.js';
import type { Candidacy } from '../../peer/link-report.js';

interface Voter {
  readonly id: MemberId;
  readonly lastIndex: Index;
  /** Undefined for a release up to 1.0.0, which orders only by log and ID. All others then do so too. */
  readonly candidacy: Candidacy | undefined;
}

/**
 * The voters whose logs can win come first. Then these criteria apply: no --avoid-leadership, the shorter
 * election timeout, the longer log, and the lower ID.
 */
export function campaignOrder(voters: readonly Voter[], quorum: number): MemberId[] {
  const byLog = [...voters].sort((a, b) => b.lastIndex - a.lastIndex || Number(a.id - b.id));
  const ranked = byLog.flatMap(({ id, lastIndex, candidacy }) => {
    const votes = voters.filter((other) => other.lastIndex <= lastIndex).length;
    return candidacy === undefined ? [] : { id, canWin: votes >= quorum, ...candidacy };
  });
  if (ranked.length < voters.length) return byLog.map(({ id }) => id);
  ranked.sort(
    (a, b) =>
      Number(b.canWin) - Number(a.canWin) ||
      Number(a.avoidsLeadership) - Number(b.avoidsLeadership) ||
      a.electionTimeoutMs - b.electionTimeoutMs,
  );
  return ranked.map(({ id }) => id);
}
