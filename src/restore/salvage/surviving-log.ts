// The entries that are left in all segments of a WAL, and its damage. Only their places stay in memory.
//
// An entry overrides those from its index on. Lost records may have done the same, so uncommitted entries
// before damage are dropped if the term has changed after it.
//
// A received snapshot overrides the uncommitted entries before it, unless the next entry voids its record.

import { silentLogger } from '../../base/log.js';
import type { Disk, DiskFile } from '../../host/host.js';
import { SegmentReader } from '../../storage/wal/wal-reader.js';
import {
  isEntry,
  type ParsedRecord,
  parseEntry,
  parseMetadata,
  parseSnapshot,
  parseState,
  RecordType,
} from '../../storage/wal/wal-record.js';
import { judgeTail } from '../../storage/wal/wal-repair.js';
import { hex16, listSegments, type SegmentName } from '../../storage/wal/wal-segments.js';
import { voidsSnapshot } from '../../storage/wal/wal-start.js';
import { type Entry, EntryType } from '../../wire/gen/raftpb.js';
import { crc32c } from '../../base/crc32c.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { type Damage, type OnProgress, readTolerantly } from './damage.js';
import { findRuns, type Run } from './segment-runs.js';

/** Both ends are included. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

interface Place {
  readonly index: number;
  readonly term: number;
  readonly path: string;
  readonly start: number;
  readonly end: number;
  readonly crc: number;
}

interface ReceivedSnapshot {
  readonly index: number;
  readonly term: number;
  /** The last entry before the record that is known to be committed. */
  commit: number;
}

export class SurvivingLog {
  readonly damage: Damage[] = [];
  memberId: bigint | undefined;
  clusterId: bigint | undefined;
  snapshotIndex = 0;
  /** The highest index that is known to be committed. */
  commit = 0;
  /** Why entries may have followed the last one. */
  openEnd: string | undefined = 'the WAL is missing';
  /** Whether entry 1 was applied to an empty database, and not to a restored snapshot. */
  startsEmpty = false;
  private readonly disk: Disk;
  private readonly places: Place[] = [];
  private snapshotTerm = 0;
  /** Those that no entry has followed yet. */
  private received: ReceivedSnapshot[] = [];
  private isAfterDamage = false;
  private isInBootstrap = true;
  private buffer = new Uint8Array(0);

  constructor(disk: Disk, directory: string, progress: OnProgress) {
    this.disk = disk;
    const exists = disk.stat(directory)?.kind === 'directory';
    const segments = exists ? listSegments(disk, directory, silentLogger) : [];
    for (const [i, segment] of segments.entries()) {
      progress('reading the WAL', i, segments.length);
      const expected = i === 0 ? segment.sequence : segments[i - 1].sequence + 1;
      if (segment.sequence !== expected)
        this.noteLoss(directory, `segment ${hex16(expected)} is missing`);
      const file = disk.open(`${directory}/${segment.name}`, { mode: 'read' });
      try {
        this.readSegment(file, segment, segments[i + 1]);
      } finally {
        file.close();
      }
    }
    this.installReceived();
    this.buffer = new Uint8Array(0);
  }

  get lastIndex(): number {
    const received = this.received.map(({ index }) => index);
    return Math.max(this.places.at(-1)?.index ?? 0, this.snapshotIndex, ...received);
  }

  termAt(index: number): number | undefined {
    if (index === this.snapshotIndex) return this.snapshotTerm;
    const place = this.places.at(this.seek(index));
    return place?.index === index ? place.term : undefined;
  }

  /** The parts of `span` that the WAL lacks. */
  missing({ from, to }: Span): Span[] {
    const spans: Span[] = [];
    let next = from;
    for (let at = this.seek(from); this.places[at]?.index <= to; at++) {
      const { index } = this.places[at];
      if (index > next) spans.push({ from: next, to: index - 1 });
      next = index + 1;
    }
    return next > to ? spans : [...spans, { from: next, to }];
  }

