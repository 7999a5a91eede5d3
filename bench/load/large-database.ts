// What the benchmarks of one member with a large database share.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, put } from '../../src/client/client.js';
import { freePort, MemberProcess } from '../../test/harness/member-process.js';
import { Latencies } from './latencies.js';
import type { ServerProcess } from './server-process.js';

export const FLAGS = [
  '--quota-backend-bytes=34359738368',
  // Filling takes few, large entries. These keep the log short, as after many small ones.
  '--snapshot-count=100',
  '--snapshot-catchup-entries=100',
];
export const OBJECT = randomBytes(16_000);
export const TIMEOUT_MS = 900_000;

export const keysOf = (gibibytes: number): number => Math.floor((gibibytes * 2 ** 30) / 16_384);

export async function timeMs(act: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await act();
  return performance.now() - startMs;
}

/** From the start of an empty learner until it serves all keys. */
export async function catchUpSeconds(
  server: ServerProcess,
  client: Client,
  onStart?: (learner: MemberProcess) => void,
): Promise<number> {
  const [clientPort, peerPort] = [await freePort(), await freePort()];
  const { member, members } = await client.rpc.cluster.memberAdd({
    peerUrls: [`http://127.0.0.1:${peerPort}`],
    isLearner: true,
  });
  const learner = new MemberProcess({
    binary: server.kind.command[0],
    leadingArgs: server.kind.command.slice(1),
    name: 'learner',
    dataDir: join(server.dataDir, '..', 'learner'),
    clientPort,
    peerPort,
    initialCluster: members
      .map(({ name, peerUrls }) => `${name || 'learner'}=${peerUrls[0]}`)
      .join(),
    flags: [...FLAGS, '--initial-cluster-state=existing'],
  });
  await client.kv.put('last', '');
  const hasLastKey = async (): Promise<boolean> => {
    const reader = new Client({ endpoints: learner.clientUrl, timeoutMs: 500 });
    const found = await reader.kv.get('last', { serializable: true }).catch(() => undefined);
    reader.close();
    return found !== undefined;
  };
  const startMs = performance.now();
  learner.spawn();
  onStart?.(learner);
  try {
    while (!(await hasLastKey())) {
      if (!learner.isRunning || performance.now() > startMs + TIMEOUT_MS) {
        assert.fail(learner.logText);
      }
      // A Go member can stay unready after a snapshot until it applies another entry.
      await client.kv.put('last', '');
      await sleep(50);
    }
    return (performance.now() - startMs) / 1000;
  } finally {
    await (server.kind.isProfiled ? learner.stop() : learner.kill9());
    await client.rpc.cluster.memberRemove({ id: member?.id ?? 0n });
    await rm(learner.dataDir, { recursive: true, force: true });
  }
}

export function patientClient({ clientUrl }: ServerProcess): Client {
  const keepalive = { intervalMs: TIMEOUT_MS, timeoutMs: TIMEOUT_MS };
  return new Client({ endpoints: clientUrl, timeoutMs: TIMEOUT_MS, keepalive });
}

/** Neighbours in key order are far apart in write order. */
export const keyOf = (number: number): string =>
  `/registry/pods/namespace-${number % 997}/pod-${number}`;

export async function repeat(
  total: number,
  writers: number,
  act: (index: number) => Promise<unknown>,
): Promise<Latencies> {
  const latencies = new Latencies();
  let next = 0;
  const loop = async (): Promise<void> => {
    while (next < total) latencies.add(await timeMs(() => act(next++)));
  };
  await Promise.all(Array.from({ length: writers }, loop));
  return latencies;
}

export function fill(client: Client, keys: number, value: Uint8Array): Promise<Latencies> {
  const perTxn = Math.min(125, Math.floor(800_000 / value.length));
  return repeat(keys / perTxn, 8, (index) => {
    const length = Math.min(perTxn, keys - index * perTxn);
    const then = Array.from({ length }, (_, i) => put(keyOf(index * perTxn + i), value));
    return client.kv.txn({ then });
  });
}
