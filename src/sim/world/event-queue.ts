// Events on virtual time: a binary heap ordered by time, and by order of arrival at equal times.
// Both the clock of unit tests (virtual-time.ts) and the simulator's world run on it.
//
// A cancelled event stays in the heap and is dropped when it comes up: taking it out of the middle
// would cost more than it saves, since timers of a member are few.

export interface QueuedEvent {
  timeUs: number;
  /** Order of arrival; makes equal times deterministic. */
  sequence: number;
  run: () => void;
  isCancelled: boolean;
}

export class EventQueue {
  private readonly heap: QueuedEvent[] = [];
  private nextSequence = 0;

  get size(): number {
    return this.heap.length;
  }

  add(timeUs: number, run: () => void): QueuedEvent {
    const event = { timeUs, sequence: this.nextSequence++, run, isCancelled: false };
    this.push(event);
    return event;
  }

  /** Time of the next live event; undefined if there is none. */
  nextTimeUs(): number | undefined {
    while (this.heap[0]?.isCancelled) this.pop();
    return this.heap[0]?.timeUs;
  }

  /** Events added from now on have this sequence or a higher one. */
  get sequenceNow(): number {
    return this.nextSequence;
  }

  /** Takes the next live event that is due at `nowUs` and was added before `sequenceEnd`. */
  takeDue(nowUs: number, sequenceEnd = Number.POSITIVE_INFINITY): QueuedEvent | undefined {
    const timeUs = this.nextTimeUs();
    if (timeUs === undefined || timeUs > nowUs) return undefined;
    const top = this.heap[0];
    return top !== undefined && top.sequence < sequenceEnd ? this.pop() : undefined;
  }

  /** Sifts up; parents move down into the gap, the event is set once. */
  private push(event: QueuedEvent): void {
    const heap = this.heap;
    let at = heap.length;
    heap.push(event);
    while (at > 0) {
      const parentAt = (at - 1) >> 1;
      const parent = heap[parentAt];
      if (parent === undefined || !isBefore(event, parent)) break;
      heap[at] = parent;
      at = parentAt;
    }
    heap[at] = event;
  }

  /** Takes the top; the last one sifts down from there. */
  private pop(): QueuedEvent | undefined {
    const heap = this.heap;
    const top = heap[0];
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return top;
    let at = 0;
    for (;;) {
      let childAt = 2 * at + 1;
      let child = heap[childAt];
      if (child === undefined) break;
      const right = heap[childAt + 1];
      if (right !== undefined && isBefore(right, child)) {
        child = right;
        childAt++;
      }
      if (!isBefore(child, last)) break;
      heap[at] = child;
      at = childAt;
    }
    heap[at] = last;
    return top;
  }
}

function isBefore(a: QueuedEvent, b: QueuedEvent): boolean {
  return a.timeUs < b.timeUs || (a.timeUs === b.timeUs && a.sequence < b.sequence);
}
