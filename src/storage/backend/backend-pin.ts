// A pinned root as a stream of bytes, which is what a snapshot sends, or as its elements.
//
// The image is what bbolt's Tx.WriteTo writes: page 0 is this root's meta as transaction T, page 1
// the same as T − 1, both checksummed, then the raw pages of the file up to the high-water mark.
// Pages that are free at this root may be torn or new: nothing in the image refers to them.

import { assert } from '../../base/assert.js';
import { PASS_WINDOW_BYTES } from '../../base/limits.js';
import { DiskError, type DiskFile, readUncached, type Timers } from '../../host/host.js';
import {
  BUCKETS,
  type BucketObserver,
  type ElementVisitor,
  type RootCheck,
  type RootPin,
  type RootWalk,
} from './backend.js';
import type { SortedBatch } from '../bolt/batch.js';
import type { Database } from '../bolt/database.js';
import { Difference } from '../bolt/difference.js';
import { writeHistoryStamp } from '../bolt/history-stamp.js';
import { DamagedFile, encodeMetaPage, type Meta, viewOf } from '../bolt/page.js';
import { firstPageMissing } from '../bolt/reached-pages.js';
import { Walk } from '../bolt/walk.js';

export interface PinOptions {
  readonly database: Database;
  readonly file: DiskFile;
  readonly timers: Pick<Timers, 'endOfTurn'>;
  /** `isConfirmed`: by a second read, from the device. */
  readonly onError: (error: DiskError | DamagedFile, isConfirmed?: boolean) => void;
  readonly isClosed: () => boolean;
  readonly onRelease: () => void;
}

/** Changes as batches for a commit: see Difference. */
export interface RootChanges {
  next(pastBudget: () => boolean): readonly SortedBatch[] | 'again' | undefined;
  sizeBytes(): number;
}

export class Pin implements RootPin {
  readonly txid: number;
  readonly pageSizeBytes: number;
  readonly sizeBytes: number;
  private readonly options: PinOptions;
  private readonly meta: Meta;
  private readonly metas: Uint8Array;
  private isReleased = false;
  private isReading = false;

  /** Pins the durable root. */
  constructor(options: PinOptions) {
    const meta = options.database.durableMeta();
    this.options = options;
    this.meta = meta;
    this.txid = meta.txid;
    this.pageSizeBytes = meta.pageSizeBytes;
    this.sizeBytes = meta.pagesEnd * meta.pageSizeBytes;
    // Made here: the metas in the file belong to whatever commit is the newest.
    this.metas = new Uint8Array(2 * meta.pageSizeBytes);
    this.metas.set(encodeMetaPage(meta, 0), 0);
    this.metas.set(encodeMetaPage({ ...meta, txid: meta.txid - 1 }, 1), meta.pageSizeBytes);
    for (const at of [0, meta.pageSizeBytes])
      writeHistoryStamp(
        this.metas.subarray(at, at + meta.pageSizeBytes),
        options.database.durableHistory,
      );
    options.database.freelist.pin(this.txid);
  }

  read(
    target: Uint8Array,
    positionBytes: number,
    done: (bytes: Uint8Array) => void,
    isUncached = false,
  ): void {
    assert(!this.isReleased, 'a released pin is not read');
    assert(!this.isReading, 'one read of a pin at a time');
    this.isReading = true;
    const count = Math.max(0, Math.min(target.length, this.sizeBytes - positionBytes));
    const wanted = target.subarray(0, count);
    // The first two pages come from memory, the rest from the file.
    const fromMetas = this.metas.subarray(positionBytes, positionBytes + count);
    wanted.set(fromMetas);
    const rest = wanted.subarray(fromMetas.length);
    const finish = (): void => {
      this.isReading = false;
      done(wanted);
    };
    if (rest.length === 0) {
      this.options.timers.endOfTurn(finish);
      return;
    }
    const { file, onError } = this.options;
    const start = positionBytes + fromMetas.length;
    let isRepeated = false;
    const arrived = (error: DiskError | undefined, bytes: Uint8Array): void => {
      if (this.options.isClosed()) return;
      const failure =
        error ?? (bytes.length < rest.length ? new DamagedFile(SHORT) : this.verify(rest, start));
      if (failure === undefined) finish();
      else if (isRepeated || !isUncached) onError(failure, isRepeated);
      else {
        isRepeated = true;
        readUncached(file, rest, start, arrived);
      }
    };
    if (isUncached) readUncached(file, rest, start, arrived);
    else file.read(rest, start, arrived);
  }

