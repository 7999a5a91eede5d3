// What a client has seen during a fault, and the figures that follow from it.

import type { Figures } from '../load/figures-table.js';

export interface Observations {
  readonly puts: readonly { startMs: number; endMs: number; isOk: boolean }[];
  /** The arrival times of each watch's events. */
  readonly eventsMs: Readonly<Record<string, readonly number[]>>;
}

/** From the fault to the last request. */
export interface Period {
  readonly fromMs: number;
  readonly endMs: number;
}

export const GAP = 'longest gap, ms';
export const SENT = 'requests';
export const FAILED = 'failed requests';
export const FAILED_LATE = 'failed after 5 s';
export const LAST_FAILURE = 'last failure after, ms';
export const SLOWEST_LATE = 'slowest after 5 s, ms';
export const WATCH_GAP = 'longest watch gap, ms';
export const WATCH_BACK = 'watch silent until, ms';

const RECOVERY_MS = 5000;
/** A watch without events for this long counts as silent. */
const SILENCE_MS = 1000;

export function figuresOf({ puts, eventsMs }: Observations, period: Period): Figures {
  const sent = puts.filter(({ endMs }) => endMs > period.fromMs);
  const late = sent.filter(({ startMs }) => startMs >= period.fromMs + RECOVERY_MS);
  const successesMs = sent.filter(({ isOk }) => isOk).map(({ endMs }) => endMs);
  const watchGaps = Object.values(eventsMs).flatMap((timesMs) => gapsOf(timesMs, period));
  const silences = watchGaps.filter((gap) => lengthMs(gap) >= SILENCE_MS);
  return {
    [GAP]: largest(gapsOf(successesMs, period).map(lengthMs)),
    [SENT]: sent.length,
    [FAILED]: sent.length - successesMs.length,
    [FAILED_LATE]: late.filter(({ isOk }) => !isOk).length,
    [LAST_FAILURE]: largest(sent.map(({ isOk, endMs }) => (isOk ? 0 : endMs - period.fromMs))),
    [SLOWEST_LATE]: largest(late.map(({ startMs, endMs }) => endMs - startMs)),
    [WATCH_GAP]: largest(watchGaps.map(lengthMs)),
    [WATCH_BACK]: largest(silences.map(({ endMs }) => endMs - period.fromMs)),
  };
}

function gapsOf(timesMs: readonly number[], { fromMs, endMs }: Period): Period[] {
  const all = [fromMs, endMs, ...timesMs.filter((ms) => ms > fromMs && ms < endMs)];
  all.sort((a, b) => a - b);
  return all.slice(1).map((ms, at) => ({ fromMs: all[at], endMs: ms }));
}

function lengthMs({ fromMs, endMs }: Period): number {
  return endMs - fromMs;
}

function largest(values: readonly number[]): number {
  return values.reduce((a, b) => Math.max(a, b), 0);
}
