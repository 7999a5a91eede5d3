// The next segment, made ready while the present one is written, and zeros ahead of the writer.
//
// A write into blocks that were written before and hold zeros is a third faster than one into a
// sparse file (105 against 162 µs for 4 KiB), for the file system has nothing to allocate; and a
// full disk shows here first, while the log itself still has room. Node has no fallocate, so zeros
// are written: 256 KiB at a time, 10 ms apart, so that they do not stand in the way of the log.
// Writes of 128 KiB and more gain nothing from them and soon overtake them: while such come, the
// fill rests. (93 puts of 1 MB in a row came with 141 pieces.)
//
// The spare is called `spare.tmp`, never `0.tmp`: etcd would take that for its own and use it
// without emptying it. It starts as a purged segment when there is one, since unlinking 64 MB
// stalls the next sync for a tenth of a second. It is filled at the pace of the log, so that it is
// whole in time and a log that grows slowly has the disk for itself. It becomes a segment only when
// all of it reads as zeros: what the fill has not reached when it is wanted is cut off and put back
// as a hole. So taking it never waits for more than the write under way. On a full disk it gives
// back what it has taken: the log needs it first.

import { assert } from '../../base/assert.js';
import {
  DISK_BLOCK_BYTES,
  WAL_FILL_BYTES,
  WAL_FILL_PAUSE_MS,
  WAL_FILL_REST_MS,
} from '../../base/limits.js';
import {
  type Disk,
  type DiskDone,
  DiskError,
  type DiskFile,
  type TimerHandle,
  type Timers,
} from '../../host/host.js';

import { SECTOR_BYTES } from './wal-record.js';

export const SPARE_NAME = 'spare.tmp';

/** Only read. */
const ZEROS = new Uint8Array(WAL_FILL_BYTES);

/** Zeros written at a time: a sixteenth of a segment at most, in whole sectors. */
export function fillPieceBytes(segmentBytes: number): number {
  const sectors = Math.floor(segmentBytes / 16 / SECTOR_BYTES);
  return Math.min(WAL_FILL_BYTES, Math.max(sectors, 1) * SECTOR_BYTES);
}

/** The unit of WAL writes. It divides the fill's pieces, which are smaller in tiny segments. */
export function writeUnitBytes(segmentBytes: number): number {
  return fillPieceBytes(segmentBytes) % DISK_BLOCK_BYTES === 0 ? DISK_BLOCK_BYTES : SECTOR_BYTES;
}

/**
 * What to fill when the zeros should reach up to `bytes`: whole pieces, but for the segment's last.
 * A target that rose a little with each group of the log made a small write, and a sync of the
 * disk, every 10 ms.
 */
export function fillTarget(bytes: number, segmentBytes: number): number {
  if (bytes >= segmentBytes) return segmentBytes;
  return bytes - (bytes % fillPieceBytes(segmentBytes));
}

/**
 * Writes zeros into one file from a position upwards, in paced pieces, up to a target that rises.
 */
export class ZeroFill {
  /** Everything from the first position up to here was filled (or skipped). */
  filledTo: number;
  private readonly file: DiskFile;
  private readonly timers: Timers;
  private readonly onError: (error: DiskError) => void;
  private readonly pieceBytes: number;
  private readonly givesBack: boolean;
  private target = 0;
  /** No piece may begin below: the writer's bytes are there, or under way. */
  private floor = 0;
  private timer: TimerHandle | undefined;
  /** Before the next piece. */
  private pauseMs = WAL_FILL_PAUSE_MS;
  /** End of the piece being written, 0 if none is. */
  private writingTo = 0;
  private stopped = false;
  private idleWaiter: (() => void) | undefined;

  constructor(options: {
    file: DiskFile;
    from: number;
    pieceBytes: number;
    timers: Timers;
    onError: (error: DiskError) => void;
    /** Nothing but zeros is in the file: where there is no room for all of it, it is emptied. */
    givesBack: boolean;
  }) {
    this.file = options.file;
    this.filledTo = options.from;
    this.pieceBytes = options.pieceBytes;
    this.timers = options.timers;
    this.onError = options.onError;
    this.givesBack = options.givesBack;
  }

