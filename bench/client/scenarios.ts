// The scenarios in which `bench -- client` compares two builds of the library. Lower is better in each.

import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { mock } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, Stm } from '../../src/client/client.js';

/** A cluster of three members without keys. */
export interface Stage {
  readonly endpoints: readonly string[];
  readonly follower: { readonly endpoint: string; readonly pid: number };
  connect(endpoints: string | readonly string[]): Client;
}

interface Scenario {
  readonly metric: string;
  /** A difference of up to this is noise, however small the release's value is. */
  readonly noise: number;
  measure(stage: Stage): Promise<number>;
}

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'frozen-queue': { metric: 'longest gap of 8 workers, ms', noise: 800, measure: frozenQueue },
  'mixed-stm': { metric: 'median of quick calls beside 10 slow, ms', noise: 30, measure: mixedStm },
  'stm-outage': { metric: 'last failure with timeoutMs 5000, ms', noise: 0, measure: stmOutage },
  'cache-memory': { metric: 'bytes per key that was read', noise: 0, measure: cacheMemory },
  'server-pause': { metric: 'new connections of 50 clients', noise: 0, measure: serverPause },
};

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1];
}

/** Round-robin decides whether a read or a delete hangs, so there are three clients with a queue each. */
async function frozenQueue(stage: Stage): Promise<number> {
  const clients = await times(3, async (index) => {
    const client = stage.connect(stage.endpoints);
    await times(1200, () => client.queue(`q${index}`).enqueue('item'));
    return client;
  });
  const signal = AbortSignal.timeout(12_000);
  const gaps = times(clients.length, async (index) => {
    const queue = clients[index].queue(`q${index}`);
    let lastMs = performance.now();
    let gapMs = 0;
    await times(8, async () => {
      while (!signal.aborted) {
        if (!(await queue.dequeue({ signal }).catch(() => undefined))) continue;
        gapMs = Math.max(gapMs, performance.now() - lastMs);
        lastMs = performance.now();
        await sleep(100);
      }
    });
    return Math.max(gapMs, performance.now() - lastMs);
  });
  await sleep(1000);
  await whileFrozen(stage, () => sleep(11_000));
  return Math.max(...(await gaps));
}

async function mixedStm({ connect, endpoints }: Stage): Promise<number> {
  const client = connect(endpoints);
  let isOver = false;
  const slow = times(10, async () => {
    while (!isOver) await client.stm((stm) => increment(stm).then(() => sleep(300)));
  });
  await sleep(500);
  const durations: number[] = [];
  for (const endMs = performance.now() + 3000; performance.now() < endMs; await sleep(100))
    durations.push(...(await times(5, () => durationMs(client.stm(increment)))));
  isOver = true;
  await slow;
  return median(durations);
}

async function stmOutage(stage: Stage): Promise<number> {
  const client = stage.connect(stage.follower.endpoint);
  let runs = 0;
  const work = async (stm: Stm): Promise<void> => {
    runs++;
    await increment(stm);
    await sleep(50);
  };
  const calls = Array.from({ length: 20 }, () => client.stm(work, { timeoutMs: 5000 }));
  while (runs <= calls.length + 1) await sleep(5);
  return whileFrozen(stage, () => durationMs(Promise.allSettled(calls)));
}

async function cacheMemory({ connect, endpoints }: Stage): Promise<number> {
  const client = connect(endpoints);
  const value = 'v'.repeat(64);
  await times(2000, (index) => client.kv.put(`config/${index}`, value));
  const before = await usedBytes();
  const caches = await times(25, () => client.cache({ prefix: 'config/' }));
  for (const cache of caches) for (const kv of cache) assert.equal(kv.value.length, value.length);
  return ((await usedBytes()) - before) / (caches.length * caches[0].size);
}

async function serverPause(stage: Stage): Promise<number> {
  const connects = mock.method(Socket.prototype, 'connect').mock;
  const clients = Array.from({ length: 50 }, () => stage.connect(stage.follower.endpoint));
  let isOver = false;
  const reads = times(clients.length, async (index) => {
    for (; !isOver; await sleep(100)) await clients[index].kv.get('k');
  });
  await sleep(1000);
  assert.equal(connects.callCount(), clients.length);
  await whileFrozen(stage, () => sleep(1200));
  await sleep(1000);
  isOver = true;
  await reads;
  return connects.callCount() - clients.length;
}

async function whileFrozen<Result>(
  { follower }: Stage,
  work: () => Promise<Result>,
): Promise<Result> {
  process.kill(follower.pid, 'SIGSTOP');
  return work().finally(() => process.kill(follower.pid, 'SIGCONT'));
}

async function increment(stm: Stm): Promise<void> {
  stm.put('n', String(Number((await stm.get('n'))?.text ?? 0) + 1));
}

async function durationMs(work: Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work;
  return performance.now() - startMs;
}

async function usedBytes(): Promise<number> {
  assert.ok(globalThis.gc, 'this scenario needs --expose-gc');
  for (let round = 0; round < 3; round++) {
    await sleep(50);
    globalThis.gc();
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function times<Result>(count: number, run: (index: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length: count }, (_, index) => run(index)));
}
