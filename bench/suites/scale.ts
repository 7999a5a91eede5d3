// `npm run bench -- scale --peer PATH_OF_ETCD`: one member with a large database or many keys.
// Flags are in scene-bench.ts. A scenario needs about three times its database size in disk space.
//
//   0.8GiB, 8GiB, 3M-keys           latencies, memory, defragmentation
//   restart-1GiB, restart-8GiB      only the restarts and the new member
//   restart-1M-keys                 only the restarts

import assert from 'node:assert/strict';
import type { Client } from '../../src/client/client.js';
import { createPrng } from '../../src/host/prng.js';
import { parseFlags } from '../load/command-line.js';
import type { Figures } from '../load/figures-table.js';
import {
  catchUpSeconds,
  FLAGS,
  fill,
  keyOf,
  keysOf,
  OBJECT,
  patientClient,
  repeat,
  timeMs,
} from '../load/large-database.js';
import { onServer, runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';
import type { ServerProcess } from '../load/server-process.js';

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

function scene(
  row: string,
  measure: (server: ServerProcess, client: Client) => Promise<Figures>,
): [string, Scene] {
  const run = onServer(FLAGS, async (server) => {
    const client = patientClient(server);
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

await runScenes(
  {
    scenes: Object.fromEntries([
      ...[ofSize(0.8), ofSize(8), manyKeys],
      ...[restartOfSize(1), restartOfSize(8), restartOfManyKeys],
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
