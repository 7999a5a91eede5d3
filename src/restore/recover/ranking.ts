// Decides which sources have every write that any source may have acknowledged.
//
// Raft's rule orders the logs of one history. But IDs, terms and indexes repeat after a restore or a
// forced start, so it counts only with evidence that two sources share their history.

import { conflictOf, continues } from '../../server/origin/comparison.js';
import type { Position, Source } from './source.js';

/** The database of one source, and then the WAL of the same or another one. */
export interface Plan<S extends Source> {
  readonly database: S;
  readonly log: S;
  /** Otherwise only a salvage shows whether it loses data. */
  readonly isIntact: boolean;
}

/** The best first. A string says why the sources cannot be ordered. Call `sampleAll` before. */
export function planRecovery<S extends Source>(sources: readonly S[]): Plan<S>[] | string {
  const alarmed = sources.find(({ hasCorruptAlarm }) => hasCorruptAlarm);
  if (alarmed !== undefined && sources.length > 1)
    return `${alarmed.name} has a CORRUPT alarm, so the members' data may differ`;
  const ordered = sources.toSorted(
    (a, b) => comparePositions(b.last, a.last) || a.damage.length - b.damage.length,
  );
  const objections = ordered.map((one) =>
    ordered.map((other) => objectionTo(one, other)).find(Boolean),
  );
  const newest = ordered.filter((_, i) => objections[i] === undefined);
  if (newest.length === 0) return String(objections[0]);
  const alone = newest.map((source) => planOf(source, source));
  const donors = ordered.filter((source) => !isEmpty(source));
  const combined = newest.flatMap((log) =>
    donors.filter((donor) => donor !== log).map((donor) => planOf(donor, log)),
  );
  return [
    ...[...alone, ...combined].filter(({ isIntact }) => isIntact),
    ...alone.filter(({ isIntact }) => !isIntact),
  ];
}

function planOf<S extends Source>(database: S, log: S): Plan<S> {
  const isIntact =
    database.database !== undefined &&
    log.logFromIndex <= database.database.index + 1 &&
    log.reachedIndex === log.last.index;
  return { database, log, isIntact };
}

/** What `other` has or had, and a recovery from `chosen` lacks. No source shows that it was committed. */
export function doubtAbout(chosen: Source, other: Source): string | undefined {
  if (other === chosen) return undefined;
  if (other.reachedIndex > Math.max(other.last.index, chosen.last.index))
    return `the WAL of ${other.name} had reached entry ${other.reachedIndex}, which no source has`;
  const { lastWriteIndex, commit } = other;
  if (lastWriteIndex <= commit.index || sharesWrite(chosen, other, lastWriteIndex))
    return undefined;
  return `${other.name} has uncommitted entries after entry ${commit.index}, which a later leader may have replaced`;
}

/** Why `one` may lack an acknowledged write of `other`. */
function objectionTo(one: Source, other: Source): string | undefined {
  if (one === other || isEmpty(other)) return undefined;
  const names = `${one.name} and ${other.name}`;
  const conflict = clusterConflict(one, other) ?? conflictOf(one, other) ?? logConflict(one, other);
  if (conflict !== undefined) return `${names} have different histories: ${conflict}`;
  if (sharesWrite(one, other, other.lastWriteIndex)) return undefined;
  if (wasLeftBehind(other, one))
    return `${names} have different histories: ${one.name} began a new cluster after entry ${one.raise?.index}`;
  const isAsRecent = comparePositions(one.last, other.last) >= 0;
  if (isAsRecent && hasCommittedWrites(one, other)) return undefined;
  return `nothing proves that ${names} have the same history`;
}

/** A forced start that raises the revision skips some indexes, so the logs may have no entry that differs. */
function wasLeftBehind({ database, lastWriteIndex }: Source, { raise }: Source): boolean {
  if (raise === undefined) return false;
  return (database?.revision ?? 0) < raise.startRevision && lastWriteIndex > raise.index;
}

/** A bootstrap and a restore write term 1, and every leader has a higher one. */
function isEmpty({ last, database }: Source): boolean {
  return last.term <= 1 && database?.revision === 1;
}

function comparePositions(a: Position, b: Position): number {
  return a.term - b.term || a.index - b.index;
}

function clusterConflict({ clusterId: one }: Source, other: Source): string | undefined {
  const differs = one !== undefined && other.clusterId !== undefined && one !== other.clusterId;
  return differs ? 'their cluster IDs differ' : undefined;
}

/** A leader of a later term may replace an entry, unless that was committed. */
function logConflict(one: Source, other: Source): string | undefined {
  for (const [index, theirs] of other.samples) {
    const ours = one.samples.get(index);
    if (ours === undefined) continue;
    const both = [ours, theirs];
    const mayBeMembership = both.some(({ crc }) => crc === 0) && both.some((s) => s.isFromStamp);
    const differs =
      ours.term === theirs.term
        ? ours.crc !== theirs.crc && !mayBeMembership
        : index <= other.commit.index;
    if (differs) return `entry ${index} differs`;
  }
  return undefined;
}

function sharesWrite(one: Source, other: Source, index: number): boolean {
  const crc = other.samples.get(index)?.crc;
  return Boolean(crc) && crc === one.samples.get(index)?.crc;
}

/** Where the logs do not overlap, the databases are the evidence. */
function hasCommittedWrites(one: Source, other: Source): boolean {
  if (sharesWrite(one, other, other.committedWriteIndex)) return true;
  const [ours, theirs] = [one.database, other.database];
  if (ours === undefined || theirs === undefined) return continues(one.history, other.history);
  if (ours.revision < theirs.revision) return false;
  if (ours.records !== undefined && theirs.records !== undefined) {
    const compacted = Math.max(ours.records.compactRevision, theirs.records.compactRevision);
    const shared = { from: compacted + 1, to: theirs.revision };
    if (shared.from <= shared.to) {
      if (ours.records.digestOf(shared) !== theirs.records.digestOf(shared)) return false;
      if (other.committedWriteIndex <= theirs.index) return true;
    }
  }
  return continues(one.history, other.history);
}
