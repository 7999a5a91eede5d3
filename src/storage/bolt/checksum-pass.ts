// Establishes the page checksums of a database that is being opened.
//
// Only the stamp can condemn a database. Saved checksums are a cache: they count only if they add up
// to the stamp's digest, and then either spare the pass over the file or name the damaged page.

import { PASS_WINDOW_BYTES } from '../../base/limits.js';
import type { DiskFile } from '../../host/host.js';
import { DamagedFile, type Meta, viewOf } from './page.js';
import {
  ChecksumMismatch,
  type ChecksumStamp,
  PageChecksums,
  readChecksumStamp,
} from './page-checksums.js';
import { ReachedPages } from './reached-pages.js';

export interface ChecksumSources {
  /** Accepts the pages as they are. */
  readonly ignoresStamp?: boolean;
  readonly saved?: (pagesEnd: number) => Uint32Array | undefined;
  /** Taken while this process wrote the file. */
  readonly written?: Uint32Array | undefined;
}

export interface OpenedChecksums {
  readonly pages: PageChecksums;
  readonly digest: number;
  readonly stamp: ChecksumStamp | undefined;
  /** Whether the saved checksums are right. */
  readonly isSaved: boolean;
}

export class ChecksumPass {
  private readonly file: DiskFile;
  private readonly meta: Meta;
  private readonly stamp: ChecksumStamp | undefined;
  private readonly saved: PageChecksums | undefined;
  private readonly pages: PageChecksums;
  private readonly isWritten: boolean;
  /** Pages that the walk skips because of a checkpoint, and that still need a checksum. */
  private readonly unwalked: ReachedPages | undefined;
  private next = 2;

  /** `known`: the pages of the root, according to a checkpoint. */
  constructor(file: DiskFile, meta: Meta, sources: ChecksumSources, known?: Uint32Array) {
    const { pageSizeBytes, pagesEnd } = meta;
    this.file = file;
    this.meta = meta;
    this.stamp = sources.ignoresStamp ? undefined : readChecksumStamp(file, meta);
    const saved = this.stamp && sources.saved?.(pagesEnd);
    this.saved = saved && new PageChecksums(pageSizeBytes, saved);
    this.isWritten = sources.written !== undefined;
    const reached = known && new ReachedPages(known);
    const proven = reached && this.provenBy(reached);
    this.pages =
      proven ?? new PageChecksums(pageSizeBytes, sources.written ?? new Uint32Array(pagesEnd));
    this.unwalked = proven ? undefined : reached;
  }

  /** Receives each page of the walk. */
  verify(view: DataView, at: number, first: number, count: number): void {
    if (this.pages === this.saved) this.pages.verify(view, at, first, count);
    else if (!this.isWritten) this.pages.record(view, at, first, count);
  }

  /** Reads what the walk has skipped. Returns true at the end. */
  advance(pastBudget: () => boolean): boolean {
    const unwalked = this.unwalked;
    if (unwalked === undefined) return true;
    const { pageSizeBytes, pagesEnd } = this.meta;
    const windowPages = Math.ceil(PASS_WINDOW_BYTES / pageSizeBytes);
    const window = new Uint8Array(windowPages * pageSizeBytes);
    do {
      const first = unwalked.next(this.next, pagesEnd, true);
      if (first === pagesEnd) return true;
      this.next = unwalked.next(first, Math.min(pagesEnd, first + windowPages), false);
      const count = this.next - first;
      this.file.readAt(window.subarray(0, count * pageSizeBytes), first * pageSizeBytes);
      this.pages.record(viewOf(window), 0, first, count);
    } while (!pastBudget());
    return false;
  }

  /** `reached`: the pages of the tree. Throws DamagedFile. */
  finish(reached: ReachedPages): OpenedChecksums {
    const { pages, stamp } = this;
    const digest = this.digestOf(pages, reached);
    const saved = this.provenBy(reached);
    if (stamp === undefined || stamp.digest === digest)
      return { pages, digest, stamp, isSaved: saved !== undefined };
    const page = saved?.sums.findIndex(
      (sum, i) => i > 1 && reached.has(i) && sum !== pages.sums[i],
    );
    if (page !== undefined) throw new ChecksumMismatch(page, pages.pageSizeBytes);
    throw new DamagedFile(
      'its pages do not match the checksum of the last commit, and the checksum file cannot tell which',
    );
  }

  private provenBy(reached: ReachedPages): PageChecksums | undefined {
    const { saved, stamp } = this;
    return saved && this.digestOf(saved, reached) === stamp?.digest ? saved : undefined;
  }

  private digestOf(checksums: PageChecksums, reached: ReachedPages): number {
    const { pagesEnd } = this.meta;
    let digest = 0;
    for (let page = reached.next(2, pagesEnd, true); page < pagesEnd; ) {
      const end = reached.next(page, pagesEnd, false);
      digest = (digest + checksums.sumOf(page, end - page)) >>> 0;
      page = reached.next(end, pagesEnd, true);
    }
    return digest;
  }
}
