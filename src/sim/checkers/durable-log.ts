// What of a member's log a power loss could not take, read from the drive while the member runs:
// the order rules are checked against this, not against what the member believes.
//
// Reads forward from where it stopped: record by record in the newest segment, then the next one.
// Only bytes that are durable under a name that is durable count, and the checksum must go on.
// Frame and record: storage/wal-record.ts has the drawing; this reader is its own, and plain.

import { crc32c } from '../../base/crc32c.js';
import { decodeEntry, decodeHardState, type Entry } from '../../wire/gen/raftpb.js';
import { decodeRecord, decodeSnapshot } from '../../wire/gen/walpb.js';
import { ProtobufError } from '../../wire/protobuf.js';
import type { SimDrive } from '../world/sim-drive.js';
import type { SimInode } from '../world/sim-inode.js';
import { violation } from '../violation.js';

const RecordType = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;
const FRAME_HEADER_BYTES = 8;
/** Read at a time; records are smaller, mostly. */
const WINDOW_BYTES = 16_384;
const RECORD_BYTES_MAX = 16_777_216;
const NAME_PATTERN = /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/;

interface Segment {
  readonly name: string;
  readonly inode: SimInode;
}

/** The newest durable state of the log. */
export interface DurableState {
  term: number;
  vote: bigint;
  commit: number;
}

/** A snapshot record, and the commit that was durable before it. */
export interface DurableSnapshot {
  readonly index: number;
  readonly term: number;
  readonly commit: number;
}

export interface DurableLogOptions {
  /** Otherwise from the newest segment on. */
  readonly isWhole?: boolean;
  /**
   * An entry is durable; a lower index than before takes back what stood there and behind it. Its
   * data is only good during the call.
   */
  readonly entry?: (entry: Entry) => void;
  readonly snapshot?: (snapshot: DurableSnapshot) => void;
}

export class DurableLog {
  readonly state: DurableState = { term: 0, vote: 0n, commit: 0 };
  lastIndex = 0;
  lastTerm = 0;
  readonly snapshots: DurableSnapshot[] = [];
  private readonly drive: SimDrive;
  private readonly directory: string;
  private segment: Segment | undefined;
  private positionBytes = 0;
  private crc = 0;
  private window = new Uint8Array(WINDOW_BYTES);
  private view = new DataView(this.window.buffer);
  /** The window holds this part of the segment. */
  private windowAt = 0;
  private windowBytes = 0;
  private readonly options: DurableLogOptions;
  /** What the drive said when everything had been read. */
  private bytesVersion = -1;
  private namesVersion = -1;

  constructor(drive: SimDrive, directory: string, options: DurableLogOptions = {}) {
    this.drive = drive;
    this.directory = directory;
    this.options = options;
  }

  /** Reads everything that is there now. */
  catchUp(): void {
    const { durableNamesVersion } = this.drive;
    const isRead = this.segment?.inode.durableVersion === this.bytesVersion;
    if (isRead && this.namesVersion === durableNamesVersion) return;
    // What the window holds may be older than what is durable now.
    this.windowBytes = 0;
    while (this.readRecord() || this.openNext());
    this.bytesVersion = this.segment?.inode.durableVersion ?? -1;
    this.namesVersion = durableNamesVersion;
  }

  /** The newest segment at first (or the oldest), later the one behind the present one. */
  private openNext(): boolean {
    const names = this.segmentNames();
    const present = this.segment;
    const first = this.options.isWhole ? names[0] : names.at(-1);
    const next = present === undefined ? first : names.find((name) => name > present.name);
    if (next === undefined) return false;
    const inode = this.drive.durableInodeAt(`${this.directory}/${next}`);
    if (inode === undefined) return false;
    this.segment = { name: next, inode };
    this.positionBytes = 0;
    this.windowAt = 0;
    this.windowBytes = 0;
    if (present === undefined) this.lastIndex = Number.parseInt(next.slice(17, 33), 16) - 1;
    return true;
  }