  /** Checks the pages that this root may use. One that is only partly in `bytes` is read whole. */
  private verify(bytes: Uint8Array, start: number): DiskError | DamagedFile | undefined {
    const { file, database } = this.options;
    const { freelist, pageSizeBytes: size } = database;
    const checksums = database.checksums?.pages;
    if (checksums === undefined) return undefined;
    const view = viewOf(bytes);
    try {
      for (let page = Math.floor(start / size); page * size < start + bytes.length; page++) {
        const isUnused = freelist.isFree(page) || freelist.writtenBy(page) > this.txid;
        // A stored freelist has no checksums.
        if (isUnused || checksums.sums[page] === 0) continue;
        const at = page * size - start;
        if (at >= 0 && at + size <= bytes.length) checksums.verify(view, at, page, 1);
        else {
          const whole = new Uint8Array(size);
          file.readAt(whole, page * size);
          checksums.verify(viewOf(whole), 0, page, 1);
          bytes.set(whole.subarray(Math.max(0, -at), bytes.length - at), Math.max(0, at));
        }
      }
      return undefined;
    } catch (error) {
      if (error instanceof DiskError || error instanceof DamagedFile) return error;
      throw error;
    }
  }

  walk(observer: BucketObserver): RootWalk {
    const { file, database } = this.options;
    const options = { ...this.meta, file, visitors: new Map(), windowBytes: PASS_WINDOW_BYTES };
    const walk = new Walk({ ...options, observer, checksums: database.checksums?.pages });
    return { advance: (pastBudget) => this.reading(() => walk.advance(pastBudget)) };
  }

  /** See `Backend.checkRoot`. */
  check(visitor: ElementVisitor): RootCheck {
    const { file, database } = this.options;
    assert(database.root().txid === this.txid, 'the reached pages are those of the pinned root');
    const expected = database.reached.below(this.meta.pagesEnd).slice();
    const walk = new Walk({
      ...this.meta,
      file,
      checksums: database.checksums?.pages,
      visitors: new Map([['key', visitor]]),
      flatBuckets: new Set<string>(BUCKETS),
      windowBytes: PASS_WINDOW_BYTES,
    });
    const advance = (pastBudget: () => boolean): boolean => {
      if (!walk.advance(pastBudget)) return false;
      const { reached } = walk;
      const page = firstPageMissing(reached, expected) ?? firstPageMissing(expected, reached);
      if (page === undefined) return true;
      throw new DamagedFile(`page ${page}: the tree and the checkpoint's page map disagree`);
    };
    return {
      advance: (pastBudget) => this.reading(() => advance(pastBudget)),
      release: () => this.release(),
    };
  }

  /** What leads from an earlier pinned root to this one; without one, all that there is. */
  changesSince(before: Pin | undefined): RootChanges {
    const { file, database } = this.options;
    const writtenBy = (page: number): number => database.freelist.writtenBy(page);
    const difference = new Difference({
      file,
      checksums: database.checksums?.pages,
      before: before?.meta,
      after: this.meta,
      writtenBy,
    });
    return {
      next: (pastBudget) => this.reading(() => difference.next(pastBudget)),
      sizeBytes: () => difference.sizeBytes,
    };
  }

  private reading<Result>(read: () => Result): Result {
    assert(!this.isReleased, 'a released pin is not read');
    try {
      return read();
    } catch (error) {
      if (error instanceof DiskError || error instanceof DamagedFile) this.options.onError(error);
      throw error;
    }
  }

  release(): void {
    if (this.isReleased) return;
    this.isReleased = true;
    this.options.database.freelist.unpin(this.txid);
    this.options.onRelease();
  }
}

const SHORT = 'the file ends before its high-water mark';
