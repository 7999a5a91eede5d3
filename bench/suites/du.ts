// `npm run bench -- du`: the latency of 500 puts per second while a member computes `du` over a million
// keys. At depth 3 there are more directories than it tracks.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, put } from '../../src/client/client.js';
import { MemberProcess } from '../../test/harness/member-process.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { dataFolder } from '../load/command-line.js';
import { Latencies } from '../load/latencies.js';
import { sendAt } from '../load/paced-requests.js';

const KEYS = 1_000_000;
const VALUE = Buffer.alloc(256, 'v');

async function fill({ kv }: Client): Promise<void> {
  let count = 0;
  const nextKey = (): string => `/registry/kind-${count % 20}/ns-${count % 4999}/object-${count++}`;
  const write = async (): Promise<void> => {
    while (count < KEYS) {
      const then = Array.from({ length: 125 }, () => put(nextKey(), VALUE));
      await kv.txn({ then });
    }
  };
  await Promise.all(Array.from({ length: 8 }, write));
}

async function measure({ kv }: Client, name: string, work: Promise<unknown>): Promise<void> {
  const latencies = new Latencies();
  const startMs = performance.now();
  let isOver = false;
  const load = sendAt(
    500,
    () => isOver,
    async (key) => {
      const sentMs = performance.now();
      await kv.put(key, VALUE);
      latencies.add(performance.now() - sentMs);
    },
  );
  await work;
  isOver = true;
  await load;
  const cells = [
    (performance.now() - startMs) / 1000,
    latencies.percentileMs(0.5),
    latencies.percentileMs(0.99),
  ];
  console.log(`| ${name} | ${cells.map((cell) => cell.toFixed(1)).join(' | ')} |`);
}

const folder = dataFolder();
const member = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'data') });
await member.start();
const client = new Client({ endpoints: member.clientUrl });
try {
  await fill(client);
  console.log('| Beside the puts | s | put p50 ms | put p99 ms |\n|---|---|---|---|');
  await measure(client, 'nothing', sleep(3000));
  for (const depth of [1, 2, 3]) {
    const usage = client.rpc.usage.keyUsage({ prefix: '/', depth, top: 10 });
    await measure(client, `du --depth ${depth}`, usage);
    assert.equal((await usage).total?.keys, KEYS);
  }
} finally {
  client.close();
  await member.kill9();
  rmSync(folder, { recursive: true });
}
