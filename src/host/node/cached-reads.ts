// Estimates whether a file's synchronous reads come from the kernel's page cache.
//
// A cached read takes a few microseconds, and a trip through the thread pool ten times the CPU.
// Node cannot ask whether a page is cached, so each small read is timed. After slow ones, readers use the
// pool for long enough that a cold disk blocks the event loop for at most a twentieth of the time.
//
// On busy cores, a preemption makes a read slow too. So one counts only if the process has read from a
// block device, or if it follows another: not every file system reports its blocks.

import { performance } from 'node:perf_hooks';

/** The time of a larger read is mostly that of the copy. */
const READ_BYTES_MAX = 65_536;
const CACHED_MS_MAX = 0.2;
/** A local SSD can be this fast. */
const DISK_MS_MIN = 0.05;
/** Slow reads with fewer fast ones between them are no coincidence. */
const SERIES_GAP = 4;
const BACKOFF_FACTOR = 20;
/** A page fault or a preemption also makes a read slow. So 2 ms of slow reads cause no backoff. */
const TOLERATED_BACKOFF_MS = 2 * BACKOFF_FACTOR;

export class CachedReads {
  readonly nowMs: () => number;
  private readonly blocksRead: () => number;
  private lastBlocks = 0;
  private fastCount = SERIES_GAP;
  private backoffEndMs = Number.NEGATIVE_INFINITY;

  constructor(
    nowMs: () => number = () => performance.now(),
    blocksRead: () => number = () => process.resourceUsage().fsRead,
  ) {
    this.blocksRead = blocksRead;
    this.nowMs = nowMs;
  }

  isCached(): boolean {
    return this.nowMs() >= this.backoffEndMs;
  }

  /** Call it when a read that began at `startMs` has returned. */
  record(sizeBytes: number, startMs: number): void {
    const tookMs = this.nowMs() - startMs;
    if (sizeBytes > READ_BYTES_MAX || !this.isFromDisk(tookMs)) return;
    // Reads during a backoff, such as those of a start, do not add up.
    const fromMs = Math.min(startMs, Math.max(this.backoffEndMs, startMs - TOLERATED_BACKOFF_MS));
    this.backoffEndMs = fromMs + BACKOFF_FACTOR * tookMs;
  }

  private isFromDisk(tookMs: number): boolean {
    const isInSeries = tookMs > CACHED_MS_MAX && this.fastCount < SERIES_GAP;
    this.fastCount = tookMs > CACHED_MS_MAX ? 0 : this.fastCount + 1;
    if (tookMs <= DISK_MS_MIN) return false;
    const before = this.lastBlocks;
    this.lastBlocks = this.blocksRead();
    return isInSeries || this.lastBlocks > before;
  }
}
