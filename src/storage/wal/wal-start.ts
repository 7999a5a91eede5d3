// Chooses the snapshot record from which a replay begins. It reads the segments from the newest
// backwards, and only as many as it needs.
//
// - A record above the last HardState's commit does not count, because it is written before that state.
// - A record is void if a later entry has an index at or below it. The installation of that snapshot was
//   interrupted, and the member has caught up from a log instead, so its database may be older.
// - Of the rest, the highest wins. Go etcd can record its own snapshot after a newer one that it received.
// Source: etcd server/storage/wal/wal.go (ValidSnapshotEntries).

import type { Disk, DiskFile } from '../../host/host.js';
import { SegmentReader } from './wal-reader.js';
import { badEnd, unreadable, withFile } from './wal-reading.js';
import { parseEntry, parseSnapshot, parseState, RecordType } from './wal-record.js';
import type { SegmentName, WalError } from './wal-segments.js';

interface Position {
  readonly index: number;
  readonly term: number;
}

export interface StartQuery {
  readonly directory: string;
  readonly segments: readonly SegmentName[];
  /** The caller's choice, which need not count. */
  readonly wanted: Position | undefined;
}

export interface WalStart {
  readonly start: Position;
  /** Each segment after the record has an index above it, whatever its name says. */
  readonly segments: readonly SegmentName[];
  /** Of the records above the start. */
  readonly uninstalledIndexes: readonly number[];
}

interface SnapshotRecord extends Position {
  readonly sequence: number;
  /** The lowest index of the entries that follow it, as far as they have been read. */
  lowestLaterIndex: number;
}

interface SegmentScan {
  readonly records: SnapshotRecord[];
  /** Of the last HardState in the segment. */
  commit: number | undefined;
  lowestIndex: number;
}

const NO_ENTRY = Number.POSITIVE_INFINITY;

export function findStart(disk: Disk, query: StartQuery): WalStart | WalError {
  const { directory, segments, wanted } = query;
  const records: SnapshotRecord[] = [];
  let commit: number | undefined;
  let lowestIndex = NO_ENTRY;
  let chosen: SnapshotRecord | undefined;
  for (const segment of segments.toReversed()) {
    const isLast = segment === segments.at(-1);
    const scan = withFile(disk, `${directory}/${segment.name}`, (file) =>
      scanSegment(file, { segment, isLast }),
    );
    if ('kind' in scan) return scan;
    for (const record of scan.records.toReversed()) {
      lowestIndex = Math.min(lowestIndex, record.lowestLaterIndex);
      records.push({ ...record, lowestLaterIndex: lowestIndex });
    }
    lowestIndex = Math.min(lowestIndex, scan.lowestIndex);
    commit ??= scan.commit;
    chosen = wanted
      ? records.find(({ index }) => index === wanted.index)
      : highest(records.filter(isIntact), commit ?? 0);
    if (commit !== undefined && chosen !== undefined && segment.index <= chosen.index)
      return startAt(chosen, records, query);
  }
  // Go etcd and earlier releases start from a void record, and then delete the segments before it.
  return startAt(wanted ? chosen : highest(records, commit ?? 0), records, query);
}

/** Whether an entry shows that the snapshot of an earlier record was never installed. */
export function voidsSnapshot(entry: { index: number }, snapshot: Position): boolean {
  return entry.index <= snapshot.index;
}

function isIntact(record: SnapshotRecord): boolean {
  return !voidsSnapshot({ index: record.lowestLaterIndex }, record);
}

/** `records` are newest first, and the newest of equal ones wins. */
function highest(records: readonly SnapshotRecord[], commit: number): SnapshotRecord | undefined {
  return records
    .filter(({ index }) => index <= commit)
    .sort((one, other) => other.index - one.index)
    .at(0);
}

/**
 * After a restart, Go etcd names a segment by the last entry in its WAL, which can be below a received
 * snapshot. The corrected index makes a replay read the record's segment, and a purge keep it.
 */
function startAt(
  record: SnapshotRecord | undefined,
  records: readonly SnapshotRecord[],
  { segments, wanted }: StartQuery,
): WalStart {
  const { index, term } = wanted ?? record ?? { index: 0, term: 0 };
  const corrected = segments.map((segment) =>
    record !== undefined && segment.sequence > record.sequence
      ? { ...segment, index: Math.max(segment.index, index + 1) }
      : segment,
  );
  const uninstalledIndexes = records.map((one) => one.index).filter((one) => one > index);
  return { start: { index, term }, segments: corrected, uninstalledIndexes };
}

/** Each record's `lowestLaterIndex` covers the entries up to the next record. */
function scanSegment(
  file: DiskFile,
  options: { segment: SegmentName; isLast: boolean },
): SegmentScan | WalError {
  const { segment, isLast } = options;
  const reader = new SegmentReader(file, { name: segment.name, crc: 0, isLast, keepsViews: false });
  const scan: SegmentScan = { records: [], commit: undefined, lowestIndex: NO_ENTRY };
  let result = reader.next();
  for (; result === 'record'; result = reader.next()) {
    const { type } = reader.record;
    if (type === RecordType.entry) noteEntry(scan, reader);
    else if (type === RecordType.state) {
      const state = parseState(reader.data());
      if (state === undefined) return unreadable('state', segment, reader);
      scan.commit = state.commit;
    } else if (type === RecordType.snapshot) {
      const snapshot = parseSnapshot(reader.data());
      if (snapshot === undefined) return unreadable('snapshot', segment, reader);
      const { index, term } = snapshot;
      scan.records.push({ index, term, sequence: segment.sequence, lowestLaterIndex: NO_ENTRY });
    }
  }
  return badEnd(result, { segment, isLast, reader }) ?? scan;
}

/** The replay reports an entry that cannot be parsed. */
function noteEntry(scan: SegmentScan, { bytes, record }: SegmentReader): void {
  const index = parseEntry(bytes, record.dataStart, record.dataEnd)?.index ?? NO_ENTRY;
  const last = scan.records.at(-1);
  scan.lowestIndex = Math.min(scan.lowestIndex, index);
  if (last !== undefined) last.lowestLaterIndex = Math.min(last.lowestLaterIndex, index);
}
