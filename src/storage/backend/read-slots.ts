// Bounds the prefetch reads in flight, so that the thread pool always has threads for the WAL.
//
// The reads of the apply loop go first, because every write waits for them. New prefetches wait in the order
// of their arrival, and alternate with those that continue: a list must not queue again for each of its pages.

export type ReadKind = 'urgent' | 'new' | 'continued';
/** Returns false if it no longer needs a slot. */
type Start = () => boolean;

export class ReadSlots {
  private freeCount: number;
  private readonly queues: Record<ReadKind, Set<Start>> = {
    urgent: new Set(),
    new: new Set(),
    continued: new Set(),
  };
  private wasContinued = false;

  constructor(count: number) {
    this.freeCount = count;
  }

  /** Runs `start` with a slot, now or later. */
  take(start: Start, kind: ReadKind): void {
    if (this.freeCount === 0) this.queues[kind].add(start);
    else if (start()) this.freeCount--;
  }

  release(): void {
    for (let queue = this.nextQueue(); queue.size > 0; queue = this.nextQueue()) {
      const [start] = queue;
      queue.delete(start);
      if (start()) return;
    }
    this.freeCount++;
  }

  private nextQueue(): Set<Start> {
    const { urgent, new: fresh, continued } = this.queues;
    if (urgent.size > 0) return urgent;
    this.wasContinued = fresh.size === 0 || (continued.size > 0 && !this.wasContinued);
    return this.wasContinued ? continued : fresh;
  }
}
