// Bounds the handlers that a worker runs at a time, and decides how many claims it prefetches.
//
// A claim and its acknowledgement take two writes, which would dominate a short job. A worker therefore
// prefetches what it can start within PREFETCH_MS, going by its recent jobs. If a slow job makes a
// claim wait much longer than that, the prefetch ends and the worker is notified.

import type { TimerHandle } from '../../../host/host.js';
import type { CallPort } from '../../calls/call-port.js';

const PREFETCH_MS = 25;
const PREFETCH_MAX = 256;
const SAMPLE_JOBS_MIN = 8;
const STALL_MS = 250;

interface SlotEvents {
  onPrefetchChange(): void;
  /** Repeated while the stall lasts. */
  onStall(): void;
}

interface Waiter {
  readonly sinceUs: number;
  readonly isExclusive: boolean;
  resolve(hasSlot: boolean): void;
}

export class JobSlots {
  prefetch = 0;
  private readonly host: CallPort['host'];
  private readonly concurrency: number;
  private readonly events: SlotEvents;
  private readonly waiters = new Set<Waiter>();
  private usedCount = 0;
  private isExclusiveRunning = false;
  private sample = { count: 0, totalUs: 0 };
  private stallTimer: TimerHandle | undefined;
  private yieldedUs = 0;

  constructor(host: CallPort['host'], concurrency: number, events: SlotEvents) {
    this.host = host;
    this.concurrency = concurrency;
    this.events = events;
  }

  /** A job that must run alone is running or waiting. */
  get isReserved(): boolean {
    return this.isExclusiveRunning || [...this.waiters].some(({ isExclusive }) => isExclusive);
  }

  /** Resolves in the order of the calls; with false after `dismiss`. An exclusive job runs alone. */
  acquire(isExclusive: boolean): Promise<boolean> {
    return new Promise((resolve) => {
      this.waiters.add({ sinceUs: this.host.clock.monotonicUs(), isExclusive, resolve });
      this.admit();
    });
  }

  /** Without a duration, the job does not influence the prefetch. */
  release(durationUs?: number): void {
    const { clock, timers } = this.host;
    this.usedCount--;
    this.isExclusiveRunning = false;
    if (durationUs !== undefined) this.record(durationUs);
    // A chain of handlers that never wait would keep the event loop from renewing the session.
    if (clock.monotonicUs() - this.yieldedUs < PREFETCH_MS * 1000) this.admit();
    else timers.endOfTurn(this.resume);
  }

  dismiss(keepsExclusive = false): void {
    for (const waiter of this.waiters) {
      if (keepsExclusive && waiter.isExclusive) continue;
      this.waiters.delete(waiter);
      waiter.resolve(false);
    }
    this.admit();
  }

  private readonly resume = (): void => {
    this.yieldedUs = this.host.clock.monotonicUs();
    this.admit();
  };

  private admit(): void {
    for (const waiter of this.waiters) {
      const limit = waiter.isExclusive || this.isExclusiveRunning ? 1 : this.concurrency;
      if (this.usedCount >= limit) {
        this.stallTimer ??= this.host.timers.after(STALL_MS, () => this.checkStall());
        return;
      }
      this.usedCount++;
      this.isExclusiveRunning = waiter.isExclusive;
      this.waiters.delete(waiter);
      waiter.resolve(true);
    }
    this.stallTimer?.cancel();
    this.stallTimer = undefined;
  }

  private checkStall(): void {
    const [oldest] = this.waiters;
    this.stallTimer = undefined;
    this.admit();
    if (this.host.clock.monotonicUs() - oldest.sinceUs < STALL_MS * 1000) return;
    this.prefetch = 0;
    this.events.onStall();
  }

  /** The prefetch is a power of two, because each change costs a write. */
  private record(durationUs: number): void {
    const { concurrency, prefetch } = this;
    const sample = this.sample;
    sample.totalUs += durationUs;
    if (++sample.count < Math.max(SAMPLE_JOBS_MIN, prefetch)) return;
    const startable = (concurrency * PREFETCH_MS * 1000 * sample.count) / sample.totalUs;
    const wanted = Math.min(startable, 4 * sample.count, PREFETCH_MAX);
    this.prefetch = wanted < 1 ? 0 : 2 ** Math.floor(Math.log2(wanted));
    this.sample = { count: 0, totalUs: 0 };
    if (this.prefetch !== prefetch) this.events.onPrefetchChange();
  }
}