  /** Fills up to `target`, if it is higher than before. */
  raise(target: number): void {
    this.target = Math.max(this.target, target);
    this.schedule();
  }

  /** The writer has written, or begins to write, up to `position`. */
  skipTo(position: number): void {
    this.floor = Math.max(this.floor, position);
  }

  /** A large write begins: no piece is started for a while. */
  rest(): void {
    this.pauseMs = WAL_FILL_REST_MS;
    if (this.timer === undefined) return;
    this.timer.cancel();
    this.timer = undefined;
    this.schedule();
  }

  /** Is a piece being written that reaches into [start, end)? */
  collides(start: number, end: number): boolean {
    return this.writingTo > start && this.filledTo < end;
  }

  /** Runs `run` once nothing is being written: now, or when the piece under way is done. */
  whenIdle(run: () => void): void {
    assert(this.idleWaiter === undefined, 'only one caller may wait for a spare segment');
    if (this.writingTo === 0) run();
    else this.idleWaiter = run;
  }

  /** Starts no more writes. */
  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  private schedule(): void {
    if (this.stopped || this.timer !== undefined || this.writingTo !== 0) return;
    if (Math.max(this.filledTo, this.floor) >= this.target) return;
    this.timer = this.timers.after(this.pauseMs, () => {
      this.timer = undefined;
      this.pauseMs = WAL_FILL_PAUSE_MS;
      this.writePiece();
    });
  }

  private writePiece(): void {
    this.filledTo = Math.max(this.filledTo, this.floor);
    const sizeBytes = Math.min(this.pieceBytes, this.target - this.filledTo);
    if (this.stopped || sizeBytes <= 0) return;
    this.writingTo = this.filledTo + sizeBytes;
    this.file.writeAt(ZEROS.subarray(0, sizeBytes), this.filledTo, (error) => {
      if (error === undefined) {
        this.filledTo = this.writingTo;
        this.idle();
        this.schedule();
        return;
      }
      this.stop();
      this.onError(error);
      if (this.givesBack && error.isOutOfSpace()) this.giveBack();
      else this.idle();
    });
  }

  private giveBack(): void {
    this.filledTo = 0;
    // If that fails, too, the zeros stay zeros.
    this.file.truncate(0, () => this.idle());
  }

  /** For good: nothing more is filled, and the file is emptied. */
  empty(done: () => void): void {
    this.stop();
    this.whenIdle(() => {
      this.filledTo = 0;
      // If that fails, the zeros stay zeros.
      this.file.truncate(0, () => done());
    });
  }

  private idle(): void {
    this.writingTo = 0;
    const waiter = this.idleWaiter;
    this.idleWaiter = undefined;
    waiter?.();
  }
}

export interface SpareOptions {
  readonly disk: Disk;
  readonly timers: Timers;
  readonly directory: string;
  readonly segmentBytes: number;
  readonly dsync: boolean;
  /** Filling failed: not fatal by itself, the log goes on without a spare. */
  readonly onError: (error: DiskError) => void;
}

export type TakeDone = (
  error: DiskError | undefined,
  taken: { file: DiskFile; filledTo: number } | undefined,
) => void;

/** The file that becomes the next segment. */
export class SegmentSpare {
  private readonly options: SpareOptions;
  private readonly path: string;
  private file: DiskFile | undefined;
  private fill: ZeroFill | undefined;
  private adopting = false;
  /** No file could be made: not tried again before the next cut. */
  private isHopeless = false;
  /** Taken, and still under the spare's name: nothing else may get that name. */
  private lent = false;
  private takeWaiter: TakeDone | undefined;

  constructor(options: SpareOptions) {
    this.options = options;
    this.path = `${options.directory}/${SPARE_NAME}`;
  }

