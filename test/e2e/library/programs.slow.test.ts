// What only whole processes show: cluster workers, blocked event loops, and when a program exits.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { temporaryFolder } from '../../harness/folders.js';
import { BUNDLES } from './built-library.js';

const PRELUDE = `const assert = require('node:assert/strict');
  const { once } = require('node:events');
  const { Client } = require(${JSON.stringify(join(BUNDLES, 'client.cjs'))});
  const { startCluster, startEtcd } = require(${JSON.stringify(join(BUNDLES, 'embed.cjs'))});`;

const PROGRAMS = {
  'cluster workers get their own ports, or "address in use"': `const cluster = require('node:cluster');
    if (cluster.isWorker) {
      const starting = startEtcd({ listenClientUrls: process.env.URL });
      return process.send(await starting.then(({ endpoints }) => endpoints[0], String));
    }
    const start = async (URL) => (await once(cluster.fork({ URL }), 'message'))[0];
    const first = await start('http://127.0.0.1:0');
    assert.notEqual(await start('http://127.0.0.1:0'), first);
    assert.match(await start(first), /address already in use/);
    for (const worker of Object.values(cluster.workers)) worker.process.kill();`,
  'reading a cache does not enlarge it': `require('node:v8').setFlagsFromString('--expose-gc');
    const gc = require('node:vm').runInNewContext('gc');
    const heapBytes = async () => {
      await new Promise(setImmediate);
      gc();
      return process.memoryUsage().heapUsed;
    };
    const { client } = (await startEtcd()).unref();
    await Promise.all(Array.from({ length: 500 }, (_, i) => client.kv.put('k' + i, 'value')));
    const before = await heapBytes();
    const caches = await Promise.all(Array.from({ length: 40 }, () => client.cache({ prefix: 'k' })));
    for (const cache of caches) assert.ok(cache.list().every((kv) => kv.value.length === 5));
    const bytesPerKey = ((await heapBytes()) - before) / (caches.length * 500);
    assert.ok(bytesPerKey < 560, bytesPerKey + ' bytes per key');`,
  'withLock rejects after work that blocked for longer than the TTL': `const { client } = (await startEtcd()).unref();
    const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2001);
    await assert.rejects(client.withLock('a', block, { ttlSeconds: 2 }), { reason: 'leaseNotFound' });
    const { signal } = await client.lock('b', { ttlSeconds: 2 });
    block();
    await assert.rejects(client.kv.put('k', 'stale', { signal }), { reason: 'leaseNotFound' });
    assert.equal(await client.kv.count('k'), 0);`,
  'awaited work outlives the unref of a member, and open handles do not': `const etcd = (await startEtcd()).unref();
    const { client } = etcd;
    await client.kv.put('l/other', '', { ttlSeconds: 2 });
    await client.lock('l');
    await assert.rejects(client.queue('q').dequeue({ timeoutMs: 200 }), { reason: 'deadlineExceeded' });
    await etcd.restart();
    await etcd.advanceTime(100_000);
    await client.cache('k');
    await client.service('s').register('a');
    client.watch('k')[Symbol.asyncIterator]().next();`,
  'awaited work outlives the unref of a cluster': `const cluster = (await startCluster()).unref();
    await cluster.client.kv.put('k', 'v');
    for await (const _ of cluster.client.kv.scan('k'));
    await cluster.client.watch('k').begun;
    await cluster.elect();`,
  'close ends unread watches, waits and a hung account function': `const etcd = await startEtcd();
    const { endpoints } = etcd;
    const client = new Client({ endpoints });
    await client.watch('k').begun;
    await etcd.client.watch('k').begun;
    for (let i = 0; i < 40; i++) await client.kv.put('k', 'v');
    const hung = new Client({ endpoints, account: () => new Promise(() => hung.close()) });
    await assert.rejects(hung.kv.get('k'), { reason: 'closed' });
    const waits = [1, 2].map(() => client.queue('q').dequeue({ timeoutMs: 600_000 }));
    client.close();
    await Promise.all(waits.map((wait) => assert.rejects(wait, { reason: 'closed' })));
    await etcd.stop();`,
};

for (const [name, body] of Object.entries(PROGRAMS)) {
  test(name, async (t) => {
    const path = join(temporaryFolder(t, 'program'), 'program.cjs');
    writeFileSync(path, `${PRELUDE} (async () => { ${body} console.log('finished'); })();`);
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [path], {
      timeout: 90_000,
    });
    assert.equal(stdout + stderr, 'finished\n');
  });
}
