// Majorities, single and joint: what they have committed and how a vote among them stands.
//
// A configuration is a sorted list of member ids; a joint one is two of them, and both must agree
// (Raft thesis §4.3). The empty half agrees to everything, so a plain configuration is a joint one
// with an empty outgoing half. Pure functions; golden files: raft/quorum.

export type VoteResult = 'VotePending' | 'VoteLost' | 'VoteWon';

/** The newest index (or read counter) that a member has acknowledged; undefined: nothing known. */
export type AckedBy = (id: bigint) => number | undefined;

/**
 * The largest index that a majority has acknowledged; Infinity for nobody. HOT: bench/load put.
 */
export function majorityCommitted(voters: readonly bigint[], ackedBy: AckedBy): number {
  if (voters.length === 0) return Infinity;
  const first = voters[0];
  if (voters.length === 1 && first !== undefined) return ackedBy(first) ?? 0;
  const ascending: number[] = [];
  for (const id of voters) insertSorted(ascending, ackedBy(id) ?? 0);
  const quorum = Math.floor(voters.length / 2) + 1;
  return ascending[voters.length - quorum] ?? 0;
}

/** Committed is what both halves have. */
export function jointCommitted(
  incoming: readonly bigint[],
  outgoing: readonly bigint[],
  ackedBy: AckedBy,
): number {
  return Math.min(majorityCommitted(incoming, ackedBy), majorityCommitted(outgoing, ackedBy));
}

/** Lost as soon as those who have not voted cannot turn it any more. */
export function majorityVote(
  voters: readonly bigint[],
  votes: ReadonlyMap<bigint, boolean>,
): VoteResult {
  if (voters.length === 0) return 'VoteWon';
  let granted = 0;
  let missing = 0;
  for (const id of voters) {
    const vote = votes.get(id);
    if (vote === undefined) missing += 1;
    else if (vote) granted += 1;
  }
  const quorum = Math.floor(voters.length / 2) + 1;
  if (granted >= quorum) return 'VoteWon';
  return granted + missing >= quorum ? 'VotePending' : 'VoteLost';
}

/** Won is what both halves grant, lost what one of them refuses. */
export function jointVote(
  incoming: readonly bigint[],
  outgoing: readonly bigint[],
  votes: ReadonlyMap<bigint, boolean>,
): VoteResult {
  const first = majorityVote(incoming, votes);
  const second = majorityVote(outgoing, votes);
  if (first === second) return first;
  if (first === 'VoteLost' || second === 'VoteLost') return 'VoteLost';
  return 'VotePending';
}

/** Insertion into a short ascending list: configurations have a handful of members. */
function insertSorted(ascending: number[], value: number): void {
  let at = ascending.length;
  ascending.push(value);
  for (; at > 0; at--) {
    const before = ascending[at - 1] ?? 0;
    if (before <= value) break;
    ascending[at] = before;
  }
  ascending[at] = value;
}
