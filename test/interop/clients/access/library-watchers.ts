// Watchers of etcd-ts's client library. watcher-program.ts has the protocol.

import { createInterface } from 'node:readline';
import { Client } from '../../../../src/client/client.js';

async function follow(id: string, client: Client, key: string): Promise<void> {
  const watch = client.watch(key);
  await watch.begun;
  console.log(id, key, 'created');
  for await (const { events } of watch) {
    for (const { kv } of events) console.log(id, key, 'value', kv.text);
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const [id, endpoints, user, password, ...keys] = line.split(' ');
  const client = new Client({ endpoints, account: user ? { user, password } : undefined });
  for (const key of keys) {
    follow(id, client, key).catch(({ message }) => console.log(id, key, 'error', message));
  }
}
process.exit();
