// Runs those operations of one client one at a time that would only conflict with each other. N
// concurrent compare-and-swap loops on one key otherwise cost N² requests.

import { onAbort } from './signals.js';

/** `isExtra`: it runs beside the others, so its end starts no further one. */
type Start = (isExtra: boolean) => void;

interface Queue {
  readonly waiting: Set<Start>;
  readonly shared: object;
}

export class CallOrder {
  /** For each subject with a running operation, those that wait for it. */
  private readonly queues = new Map<string, Queue>();

  isBusy(subject: string): boolean {
    return this.queues.has(subject);
  }

  /**
   * `signal` ends only the wait. Once `work` has started, its outcome is reported. It may call
   * `release` to start the first waiting operation at once, if that is unlikely to conflict.
   * The subject's operations all get the same `shared`, which starts empty and ends with the last one.
   */
  async run<Result, Shared = object>(
    subject: string,
    signal: AbortSignal | undefined,
    work: (release: () => void, shared: Partial<Shared>) => Promise<Result>,
  ): Promise<Result> {
    signal?.throwIfAborted();
    const queue = this.queues.get(subject) ?? { waiting: new Set(), shared: {} };
    const { waiting, shared } = queue;
    let isExtra = false;
    if (this.isBusy(subject)) isExtra = await waitIn(waiting, signal);
    else this.queues.set(subject, queue);
    try {
      return await work(() => startFirst(waiting, true), shared);
    } finally {
      if (!isExtra && !startFirst(waiting, false)) this.queues.delete(subject);
    }
  }
}

function startFirst([start]: Set<Start>, isExtra: boolean): boolean {
  start?.(isExtra);
  return start !== undefined;
}

function waitIn(queue: Set<Start>, signal: AbortSignal | undefined): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const leave = (settle: () => void): void => {
      queue.delete(start);
      unsubscribe?.();
      settle();
    };
    const start: Start = (isExtra) => leave(() => resolve(isExtra));
    const unsubscribe = signal && onAbort(signal, () => leave(() => reject(signal.reason)));
    queue.add(start);
  });
}
