// A rate limit that all instances share: five requests in each window of two seconds.
// Start it in several terminals at once: node examples/rate-limit.mjs NAME
//
// The key's lease is the window and its version is the count, so no instance's clock matters.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch
import { Client, compare, exists, missing, put, txn } from 'etcd-ts';

const KEY = 'limits/partner-api';
const LIMIT = 5;
const WINDOW_SECONDS = 2;
const name = process.argv[2] ?? `client-${process.pid}`;
const client = new Client({ endpoints: process.env.ETCD_ENDPOINTS });

async function openWindow() {
  const lease = await client.grantLease(WINDOW_SECONDS);
  const then = [put(KEY, '', { lease })];
  return (await client.kv.txn({ if: [missing(KEY)], then })).succeeded;
}

async function acquire() {
  const count = txn({
    if: [compare(KEY, 'version', '<', LIMIT)],
    then: [put(KEY, '', { ignoreLease: true })],
  });
  for (;;) {
    const window = await client.kv.txn({ if: [exists(KEY)], then: [count] });
    if (window.succeeded ? window.results[0].succeeded : await openWindow()) return;
    if (!window.succeeded) continue;
    console.log(`${name} waits for the next window`);
    const options = { fromRevision: window.revision + 1, only: 'delete' };
    for await (const _ of client.watch(KEY, options)) break;
  }
}

for (let request = 1; request <= 4; request++) {
  await acquire();
  console.log(`${name} sent request ${request}`);
}
client.close();
