// A periodic job that runs on one instance at a time. Another takes over when the leader stops.
// Start it in several terminals: node examples/leader-worker.mjs NAME
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, put } from 'etcd-ts';

const name = process.argv[2] ?? `worker-${process.pid}`;
const client = new Client({ endpoints: process.env.ETCD_ENDPOINTS });
const stopping = new AbortController();
process.once('SIGINT', () => stopping.abort());

async function lead(session) {
  console.log(`${name} is a candidate`);
  const leadership = await client
    .election('worker/leader')
    .campaign(session, name, { signal: stopping.signal });
  const signal = AbortSignal.any([leadership.signal, stopping.signal]);
  for (;;) {
    // The condition stops a leader that was paused for longer than its TTL.
    const then = [put('worker/last-run', name)];
    const { succeeded } = await client.kv.txn({ if: [leadership.isHeld], then }, { signal });
    if (!succeeded) return;
    console.log(`${name} ran the job`);
    await sleep(1000, undefined, { signal });
  }
}

while (!stopping.signal.aborted) {
  try {
    const session = await client.openSession({ ttlSeconds: 10, signal: stopping.signal });
    await lead(session).finally(() => session.close());
  } catch (error) {
    if (stopping.signal.aborted) break;
    console.log(`${name} is retrying: ${error.message}`);
    await sleep(1000);
  }
}
client.close();
