// Runs those operations of one client one at a time that would only conflict with each other. N
// concurrent compare-and-swap loops on one key otherwise cost N² requests.

import { onAbort } from './signals.js';

export class CallOrder {
  /** For each subject with a running operation, those that wait for it. */
  private readonly queues = new Map<string, Set<() => void>>();

  isBusy(subject: string): boolean {
    return this.queues.has(subject);
  }

  /**
   * `signal` ends only the wait. Once `work` has started, its outcome is reported. It may call
   * `release` to start all waiting operations, if they no longer conflict.
   */
  async run<Result>(
    subject: string,
    signal: AbortSignal | undefined,
    work: (release: () => void) => Promise<Result>,
  ): Promise<Result> {
    signal?.throwIfAborted();
    const queue = this.queues.get(subject) ?? new Set();
    if (this.isBusy(subject)) await waitIn(queue, signal);
    else this.queues.set(subject, queue);
    const release = (): void => {
      if (this.queues.get(subject) === queue) this.queues.delete(subject);
      for (const start of queue) start();
    };
    try {
      return await work(release);
    } finally {
      const [next] = queue;
      if (next === undefined) release();
      else next();
    }
  }
}

function waitIn(queue: Set<() => void>, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const leave = (settle: () => void): void => {
      queue.delete(start);
      unsubscribe?.();
      settle();
    };
    const start = (): void => leave(resolve);
    const unsubscribe = signal && onAbort(signal, () => leave(() => reject(signal.reason)));
    queue.add(start);
  });
}
