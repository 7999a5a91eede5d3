// The segment that is being appended to: one write in flight, zeros kept ready in front of it.
//
// Every write covers whole blocks, so that the host can use direct I/O. It starts by repeating the
// bytes that its first block already has, as the page cache would. It ends with at least eight zero
// bytes, so that a frame of length 0 always follows the last record, whatever lay there before.
//
//   position          position'         (block)                 fill target
//   | records … | zeros |  zeros from the fill  . . . . . . . . . |   holes or unknown bytes
//
// The fill stays far enough ahead that it seldom meets the writer. When it does, the write waits
// for the one piece under way.

import { FRAME_HEADER_BYTES, type RecordEncoder } from './wal-record.js';
import { WAL_FILL_AHEAD_BYTES, WAL_LARGE_WRITE_BYTES } from '../../base/limits.js';
import { type DiskDone, DiskError, type DiskFile, type Timers } from '../../host/host.js';
import type { SegmentName } from './wal-segments.js';
import { fillPieceBytes, fillTarget, writeUnitBytes, ZeroFill } from './wal-spare.js';

export interface TailOptions {
  readonly segment: SegmentName;
  readonly file: DiskFile;
  /** Where the next record goes. */
  readonly positionBytes: number;
  /** The segment's bytes before `positionBytes`. Without them, the last block is read from the file. */
  readonly head?: Uint8Array | undefined;
  /** Zeros lie from there up to here, in blocks that were written. */
  readonly filledTo: number;
  readonly segmentBytes: number;
  readonly timers: Timers;
  readonly onFillError: (error: DiskError) => void;
  /** The disk is full: whoever can do without its room gives it back. */
  readonly makeRoom: (done: () => void) => void;
}

export class WalTail {
  readonly segment: SegmentName;
  position: number;
  readonly file: DiskFile;
  private readonly segmentBytes: number;
  private readonly fill: ZeroFill;
  private readonly pieceBytes: number;
  /** Starts with the bytes of the block that contains `position`, up to it. */
  private readonly lastBlock: Uint8Array;
  private readonly makeRoom: TailOptions['makeRoom'];
  private isClosed = false;

  constructor(options: TailOptions) {
    this.makeRoom = options.makeRoom;
    this.segment = options.segment;
    this.file = options.file;
    this.position = options.positionBytes;
    this.segmentBytes = options.segmentBytes;
    const { file, timers } = options;
    this.pieceBytes = fillPieceBytes(options.segmentBytes);
    this.lastBlock = new Uint8Array(writeUnitBytes(options.segmentBytes));
    const prefix = this.prefix();
    if (options.head === undefined) readAgainOnError(file, prefix, this.position - prefix.length);
    else prefix.set(options.head.subarray(this.position - prefix.length, this.position));
    const from = Math.max(options.filledTo, this.pieceBehind(this.position));
    const { pieceBytes } = this;
    this.fill = new ZeroFill({
      ...{ file, from, pieceBytes, timers },
      ...{ onError: options.onFillError, givesBack: false },
    });
    this.advanceFill();
  }

  /** The log must be cut: the next record belongs into the next segment. */
  isFull(): boolean {
    return this.position >= this.segmentBytes;
  }

  /** How much of the next segment should be ready: none in the first quarter, all in the last. */
  nextReadyBytes(): number {
    return Math.max(0, 2 * this.position - this.segmentBytes / 2);
  }

  /** Appends what `encoder` holds; `position` moves when it is written. */
  write(encoder: RecordEncoder, done: DiskDone): void {
    const unitBytes = this.lastBlock.length;
    const paddedBytes = encoder.padToSector(this.position, FRAME_HEADER_BYTES, unitBytes);
    const bytes = encoder.withPrefix(this.prefix(), paddedBytes);
    const start = this.position - (this.position % unitBytes);
    const recordsEnd = this.position + encoder.end;
    const lastBlockAt = recordsEnd - (recordsEnd % unitBytes) - start;
    this.lastBlock.set(bytes.subarray(lastBlockAt, recordsEnd - start));
    this.fill.skipTo(this.pieceBehind(start + bytes.length));
    if (paddedBytes >= Math.min(2 * this.pieceBytes, WAL_LARGE_WRITE_BYTES)) this.fill.rest();
    const end = (error: DiskError | undefined) => {
      this.position = recordsEnd;
      this.advanceFill();
      done(error);
    };
    // All of it is written again: what a failed write has left is not known.
    const issue = () =>
      this.file.writeAt(bytes, start, (error) => {
        if (error?.isOutOfSpace() !== true) end(error);
        else this.makeRoom(() => this.file.writeAt(bytes, start, end));
      });
    if (this.fill.collides(start, start + bytes.length)) this.fill.whenIdle(issue);
    else issue();
  }

  /** Ends the segment: cut behind the last record, synced, closed. */
  finish(done: DiskDone): void {
    const { file, fill } = this;
    fill.stop();
    fill.whenIdle(() =>
      file.truncate(this.position, (error) => {
        if (error !== undefined) done(error);
        else {
          file.sync((syncError) => {
            this.isClosed = true;
            file.close();
            done(syncError);
          });
        }
      }),
    );
  }

  /** Lets go of the file as it is. Neither a write nor `finish` may be under way. */
  close(done: () => void): void {
    if (this.isClosed) {
      done();
      return;
    }
    this.isClosed = true;
    this.fill.stop();
    this.fill.whenIdle(() => {
      this.file.close();
      done();
    });
  }

  private prefix(): Uint8Array {
    return this.lastBlock.subarray(0, this.position % this.lastBlock.length);
  }

  private advanceFill(): void {
    this.fill.raise(fillTarget(this.position + WAL_FILL_AHEAD_BYTES, this.segmentBytes));
  }

  /** The first position that the fill may touch: out of reach of small writes that come next. */
  private pieceBehind(position: number): number {
    return (Math.floor(position / this.pieceBytes) + 1) * this.pieceBytes;
  }
}

/** The replay has just read these bytes, so one failure is no reason to refuse the start. */
function readAgainOnError(file: DiskFile, target: Uint8Array, positionBytes: number): void {
  try {
    file.readAt(target, positionBytes);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    file.readAt(target, positionBytes);
  }
}
