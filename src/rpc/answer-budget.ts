// What the answers of all connections of a server may take together.
//
// Each connection may have one answer of any size (answer-gate.ts), and one may be as large as the
// database: a thousand clients that ask for everything and read nothing would fill the memory. So
// once so much is unsent, whoever wants more than a small answer waits, on whatever connection, and
// so few large ones are in the making at a time that they cannot pass the mark by much.
//
// Those who hold the room must use it: while somebody waits, a connection that takes less than a
// hundredth of what it holds in UNREAD_SWEEP_MS is cut. gRPC streams do not count here: each may
// hold little, for as long as it likes.

import {
  LONG_READS_OF_SERVER_MAX,
  REQUESTS_RESUMED_PER_TURN,
  STREAM_OUTPUT_HIGH_BYTES,
  UNREAD_SWEEP_MS,
} from '../base/limits.js';
import type { Clock, TimerHandle, Timers } from '../host/host.js';
import { runningClock } from '../host/running-clock.js';
import type { Share } from './share.js';

/** A connection. */
export interface BudgetUser {
  readonly unsentBytes: number;
  /** What its client has taken since the last call. */
  takenBytes(): number;
  /** There is room again, or a place. */
  goOn(): void;
  cut(): void;
}

export interface BudgetOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly bytesMax: number;
  /** Added while one connection holds more than half of the budget, so that it does not block the others. */
  readonly largestReaderBytes?: number | undefined;
  readonly users: () => Iterable<BudgetUser>;
  /** The budget of one tenant is also bound by its shares, and by the server's budget. */
  readonly bytes?: Share;
  readonly places?: Share;
  readonly parent?: AnswerBudget;
}

const SHARE = 100;

export class AnswerBudget {
  private readonly options: BudgetOptions;
  private unsentBytes = 0;
  private largest: BudgetUser | undefined;
  private makingCount = 0;
  /** First come, first served. */
  private readonly waiting = new Set<BudgetUser>();
  private isArranged = false;
  private sweep: TimerHandle | undefined;

  constructor(options: BudgetOptions) {
    this.options = options;
  }

  /** HOT: bench/micro/grpc. So many bytes more (or less) are unsent. */
  count(bytes: number, user?: BudgetUser): void {
    if (user !== undefined && 2 * user.unsentBytes > this.options.bytesMax) this.largest ??= user;
    else if (user === this.largest) this.largest = undefined;
    this.unsentBytes += bytes;
    const chargedBytes = this.options.bytes?.add(bytes) ?? bytes;
    this.options.parent?.count(chargedBytes);
    if (this.waiting.size > 0) this.arrange();
  }

  /** HOT: bench/micro/grpc. */
  hasRoom(): boolean {
    const { largestReaderBytes = 0, bytes, parent } = this.options;
    const bytesMax = this.options.bytesMax + (this.largest === undefined ? 0 : largestReaderBytes);
    return this.unsentBytes < bytesMax && bytes?.fits(0) !== false && parent?.hasRoom() !== false;
  }

  usedBytes(): number {
    return this.unsentBytes;
  }

  freeBytes(): number {
    return this.options.bytesMax - this.unsentBytes;
  }

  /** Whether one more answer of unknown size may be begun. */
  hasPlace(): boolean {
    const { places, parent } = this.options;
    if (places?.fits(1) === false || parent?.hasPlace() === false) return false;
    return this.makingCount < LONG_READS_OF_SERVER_MAX && this.hasRoom();
  }

  takePlace(): void {
    this.makingCount++;
    this.options.places?.add(1);
    this.options.parent?.takePlace();
  }

  leavePlace(): void {
    this.makingCount--;
    this.options.places?.add(-1);
    this.options.parent?.leavePlace();
    if (this.waiting.size > 0) this.arrange();
  }

  wait(user: BudgetUser): void {
    this.waiting.add(user);
    if (this.options.parent?.hasPlace() === false) this.options.parent.wait(user);
    if (this.sweep !== undefined) return;
    // What was taken before does not count.
    for (const each of this.options.users()) each.takenBytes();
    this.sweep = runningClock(this.options).after(UNREAD_SWEEP_MS, this.cutIdle);
  }

  forget(user: BudgetUser): void {
    this.options.parent?.forget(user);
    this.waiting.delete(user);
  }

  close(): void {
    this.sweep?.cancel();
    this.waiting.clear();
  }

  private arrange(): void {
    if (this.isArranged || !this.hasPlace()) return;
    this.isArranged = true;
    this.options.timers.after(0, this.resume);
  }

  /** Who is refused again stands at the end. */
  private readonly resume = (): void => {
    this.isArranged = false;
    let left = REQUESTS_RESUMED_PER_TURN;
    for (const user of this.waiting) {
      if (!this.hasPlace()) return;
      if (left-- === 0) return this.arrange();
      this.waiting.delete(user);
      user.goOn();
    }
  };

  private readonly cutIdle = (): void => {
    this.sweep = undefined;
    if (this.waiting.size === 0) return;
    this.sweep = runningClock(this.options).after(UNREAD_SWEEP_MS, this.cutIdle);
    // A share grows when other tenants release theirs.
    this.arrange();
    if (this.hasRoom()) return;
    for (const user of [...this.options.users()]) {
      const takenBytes = user.takenBytes();
      const holdsMuch = user.unsentBytes >= STREAM_OUTPUT_HIGH_BYTES;
      if (holdsMuch && takenBytes * SHARE < user.unsentBytes) user.cut();
    }
  };
}
