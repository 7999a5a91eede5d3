// Reads entries that are no longer in memory back from the segments, while the member serves.
//
// One read is in flight at a time, 256 KiB each: large parallel reads would push a WAL write from
// 0.1 to 7 ms. The checksum chain is followed from the mark where reading begins, so what comes
// back is what was written, or an error; never something else. Entries may go meanwhile, by a
// compaction or a received snapshot: then the answer ends before them.

import { assert } from '../../base/assert.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import { WAL_READBACK_BYTES } from '../../base/limits.js';
import type { Disk, DiskError, DiskFile } from '../../host/host.js';
import type { Entry } from '../../wire/gen/raftpb.js';
import type { WalIndex } from './wal-index.js';
import {
  FRAME_HEADER_BYTES,
  framePadBytes,
  frameRecordBytes,
  newParsedRecord,
  parseEntry,
  parseRecord,
  RecordType,
} from './wal-record.js';
import { type WalError, walError } from './wal-segments.js';

export interface EntryRange {
  readonly from: number;
  /** Exclusive. */
  readonly to: number;
  /** Of entry data; the first entry comes even if it is larger. */
  readonly bytesMax: number;
}

export type EntriesDone = (error: DiskError | WalError | undefined, entries: Entry[]) => void;

interface Request {
  readonly range: EntryRange;
  readonly done: EntriesDone;
}

export interface ReadbackOptions {
  readonly disk: Disk;
  readonly index: WalIndex;
  /** Path of the segment with this sequence number. */
  readonly pathOf: (sequence: number) => string;
  /** Nothing is being read any more. */
  readonly onIdle: () => void;
}

export class EntryReadback {
  private readonly options: ReadbackOptions;
  private readonly queue: Request[] = [];
  private running: Run | undefined;

  constructor(options: ReadbackOptions) {
    this.options = options;
  }

  isIdle(): boolean {
    return this.running === undefined;
  }

  read(range: EntryRange, done: EntriesDone): void {
    assert(range.from < range.to, 'an empty range of entries');
    if (this.options.index.find(range.from) === undefined) {
      done(walError('not-found', `wal: entry ${range.from} is no longer in the log`), []);
      return;
    }
    this.queue.push({ range, done });
    if (this.running === undefined) this.startNext();
  }

  private startNext(): void {
    const request = this.queue.shift();
    if (request === undefined) {
      this.running = undefined;
      this.options.onIdle();
      return;
    }
    this.running = new Run(this.options, request.range, (error, entries) => {
      this.startNext();
      request.done(error, entries);
    });
    this.running.start();
  }
}

/** One request: mark by mark, piece by piece. */
class Run {
  private readonly options: ReadbackOptions;
  private readonly range: EntryRange;
  private readonly done: EntriesDone;
  private readonly entries: Entry[] = [];
  private readonly record = newParsedRecord();
  private dataBytes = 0;
  /** The entry wanted next. */
  private index: number;
  private file: DiskFile | undefined;
  private sequence = -1;
  /** File position of the next frame, and the chain before it. */
  private position = 0;
  private crc = 0;
  /** First index that this mark's run does not hold. */
  private runEnd = 0;
  private bytes: Uint8Array = EMPTY_BYTES;
  /** Position of the next frame in `bytes`. */
  private at = 0;
  private askedBytes = 0;
  /** The next entry would be more than was asked for. */
  private full = false;

  constructor(options: ReadbackOptions, range: EntryRange, done: EntriesDone) {
    this.options = options;
    this.range = range;
    this.done = done;
    this.index = range.from;
  }

  start(): void {
    const found = this.options.index.find(this.index);
    if (found === undefined) {
      // It was there when it was asked for.
      this.finish(undefined);
      return;
    }
    // Reading begins at a mark at or before the entry: the chain's checksum is known only there.
    const { mark, runEnd, runBytes } = found;
    if (mark.sequence !== this.sequence) {
      this.file?.close();
      this.file = this.options.disk.open(this.options.pathOf(mark.sequence), { mode: 'read' });
      this.sequence = mark.sequence;
    }
    this.runEnd = Math.min(runEnd, this.range.to);
    this.position = mark.offsetBytes;
    this.crc = mark.crc;
    // Entries are views of the piece, so they would keep any bytes after the run in memory too.
    this.readPiece(Math.min(runBytes, WAL_READBACK_BYTES));
  }

  private readPiece(sizeBytes: number): void {
    const { file } = this;
    assert(file !== undefined, 'a segment is open');
    this.askedBytes = sizeBytes;
    file.read(new Uint8Array(sizeBytes), this.position, (error, bytes) => {
      if (error !== undefined) this.finish(error);
      else {
        this.bytes = bytes;
        this.at = 0;
        this.takeFrames();
      }
    });
  }

  /**
   * Takes the whole frames of a piece, then reads on: behind it, at the next mark, or not at all.
   */
  private takeFrames(): void {
    const { bytes } = this;
    while (this.at + FRAME_HEADER_BYTES <= bytes.length) {
      const recordBytes = frameRecordBytes(bytes, this.at);
      const frameBytes = FRAME_HEADER_BYTES + recordBytes + framePadBytes(bytes, this.at);
      if (this.at + frameBytes > bytes.length) {
        // A piece that was asked large enough and is not: the file ends inside the frame.
        if (this.at === 0 && this.askedBytes >= frameBytes) break;
        // A damaged length must not size the buffer.
        if (this.position + frameBytes > (this.file?.sizeBytes() ?? 0)) this.finish(this.damaged());
        else this.readPiece(Math.max(WAL_READBACK_BYTES, frameBytes));
        return;
      }
      const start = this.at + FRAME_HEADER_BYTES;
      if (recordBytes === 0 || !this.takeRecord(start, start + recordBytes)) {
        this.finish(this.damaged());
        return;
      }
      this.at += frameBytes;
      this.position += frameBytes;
      if (this.full || this.index >= this.range.to) {
        this.finish(undefined);
        return;
      }
      // The next entries are behind another mark: in another segment, or overridden here.
      if (this.index >= this.runEnd) {
        this.start();
        return;
      }
    }
    if (this.at > 0) this.readPiece(WAL_READBACK_BYTES);
    else this.finish(this.damaged());
  }

  private takeRecord(start: number, end: number): boolean {
    const { bytes, record } = this;
    if (!parseRecord(bytes, start, end, record)) return false;
    this.crc = crc32c(this.crc, bytes, record.dataStart, record.dataEnd);
    // The chain runs over all records, so that a record of another place is noticed too.
    if (this.crc !== record.crc) return false;
    if (record.type !== RecordType.entry) return true;
    const entry = parseEntry(bytes, record.dataStart, record.dataEnd);
    if (entry === undefined || entry.index > this.index) return false;
    // Between the mark and what is wanted.
    if (entry.index < this.index) return true;
    const sizeBytes = entry.data?.length ?? 0;
    this.full = this.entries.length > 0 && this.dataBytes + sizeBytes > this.range.bytesMax;
    if (this.full) return true;
    this.entries.push(entry);
    this.dataBytes += sizeBytes;
    this.index++;
    return true;
  }

  /** The log was sound at start: this is damage that came later, or somebody else's writing. */
  private damaged(): WalError {
    return walError(
      'corrupt',
      `wal: entry ${this.index} cannot be read back from ` +
        `'${this.options.pathOf(this.sequence)}' at position ${this.position}`,
    );
  }

  private finish(error: DiskError | WalError | undefined): void {
    this.file?.close();
    this.file = undefined;
    this.done(error, error === undefined ? this.entries : []);
  }
}
