// Runs those operations of one client one at a time that would only conflict with each other. N
// concurrent compare-and-swap loops on one key otherwise cost N² requests.
//
// The order only saves requests. An operation whose request is slow, as on a frozen member, therefore
// leaves the queue and continues beside the next one.

import type { Timers } from '../../host/host.js';
import { onAbort } from './signals.js';

const SLOW_REQUEST_MS = 250;

/** Settles like `request`, and starts the next operation if that takes long. */
export type Timed = <Response>(request: Promise<Response>) => Promise<Response>;

export class CallOrder {
  private readonly timers: Timers;
  /** The operations of each subject; the first one has started. */
  private readonly queues = new Map<string, Set<() => void>>();

  constructor(timers: Timers) {
    this.timers = timers;
  }

  isBusy(subject: string): boolean {
    return this.queues.has(subject);
  }

  /** `signal` ends only the wait. Once `work` has started, its outcome is reported. */
  async run<Result>(
    subject: string,
    signal: AbortSignal | undefined,
    work: (timed: Timed) => Promise<Result>,
  ): Promise<Result> {
    signal?.throwIfAborted();
    const queue = this.queues.get(subject) ?? new Set();
    let wake: () => void;
    let unsubscribe: (() => void) | undefined;
    const leave = (): void => {
      if (!queue.delete(wake)) return;
      const [first] = queue;
      if (first === undefined) this.queues.delete(subject);
      else first();
    };
    await new Promise<void>((resolve) => {
      wake = resolve;
      unsubscribe = signal && onAbort(signal, wake);
      this.queues.set(subject, queue.add(wake));
      if (queue.size === 1) wake();
    });
    unsubscribe?.();
    try {
      signal?.throwIfAborted();
      return await work((request) => {
        const timer = this.timers.after(SLOW_REQUEST_MS, leave);
        return request.finally(() => timer.cancel());
      });
    } finally {
      leave();
    }
  }
}
