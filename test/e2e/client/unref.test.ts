// Whether a program that never closes its client exits, with and without `unref`.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { startServer } from '../../harness/built-server.js';
import { freePort } from '../../harness/free-port.js';
import { ROOT } from '../../harness/oracles.js';

/** `later` runs only if something else keeps the process alive until then. */
const PRELUDE = `const { Client } = require(${JSON.stringify(join(ROOT, 'dist/bin/client.cjs'))});
  const endpoints = process.argv.slice(1);
  const later = () => new Promise((resolve) => setTimeout(resolve, 300).unref());
  const client = new Client({ endpoints, timeoutMs: 60000, autoSyncIntervalMs: 600000 });`;

const PROGRAMS = {
  'calls finish, and then the process exits': `client.unref();
    await client.kv.put('a', '1');
    await client.withLock('lock', later);
    await client.stm(async (stm) => stm.put('a', '2'));`,
  'a call that started earlier finishes': `const put = client.kv.put('a', '1');
    client.unref();
    await put;`,
  'a watch keeps it alive': `const { revision } = await client.unref().kv.put('w', '1');
    later().then(() => client.kv.put('w', '2'));
    for await (const _ of client.watch('w', { fromRevision: revision + 1 })) break;`,
  'a cache keeps it alive': `const cache = await client.unref().cache({ prefix: 'c' });
    await later();
    cache.close();`,
  'a session keeps it alive': `const session = await client.unref().openSession();
    await later();
    await session.close();`,
  'ref undoes it': `await client.unref().kv.get('a');
    client.ref();
    await later();
    client.unref();`,
  'without unref, a connection keeps it alive': `await client.kv.get('a');
    await later();
    client.close();`,
  'a call waits for an unreachable member': `client.unref().setEndpoints(endpoints[1]);
    await client.kv.get('a', { timeoutMs: 300 }).catch(() => undefined);`,
};

test('client.unref()', { concurrency: true }, async (t) => {
  const { clientUrl } = await startServer(t);
  const endpoints = [clientUrl, `127.0.0.1:${await freePort()}`];
  const runs = Object.entries(PROGRAMS).map(([name, body]) =>
    t.test(name, async () => {
      const program = `${PRELUDE} (async () => { ${body} console.log('finished'); })();`;
      const args = ['-e', program, ...endpoints];
      const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 30_000 });
      assert.equal(stdout, 'finished\n');
    }),
  );
  await Promise.all(runs);
});
