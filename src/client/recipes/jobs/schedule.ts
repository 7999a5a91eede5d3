// Periodic work that runs on one instance: `client.schedule(name)`.
//
//   NAME/_runner/  the election of the instance that runs the ticks
//   NAME/_after    the time in milliseconds up to which all ticks have run or were skipped
//
// The next tick follows from `_after` alone, which only grows, and only after a run. A successor
// therefore repeats an unfinished tick with the same ID, and no clock can repeat a finished one.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import { dateOf } from '../../../host/dates.js';
import {
  asCount,
  asFunction,
  checkOptions,
  REQUEST_CHECKS,
  rejectArgument,
} from '../../calls/arguments.js';
import { get, put } from '../../calls/operations.js';
import { onAbort } from '../../calls/signals.js';
import { bounded, sleep } from '../../calls/waits.js';
import { Shutdown } from '../../keyspace/shutdown.js';
import { type Condition, compare, missing, txn } from '../../keyspace/txn.js';
import { Election, type Leadership } from '../election.js';
import { Recipe } from '../recipe.js';
import { digits } from '../topic-keys.js';
import { CLOCK_CHECK_MS } from './dispatcher.js';
import { errorWarner } from './error-reports.js';
import { repeatTxn } from './repeatable-txn.js';

/** One run of a schedule. */
export interface Tick {
  /** The name and the time. A tick that is repeated after a crash has the same ID. */
  readonly id: string;
  /** When the tick was due. */
  readonly time: Date;
  /** A fencing token: it grows with each new runner. */
  readonly token: number;
  /** Aborts when another instance may take over. */
  readonly signal: AbortSignal;
  /** For transactions that only the current runner may make. */
  readonly isHeld: Condition;
}

/** The options of `schedule.run()`. Set either `everyMs` or `next`. */
export interface ScheduleOptions {
  /** Ticks are due at the multiples of this interval since 1970. */
  readonly everyMs?: number | undefined;
  /** Returns the first time that is later than `after`, or nothing to end the schedule. */
  readonly next?: ((after: Date) => Date | number | null | undefined) | undefined;
  /** How long a runner that has crashed blocks its successor; 60 by default. */
  readonly ttlSeconds?: number | undefined;
  /** Stops this instance once its running tick has ended. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the errors of the work with their tick, and those that the schedule outlasts without one. */
  readonly onError?: ((error: unknown, tick?: Tick) => void) | undefined;
}

const SCHEDULE_CHECKS = {
  everyMs: asCount,
  next: asFunction,
  ttlSeconds: asCount,
  signal: REQUEST_CHECKS.signal,
  onError: asFunction,
};

interface Plan {
  readonly work: (tick: Tick) => unknown;
  readonly nextMs: (afterMs: number) => number | undefined;
  readonly onError: (error: unknown, tick?: Tick) => void;
  /** The program's request to stop. */
  readonly stopping: AbortSignal | undefined;
  /** Ends this instance's part in the election. */
  readonly stop: AbortController;
  isTickRunning: boolean;
}

/** Periodic work that runs on one instance, from `client.schedule()`. */
export class Schedule extends Recipe {
  private readonly after = `${this.name}/_after`;
  private readonly store = { caller: this.caller, space: this.space };

  /**
   * Runs `work` for each tick, on one of the instances that call this. Resolves after `options.signal`
   * has aborted, the client was closed or `options.next` has ended the schedule.
   */
  async run(work: (tick: Tick) => unknown, options: ScheduleOptions): Promise<void> {
    asFunction(work, 'work');
    const checked = checkOptions(options, SCHEDULE_CHECKS);
    const { ttlSeconds, onError = errorWarner(`the schedule ${JSON.stringify(this.name)}`) } =
      checked;
    const { signal: stopping } = checked;
    const stop = new AbortController();
    const plan = { work, nextMs: timingOf(checked), onError, stopping, stop, isTickRunning: false };
    if (stopping?.aborted) return;
    const unsubscribe = stopping && onAbort(stopping, () => stopIfDue(plan));
    const election = new Election(this.caller, this.space, `${this.name}/_runner`);
    try {
      await election.runWhileLeader('', (leadership) => this.lead(plan, leadership), {
        ttlSeconds,
        signal: stop.signal,
        onRetry: (error) => onError(error),
      });
    } finally {
      unsubscribe?.();
    }
  }

