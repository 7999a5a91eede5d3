// Compares what two members know of their histories. No I/O.
//
// Every mark is a committed entry, so a conflict is a proof. The absence of one is not: a member may know
// too little, as after Go etcd has written its database.

import type { EntryMark, History, Origin } from '../../storage/bolt/history-stamp.js';

type Position = Pick<EntryMark, 'index' | 'term'>;

export interface Standing {
  readonly history: History;
  /** The latest entry that it knows to be committed. */
  readonly commit: Position;
  readonly revision: number;
  readonly role: 'leader' | 'follower' | 'leaderless';
}

type Known = Pick<Standing, 'history' | 'commit'>;

/** Why the two cannot be on one history. The text names neither side. */
export function conflictOf(one: Known, other: Known): string | undefined {
  return (
    originConflict(one.history.origin, other.history.origin) ??
    requestConflict(one.history, other.history) ??
    orderConflict(positionsOf(one), positionsOf(other))
  );
}

/** Whether `later` is proven to have every entry that was applied to `earlier`, at least up to its term. */
export function continues(later: History, earlier: History): boolean {
  if (earlier.last === undefined) {
    const { origin } = earlier;
    if (origin === undefined || later.origin === undefined) return false;
    // --restore-check=false clears the digest of a restore.
    const isKnown = origin.revision === 0 || origin.digest !== 0;
    return (
      isKnown && origin.revision === later.origin.revision && origin.digest === later.origin.digest
    );
  }
  const newest = earlier.terms.at(-1);
  const isShared = later.terms.some(({ term, crc }) => term === newest?.term && crc === newest.crc);
  return isShared && earlier.last.index <= (later.last?.index ?? 0);
}

/** A bootstrap and a restore write term 1, and every election has a higher one. */
export function hasHadLeader({ commit }: Pick<Standing, 'commit'>): boolean {
  return commit.term > 1;
}

function originConflict(one: Origin | undefined, other: Origin | undefined): string | undefined {
  if (one === undefined || other === undefined) return undefined;
  const [low, high] = [one.revision, other.revision].sort((a, b) => a - b);
  if (low === 0 && high > 0) return `only one of them was restored, at revision ${high}`;
  if (low !== high) return `they were restored at revisions ${low} and ${high}`;
  return one.digest === other.digest || one.digest === 0 || other.digest === 0
    ? undefined
    : `they were restored separately, or with other keys, leases, users or alarms, at revision ${low}`;
}

function requestConflict(one: History, other: History): string | undefined {
  const differs = (mark: EntryMark, { term, index, crc }: EntryMark): boolean =>
    mark.term === term && (mark.index !== index || mark.crc !== crc);
  const first = one.terms.find((mark) => other.terms.some((theirs) => differs(mark, theirs)));
  if (first !== undefined) return `term ${first.term} begins with different entries`;
  const { last } = one;
  const isComparable = last !== undefined && last.index === other.last?.index;
  return isComparable && last.crc !== other.last.crc ? `entry ${last.index} differs` : undefined;
}

/** Within one log, terms never decrease. */
function orderConflict(one: readonly Position[], other: readonly Position[]): string | undefined {
  for (const a of one) {
    for (const b of other) {
      const [older, newer] = a.term < b.term ? [a, b] : [b, a];
      if (older.term < newer.term && older.index >= newer.index)
        return `one has committed entry ${older.index} in term ${older.term}, and the other entry ${newer.index} in term ${newer.term}`;
    }
  }
  return undefined;
}

/** Term 1 is left out, because a restore and --force-new-cluster put any number of entries into it. */
function positionsOf({ history, commit }: Known): Position[] {
  return [commit, ...history.terms].filter(({ term }) => term > 1);
}
