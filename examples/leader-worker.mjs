// A periodic job that runs on one instance at a time. Another takes over when the leader stops.
// Start it in several terminals: node examples/leader-worker.mjs NAME
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, put } from 'etcd-ts';

const name = process.argv[2] ?? `worker-${process.pid}`;
const client = new Client({ endpoints: process.env.ETCD_ENDPOINTS });
const stopping = new AbortController();
process.once('SIGINT', () => stopping.abort());

async function work({ signal, isHeld }) {
  for (;;) {
    // The condition stops a leader that was paused for longer than its TTL.
    const then = [put('worker/last-run', name)];
    const { succeeded } = await client.kv.txn({ if: [isHeld], then }, { signal });
    if (!succeeded) return;
    console.log(`${name} ran the job`);
    await sleep(1000, undefined, { signal });
  }
}

console.log(`${name} is a candidate`);
await client.election('worker/leader').runWhileLeader(name, work, {
  ttlSeconds: 10,
  signal: stopping.signal,
  onRetry: (error) => console.log(`${name} is retrying: ${error.message}`),
});
client.close();
