// Hooks that load data and follow watches for as long as a component is mounted.

import { useLayoutEffect, useReducer, useRef, useState } from 'preact/hooks';
import { follow } from '../data/following.js';
import type { KeyRange } from '../data/key-set.js';
import type { Change } from '../data/watch-socket.js';
import { useApp } from './context.js';

export interface Loaded<Value> {
  /** The last result. It stays during a reload, and after a failed one. */
  readonly value?: Value;
  readonly error: string;
  readonly isBusy: boolean;
}

export type LiveState =
  | 'Live'
  | 'Polling'
  | 'Connecting'
  | 'Reconnecting'
  | 'Throttled'
  | 'Stale'
  | 'Not live';

/** The pause after a watch overflowed doubles while that keeps happening. */
const THROTTLE_MS = { first: 2000, max: 16_000, forgotten: 30_000 };

/** A counter, and a function that increases it and so renders again. */
export function useVersion(): [number, () => void] {
  const [version, dispatch] = useReducer((count: number, _: undefined) => count + 1, 0);
  return [version, () => dispatch(undefined)];
}

export function useInterval(run: () => void, intervalMs: number | undefined): void {
  const latest = useRef(run);
  latest.current = run;
  useLayoutEffect(() => {
    if (intervalMs === undefined) return undefined;
    const timer = setInterval(() => document.hidden || latest.current(), intervalMs);
    return () => clearInterval(timer);
  }, [intervalMs]);
}

/** Work that the user starts. New work, and unmounting, cancel the work in flight. */
export function useTask<Value>(): Loaded<Value> & {
  start(work: (signal: AbortSignal) => Promise<Value>): void;
  cancel(): void;
} {
  const { monitor } = useApp();
  const [state, setState] = useState<Loaded<Value>>({ error: '', isBusy: false });
  const running = useRef<AbortController | undefined>(undefined);
  const update = (change: Partial<Loaded<Value>>): void =>
    setState((old) => ({ ...old, ...change }));
  useLayoutEffect(() => () => running.current?.abort(), []);
  return {
    ...state,
    start(work) {
      running.current?.abort();
      running.current = new AbortController();
      const { signal } = running.current;
      update({ isBusy: true });
      work(signal).then(
        (value) => signal.aborted || update({ value, error: '', isBusy: false }),
        (error) => signal.aborted || update({ error: monitor.handle(error), isBusy: false }),
      );
    },
    cancel() {
      running.current?.abort();
      update({ isBusy: false });
    },
  };
}

/**
 * Loads again when `inputs` change, after every action, and optionally at an interval.
 * The requests of such a poll are paced.
 */
export function useLoad<Value>(
  load: (signal: AbortSignal, isPoll: boolean) => Promise<Value>,
  inputs: readonly unknown[],
  intervalMs?: number,
): Loaded<Value> & { readonly isPolling: boolean; reload(): void } {
  const { gateway, monitor } = useApp();
  const task = useTask<Value>();
  const wasPoll = useRef(false);
  const start = (isPoll: boolean): void => {
    wasPoll.current = isPoll;
    task.start((signal) => load(isPoll ? gateway.pacer.pace(signal) : signal, isPoll));
  };
  const reload = (): void => start(false);
  useLayoutEffect(reload, [monitor.epoch, ...inputs]);
  useInterval(() => task.isBusy || monitor.isLoginRequired || start(true), intervalMs);
  return { ...task, isPolling: task.isBusy && wasPoll.current, reload };
}

/**
 * Watches from the revision after `read.revision`. Each new `read` object restarts the watch.
 * After an overflow the watch ends, and `reload` is called to provide a new `read`.
 */
export function useFollow(
  ranges: readonly KeyRange[],
  read: { readonly revision: number } | undefined,
  { onChanges, reload }: { onChanges: (changes: readonly Change[]) => void; reload: () => void },
): LiveState {
  const { gateway, session, monitor } = useApp();
  const [error, setError] = useState<string | undefined>(undefined);
  const [throttle, setThrottle] = useState({ read: {}, pauseMs: 0, atMs: 0 });
  const isThrottled = throttle.read === read;
  useInterval(reload, isThrottled ? throttle.pauseMs : undefined);
  useLayoutEffect(() => {
    if (read === undefined) return undefined;
    const onOverflow = (): void => {
      const atMs = performance.now();
      const lastMs = atMs - throttle.atMs < THROTTLE_MS.forgotten ? throttle.pauseMs : 0;
      const pauseMs = Math.min(2 * lastMs || THROTTLE_MS.first, THROTTLE_MS.max);
      setThrottle({ read, pauseMs, atMs });
    };
    setError(undefined);
    const stops = ranges.map((range) =>
      follow(
        gateway,
        { ...range, startRevision: read.revision + 1 },
        { onChanges, onState: setError, onOverflow },
      ),
    );
    return () => {
      for (const stop of stops) stop();
    };
  }, [read]);
  if (!session.hasLeader) return 'Stale';
  if (read === undefined) return 'Not live';
  if (error || monitor.error) return 'Reconnecting';
  if (isThrottled) return 'Throttled';
  if (error === undefined) return 'Connecting';
  return gateway.hasSockets ? 'Live' : 'Polling';
}
