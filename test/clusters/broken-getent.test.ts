// Name resolution does not depend on getent: the programs fall back, and the libraries never run it.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { startServer } from '../harness/built-server.js';
import { temporaryFolder } from '../harness/folders.js';
import { ROOT } from '../harness/oracles.js';

/** Resolves with whether the program has run getent. */
async function runWithGetent(t, script: string, args: string[]): Promise<boolean> {
  const folder = temporaryFolder(t, 'getent');
  writeFileSync(join(folder, 'getent'), `#!/bin/sh\n: >"$0.ran"\n${script}\n`, { mode: 0o755 });
  const env = { ...process.env, PATH: `${folder}:${process.env.PATH}` };
  await promisify(execFile)(process.execPath, args, { env, cwd: ROOT });
  return existsSync(join(folder, 'getent.ran'));
}

test('a name of the hosts file resolves', { concurrency: true }, async (t) => {
  // Only the lowercase name bypasses getent.
  const endpoint = `LOCALHOST:${new URL((await startServer(t)).clientUrl).port}`;
  const etcdctl = ['bin/etcdctl', `--endpoints=${endpoint}`, '--dial-timeout=20s'];
  etcdctl.push('--command-timeout=20s', 'get', 'k');
  const program = `
    const client = new (require('etcd-ts').Client)({ endpoints: '${endpoint}', timeoutMs: 20000 });
    client.kv.get('k').then(() => client.close());`;
  await Promise.all([
    ...Object.entries({
      'cannot run': 'exit 126',
      'finds nothing': 'exit 2',
      hangs: 'exec sleep 60',
      'loses its shell': 'kill -KILL $PPID',
    }).map(([fault, script]) =>
      t.test(`in etcdctl if getent ${fault}`, async (t) =>
        assert.equal(await runWithGetent(t, script, etcdctl), process.platform === 'linux'),
      ),
    ),
    t.test('in the library without getent', async (t) =>
      assert.equal(await runWithGetent(t, 'echo 127.0.0.1', ['-e', program]), false),
    ),
  ]);
});
