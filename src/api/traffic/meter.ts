// Accounts for a member's calls of the last five minutes, in slots of 15 seconds.
//
// A call that is not sampled costs a few comparisons and allocates nothing. Only the newest slot has
// full tables, and all strings are bounded, so the meter stays below 8 MiB. It uses no timer.

import { Code, codeName, type StatusCode } from '../../base/errors.js';
import type { Clock } from '../../host/host.js';
import type { CallMeter, EventTotals, WatchedKeys } from '../../rpc/call-meter.js';
import type { CallOrigin } from '../../rpc/server-call.js';
import type { SlowRequest, TopResponse, TrafficSubject } from '../../wire/gen/etcdts.js';
import { trafficMethods, watchMethods } from '../../wire/gen/methods.js';
import {
  emptyRow,
  type Row,
  TRAFFIC_ROWS_MAX,
  TRAFFIC_WINDOW_SECONDS_MAX,
} from '../../wire/traffic-rows.js';
import { recordOf } from '../methods/records.js';
import type { MemberView } from '../server-views.js';
import { Sampler } from './sampler.js';
import { subjectOf, withKeys } from './subject.js';
import { Tally } from './tally.js';

const SECOND_US = 1_000_000;
const SLOT_US = 15 * SECOND_US;
const SLOWEST_PER_SLOT = 10;
/** A request displaces a slow one only by this factor, so a growing queue does not list each of its requests. */
const SLOWER_FACTOR = 1.05;
const WATCH_PATH = watchMethods.watch.path;

interface Slot {
  readonly startUs: number;
  readonly tally: Tally;
  /** The slowest first. */
  readonly slowest: (Omit<SlowRequest, 'ageMs'> & { readonly endedUs: number })[];
}

export class TrafficMeter implements CallMeter<CallOrigin> {
  private readonly clock: Pick<Clock, 'monotonicUs'>;
  private readonly server: () => MemberView | undefined;
  private readonly sampler = new Sampler();
  private readonly startUs: number;
  private closed: Slot[] = [];
  private slot: Slot;
  private adjustedUs: number;
  /** A request that takes longer is among the slot's slowest. */
  private slowUs = 0;
  private deliveredRevision = 0;

  /** `server` returns undefined while the member starts. */
  constructor(clock: Pick<Clock, 'monotonicUs'>, server: () => MemberView | undefined) {
    this.clock = clock;
    this.server = server;
    this.startUs = clock.monotonicUs();
    this.adjustedUs = this.startUs;
    this.slot = { startUs: this.startUs, tally: new Tally(), slowest: [] };
  }

  /** HOT: bench/suites/traffic. */
  ended(call: CallOrigin, code: StatusCode, nowUs: number): void {
    const sentBytes = call.isStream ? 0 : call.answerBytes;
    const scale = this.scaleOf((call.request?.length ?? 0) + sentBytes, nowUs);
    if (scale > 0 || (call.startedUs > 0 && nowUs - call.startedUs > this.slowUs))
      this.examine(call, code, scale);
  }

  received(call: CallOrigin, message: Uint8Array, nowUs: number): void {
    const scale = this.scaleOf(message.length, nowUs);
    if (scale === 0) return;
    const sample = sampleOf(subjectOf(this.server(), call, message), scale);
    sample.requests = scale;
    sample.receivedBytes = scale * message.length;
    this.slot.tally.add(sample);
  }

  /** HOT: bench/suites/watch. Watch responses are counted by `delivered`, which knows their keys. */
  sent(call: CallOrigin, sizeBytes: number, nowUs: number): void {
    const scale = call.path === WATCH_PATH ? 0 : this.scaleOf(sizeBytes, nowUs);
    if (scale === 0) return;
    const sample = sampleOf(subjectOf(this.server(), call, call.request), scale);
    sample.sentBytes = scale * sizeBytes;
    this.slot.tally.add(sample);
  }

