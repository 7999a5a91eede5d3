// `npm run bench -- counters --peer PATH_OF_ETCD [--seconds 8]`: 200 clients, each with its own
// connection, increment one key over three members. Go etcd runs two STM loops: that of clientv3,
// through etcd's benchmark tool, and that of etcd-ts/client, which backs off after a conflict.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { promisify } from 'node:util';
import { Client } from '../../src/client/client.js';
import { threeMembersIn } from '../../test/harness/cluster-processes.js';
import { built, OUR_ETCD } from '../../test/harness/oracles.js';
import { dataFolder, parseFlags } from '../load/command-line.js';
import { Latencies } from '../load/latencies.js';

const CLIENTS = 200;
const { values: flags } = parseFlags({
  options: { peer: { type: 'string' }, seconds: { type: 'string', default: '8' } },
});
const seconds = Number(flags.seconds);

async function onCluster(binary: string, run: (urls: string[]) => Promise<void>): Promise<void> {
  const folder = dataFolder();
  const cluster = await threeMembersIn(folder, binary);
  try {
    await cluster.start();
    await run(cluster.endpoints.split(','));
  } finally {
    await cluster.kill9();
    rmSync(folder, { recursive: true });
  }
}

/** Returns the cells of a row. */
async function measure(
  urls: string[],
  increment: (client: Client) => Promise<bigint>,
): Promise<string> {
  const clients = Array.from(
    { length: CLIENTS },
    (_, i) => new Client({ endpoints: urls[i % urls.length] }),
  );
  await Promise.all(clients.map((client) => client.kv.get('n')));
  const latencies = new Latencies();
  const values = new Set<bigint>();
  const startMs = performance.now();
  const work = async (client: Client): Promise<void> => {
    while (performance.now() < startMs + seconds * 1000) {
      const sentMs = performance.now();
      values.add(await increment(client));
      latencies.add(performance.now() - sentMs);
    }
    client.close();
  };
  await Promise.all(clients.map(work));
  assert.equal(values.size, latencies.count, 'the results are distinct');
  const perSecond = (values.size * 1000) / (performance.now() - startMs);
  return `${perSecond.toFixed(0)} | ${latencies.percentileMs(0.99).toFixed(0)}`;
}

async function stmIncrement(client: Client): Promise<bigint> {
  let value = 0n;
  await client.stm(
    async (stm) => {
      value = BigInt((await stm.get('n'))?.text ?? 0) + 1n;
      stm.put('n', String(value));
    },
    { attemptsMax: 1_000_000 },
  );
  return value;
}

async function measureClientv3(urls: string[]): Promise<string> {
  const goPackage = 'go.etcd.io/etcd/v3/tools/benchmark';
  const { stdout } = await promisify(execFile)(
    built('benchmark', { goPackage, module: 'benchmark' }),
    [
      'stm',
      '--txn-wr-percent=100',
      `--endpoints=${urls}`,
      `--clients=${CLIENTS}`,
      `--conns=${CLIENTS}`,
      `--total=${seconds * 50}`,
    ],
  );
  const figure = (pattern: RegExp): number => Number(pattern.exec(stdout)?.[1]);
  return `${figure(/Requests\/sec:\s+([\d.]+)/).toFixed(0)} | ${(figure(/99% in ([\d.]+)/) * 1000).toFixed(0)}`;
}

console.log('| Server | Method | increments/s | p99 ms |\n|---|---|---|---|');
await onCluster(OUR_ETCD, async (urls) => {
  console.log(`| etcd-ts | increment | ${await measure(urls, ({ kv }) => kv.increment('n'))} |`);
});
if (flags.peer !== undefined) {
  await onCluster(flags.peer, async (urls) => {
    console.log(`| Go etcd | clientv3 STM | ${await measureClientv3(urls)} |`);
    console.log(`| Go etcd | STM with backoff | ${await measure(urls, stmIncrement)} |`);
  });
}
