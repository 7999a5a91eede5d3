// Deadlines of many calls with one timer: a ring of lists, one list for each tick of time.
//
// Adding and removing cost a few assignments; nothing is allocated. A tick looks at one list and
// fires what is due; an item whose deadline is further away than the ring is long just stays in its
// list for another round. Items fire up to one tick late, never early. While nothing waits no timer
// runs.

import { assert } from '../base/assert.js';
import type { TimerHandle } from '../host/host.js';
import type { TimeSource } from '../host/running-clock.js';

/** Fields that the wheel keeps in its items; born undefined and -1. */
export interface WheelItem {
  deadlineUs: number;
  wheelSlot: number;
  wheelNext: WheelItem | undefined;
  wheelPrevious: WheelItem | undefined;
  /** The item has left the wheel and may add itself again. */
  onDeadline(nowUs: number): void;
}

interface WheelOptions extends TimeSource {
  readonly tickMs: number;
}

const SLOTS = 512;

export class DeadlineWheel {
  private readonly clock: TimeSource['clock'];
  private readonly timers: TimeSource['timers'];
  private readonly tickMs: number;
  private readonly tickUs: number;
  private readonly heads: (WheelItem | undefined)[] = new Array(SLOTS).fill(undefined);
  private items = 0;
  /** Tick that was looked at last. */
  private tick = 0;
  private timer: TimerHandle | undefined = undefined;
  private isClosed = false;
  /** Time of the last tick: good enough to note when something happened. */
  nowUs: number;

  constructor(options: WheelOptions) {
    this.clock = options.clock;
    this.timers = options.timers;
    this.tickMs = options.tickMs;
    this.tickUs = options.tickMs * 1000;
    this.nowUs = this.clock.monotonicUs();
  }

  add(item: WheelItem): void {
    assert(item.wheelSlot === -1, 'an item is in the wheel once');
    if (this.timer === undefined) this.start();
    const tick = Math.max(this.tick + 1, Math.ceil(item.deadlineUs / this.tickUs));
    const slot = tick % SLOTS;
    const head = this.heads[slot];
    item.wheelSlot = slot;
    item.wheelPrevious = undefined;
    item.wheelNext = head;
    if (head !== undefined) head.wheelPrevious = item;
    this.heads[slot] = item;
    this.items++;
  }

  /** Harmless if the item is not in the wheel. */
  remove(item: WheelItem): void {
    if (item.wheelSlot === -1) return;
    const next = item.wheelNext;
    const previous = item.wheelPrevious;
    if (next !== undefined) next.wheelPrevious = previous;
    if (previous !== undefined) previous.wheelNext = next;
    else this.heads[item.wheelSlot] = next;
    item.wheelSlot = -1;
    item.wheelNext = undefined;
    item.wheelPrevious = undefined;
    this.items--;
  }

  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
  }

  private start(): void {
    if (this.isClosed) return;
    this.nowUs = this.clock.monotonicUs();
    this.tick = Math.floor(this.nowUs / this.tickUs);
    this.timer = this.timers.after(this.tickMs, this.onTick);
  }

  private readonly onTick = (): void => {
    this.timer = undefined;
    this.nowUs = this.clock.monotonicUs();
    const now = Math.floor(this.nowUs / this.tickUs);
    // After a long stop of the loop every list is looked at once, not once per missed tick.
    const first = Math.max(this.tick + 1, now - SLOTS + 1);
    this.tick = now;
    for (let tick = first; tick <= now; tick++) this.fire(tick % SLOTS);
    // What fired may have added items, and with them a timer.
    if (this.items > 0 && this.timer === undefined && !this.isClosed) {
      this.timer = this.timers.after(this.tickMs, this.onTick);
    }
  };

  private fire(slot: number): void {
    let due: WheelItem[] | undefined;
    for (let item = this.heads[slot]; item !== undefined; item = item.wheelNext) {
      if (item.deadlineUs > this.nowUs) continue;
      due ??= [];
      due.push(item);
    }
    if (due === undefined) return;
    for (const item of due) this.remove(item);
    for (const item of due) item.onDeadline(this.nowUs);
  }
}
