// Watchers of npm's etcd3. test/interop/clients/access/watcher-program.ts has the protocol.

import { createInterface } from 'node:readline';
import { Etcd3 } from 'etcd3';

for await (const line of createInterface({ input: process.stdin })) {
  const [id, hosts, username, password, ...keys] = line.split(' ');
  const client = new Etcd3({ hosts, auth: username ? { username, password } : undefined });
  for (const key of keys) {
    const watcher = client.watch().key(key).watcher();
    watcher.on('connected', () => console.log(id, key, 'created'));
    watcher.on('put', ({ value }) => console.log(id, key, 'value', String(value)));
    watcher.on('disconnected', ({ message }) => console.log(id, key, 'disconnected', message));
    watcher.on('error', ({ message }) => console.log(id, key, 'error', message));
  }
}
process.exit();
