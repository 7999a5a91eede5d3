// `npm run bench -- traffic-cost`: the cost that `etcdctl top` estimates for each kind of load, against
// the CPU time of the member. The weights in src/base/cost.ts are right if the ratios are alike.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '../../src/client/client.js';
import { MemberProcess } from '../../test/harness/member-process.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { dataFolder } from '../load/command-line.js';

const KEYS = 50_000;
const VALUE = Buffer.alloc(256, 'v');
const LARGE_VALUE = Buffer.alloc(100_000, 'v');
const ALL = { key: '/data/', rangeEnd: '/data0' };

const folder = dataFolder();
const member = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'data') });
await member.start();
const client = new Client({ endpoints: member.clientUrl, timeoutMs: 120_000 });
const { kv, maintenance, traffic, watch } = client.rpc;

/** The index order differs from the order of the revisions. */
const keyOf = (prefix: string, i: number): string => `${prefix}${(i * 7919) % KEYS}`;
const putMany = (prefix: string, i: number): Promise<unknown> =>
  kv.txn({
    success: Array.from({ length: 100 }, (_, j) => ({
      requestPut: { key: keyOf(prefix, 100 * i + j), value: VALUE },
    })),
  });

async function repeat(count: number, run: (i: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) await run(next++);
  };
  await Promise.all(Array.from({ length: Math.ceil(count / 200) }, work));
}

async function readTotals(): Promise<{ cpuMs: number; costMs: number }> {
  const page = await (await fetch(`${member.clientUrl}/metrics`)).text();
  const { total } = await traffic.top({ windowSeconds: 300 });
  return {
    cpuMs: 1000 * Number(/^process_cpu_seconds_total (\S+)$/m.exec(page)?.[1]),
    costMs: (total?.costUs ?? 0) / 1000,
  };
}

async function measure(
  name: string,
  count: number,
  run: (i: number) => Promise<unknown>,
): Promise<void> {
  const before = await readTotals();
  await repeat(count, run);
  const after = await readTotals();
  const cpuMs = after.cpuMs - before.cpuMs;
  const costMs = after.costMs - before.costMs;
  console.log(
    `| ${name} | ${cpuMs.toFixed(0)} | ${costMs.toFixed(0)} | ${(costMs / cpuMs).toFixed(2)} |`,
  );
}

try {
  await repeat(KEYS / 100, (i) => putMany('/data/', i));
  await repeat(10_000, (i) => kv.range({ key: keyOf('/data/', i) }));
  await repeat(10_000, (i) => kv.put({ key: keyOf('/put/', i), value: VALUE }));
  console.log('| Load | CPU ms | Cost ms | Ratio |\n|---|---|---|---|');
  await measure('get', 20_000, (i) => kv.range({ key: keyOf('/data/', i) }));
  await measure('put', 20_000, (i) => kv.put({ key: keyOf('/put/', i), value: VALUE }));
  await measure('put of 100 kB', 500, () => kv.put({ key: '/large', value: LARGE_VALUE }));
  await measure('get of 100 kB', 2000, () => kv.range({ key: '/large' }));
  await measure('txn of 100 puts', 1000, (i) => putMany(`/txn/${i % 2}/`, i >> 1));
  await measure('delete of 50,000 keys', 2, (i) =>
    kv.deleteRange({ key: `/txn/${i}/`, rangeEnd: `/txn/${i}0` }),
  );
  await measure('list of 500 keys', 600, () => kv.range({ ...ALL, limit: 500 }));
  await measure('sorted, limit 1', 40, () =>
    kv.range({ ...ALL, limit: 1, sortTarget: 3, sortOrder: 2 }),
  );
  await measure('sorted by value', 4, () =>
    kv.range({ ...ALL, limit: 1, sortTarget: 4, sortOrder: 2 }),
  );
  await measure('filtered', 100, () => kv.range({ ...ALL, minModRevision: 2 ** 40 }));
  await measure('count at an old revision', 100, () =>
    kv.range({ ...ALL, countOnly: true, revision: 250 }),
  );
  await measure('hash', 2, () => maintenance.hashKv({}));
  const stream = watch.watch();
  for (let i = 0; i < 500; i++) stream.send({ createRequest: { key: '/watched' } });
  for (let i = 0; i < 500; i++) await stream.next();
  await measure('put with 500 watchers', 200, async () => {
    await kv.put({ key: '/watched', value: VALUE });
    for (let i = 0; i < 500; i++) await stream.next();
  });
} finally {
  client.close();
  await member.kill9();
  rmSync(folder, { recursive: true });
}
