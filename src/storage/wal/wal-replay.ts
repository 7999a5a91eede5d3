// Reads a log at start: which snapshot to begin from, and what the log says after it.
//
// Reading never changes the directory. What this file refuses stays byte-equal; a torn tail is only
// noted here, and cut by `openWal` once everything else about the start was found good.
//
// wal-start.ts chooses the snapshot to begin from.
//
// Entries: a later one overrides its index and everything after it, also when it lies before the
// snapshot; and a received snapshot, whose own entry the log does not have, overrides the whole
// log. (etcd forgets both, and may start with entries that were overridden.) A gap is refused. In
// memory stay the newest `entriesBytesMax` bytes, as views of the pieces that were read; of older
// ones only place (`index`) and terms (`olderTerms`) are known, and Wal.readEntries brings them
// back.
// Source: etcd server/storage/wal/wal.go (ReadAll, ValidSnapshotEntries).

import { RAFT_ENTRY_OVERHEAD_BYTES, RAFT_LOG_BYTES_MAX } from '../../base/limits.js';
import { type Logger, silentLogger } from '../../base/log.js';
import { bytesEqual } from '../../base/bytes.js';
import type { Disk, DiskFile } from '../../host/host.js';
import { type Entry, type HardState, newEntry, newHardState } from '../../wire/gen/raftpb.js';
import { newSnapshot, type Snapshot as WalSnapshot } from '../../wire/gen/walpb.js';
import { WalIndex } from './wal-index.js';
import { SegmentReader } from './wal-reader.js';
import {
  isEntry,
  parseEntry,
  parseMetadata,
  parseSnapshot,
  parseState,
  RecordType,
} from './wal-record.js';
import { badEnd, unreadable, withFile } from './wal-reading.js';
import { judgeTail, type LogEnd } from './wal-repair.js';
import {
  listSegments,
  type SegmentName,
  segmentsFrom,
  type WalError,
  walError,
} from './wal-segments.js';
import { findStart } from './wal-start.js';

export interface ReplayOptions {
  readonly directory: string;
  readonly logger: Logger;
  /** Where to begin; not given: the newest record that counts. */
  readonly snapshot?: { readonly index: number; readonly term: number };
  /** With 0, an entry's data is valid only during `onEntry`. */
  readonly entriesBytesMax?: number;
  /** Receives each entry after the snapshot, including those that later ones override. */
  readonly onEntry?: (entry: Entry) => void;
  /** Also receives the entries before the snapshot, as far as they are in the same segment. */
  readonly onAnyEntry?: ((entry: Entry) => void) | undefined;
}

/** Entries [from, next run's from) have this term. */
export interface TermRun {
  readonly from: number;
  readonly term: number;
}

export interface WalReplay {
  readonly kind: 'wal-replay';
  readonly directory: string;
  /** The encoded etcdserverpb.Metadata, equal in all segments. */
  readonly metadata: Uint8Array;
  readonly nodeId: bigint;
  readonly clusterId: bigint;
  /** The record that the log begins from; index 0 and term 0 if there is no other. */
  readonly snapshot: WalSnapshot;
  /** Of the records above `snapshot`. Go etcd starts from one as soon as the commit reaches it. */
  readonly uninstalledIndexes: readonly number[];
  /** The last one; zeros if there is none. */
  readonly hardState: HardState;
  /** Without gap up to `lastIndex`, all behind the snapshot; the oldest may be missing. */
  readonly entries: Entry[];
  /** Terms of the entries behind the snapshot that are not in `entries`. */
  readonly olderTerms: readonly TermRun[];
  /** The snapshot's, if there are no entries. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** All segments of the directory, needed or not. */
  readonly segments: readonly SegmentName[];
  /** Places of the entries behind the snapshot. */
  readonly index: WalIndex;
  readonly end: LogEnd;
}

/** Reads the log of `directory`; a WalError says in one line why it cannot be used. */
export function replayWal(disk: Disk, options: ReplayOptions): WalReplay | WalError {
  const { directory, logger } = options;
  const listed = listSegments(disk, directory, logger);
  const found = findStart(disk, { directory, segments: listed, wanted: options.snapshot });
  if ('kind' in found) return found;
  const { start, segments, uninstalledIndexes } = found;
  const needed = segmentsFrom(segments, start.index);
  if ('kind' in needed) return needed;

  const log = new LogReading(start, options.entriesBytesMax ?? RAFT_LOG_BYTES_MAX, options);
  for (let i = 0; i < needed.length; i++) {
    const isLast = i === needed.length - 1;
    const error = withFile(disk, `${directory}/${needed[i].name}`, (file) =>
      log.readSegment(file, { segment: needed[i], isLast }),
    );
    if (error !== undefined) return error;
  }
  return log.result({ directory, segments, uninstalledIndexes });
}

