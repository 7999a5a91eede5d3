// The samples of the last five minutes: by the second for short windows, which follow a change of the
// load, and in slots of 15 seconds for long ones. Only the current second and slot have full tables.

import type { SlowRequest, TopResponse } from '../../wire/gen/etcdts.js';
import { type Row, TRAFFIC_ROWS_MAX, TRAFFIC_WINDOW_SECONDS_MAX } from '../../wire/traffic-rows.js';
import { Tally } from './tally.js';

const SECOND_US = 1_000_000;
const SLOT_US = 15 * SECOND_US;
const SHORT_WINDOW_SECONDS_MAX = 10;
const SLOWEST_PER_SPAN = 10;
/** A request displaces a slow one only by this factor, so a growing queue does not list each of its requests. */
const SLOWER_FACTOR = 1.05;

type SlowSample = Omit<SlowRequest, 'ageMs'> & { readonly endedUs: number };

interface Span {
  readonly startUs: number;
  readonly tally: Tally;
  /** The slowest first. */
  slowest: readonly SlowSample[];
}

export class TrafficHistory {
  /** A request that takes longer is among the slowest of this second. */
  slowUs = 0;
  private readonly startUs: number;
  private second: Span;
  /** Has the seconds before the current one. */
  private slot: Span;
  private closedSeconds: Span[] = [];
  private closedSlots: Span[] = [];

  constructor(startUs: number) {
    this.startUs = startUs;
    this.second = newSpan(startUs);
    this.slot = newSpan(startUs);
  }

  /** HOT: bench/wide grpc/put-accounting. */
  advance(nowUs: number): void {
    if (nowUs - this.second.startUs >= SECOND_US) this.openSecond(nowUs);
  }

  add(sample: Row): void {
    this.second.tally.add(sample);
  }

  addSlow(request: SlowSample): void {
    const slowest = slowestOf([...this.second.slowest, request], SLOWEST_PER_SPAN);
    this.second.slowest = slowest;
    this.slowUs = SLOWER_FACTOR * (slowest[SLOWEST_PER_SPAN - 1]?.timeUs ?? 0);
  }

  /** The window is extended to the start of a second or a slot. */
  report(windowSeconds: number, nowUs: number): Partial<TopResponse> {
    const isShort = windowSeconds <= SHORT_WINDOW_SECONDS_MAX;
    const sinceUs = Math.max(this.startUs, nowUs - windowSeconds * SECOND_US);
    const fromUs = this.startOf(sinceUs, isShort ? SECOND_US : SLOT_US);
    const earlier = isShort ? this.closedSeconds : [...this.closedSlots, this.slot];
    const spans = [...earlier, this.second].filter(({ startUs }) => startUs >= fromUs);
    const sum = new Tally();
    for (const { tally } of spans) sum.include(tally);
    const candidates = spans.flatMap(({ slowest }) => slowest);
    const slowest = slowestOf(candidates, TRAFFIC_ROWS_MAX).map(({ endedUs, ...request }) => ({
      ...request,
      ageMs: Math.round((nowUs - endedUs) / 1000),
    }));
    return { ...sum.report(), slowest, windowMs: Math.ceil((nowUs - fromUs) / 1000) };
  }

  private openSecond(nowUs: number): void {
    const { second, slot } = this;
    slot.tally.include(second.tally);
    slot.slowest = slowestOf([...slot.slowest, ...second.slowest], SLOWEST_PER_SPAN);
    this.second = newSpan(this.startOf(nowUs, SECOND_US));
    this.slowUs = 0;
    const oldestUs = this.second.startUs - SHORT_WINDOW_SECONDS_MAX * SECOND_US;
    this.closedSeconds = withClosed(this.closedSeconds, second, oldestUs);
    if (nowUs - slot.startUs < SLOT_US) return;
    this.slot = newSpan(this.startOf(nowUs, SLOT_US));
    const oldestSlotUs = this.slot.startUs - TRAFFIC_WINDOW_SECONDS_MAX * SECOND_US;
    this.closedSlots = withClosed(this.closedSlots, slot, oldestSlotUs);
  }

  private startOf(timeUs: number, lengthUs: number): number {
    return this.startUs + Math.floor((timeUs - this.startUs) / lengthUs) * lengthUs;
  }
}

function newSpan(startUs: number): Span {
  return { startUs, tally: new Tally(), slowest: [] };
}

function withClosed(spans: readonly Span[], span: Span, oldestUs: number): Span[] {
  span.tally.close();
  return [...spans, span].filter(({ startUs }) => startUs >= oldestUs);
}

function slowestOf(requests: SlowSample[], count: number): SlowSample[] {
  return requests.sort((a, b) => b.timeUs - a.timeUs).slice(0, count);
}