  /** There is no spare, and none on its way. */
  isVacant(): boolean {
    return this.file === undefined && !this.adopting && !this.lent;
  }

  /** The log has come so far that so much of the spare should be filled. */
  fillTo(bytes: number): void {
    this.fill?.raise(fillTarget(bytes, this.options.segmentBytes));
  }

  /** The log writes much: the spare is not filled for a while. */
  rest(): void {
    this.fill?.rest();
  }

  /** Begins a spare, over whatever an earlier run left under its name. */
  begin(): void {
    if (!this.isVacant() || this.isHopeless) return;
    const error = this.open('create');
    this.isHopeless = error !== undefined;
    if (error !== undefined) this.options.onError(error);
  }

  /** A purged segment becomes the spare. */
  adopt(segmentPath: string, done: DiskDone): void {
    assert(this.isVacant(), 'a spare is there already');
    this.adopting = true;
    this.options.disk.rename(segmentPath, this.path, (error) => {
      this.adopting = false;
      done(error ?? this.open('read-write'));
      const waiter = this.takeWaiter;
      this.takeWaiter = undefined;
      if (waiter !== undefined) this.take(waiter);
    });
  }

  /**
   * Hands over the file, still under its temporary name: `segmentBytes` of zeros, filled or holes.
   * `renamed` must be called once it has its own.
   */
  take(done: TakeDone): void {
    if (this.adopting) {
      this.takeWaiter = done;
      return;
    }
    this.isHopeless = false;
    const refusal = this.file === undefined ? this.open('create') : undefined;
    if (refusal !== undefined) {
      done(refusal, undefined);
      return;
    }
    const { file, fill } = this;
    assert(file !== undefined && fill !== undefined, 'a spare was begun');
    this.file = undefined;
    this.fill = undefined;
    this.lent = true;
    fill.stop();
    fill.whenIdle(() => {
      const { filledTo } = fill;
      const ready = (error: DiskError | undefined) =>
        done(error, error === undefined ? { file, filledTo } : undefined);
      const { segmentBytes } = this.options;
      const isWhole = filledTo >= segmentBytes && file.sizeBytes() === segmentBytes;
      if (isWhole) ready(undefined);
      else makeHole(file, { from: Math.min(filledTo, segmentBytes), to: segmentBytes }, ready);
    });
  }

  /** The log itself has no room: it gets what lies here. */
  giveRoom(done: () => void): void {
    if (this.fill === undefined) done();
    else this.fill.empty(done);
  }

  renamed(): void {
    this.lent = false;
  }

  /** Removes the spare: a clean stop leaves no temporary file. */
  close(done: () => void): void {
    const { file, fill } = this;
    if (file === undefined || fill === undefined) {
      done();
      return;
    }
    this.file = undefined;
    this.fill = undefined;
    fill.stop();
    fill.whenIdle(() => {
      file.close();
      this.options.disk.remove(this.path, () => done());
    });
  }

  /** Opening answers at once, and throws. */
  private open(mode: 'create' | 'read-write'): DiskError | undefined {
    const { disk, dsync } = this.options;
    try {
      this.file = disk.open(this.path, { mode, dsync });
    } catch (error) {
      if (error instanceof DiskError) return error;
      throw error;
    }
    this.startFill(this.file);
    return undefined;
  }

  private startFill(file: DiskFile): void {
    const { timers, segmentBytes, onError } = this.options;
    const pieceBytes = fillPieceBytes(segmentBytes);
    this.fill = new ZeroFill({ file, from: 0, pieceBytes, timers, onError, givesBack: true });
  }
}

/**
 * Cuts the file at `from` and lets it end at `to` again, with zeros that take no space. Durable.
 */
function makeHole(file: DiskFile, range: { from: number; to: number }, done: DiskDone): void {
  const then = (step: () => void) => (error: DiskError | undefined) => {
    if (error !== undefined) done(error);
    else step();
  };
  const sync = then(() => file.sync(done));
  file.truncate(
    range.from,
    then(() => file.truncate(range.to, sync)),
  );
}
