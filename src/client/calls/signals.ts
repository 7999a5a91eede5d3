// Abort signals: listening to those of the application, and making those of sessions and locks.

import { inCurrentContext } from '../../host/async-context.js';

interface Subscription {
  readonly listeners: Set<() => void>;
  readonly notify: () => void;
}

/** Like an `AbortController`. */
export interface Lifetime {
  readonly signal: AbortSignal;
  abort(reason: unknown): void;
}

const subscriptions = new WeakMap<AbortSignal, Subscription>();

/**
 * Runs `listener` when `signal` aborts, and returns a function that unsubscribes. All share one event
 * listener, because Node searches its list for each new one. That is removed with the last of them,
 * because it keeps a signal of `AbortSignal.any` or `AbortSignal.timeout` from being collected.
 */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  const { listeners, notify } = subscriptions.get(signal) ?? subscribe(signal);
  listeners.add(listener);
  return () => {
    if (!listeners.delete(listener) || listeners.size > 0) return;
    subscriptions.delete(signal);
    signal.removeEventListener('abort', notify);
  };
}

function subscribe(signal: AbortSignal): Subscription {
  const listeners = new Set<() => void>();
  const notify = (): void => {
    for (const run of listeners) run();
  };
  const subscription = { listeners, notify };
  subscriptions.set(signal, subscription);
  signal.addEventListener('abort', notify, { once: true });
  return subscription;
}

/** Runs `work`, and aborts `target` if one of the sources aborts meanwhile. */
export async function whileLinked<Result>(
  target: Lifetime,
  sources: readonly (AbortSignal | undefined)[],
  work: (signal: AbortSignal) => Result | Promise<Result>,
): Promise<Result> {
  for (const source of sources) source?.throwIfAborted();
  const links = sources.map(
    (source) => source && onAbort(source, () => target.abort(source.reason)),
  );
  try {
    return await work(target.signal);
  } finally {
    for (const unlink of links) unlink?.();
  }
}

/**
 * The lifetime of a handle. Its listeners run in the current async context. Each read of its state
 * first calls `refresh`, which may abort it: after a blocked event loop, no timer has run yet.
 */
export function newLifetime(refresh?: () => unknown): Lifetime {
  const controller = new AbortController();
  const { signal } = controller;
  for (const name of refresh ? ['aborted', 'reason', 'throwIfAborted'] : []) {
    const get = (): unknown => {
      refresh?.();
      return Reflect.get(Object.getPrototypeOf(signal), name, signal);
    };
    Object.defineProperty(signal, name, { get, configurable: true });
  }
  return { signal, abort: inCurrentContext((reason) => controller.abort(reason)) };
}
