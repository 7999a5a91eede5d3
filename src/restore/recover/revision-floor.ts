// The revision and the Raft index at which a recovered cluster starts.
//
// It must exceed every revision that a client has seen, also in a cluster that was recovered from the same
// source earlier and has left no trace. Only the clock relates the two. The same holds for the index: a
// simple token names one, and Go etcd holds a request until it has applied that entry.

/** Above any sustained write rate. Revisions stay below 10^14, which Lua's JSON prints, until 2096. */
const REVISIONS_PER_MS = 25;

/** A source is ahead of the clock after a large --bump-revision. The result still grows with time. */
export function recoveredRevision(sourceRevision: number, nowMs: number): number {
  const floor = nowMs * REVISIONS_PER_MS;
  return sourceRevision < floor ? floor : sourceRevision + nowMs;
}
