// What has changed from one root of a file to a later one, found in the pages alone.
//
// A page is never written while a root needs it, so a page that both roots have is the same in
// both, with all below it. What is left are the leaves that only one of them has: all elements of
// the older one's go, then all of the newer one's come. Some of them are equal; that costs less
// than to compare them, since the changes of a second are in a few pages at the end of bucket
// `key`.
//
//   survey   the newer root: which pages are common?
//   old      the older one without those: these elements go
//   new      the newer one without those: these come
//
// Both roots are pinned by the caller, so that their pages stay. Without an older root everything
// comes.

import type { DiskFile } from '../../host/host.js';
import { PASS_WINDOW_BYTES } from '../../base/limits.js';
import type { SortedBatch } from './batch.js';
import type { Meta } from './page.js';
import type { PageChecksums } from './page-checksums.js';
import { Transfer } from './transfer.js';
import { Walk } from './walk.js';

export interface DifferenceOptions {
  readonly file: DiskFile;
  readonly checksums?: PageChecksums | undefined;
  readonly before: Meta | undefined;
  readonly after: Meta;
  /** The transaction that wrote a page of the newer root. */
  readonly writtenBy: (page: number) => number;
}

interface Step {
  readonly walk: Walk;
  /** undefined: nothing of it is wanted. */
  readonly transfer: Transfer | undefined;
}

export class Difference {
  private readonly options: DifferenceOptions;
  private readonly common = new Set<number>();
  private readonly steps: readonly Step[];
  private stepAt = 0;
  /** Of the batches given so far. */
  private givenBytes = 0;

  constructor(options: DifferenceOptions) {
    this.options = options;
    const { before, after } = options;
    const isCommon = (page: number): boolean => this.isCommon(page);
    const last = this.step(after, new Transfer('put'), isCommon);
    if (before === undefined) {
      this.steps = [last];
      return;
    }
    const survey = (page: number): boolean => {
      if (!this.isCommon(page)) return false;
      this.common.add(page);
      return true;
    };
    const isLeftOut = (page: number): boolean => this.common.has(page);
    this.steps = [
      this.step(after, undefined, survey),
      this.step(before, new Transfer('delete'), isLeftOut),
      last,
    ];
  }

  /** Bytes of the changes so far. */
  get sizeBytes(): number {
    return this.givenBytes;
  }

  /**
   * The next changes, in order, when there are enough for a commit; 'again': past the budget;
   * undefined: there are no more. Throws DiskError, DamagedFile.
   */
  next(pastBudget: () => boolean): readonly SortedBatch[] | 'again' | undefined {
    for (;;) {
      const step = this.steps[this.stepAt];
      if (step === undefined) return undefined;
      const { walk, transfer } = step;
      const isOver = walk.advance(() => transfer?.isFull() === true || pastBudget());
      if (isOver) this.stepAt++;
      if (transfer !== undefined && (isOver || transfer.isFull())) {
        this.givenBytes += transfer.sizeBytes;
        return transfer.takeBatches();
      }
      if (!isOver) return 'again';
    }
  }

  private isCommon(page: number): boolean {
    const { before, writtenBy } = this.options;
    return before !== undefined && writtenBy(page) <= before.txid;
  }

  private step(
    root: Meta,
    transfer: Transfer | undefined,
    leaveOut: (page: number) => boolean,
  ): Step {
    const { file, checksums } = this.options;
    const windowBytes = PASS_WINDOW_BYTES;
    const observer = transfer === undefined ? {} : { observer: transfer };
    const visitors = new Map();
    return {
      walk: new Walk({ ...root, file, checksums, leaveOut, windowBytes, visitors, ...observer }),
      transfer,
    };
  }
}