  /** HOT: bench/suites/watch. */
  delivered(call: CallOrigin, keys: WatchedKeys, events: EventTotals): void {
    // One revision may go to thousands of watchers, which share a reading of the clock.
    if (events.headerRevision !== this.deliveredRevision) this.advance(this.clock.monotonicUs());
    this.deliveredRevision = events.headerRevision;
    const scale = this.sampler.scaleOf(events.sizeBytes);
    if (scale === 0) return;
    this.advance(this.clock.monotonicUs());
    const sample = sampleOf(withKeys(subjectOf(this.server(), call), keys), scale);
    sample.events = scale * events.count;
    sample.sentBytes = scale * events.sizeBytes;
    this.slot.tally.add(sample);
  }

  /** The window is extended to the start of a slot. */
  report(windowSeconds: number): Partial<TopResponse> {
    const nowUs = this.clock.monotonicUs();
    const fromUs = this.slotStartOf(Math.max(this.startUs, nowUs - windowSeconds * SECOND_US));
    const slots = [...this.closed, this.slot].filter(({ startUs }) => startUs >= fromUs);
    const sum = new Tally();
    for (const { tally } of slots) sum.include(tally);
    const slowest = slots
      .flatMap((slot) => slot.slowest)
      .sort((a, b) => b.timeUs - a.timeUs)
      .slice(0, TRAFFIC_ROWS_MAX)
      .map(({ endedUs, ...request }) => ({
        ...request,
        ageMs: Math.round((nowUs - endedUs) / 1000),
      }));
    return { ...sum.report(), slowest, windowMs: Math.ceil((nowUs - fromUs) / 1000) };
  }

  private scaleOf(sizeBytes: number, nowUs: number): number {
    this.advance(nowUs);
    return this.sampler.scaleOf(sizeBytes);
  }

  private advance(nowUs: number): void {
    if (nowUs - this.adjustedUs >= SECOND_US) {
      this.sampler.adjust((nowUs - this.adjustedUs) / SECOND_US);
      this.adjustedUs = nowUs;
    }
    if (nowUs - this.slot.startUs >= SLOT_US) this.openSlot(this.slotStartOf(nowUs));
  }

  private slotStartOf(timeUs: number): number {
    return this.startUs + Math.floor((timeUs - this.startUs) / SLOT_US) * SLOT_US;
  }

  private openSlot(startUs: number): void {
    const oldestUs = startUs - TRAFFIC_WINDOW_SECONDS_MAX * SECOND_US;
    this.slot.tally.close();
    this.closed = [...this.closed, this.slot].filter((slot) => slot.startUs >= oldestUs);
    this.slot = { startUs, tally: new Tally(), slowest: [] };
    this.slowUs = 0;
  }

  private examine(call: CallOrigin, code: StatusCode, scale: number): void {
    const { path, request, isStream, startedUs } = call;
    const isError = code !== Code.ok && !(isStream && code === Code.canceled);
    // The messages of a client stream have been counted, and `top` does not list itself.
    if (!isError && (request === undefined || path === trafficMethods.top.path)) return;
    const endedUs = this.clock.monotonicUs();
    const isTimed = startedUs > 0 && !recordOf(path)?.waitsForOthers;
    const timeUs = isTimed ? Math.round(endedUs - startedUs) : 0;
    if (scale === 0 && !isTimed) return;
    const subject = subjectOf(this.server(), call, request);
    const sentBytes = isStream ? 0 : call.answerBytes;
    if (timeUs > this.slowUs)
      this.addSlow({ subject, timeUs, sentBytes, result: codeName(code), endedUs });
    if (scale === 0) return;
    const sample = sampleOf(subject, scale);
    sample.requests = scale;
    sample.receivedBytes = scale * (request?.length ?? 0);
    sample.sentBytes = scale * sentBytes;
    sample.timeUs = scale * timeUs;
    sample.errors = isError ? scale : 0;
    this.slot.tally.add(sample);
  }

  private addSlow(request: Slot['slowest'][number]): void {
    const { slowest } = this.slot;
    slowest.push(request);
    slowest.sort((a, b) => b.timeUs - a.timeUs).splice(SLOWEST_PER_SLOT);
    this.slowUs = SLOWER_FACTOR * (slowest[SLOWEST_PER_SLOT - 1]?.timeUs ?? 0);
  }
}

function sampleOf(subject: TrafficSubject, scale: number): Row {
  const sample = emptyRow(subject);
  sample.samples = 1;
  sample.estimated = scale > 1;
  return sample;
}