/** The entries after `index` that `matches` accepts. Reads the log again if memory lacks some. */
export function selectEntries(
  disk: Disk,
  replay: WalReplay,
  index: number,
  matches: (entry: Entry) => boolean,
): Entry[] | WalError {
  const { directory, snapshot, entries, lastIndex } = replay;
  const isSelected = (entry: Entry): boolean => entry.index > index && matches(entry);
  if (lastIndex - entries.length <= Math.max(index, snapshot.index))
    return entries.filter(isSelected);
  const selected: Entry[] = [];
  const onEntry = (entry: Entry): void => {
    while ((selected.at(-1)?.index ?? 0) >= entry.index) selected.pop();
    if (isSelected(entry))
      selected.push({ ...entry, data: entry.data && new Uint8Array(entry.data) });
  };
  const options = { directory, snapshot, logger: silentLogger, entriesBytesMax: 0, onEntry };
  const result = replayWal(disk, options);
  return result.kind === 'wal-error' ? result : selected;
}

/** What was read so far of the segments behind the start. */
class LogReading {
  private readonly start: { readonly index: number; readonly term: number };
  private readonly list: EntryList;
  private readonly index = new WalIndex();
  private metadata: Uint8Array | undefined;
  /** In the segment that is being read. */
  private sawMetadata = false;
  private state: HardState | undefined;
  private snapshot: WalSnapshot | undefined;
  private crc = 0;
  /** Term of the entry that was seen at the start's index, in its last version. */
  private startTerm: number | undefined;
  private end: LogEnd = { positionBytes: 0, crc: 0, torn: false, dirty: false };

  private readonly observers: Pick<ReplayOptions, 'onEntry' | 'onAnyEntry'>;

  constructor(
    start: { index: number; term: number },
    entriesBytesMax: number,
    observers: Pick<ReplayOptions, 'onEntry' | 'onAnyEntry'>,
  ) {
    this.observers = observers;
    this.start = start;
    this.list = new EntryList(start, entriesBytesMax);
  }

  readSegment(
    file: DiskFile,
    options: { segment: SegmentName; isLast: boolean },
  ): WalError | undefined {
    const { segment, isLast } = options;
    const { name } = segment;
    this.sawMetadata = false;
    const keepsViews = this.list.bytesMax > 0;
    const reader = new SegmentReader(file, { name, crc: this.crc, isLast, keepsViews });
    let crcBefore = this.crc;
    let result = reader.next();
    for (; result === 'record'; result = reader.next()) {
      const error = this.take(reader, segment, crcBefore);
      if (error !== undefined) return error;
      crcBefore = reader.crc;
    }
    this.crc = reader.crc;
    const bad = badEnd(result, { segment, isLast, reader }) ?? this.headComplaint(segment);
    if (bad !== undefined || !isLast) return bad;
    const end = { positionBytes: reader.position, crc: this.crc, torn: result === 'torn' };
    const { dirty, damage } = judgeTail(file, end);
    this.end = { ...end, dirty };
    if (damage === undefined) return undefined;
    const complaint = end.torn ? reader.complaint : 'zeros';
    return walError(
      'corrupt',
      `wal: ${name} is corrupt at position ${end.positionBytes} (${complaint}), and ` +
        `${damage}: durable records are lost, so the WAL cannot be repaired`,
    );
  }

  /** A segment gets its name when its head is durable: one without was damaged. */
  private headComplaint(segment: SegmentName): WalError | undefined {
    if (this.sawMetadata) return undefined;
    return walError('corrupt', `wal: ${segment.name} is missing its header records`);
  }

  result(
    rest: Pick<WalReplay, 'directory' | 'segments' | 'uninstalledIndexes'>,
  ): WalReplay | WalError {
    const { metadata, snapshot, list } = this;
    if (metadata === undefined) return walError('corrupt', 'wal: no metadata found');
    if (snapshot === undefined) return walError('conflict', 'wal: snapshot not found');
    const identity = parseMetadata(metadata);
    if (identity === undefined) return walError('corrupt', 'wal: metadata cannot be parsed');
    return {
      kind: 'wal-replay',
      ...rest,
      metadata,
      nodeId: identity.nodeId,
      clusterId: identity.clusterId,
      snapshot,
      hardState: this.state ?? newHardState(),
      entries: list.taken(),
      olderTerms: list.olderTerms,
      lastIndex: list.lastIndex,
      lastTerm: list.lastTerm,
      index: this.index,
      end: this.end,
    };
  }

  private take(
    reader: SegmentReader,
    segment: SegmentName,
    crcBefore: number,
  ): WalError | undefined {
    switch (reader.record.type) {
      case RecordType.entry:
        return this.takeEntry(reader, segment, crcBefore);
      case RecordType.state:
        this.state = parseState(reader.data());
        return this.state === undefined ? unreadable('state', segment, reader) : undefined;
      case RecordType.metadata:
        return this.takeMetadata(reader.data());
      case RecordType.snapshot:
        return this.takeSnapshot(reader, segment);
      case RecordType.crc:
        return undefined;
      default:
        return walError('corrupt', `unexpected block type ${reader.record.type}`);
    }
  }

