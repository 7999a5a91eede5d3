// Deadlines and abort signals for operations that consist of several calls.

import { DEADLINE_EXCEEDED } from '../wire/grpc-request.js';
import type { Caller, RequestOptions } from './calls.js';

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
    if (signal?.aborted === true) reject(signal.reason);
    unsubscribe = signal && onAbort(signal, () => reject(signal.reason));
    if (timeoutMs === Number.POSITIVE_INFINITY) return;
    timer = timers.after(timeoutMs, () => reject(connection.errorOf(DEADLINE_EXCEEDED)));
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