  private async lead(plan: Plan, leadership: Leadership): Promise<void> {
    const { signal, isHeld, revision: token } = leadership;
    // An iterator of a cron library advances with each call, so no time is asked for twice.
    let known: { readonly afterMs: number; readonly dueMs: number | undefined } | undefined;
    for (;;) {
      const afterMs = await this.readAfterMs(leadership);
      if (afterMs === undefined) return leadership.resign();
      const dueMs: number | undefined =
        known?.afterMs === afterMs ? known.dueMs : plan.nextMs(afterMs);
      if (dueMs === undefined) return plan.stop.abort();
      while (this.nowMs() < dueMs)
        await sleep(this.caller, Math.min(dueMs - this.nowMs(), CLOCK_CHECK_MS), signal);
      const startMs = this.nowMs();
      known = { afterMs: dueMs, dueMs: plan.nextMs(dueMs) };
      const hasMissed = (known.dueMs ?? Number.POSITIVE_INFINITY) <= startMs;
      const time = dateOf(dueMs);
      const id = `${this.name}@${time.toISOString()}`;
      plan.isTickRunning = true;
      try {
        await runTick(plan, { id, time, token, signal, isHeld });
        await this.advance(plan, leadership, hasMissed ? startMs : dueMs);
      } finally {
        plan.isTickRunning = false;
        stopIfDue(plan);
      }
    }
  }

  /** A new schedule starts now. Undefined if another instance has taken over. */
  private async readAfterMs({ signal, isHeld }: Leadership): Promise<number | undefined> {
    const { after } = this;
    const start = txn({ if: [missing(after)], then: [put(after, digits(this.nowMs()))] });
    const steps = { if: [isHeld], then: [start, get(after)] as const };
    const result = await repeatTxn(this.store, steps, { signal });
    return result.succeeded ? Number(result.results[1]?.text) : undefined;
  }

  /** Also records a tick that has finished during a stop, so that the successor does not repeat it. */
  private async advance(
    { stopping }: Plan,
    { signal, isHeld }: Leadership,
    afterMs: number,
  ): Promise<void> {
    const value = digits(afterMs);
    const isLater = compare(this.after, 'value', '<', value);
    const steps = { if: [isHeld, isLater], then: [put(this.after, value)] };
    const write = repeatTxn(this.store, steps, { signal });
    try {
      await bounded(this.caller, write, { signal: stopping });
    } catch (error) {
      if (!stopping?.aborted) throw error;
      await this.caller.part(Shutdown).dispose('a schedule', write);
    }
  }

  private nowMs(): number {
    return Math.floor(this.caller.connection.host.clock.wallUs() / 1000);
  }
}

function stopIfDue({ stopping, stop, isTickRunning }: Plan): void {
  if (stopping?.aborted && !isTickRunning) stop.abort();
}

/** Rejects if the tick may be incomplete: its signal has aborted, or it has thrown during a stop. */
async function runTick({ work, onError, stopping }: Plan, tick: Tick): Promise<void> {
  tick.signal.throwIfAborted();
  try {
    await work(tick);
  } catch (error) {
    tick.signal.throwIfAborted();
    // Node.js wraps the reason of a signal in an AbortError.
    const isStop = stopping?.aborted && [error, Object(error).cause].includes(stopping.reason);
    if (!isStop) onError(error, tick);
    if (stopping?.aborted) throw error;
  }
  tick.signal.throwIfAborted();
}

function timingOf(options: ScheduleOptions): Plan['nextMs'] {
  const { everyMs, next } = options;
  if (everyMs !== undefined && next === undefined)
    return (afterMs) => (Math.floor(afterMs / everyMs) + 1) * everyMs;
  if (everyMs !== undefined || next === undefined)
    rejectArgument('options', 'an object with either everyMs or next', options);
  return (afterMs) => {
    const time = next(dateOf(afterMs));
    if (time === undefined || time === null) return undefined;
    const timeMs = dateOf(Number(time)).getTime();
    if (timeMs > afterMs) return timeMs;
    return rejectArgument('the result of options.next', 'a Date later than its argument', time);
  };
}
