// Deadlines and abort signals for operations that consist of several calls.

import type { Caller, RequestOptions } from './calls.js';
import { EtcdError, rejection } from './etcd-error.js';
import { TIMED_OUT } from './statuses.js';
import { backoffMs, isTransient } from './transient.js';

const listeners = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Runs `listener` when `signal` aborts, and returns a function that unsubscribes. All share one
 * event listener, because Node warns about more than ten and a session may hold many locks.
 */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  const all = listeners.get(signal) ?? new Set();
  if (!listeners.has(signal)) {
    listeners.set(signal, all);
    signal.addEventListener('abort', () => {
      for (const run of all) run();
    });
  }
  all.add(listener);
  return () => all.delete(listener);
}

/** Settles like `work`, unless the timeout or the signal comes first. Does not stop the work. */
export function bounded<Result>(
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
  const sources = [signal, lifetime].filter((source) => source !== undefined);
  for (const source of sources) source.throwIfAborted();
  const ended = new AbortController();
  const unsubscribers = sources.map((source) => onAbort(source, () => ended.abort(source.reason)));
  const timer =
    timeoutMs === Number.POSITIVE_INFINITY
      ? undefined
      : connection.host.timers.after(timeoutMs, () => ended.abort(connection.errorOf(TIMED_OUT)));
  try {
    return await work({ signal: ended.signal, requireLeader });
  } finally {
    timer?.cancel();
    for (const unsubscribe of unsubscribers) unsubscribe();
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
