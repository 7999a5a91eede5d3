// How long leases last, counted down here between two looks at the server.

import type { Gateway } from '../data/gateway.js';
import { Loading, type Surroundings } from './page.js';
import { durationText } from '../format/quantities.js';

export interface LeaseTime {
  /** By the clock of this page (performance.now). */
  readonly endsMs: number;
  readonly grantedSeconds: number;
  /** What goes with it. */
  readonly keys: readonly string[];
}

/** undefined: it has ended. */
export async function readLease(
  gateway: Gateway,
  id: string,
  signal: AbortSignal,
): Promise<LeaseTime | undefined> {
  const request = { ID: id, keys: true };
  const answer = await gateway.call<{
    TTL?: string;
    grantedTTL?: string;
    keys?: readonly string[];
  }>('lease/timetolive', request, signal);
  const seconds = Number(answer.TTL ?? 0);
  if (seconds < 0) return undefined;
  return {
    endsMs: performance.now() + seconds * 1000,
    grantedSeconds: Number(answer.grantedTTL ?? 0),
    keys: (answer.keys ?? []).map((key) => atob(key)),
  };
}

export function secondsLeft({ endsMs }: LeaseTime): number {
  return Math.max(0, Math.round((endsMs - performance.now()) / 1000));
}

/** `42 s left of 60 s` */
export function leaseText(lease: LeaseTime | undefined): string {
  if (lease === undefined) return 'expired or revoked';
  const granted = durationText(lease.grantedSeconds * 1000);
  return `${durationText(secondsLeft(lease) * 1000)} left of ${granted}`;
}

const TICK_MS = 1000;
/** So often the server is asked again: somebody may have renewed it. */
const TICKS_PER_LOOK = 5;

/** Runs `look` now and then, and draws the time that is left in between. */
export class LeaseClock {
  private readonly surroundings: Surroundings;
  private readonly look: (signal: AbortSignal) => Promise<void>;
  private readonly reading: Loading;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private ticks = 0;

  constructor(surroundings: Surroundings, look: (signal: AbortSignal) => Promise<void>) {
    this.surroundings = surroundings;
    this.look = look;
    this.reading = new Loading(surroundings);
  }

  get complaint(): string {
    return this.reading.complaint;
  }

  start(): void {
    if (this.timer === undefined) this.tick();
  }

  lookNow(): void {
    this.reading.start(this.look);
  }

  stop(): void {
    this.reading.stop();
    clearTimeout(this.timer);
    this.timer = undefined;
    this.ticks = 0;
  }

  private tick(): void {
    this.timer = setTimeout(() => this.tick(), TICK_MS);
    if (document.visibilityState !== 'visible') return;
    if (this.ticks++ % TICKS_PER_LOOK === 0 && !this.reading.isBusy) this.lookNow();
    else this.surroundings.redraw();
  }
}
