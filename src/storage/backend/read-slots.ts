// Bounds the prefetch reads in flight, so that the thread pool always has threads for the WAL.
// Reads wait in the order of their arrival, but those of the apply loop go first: every write waits for them.

export class ReadSlots {
  private freeCount: number;
  private readonly urgent = new Set<() => boolean>();
  private readonly ordinary = new Set<() => boolean>();

  constructor(count: number) {
    this.freeCount = count;
  }

  /** Runs `start` with a slot, now or later. It returns false if it no longer needs one. */
  take(start: () => boolean, isUrgent: boolean): void {
    if (this.freeCount === 0) (isUrgent ? this.urgent : this.ordinary).add(start);
    else if (start()) this.freeCount--;
  }

  release(): void {
    while (this.urgent.size + this.ordinary.size > 0) {
      const queue = this.urgent.size > 0 ? this.urgent : this.ordinary;
      const [start] = queue;
      queue.delete(start);
      if (start()) return;
    }
    this.freeCount++;
  }
}
