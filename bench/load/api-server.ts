// What the workloads that imitate Kubernetes API servers have in common.

import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasReason } from '../../src/client/calls/etcd-error.js';

export interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

export function inParallel(count: number, run: (index: number) => Promise<void>): Promise<unknown> {
  return Promise.all(Array.from({ length: count }, (_, index) => run(index)));
}

/** Repeats a write that the server has timed out. The wait counts towards its latency. */
export async function patiently<Result>(
  write: (isRepeated: boolean) => Promise<Result>,
): Promise<Result> {
  for (let isRepeated = false; ; isRepeated = true) {
    try {
      return await write(isRepeated);
    } catch (error) {
      if (!hasReason(error, 'timeout')) throw error;
      console.error('a write timed out, and is repeated');
    }
  }
}

/** Starts `act` on schedule, whether or not earlier calls have finished, and waits for all. */
export async function every(
  { startMs, endMs }: Period,
  intervalMs: number,
  act: (count: number, dueMs: number) => Promise<void>,
): Promise<void> {
  const started: Promise<void>[] = [];
  for (let dueMs = startMs + intervalMs / 2; dueMs < endMs; dueMs += intervalMs) {
    const waitMs = dueMs - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    started.push(act(started.length, Math.min(dueMs, performance.now())));
  }
  await Promise.all(started);
}
