// Puts and linearizable reads at a fixed rate through one member. Any error fails the run, and so does
// a put that is lost, applied twice or overtaken by a later one.

import type { Client } from '../../client/client.js';
import { demand } from '../violation.js';

export interface Sample {
  readonly kind: 'put' | 'read';
  readonly startMs: number;
  readonly tookMs: number;
}

interface Scheduler {
  readonly nowMs: number;
  sleep(durationMs: number): Promise<void>;
  fail(error: unknown): void;
}

export interface Load {
  readonly durationMs: number;
  readonly intervalMs: number;
  readonly valueBytes?: number;
}

export async function steadyLoad(
  scheduler: Scheduler,
  { rpc: { kv } }: Client,
  { durationMs, intervalMs, valueBytes = 8 }: Load,
): Promise<Sample[]> {
  const key = `load/${scheduler.nowMs}`;
  const value = new Uint8Array(valueBytes);
  const samples: Sample[] = [];
  const calls: Promise<unknown>[] = [];
  let acknowledged = 0;
  let lastPutMs = 0;
  const version = async (): Promise<number> =>
    Number((await kv.range({ key, keysOnly: true })).kvs[0]?.version ?? 0);
  const start = (kind: Sample['kind'], call: () => Promise<void>): void => {
    const startMs = scheduler.nowMs;
    const record = (): number => samples.push({ kind, startMs, tookMs: scheduler.nowMs - startMs });
    calls.push(call().then(record, (error: unknown) => scheduler.fail(error)));
  };
  for (let atMs = 0; atMs < durationMs; atMs += intervalMs) {
    start('put', async () => {
      await kv.put({ key, value });
      demand(atMs >= lastPutMs, 'a put was overtaken');
      lastPutMs = atMs;
      acknowledged++;
    });
    start('read', async () => {
      const before = acknowledged;
      demand((await version()) >= before, 'a read missed an acknowledged put');
    });
    await scheduler.sleep(intervalMs);
  }
  await Promise.all(calls);
  const applied = await version();
  demand(applied === acknowledged, `${acknowledged} puts were applied ${applied} times`);
  return samples;
}

export function medianMs(samples: readonly Sample[], kind: Sample['kind']): number {
  const times = samples.flatMap((sample) => (sample.kind === kind ? sample.tookMs : []));
  return times.sort((a, b) => a - b)[times.length >> 1];
}
