// Deadlines and abort signals for operations that consist of several calls.

import { CLIENT_TIMEOUT_MS } from '../../base/limits.js';
import { warnOnce } from '../../host/warnings.js';
import type { Caller, RequestOptions } from './calls.js';
import { EtcdError, rejection } from './etcd-error.js';
import { TIMED_OUT } from './statuses.js';
import { backoffMs, isTransient } from './transient.js';
import { onAbort, whileLinked } from './signals.js';

/** Settles like `work`, unless the timeout or the signal comes first. Does not stop the work. */
export function bounded<Result>(
  caller: Caller,
  work: Promise<Result>,
  options: RequestOptions,
): Promise<Result> {
  const release = caller.connection.host.hold?.();
  const result = boundedInBackground(caller, work, options);
  return release === undefined ? result : result.finally(release);
}

/** Like `bounded`, for a wait that does not keep the process of an embedded server alive. */
export function boundedInBackground<Result>(
  { connection }: Caller,
  work: Promise<Result>,
  { timeoutMs = Number.POSITIVE_INFINITY, signal }: RequestOptions,
): Promise<Result> {
  const { timers } = connection.host;
  let timer: { cancel(): void } | undefined;
  let unsubscribe: (() => void) | undefined;
  return new Promise<Result>((resolve, reject) => {
    work.then(resolve, reject);
    const fail = (error: unknown): void => void rejection(error).then(resolve, reject);
    if (signal?.aborted === true) reject(signal.reason);
    unsubscribe = signal && onAbort(signal, () => fail(signal.reason));
    if (timeoutMs === Number.POSITIVE_INFINITY) return;
    timer = timers.after(timeoutMs, () => fail(connection.errorOf(TIMED_OUT)));
  }).finally(() => {
    timer?.cancel();
    unsubscribe?.();
  });
}

/** The options for the rest of an operation that started at `startUs`. */
export function remaining(
  caller: Caller,
  options: RequestOptions,
  startUs: number,
): RequestOptions {
  if (options.timeoutMs === undefined) return options;
  const elapsedMs = (caller.connection.host.clock.monotonicUs() - startUs) / 1000;
  return { ...options, timeoutMs: Math.max(1, options.timeoutMs - elapsedMs) };
}

/** Runs `work` with options whose signal combines the timeout, the caller's signal and `lifetime`. */
export async function withDeadline<Result>(
  { connection }: Caller,
  { timeoutMs = Number.POSITIVE_INFINITY, signal, requireLeader }: RequestOptions,
  lifetime: AbortSignal | undefined,
  work: (limits: RequestOptions) => Promise<Result>,
): Promise<Result> {
  const ended = new AbortController();
  const release = connection.host.hold?.();
  const timer =
    timeoutMs === Number.POSITIVE_INFINITY
      ? undefined
      : connection.host.timers.after(timeoutMs, () => ended.abort(connection.errorOf(TIMED_OUT)));
  try {
    return await whileLinked(ended, [signal, lifetime], () =>
      work({ signal: ended.signal, requireLeader }),
    );
  } finally {
    timer?.cancel();
    release?.();
  }
}

/** While it waits, `wakers` contains a function that ends the wait early. */
export function sleep(
  caller: Caller,
  delayMs: number,
  signal: AbortSignal | undefined,
  wakers?: Set<() => void>,
): Promise<void> {
  let wake = (): void => undefined;
  const elapsed = new Promise<void>((resolve) => {
    wake = resolve;
  });
  const timer = caller.connection.host.timers.after(delayMs, wake);
  wakers?.add(wake);
  return bounded(caller, elapsed, { signal }).finally(() => {
    timer.cancel();
    wakers?.delete(wake);
  });
}

/**
 * Repeats the first request of a wait until the deadline, of which there is none by default. A wrong
 * endpoint would then look like a long wait, so an attempt that fails after 10 s causes a warning.
 */
export function outlastingOutage<Result>(
  caller: Caller,
  subject: string,
  options: RequestOptions,
  work: (limits: RequestOptions) => Promise<Result>,
): Promise<Result> {
  const { timeoutMs } = options;
  const { clock } = caller.connection.host;
  const warnsFromUs = clock.monotonicUs() + CLIENT_TIMEOUT_MS * 1000;
  const warn = (error: unknown): never => {
    const isOutage = error instanceof EtcdError && isTransient(caller.connection, error);
    if (isOutage && timeoutMs === undefined && clock.monotonicUs() >= warnsFromUs)
      warnOnce(`etcdclient: ${subject} is waiting for the cluster: ${error.hint ?? error.message}`);
    throw error;
  };
  return withDeadline(caller, options, undefined, (limits) =>
    persistently(caller, limits, () => work({ ...limits, timeoutMs }).catch(warn)),
  );
}

/** Repeats idempotent work while members fail, until the signal aborts. */
export async function persistently<Result>(
  caller: Caller,
  { signal, requireLeader }: RequestOptions,
  work: () => Promise<Result>,
): Promise<Result> {
  for (let failures = 0; ; failures++) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof EtcdError && isTransient(caller.connection, error))) throw error;
      if (requireLeader === true && error.reason === 'noLeader') throw error;
    }
    await sleep(caller, backoffMs(failures), signal);
  }
}
