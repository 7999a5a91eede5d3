// Accounts for a member's calls of the last five minutes.
//
// A call that is not sampled costs a few comparisons and allocates nothing. The history and all strings
// are bounded, so the meter stays below 8 MiB. It uses no timer.

import { messagesCostUs, WORK_UNITS_PER_US } from '../../base/cost.js';
import { Code, codeName, type StatusCode } from '../../base/errors.js';
import type { Clock } from '../../host/host.js';
import type { CallMeter, EventTotals, WatchedKeys } from '../../rpc/call-meter.js';
import type { CallOrigin } from '../../rpc/server-call.js';
import type { TopResponse, TrafficSubject } from '../../wire/gen/etcdts.js';
import { trafficMethods, watchMethods } from '../../wire/gen/methods.js';
import { emptyRow, type Row } from '../../wire/traffic-rows.js';
import { recordOf } from '../methods/records.js';
import type { MemberView } from '../server-views.js';
import { TrafficHistory } from './history.js';
import { Sampler } from './sampler.js';
import { subjectOf, withKeys } from './subject.js';

const SECOND_US = 1_000_000;
const WATCH_PATH = watchMethods.watch.path;

export class TrafficMeter implements CallMeter<CallOrigin> {
  private readonly clock: Pick<Clock, 'monotonicUs'>;
  private readonly server: () => MemberView | undefined;
  private readonly sampler = new Sampler();
  private readonly history: TrafficHistory;
  private adjustedUs: number;
  private deliveredRevision = 0;

  /** `server` returns undefined while the member starts. */
  constructor(clock: Pick<Clock, 'monotonicUs'>, server: () => MemberView | undefined) {
    this.clock = clock;
    this.server = server;
    this.adjustedUs = clock.monotonicUs();
    this.history = new TrafficHistory(this.adjustedUs);
  }

  /** HOT: bench/wide grpc/put-accounting. */
  ended(call: CallOrigin, code: StatusCode, nowUs: number): void {
    const sentBytes = call.isStream ? 0 : call.answerBytes;
    const scale = this.scaleOf((call.request?.length ?? 0) + sentBytes, call.workUnits, nowUs);
    if (scale > 0 || (call.startedUs > 0 && nowUs - call.startedUs > this.history.slowUs))
      this.examine(call, code, scale);
  }

  received(call: CallOrigin, message: Uint8Array, nowUs: number): void {
    const scale = this.scaleOf(message.length, 0, nowUs);
    if (scale === 0) return;
    const sample = sampleOf(subjectOf(this.server(), call, message), scale);
    sample.requests = scale;
    sample.receivedBytes = scale * message.length;
    this.add(sample, 0);
  }

  /** HOT: bench/suites/watch. Watch responses are counted by `delivered`, which knows their keys. */
  sent(call: CallOrigin, sizeBytes: number, nowUs: number): void {
    if (call.path === WATCH_PATH) return;
    const { workUnits } = call;
    call.workUnits = 0;
    const scale = this.scaleOf(sizeBytes, workUnits, nowUs);
    if (scale === 0) return;
    const sample = sampleOf(subjectOf(this.server(), call, call.request), scale);
    sample.sentBytes = scale * sizeBytes;
    this.add(sample, scale * workUnits);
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
    this.add(sample, 0);
  }

  worked(call: CallOrigin, keys: WatchedKeys, workUnits: number): void {
    const scale = this.scaleOf(0, workUnits, this.clock.monotonicUs());
    if (scale === 0) return;
    this.add(sampleOf(withKeys(subjectOf(this.server(), call), keys), scale), scale * workUnits);
  }

  report(windowSeconds: number): Partial<TopResponse> {
    return this.history.report(windowSeconds, this.clock.monotonicUs());
  }

  private scaleOf(sizeBytes: number, workUnits: number, nowUs: number): number {
    this.advance(nowUs);
    return this.sampler.scaleOf(sizeBytes, workUnits);
  }

  private advance(nowUs: number): void {
    if (nowUs - this.adjustedUs >= SECOND_US) {
      this.sampler.adjust((nowUs - this.adjustedUs) / SECOND_US);
      this.adjustedUs = nowUs;
    }
    this.history.advance(nowUs);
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
    if (timeUs > this.history.slowUs)
      this.history.addSlow({ subject, timeUs, sentBytes, result: codeName(code), endedUs });
    if (scale === 0) return;
    const sample = sampleOf(subject, scale);
    sample.requests = scale;
    sample.receivedBytes = scale * (request?.length ?? 0);
    sample.sentBytes = scale * sentBytes;
    sample.timeUs = scale * timeUs;
    sample.errors = isError ? scale : 0;
    this.add(sample, scale * call.workUnits);
  }

  private add(sample: Row, workUnits: number): void {
    sample.costUs = messagesCostUs(sample) + workUnits / WORK_UNITS_PER_US;
    this.history.add(sample);
  }
}

function sampleOf(subject: TrafficSubject, scale: number): Row {
  const sample = emptyRow(subject);
  sample.samples = 1;
  sample.estimated = scale > 1;
  return sample;
}
