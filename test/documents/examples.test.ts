// Runs the programs in examples/ as their head comments describe.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { startEtcd } from '../../src/embed/etcd.js';
import { ROOT } from '../harness/oracles.js';

test('examples', { timeout: 180_000 }, async (t) => {
  const etcd = await startEtcd();
  t.after(() => etcd.stop());
  const { kv } = etcd.client;
  const start = (name: string, ...args: string[]) => {
    const child = spawn(process.execPath, [join(ROOT, 'examples', `${name}.mjs`), ...args], {
      env: { ...process.env, ETCD_ENDPOINTS: etcd.endpoints.join() },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    t.after(() => child.kill('SIGKILL'));
    const exited = once(child, 'exit');
    let unread = '';
    child.stdout.on('data', (chunk) => {
      unread += chunk;
    });
    return {
      async prints(line: string): Promise<void> {
        while (!unread.includes(`${line}\n`)) await once(child.stdout, 'data');
        unread = unread.slice(unread.indexOf(`${line}\n`) + line.length);
      },
      exited,
      async interrupt(): Promise<void> {
        child.kill('SIGINT');
        assert.deepEqual(await exited, [0, null]);
      },
    };
  };

  await t.test('service discovery', async () => {
    const [a, b] = ['a', 'b'].map((name) => start('service-discovery', name));
    await a.prints('hello from b');
    await b.prints('hello from a');
    await b.interrupt();
    await a.prints('instances: a');
    await a.interrupt();
    assert.equal(await kv.count({ prefix: 'services/' }), 0);
  });

  await t.test('a worker that ignores a lost lock', async () => {
    const program = start('lost-lock');
    await program.prints('the careless worker overwrote the report');
    await program.prints('the fenced worker left the report alone');
  });

  await t.test('live configuration', async () => {
    const program = start('live-configuration');
    await program.prints('log-level=info pool-size=10');
    await kv.put('config/pool-size', 'many');
    await program.prints('ignored: many is not a valid pool-size');
    await kv.put('config/log-level', 'debug');
    await program.prints('log-level=debug pool-size=10');
    await program.interrupt();
  });

  await t.test('sharding', async () => {
    const owners = async (expected: RegExp): Promise<string> => {
      for (;;) {
        const { kvs } = await kv.list({ prefix: 'sharding/shards/' });
        const names = kvs.map(({ text }) => text).join('');
        if (new Set(kvs.map(({ key }) => key.split('/')[2])).size === 8 && expected.test(names))
          return names;
        await sleep(20);
      }
    };
    const a = start('sharding', 'a');
    await owners(/^a{8}$/);
    const b = start('sharding', 'b');
    const shard = (await owners(/^(?=.*a)(?=.*b).{8}$/)).indexOf('b');
    await a.prints(`a left shard ${shard}`);
    await b.prints(`b serves shard ${shard}`);
    await a.interrupt();
    await owners(/^b{8}$/);
    await b.interrupt();
    assert.equal(await kv.count({ prefix: 'sharding/' }), 0);
  });

  await t.test('shared rate limit', async () => {
    const changes = etcd.client.watch('limits/partner-api', { only: 'put' });
    await changes.begun;
    for (const program of ['a', 'b'].map((name) => start('rate-limit', name)))
      assert.deepEqual(await program.exited, [0, null]);
    const counts: number[] = [];
    for await (const { events } of changes)
      if (counts.push(...events.map(({ kv }) => kv.version)) >= 8) break;
    assert.equal(counts.length, 8);
    assert.ok(Math.max(...counts) <= 5, String(counts));
  });

  await t.test('leader-elected worker', async () => {
    const a = start('leader-worker', 'a');
    await a.prints('a ran the job');
    const b = start('leader-worker', 'b');
    await b.prints('b is a candidate');
    await a.prints('a ran the job');
    assert.equal((await kv.get('worker/last-run'))?.text, 'a');
    await a.interrupt();
    await b.prints('b ran the job');
    assert.equal((await kv.get('worker/last-run'))?.text, 'b');
    await b.interrupt();
  });
});
