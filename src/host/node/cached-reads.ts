// Runs small bulk reads on the main thread for as long as they come from the kernel's page cache.
//
// A cached read takes a few microseconds, and a trip through the thread pool ten times the CPU.
// Node cannot ask whether a page is cached, so each read is timed. After a slow one, reads use the
// pool for long enough that a cold disk blocks the event loop for at most a twentieth of the time.

import { performance } from 'node:perf_hooks';
import { setImmediate } from './real-timers.js';

const READ_BYTES_MAX = 65_536;
const CACHED_MS_MAX = 0.2;
const BACKOFF_FACTOR = 20;
/** Then the event loop runs, even if completed reads keep adding new ones. */
const BATCH_MS = 1;

export interface SmallRead {
  readonly readNow: () => void;
  /** Follows `readNow`, and is not timed. */
  readonly complete: () => void;
  readonly readInPool: () => void;
}

export class CachedReads {
  private readonly nowMs: () => number;
  private readonly queue: SmallRead[] = [];
  private isScheduled = false;
  private backoffEndMs = 0;

  constructor(nowMs: () => number = () => performance.now()) {
    this.nowMs = nowMs;
  }

  start(sizeBytes: number, read: SmallRead): void {
    if (sizeBytes > READ_BYTES_MAX || this.nowMs() < this.backoffEndMs) {
      read.readInPool();
      return;
    }
    this.queue.push(read);
    if (!this.isScheduled) setImmediate(this.runBatch);
    this.isScheduled = true;
  }

  private readonly runBatch = (): void => {
    const endMs = this.nowMs() + BATCH_MS;
    for (let startMs = this.nowMs(); startMs < endMs; startMs = this.nowMs()) {
      const read = this.queue.shift();
      if (read === undefined) break;
      if (startMs < this.backoffEndMs) {
        read.readInPool();
        continue;
      }
      read.readNow();
      const tookMs = this.nowMs() - startMs;
      if (tookMs > CACHED_MS_MAX) this.backoffEndMs = startMs + BACKOFF_FACTOR * tookMs;
      read.complete();
    }
    this.isScheduled = this.queue.length > 0;
    if (this.isScheduled) setImmediate(this.runBatch);
  };
}