  *entries({ from, to }: Span): Generator<Entry> {
    let file: DiskFile | undefined;
    try {
      for (let at = this.seek(from); this.places[at]?.index <= to; at++) {
        const { path, start, end, crc, index } = this.places[at];
        if (file?.path !== path) {
          file?.close();
          file = this.disk.open(path, { mode: 'read' });
        }
        const bytes = new Uint8Array(end - start);
        readTolerantly(file, bytes, start);
        const entry = (crc32c(0, bytes) | 0) === crc && parseEntry(bytes, 0, bytes.length);
        if (!entry)
          throw new DamagedFile(
            `${path}: entry ${index} changed between two reads; copy the directory to a healthy disk`,
          );
        yield entry;
      }
    } finally {
      file?.close();
    }
  }

  private readSegment(file: DiskFile, segment: SegmentName, next: SegmentName | undefined): void {
    const { path } = file;
    if (this.buffer.length < file.sizeBytes()) this.buffer = new Uint8Array(file.sizeBytes());
    const bytes = this.buffer.subarray(0, file.sizeBytes());
    const isReadable = readTolerantly(file, bytes, 0);
    const { runs, recovered, usedBytes } = findRuns(bytes);
    const earlierCount = this.damage.length;
    for (const at of recovered)
      this.damage.push({ file: path, problem: `the record at byte ${at} has a damaged header` });
    let end = 0;
    for (const [i, run] of runs.entries()) {
      if (run.start > 0 && this.isStray(bytes, run, runs[i + 1])) continue;
      if (run.start > end) this.noteBytes(path, { from: end, to: run.start - 1 });
      for (const record of run.records) {
        if (!this.take(path, bytes, record))
          this.noteLoss(path, `the record at byte ${record.dataStart} has the wrong type`);
      }
      end = run.end;
    }
    if (usedBytes > end) this.noteBytes(path, { from: end, to: usedBytes - 1 });
    else if (end === 0) this.noteLoss(path, 'the segment has no records');
    else if (next?.sequence === segment.sequence + 1 && this.lastIndex < next.index - 1)
      this.noteLoss(path, `the segment ends at entry ${this.lastIndex}, not ${next.index - 1}`);
    if (!isReadable) this.noteLoss(path, 'some sectors cannot be read (EIO)');
    if (next !== undefined) return;
    if (this.isAfterDamage) this.openEnd = 'the end of the WAL is torn or damaged';
    else if (end >= bytes.length) this.openEnd = 'the WAL does not end in preallocated space';
    else this.openEnd = undefined;
    if (this.damage.length > earlierCount && isReadable && isTornWrite(file, usedBytes))
      this.damage.length = earlierCount;
  }

  /** A misplaced write, or records inside a client's value, do not fit between their neighbours. */
  private isStray(bytes: Uint8Array, run: Run, next: Run | undefined): boolean {
    const entryOf = (record: ParsedRecord | undefined): Entry | undefined =>
      record && parseEntry(bytes, record.dataStart, record.dataEnd);
    const hasEntry = ({ type }: ParsedRecord): boolean => type === RecordType.entry;
    const last = entryOf(run.records.findLast(hasEntry));
    const resumed = entryOf(next?.records.find(hasEntry));
    const first = entryOf(run.records.find(hasEntry));
    const previous = this.places.at(-1);
    if (first === undefined || last === undefined) return false;
    if (previous && first.index <= previous.index && first.term <= previous.term) return true;
    if (resumed === undefined || (next?.records.length ?? 0) < run.records.length) return false;
    const isResumedInOrder = resumed.index > (previous?.index ?? 0);
    return isResumedInOrder && last.index >= resumed.index && last.term >= resumed.term;
  }

