// `npm run bench -- scale --peer PATH_OF_ETCD`: one member with a large database or many keys.
// Flags are in scene-bench.ts. A scenario needs about three times its database size in disk space.
//
//   0.8GiB, 8GiB, 3M-keys           latencies, memory, defragmentation
//   restart-1GiB, restart-8GiB      only the restarts and the new member
//   restart-1M-keys                 only the restarts
//   lifecycle-1GiB, lifecycle-20GiB fill, compaction, defragmentation, backup and restart, with peak RSS

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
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
  '--quota-backend-bytes=34359738368',
  // Filling takes few, large entries. These keep the log short, as after many small ones.
  '--snapshot-count=100',
  '--snapshot-catchup-entries=100',
];
const OBJECT = randomBytes(16_000);
const TIMEOUT_MS = 900_000;

/** Neighbours in key order are far apart in write order. */
const keyOf = (number: number): string => `/registry/pods/namespace-${number % 997}/pod-${number}`;

const keysOf = (gibibytes: number): number => Math.floor((gibibytes * 2 ** 30) / 16_384);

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
  const perTxn = Math.min(125, Math.floor(800_000 / value.length));
  return repeat(keys / perTxn, 8, (index) => {
    const length = Math.min(perTxn, keys - index * perTxn);
    const then = Array.from({ length }, (_, i) => put(keyOf(index * perTxn + i), value));
    return client.kv.txn({ then });
  });
}

async function restartSeconds(server: ServerProcess): Promise<number> {
  await server.stop();
  return (await server.timedStart()) / 1000;
}

/** The member is killed under load, so that its WAL is ahead of its database. */
async function crashSeconds(server: ServerProcess, client: Client): Promise<number> {
  await repeat(500, 16, (index) => client.kv.put(`before-crash-${index}`, OBJECT));
  await server.kill9();
  return (await server.timedStart()) / 1000;
}

async function restarts(server: ServerProcess, client: Client, keys: number): Promise<Figures> {
  const figures = {
    'restart after kill -9, s': await crashSeconds(server, client),
    'restart, s': await restartSeconds(server),
  };
  assert.equal(await client.kv.count({ prefix: '/registry/' }), keys);
  return figures;
}

/** From the start of an empty learner until it serves all keys. */
async function catchUpSeconds(server: ServerProcess, client: Client): Promise<number> {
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
    rmSync(learner.dataDir, { recursive: true, force: true });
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
    const keys = keysOf(gibibytes);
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

function restartOfSize(gibibytes: number): [string, Scene] {
  return scene(`restart-${gibibytes}GiB`, async (server, client) => {
    const keys = keysOf(gibibytes);
    await fill(client, keys, OBJECT);
    // First, so that the sender is not a member that has just started.
    const figures = { 'new member, s': await catchUpSeconds(server, client) };
    return { ...(await restarts(server, client, keys)), ...figures };
  });
}

const restartOfManyKeys = scene('restart-1M-keys', async (server, client) => {
  await fill(client, 1_000_000, OBJECT.subarray(0, 256));
  return restarts(server, client, 1_000_000);
});

function lifecycle(gibibytes: number): [string, Scene] {
  return scene(`lifecycle-${gibibytes}GiB`, async (server, client) => {
    const keys = keysOf(gibibytes);
    const backupPath = join(server.dataDir, '..', 'backup.db');
    const figures: Record<string, number> = {};
    const step = async (name: string, act: () => Promise<unknown>): Promise<void> => {
      server.forgetPeak();
      figures[`${name}, s`] = (await timeMs(act)) / 1000;
      figures[`${name}: peak RSS, MiB`] = server.peakBytes() / 2 ** 20;
    };
    await step('fill', async () => {
      await fill(client, keys, OBJECT);
      // Older revisions for the compaction to remove.
      await fill(client, Math.floor(keys / 20), OBJECT);
    });
    const { header, dbSize } = await client.rpc.maintenance.status({});
    figures['database, GiB'] = Number(dbSize) / 2 ** 30;
    const revision = header?.revision ?? 0;
    await step('compaction', () => client.rpc.kv.compact({ revision, physical: true }));
    await step('defragmentation', () => client.rpc.maintenance.defragment({}));
    await step('backup', () => client.snapshots.save(backupPath));
    rmSync(backupPath);
    Object.assign(figures, await restarts(server, client, keys));
    figures['restart: peak RSS, MiB'] = server.peakBytes() / 2 ** 20;
    return figures;
  });
}

await runScenes(
  {
    scenes: Object.fromEntries([
      ...[ofSize(0.8), ofSize(8), manyKeys],
      ...[restartOfSize(1), restartOfSize(8), restartOfManyKeys],
      ...[lifecycle(1), lifecycle(20)],
    ]),
    marks: {
      '3M-keys: restart, s': { ratio: 0.5 },
      'restart-8GiB: restart, s': { ratio: 0.25 },
      'restart-8GiB: restart after kill -9, s': { ratio: 0.25 },
      'restart-8GiB: new member, s': { ratio: 0.8 },
    },
    isUnprobed: true,
  },
  parseFlags({ options: SCENE_OPTIONS }).values,
);
