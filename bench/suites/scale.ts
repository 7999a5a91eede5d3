// `npm run bench -- scale --peer PATH_OF_ETCD`: one member with a large database or many keys.
// Needs 30 GB of disk. Flags are in scene-bench.ts.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, put } from '../../src/client/client.js';
import { createPrng } from '../../src/host/prng.js';
import { freePort, MemberProcess } from '../../test/harness/member-process.js';
import { parseFlags } from '../load/command-line.js';
import type { Figures } from '../load/figures-table.js';
import { Latencies } from '../load/latencies.js';
import { onServer, runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';
import type { ServerProcess } from '../load/server-process.js';

const FLAGS = [
  '--quota-backend-bytes=20000000000',
  // Filling takes few, large entries. These keep the log short, as after many small ones.
  '--snapshot-count=100',
  '--snapshot-catchup-entries=100',
];
const OBJECT = randomBytes(16_000);
const TIMEOUT_MS = 900_000;

/** Neighbours in key order are far apart in write order. */
const keyOf = (number: number): string => `/registry/pods/namespace-${number % 997}/pod-${number}`;

async function repeat(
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

async function timeMs(act: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await act();
  return performance.now() - startMs;
}

function fill(client: Client, keys: number, value: Uint8Array): Promise<Latencies> {
  const length = Math.min(125, Math.floor(800_000 / value.length));
  return repeat(keys / length, 8, (index) => {
    const then = Array.from({ length }, (_, i) => put(keyOf(index * length + i), value));
    return client.kv.txn({ then });
  });
}

async function restartSeconds(server: ServerProcess): Promise<number> {
  await server.stop();
  return (await server.timedStart()) / 1000;
}

/** From the start of an empty learner until it serves all keys. */
async function catchUpSeconds(server: ServerProcess, client: Client): Promise<number> {
  const [clientPort, peerPort] = [await freePort(), await freePort()];
  const { members } = await client.rpc.cluster.memberAdd({
    peerUrls: [`http://127.0.0.1:${peerPort}`],
    isLearner: true,
  });
  const learner = new MemberProcess({
    binary: server.kind.command.at(-1) ?? '',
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
    await learner.kill9();
  }
}

function scene(
  row: string,
  measure: (server: ServerProcess, client: Client) => Promise<Figures>,
): [string, Scene] {
  const run = onServer(FLAGS, async (server) => {
    const keepalive = { intervalMs: TIMEOUT_MS, timeoutMs: TIMEOUT_MS };
    const client = new Client({
      endpoints: `127.0.0.1:${server.clientPort}`,
      timeoutMs: TIMEOUT_MS,
      keepalive,
    });
    return { [row]: await measure(server, client).finally(() => client.close()) };
  });
  return [row, run];
}

function ofSize(gibibytes: number): [string, Scene] {
  return scene(`${gibibytes}GiB`, async (server, client) => {
    const keys = Math.floor((gibibytes * 2 ** 30) / 16_384);
    const random = createPrng(1);
    const fillMs = await timeMs(() => fill(client, keys, OBJECT));
    const puts = await repeat(4000, 16, () => client.kv.put(keyOf(random.below(keys)), OBJECT));
    const lists = await repeat(40, 1, () =>
      client.kv.list({ from: keyOf(random.below(keys)) }, { limit: 500 }),
    );
    return {
      'fill, s': fillMs / 1000,
      'put p50, ms': puts.percentileMs(0.5),
      'put p99, ms': puts.percentileMs(0.99),
      'list of 500 p50, ms': lists.percentileMs(0.5),
      'RSS, MiB': server.residentBytes() / 2 ** 20,
      'restart, s': await restartSeconds(server),
      'defragmentation, s': (await timeMs(() => client.rpc.maintenance.defragment({}))) / 1000,
      'new member, s': await catchUpSeconds(server, client),
    };
  });
}

const manyKeys = scene('3M-keys', async (server, client) => {
  await fill(client, 3_000_000, OBJECT.subarray(0, 256));
  const seconds: number[] = [];
  while (seconds.length < 3) seconds.push(await restartSeconds(server));
  return {
    'restart, s': seconds.sort((a, b) => a - b)[1],
    'RSS, MiB': server.residentBytes() / 2 ** 20,
  };
});

await runScenes(
  {
    script: 'scale',
    scenes: Object.fromEntries([ofSize(0.8), ofSize(8), manyKeys]),
    marks: { '3M-keys: restart, s': { ratio: 0.5 } },
    isUnprobed: true,
  },
  parseFlags({ options: SCENE_OPTIONS }).values,
);