  private takeEntry(
    reader: SegmentReader,
    segment: SegmentName,
    crcBefore: number,
  ): WalError | undefined {
    const { bytes, record, frameAt } = reader;
    const entry = parseEntry(bytes, record.dataStart, record.dataEnd);
    if (entry === undefined || !isEntry(entry)) return unreadable('entry', segment, reader);
    this.observers.onAnyEntry?.(entry);
    if (entry.index <= this.start.index) {
      // An entry at or before the start overrides whatever was read behind it.
      this.startTerm = entry.index === this.start.index ? entry.term : undefined;
      this.forgetEntries();
      return undefined;
    }
    if (entry.index > this.list.lastIndex + 1) {
      const { index, term } = this.start;
      return walError(
        'conflict',
        `wal: slice bounds out of range, snapshot[Index: ${index}, Term: ${term}], current ` +
          `entry[Index: ${entry.index}, Term: ${entry.term}], ` +
          `len(ents): ${this.list.lastIndex - index}`,
      );
    }
    this.list.put(entry);
    this.observers.onEntry?.(entry);
    this.index.note(entry.index, segment.sequence, frameAt, crcBefore);
    return undefined;
  }

  /** What was read behind the start was overridden by an entry before it, or by the snapshot. */
  private forgetEntries(): void {
    this.list.clear();
    this.index.clear();
  }

  private takeMetadata(metadata: Uint8Array): WalError | undefined {
    this.sawMetadata = true;
    if (this.metadata === undefined) this.metadata = metadata.slice();
    return bytesEqual(this.metadata, metadata)
      ? undefined
      : walError('conflict', 'wal: conflicting metadata found');
  }

  private takeSnapshot(reader: SegmentReader, segment: SegmentName): WalError | undefined {
    const snapshot = parseSnapshot(reader.data());
    if (snapshot === undefined) return unreadable('snapshot', segment, reader);
    if (snapshot.index !== this.start.index) return undefined;
    if (snapshot.term !== this.start.term) return walError('conflict', 'wal: snapshot mismatch');
    // A received snapshot: the log has another entry at its index, or none. What is behind it is of
    // another history. An own one has its entry before it.
    if (this.startTerm !== snapshot.term) this.forgetEntries();
    this.snapshot = newSnapshot(snapshot);
    return undefined;
  }
}

/** The entries behind a snapshot, the oldest dropped when they take too much memory. */
class EntryList {
  readonly olderTerms: TermRun[] = [];
  lastIndex: number;
  lastTerm: number;
  private readonly start: { readonly index: number; readonly term: number };
  readonly bytesMax: number;
  private entries: Entry[] = [];
  /** entries[head] is the oldest in memory. */
  private head = 0;
  private sizeBytes = 0;

  constructor(start: { readonly index: number; readonly term: number }, bytesMax: number) {
    this.start = start;
    this.bytesMax = bytesMax;
    this.lastIndex = start.index;
    this.lastTerm = start.term;
  }

  /** `entry` follows the last one, or overrides one and all behind it. */
  put(entry: Entry): void {
    if (entry.index <= this.lastIndex) this.cutFrom(entry.index);
    this.entries.push(entry);
    this.sizeBytes += costBytes(entry);
    this.lastIndex = entry.index;
    this.lastTerm = entry.term;
    // The newest entry stays even if it alone is too large.
    while (this.sizeBytes > this.bytesMax && this.entries.length - this.head > 1) this.dropOldest();
  }

  clear(): void {
    if (this.lastIndex === this.start.index) return;
    this.cutFrom(this.start.index + 1);
    this.lastTerm = this.start.term;
  }

  taken(): Entry[] {
    return this.head === 0 ? this.entries : this.entries.slice(this.head);
  }

  /** Drops `index` and everything after it. */
  private cutFrom(index: number): void {
    while (this.entries.length > this.head) {
      const newest = this.entries[this.entries.length - 1];
      if (newest.index < index) break;
      this.sizeBytes -= costBytes(newest);
      this.entries.pop();
    }
    while (
      this.olderTerms.length > 0 &&
      this.olderTerms[this.olderTerms.length - 1].from >= index
    ) {
      this.olderTerms.pop();
    }
    this.lastIndex = index - 1;
  }

  private dropOldest(): void {
    const oldest = this.entries[this.head];
    this.entries[this.head++] = DROPPED;
    this.sizeBytes -= costBytes(oldest);
    const run = this.olderTerms[this.olderTerms.length - 1];
    if (run === undefined || run.term !== oldest.term) {
      this.olderTerms.push({ from: oldest.index, term: oldest.term });
    }
    // Compacted when half is dead: each entry is moved once or so.
    if (this.head >= 1024 && this.head * 2 > this.entries.length) {
      this.entries = this.entries.slice(this.head);
      this.head = 0;
    }
  }
}

/** Stands in the dead head of the list, so that dropped entries are freed at once. */
const DROPPED: Entry = newEntry();

function costBytes(entry: Entry): number {
  return (entry.data?.length ?? 0) + RAFT_ENTRY_OVERHEAD_BYTES;
}
