// A pinned root as a stream of bytes, which is what a snapshot sends, or as its elements.
//
// The image is what bbolt's Tx.WriteTo writes: page 0 is this root's meta as transaction T, page 1
// the same as T − 1, both checksummed, then the raw pages of the file up to the high-water mark.
// Pages that are free at this root may be torn or new: nothing in the image refers to them.

import { assert } from '../../base/assert.js';
import { PASS_WINDOW_BYTES } from '../../base/limits.js';
import { DiskError, type DiskFile, type Timers } from '../../host/host.js';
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
import { DamagedFile, encodeMetaPage, type Meta } from '../bolt/page.js';
import { firstPageMissing } from '../bolt/reached-pages.js';
import { Walk } from '../bolt/walk.js';

export interface PinOptions {
  readonly database: Database;
  readonly file: DiskFile;
  readonly timers: Pick<Timers, 'endOfTurn'>;
  readonly onError: (error: DiskError | DamagedFile) => void;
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
    options.database.freelist.pin(this.txid);
  }

  read(target: Uint8Array, positionBytes: number, done: (bytes: Uint8Array) => void): void {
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
    this.options.file.read(rest, positionBytes + fromMetas.length, (error, bytes) => {
      if (error !== undefined) this.options.onError(error);
      else if (bytes.length < rest.length) this.options.onError(new DamagedFile(SHORT));
      else finish();
    });
  }

  walk(observer: BucketObserver): RootWalk {
    const { file } = this.options;
    const options = { ...this.meta, file, visitors: new Map(), windowBytes: PASS_WINDOW_BYTES };
    const walk = new Walk({ ...options, observer });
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
    const difference = new Difference({ file, before: before?.meta, after: this.meta, writtenBy });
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
