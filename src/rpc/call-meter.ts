// How calls report to traffic accounting. Unlike an observer, a meter is given the call itself, so it
// needs no state per call and can decide what to sample once the size of the response is known.

import type { StatusCode } from '../base/errors.js';

export interface WatchedKeys {
  readonly key: string;
  /** Empty for a single key. */
  readonly end: string;
}

export interface EventTotals {
  readonly headerRevision: number;
  readonly count: number;
  readonly sizeBytes: number;
}

/** `nowUs` may be as early as the start of the event-loop iteration. */
export interface CallMeter<Call> {
  ended(call: Call, code: StatusCode, nowUs: number): void;
  /** These four concern streams. */
  received(call: Call, message: Uint8Array, nowUs: number): void;
  sent(call: Call, sizeBytes: number, nowUs: number): void;
  delivered(call: Call, keys: WatchedKeys, events: EventTotals): void;
  /** Work for a watcher that may yield no event. */
  worked(call: Call, keys: WatchedKeys, workUnits: number): void;
}