  private segmentNames(): string[] {
    const node = this.drive.tree.find(this.directory);
    if (node?.kind !== 'directory') return [];
    return [...node.entries.keys()].filter((name) => NAME_PATTERN.test(name)).sort();
  }

  /** False: no whole durable record stands at the position. */
  private readRecord(): boolean {
    if (this.segment === undefined) return false;
    if (this.takeFromWindow()) return true;
    // It begins here already: there is no more.
    if (this.windowBytes > 0 && this.windowAt === this.positionBytes) return false;
    if (this.takeFromNewWindow(this.segment)) return true;
    // It was too short, and is longer now.
    return this.windowBytes === 0 && this.takeFromNewWindow(this.segment);
  }

  private takeFromNewWindow({ inode }: Segment): boolean {
    this.windowAt = this.positionBytes;
    this.windowBytes = inode.readDurable(this.window, this.windowAt);
    return this.takeFromWindow();
  }

  private takeFromWindow(): boolean {
    const start = this.positionBytes - this.windowAt;
    if (start + FRAME_HEADER_BYTES > this.windowBytes) return false;
    const { view } = this;
    const low = view.getUint32(start, true);
    const high = view.getUint32(start + 4, true);
    if (low === 0 && high === 0) return false;
    const recordBytes = low + (high & 0xff_ffff) * 2 ** 32;
    const padBytes = (high >>> 24) & 7;
    const from = start + FRAME_HEADER_BYTES;
    const end = from + recordBytes;
    if (end > this.windowBytes) {
      const isTooLarge = recordBytes > this.window.length - FRAME_HEADER_BYTES;
      if (isTooLarge && recordBytes < RECORD_BYTES_MAX) this.widen(recordBytes);
      return false;
    }
    if (!this.take(this.window.subarray(from, end))) return false;
    this.positionBytes += FRAME_HEADER_BYTES + recordBytes + padBytes;
    return true;
  }

  /** A window without bytes is read again. */
  private widen(recordBytes: number): void {
    this.window = new Uint8Array(recordBytes + WINDOW_BYTES);
    this.view = new DataView(this.window.buffer);
    this.windowBytes = 0;
  }

  /** False: torn, so nothing durable. */
  private take(bytes: Uint8Array): boolean {
    let record: ReturnType<typeof decodeRecord>;
    try {
      record = decodeRecord(bytes);
    } catch (error) {
      if (error instanceof ProtobufError) return false;
      throw error;
    }
    const data = record.data ?? new Uint8Array(0);
    if (record.type === RecordType.crc) {
      this.crc = record.crc;
      return true;
    }
    const crc = crc32c(this.crc, data);
    if (crc >>> 0 !== record.crc >>> 0) return false;
    this.crc = crc;
    this.note(record.type, data);
    return true;
  }

  private note(type: number, data: Uint8Array): void {
    if (type === RecordType.entry) {
      const entry = decodeEntry(data);
      this.lastIndex = entry.index;
      this.lastTerm = entry.term;
      this.options.entry?.(entry);
    } else if (type === RecordType.state) {
      const { term, vote, commit } = decodeHardState(data);
      const isOther = term === this.state.term && vote !== this.state.vote;
      if (term < this.state.term || (isOther && this.state.vote !== 0n)) {
        violation(`rule 1: a vote of term ${this.state.term} is taken back in the log`);
      }
      this.state.term = term;
      this.state.vote = vote;
      this.state.commit = commit;
    } else if (type === RecordType.snapshot) {
      const { index, term } = decodeSnapshot(data);
      // One that was received: what it holds was never in this log.
      if (index > this.lastIndex) this.lastIndex = index;
      const before = this.snapshots.at(-1)?.index ?? 0;
      // The last record is the one that a start goes by.
      if (index < before) violation(`rule 5: snapshot ${index} is recorded behind ${before}`);
      const snapshot = { index, term, commit: this.state.commit };
      this.snapshots.push(snapshot);
      this.options.snapshot?.(snapshot);
    } else if (type !== RecordType.metadata) violation(`the log has a record of type ${type}`);
  }
}
