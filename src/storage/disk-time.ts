// The time that the disk metrics report. Operators judge a disk by it, so it omits the wait for the event loop.

import type { Clock, DiskFile } from '../host/host.js';

/** Returns a function that gives the microseconds since this call, for writes and syncs of `file`. */
export function startDiskTime(clock: Pick<Clock, 'monotonicUs'>, file: DiskFile): () => number {
  const startUs = clock.monotonicUs() - (file.loopWaitUs ?? 0);
  // The wait of a call that was already in flight can have begun before the start.
  return () => Math.max(0, clock.monotonicUs() - (file.loopWaitUs ?? 0) - startUs);
}