  /** The checksum does not cover the type. Returns false if the data contradicts it. */
  private take(path: string, bytes: Uint8Array, record: ParsedRecord): boolean {
    const { type, dataStart: start, dataEnd: end } = record;
    const data = bytes.subarray(start, end);
    if (type === RecordType.entry) {
      const entry = parseEntry(bytes, start, end);
      if (entry === undefined || !isEntry(entry)) return false;
      const { index, term } = entry;
      this.add({ index, term, path, start, end, crc: crc32c(0, data) | 0 });
      if (this.isInBootstrap && entry.type !== EntryType.confChange) {
        this.startsEmpty = this.places.length === index;
        this.isInBootstrap = false;
      }
      return true;
    }
    if (type === RecordType.state) {
      const state = parseState(data);
      this.commit = Math.max(this.commit, state?.commit ?? 0);
      for (const snapshot of this.received) {
        if (this.commit < snapshot.index) snapshot.commit = this.commit;
      }
      return state !== undefined;
    }
    if (type === RecordType.snapshot) return this.takeSnapshot(data);
    if (type !== RecordType.metadata || start > HEAD_BYTES_MAX) return data.length === 0;
    this.memberId ??= parseMetadata(data)?.nodeId;
    this.clusterId ??= parseMetadata(data)?.clusterId;
    return true;
  }

  private takeSnapshot(data: Uint8Array): boolean {
    const snapshot = parseSnapshot(data);
    if (snapshot === undefined || snapshot.index > Number.MAX_SAFE_INTEGER) return false;
    // An entry parses as a snapshot too.
    if (parseEntry(data, 0, data.length)?.index) return false;
    if (snapshot.index === 0) return true;
    this.isInBootstrap = false;
    const own = this.places.at(this.seek(snapshot.index));
    const isReceived = !own || (own.index === snapshot.index && own.term !== snapshot.term);
    const { index, term } = snapshot;
    if (isReceived) this.received.push({ index, term, commit: this.commit });
    else this.noteSnapshot(snapshot);
    return true;
  }

  private noteSnapshot({ index, term }: { index: number; term: number }): void {
    this.snapshotIndex = Math.max(this.snapshotIndex, index);
    this.snapshotTerm = Math.max(this.snapshotTerm, term);
  }

  private installReceived(next?: Place): void {
    for (const snapshot of this.received) {
      if (next !== undefined && voidsSnapshot(next, snapshot)) continue;
      this.dropFrom(snapshot.commit + 1);
      this.noteSnapshot(snapshot);
    }
    this.received = [];
  }

  private add(place: Place): void {
    this.installReceived(place);
    const last = this.places.at(-1);
    if (this.isAfterDamage && place.term !== last?.term) this.dropFrom(this.commit + 1);
    this.dropFrom(place.index);
    this.places.push(place);
    this.isAfterDamage = false;
  }

  private dropFrom(index: number): void {
    this.places.length = this.seek(index);
  }

  /** The position of the first entry at or after `index`. */
  private seek(index: number): number {
    let [low, high] = [0, this.places.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.places[middle].index < index) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private noteBytes(path: string, { from, to }: Span): void {
    this.noteLoss(path, `no valid record in bytes ${from} to ${to}, after entry ${this.lastIndex}`);
  }

  private noteLoss(file: string, problem: string): void {
    this.damage.push({ file, problem });
    this.isAfterDamage = true;
    this.isInBootstrap = false;
  }
}

/** The metadata record follows the checksum record that opens a segment. */
const HEAD_BYTES_MAX = 48;

/** Whether a start would attribute the first bad record to a crash, and has seen all that follows it. */
function isTornWrite(file: DiskFile, usedBytes: number): boolean {
  const reader = new SegmentReader(file, { name: '', crc: 0, isLast: true, keepsViews: false });
  let result = reader.next();
  while (result === 'record') result = reader.next();
  const { position: positionBytes, crc } = reader;
  if (result === 'corrupt' || positionBytes === 0 || positionBytes >= usedBytes) return false;
  const { dirty, damage } = judgeTail(file, { positionBytes, crc, torn: result === 'torn' });
  return dirty && damage === undefined;
}
