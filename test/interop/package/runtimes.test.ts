// The installed package under Bun and Deno, and the embedded server under Jest's and Vitest's fake
// timers. The test installs these tools from npm.

import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import { emptyProject, npmInstall, run, tarball } from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';

const BUN = `@oven/bun-linux-${process.arch === 'x64' ? 'x64-baseline' : 'aarch64'}`;
const DENO = `@deno/linux-${process.arch}-glibc`;
const TOOLS = [`${BUN}@1.4.5`, `${DENO}@2.9.6`, 'jest@29.7.0', 'vitest@3.2.7'];

const SMOKE = `
import * as grpc from 'etcd-ts/client';
import * as web from 'etcd-ts/web';
import { tour } from './tour.mjs';
const [endpoints, name] = process.argv.slice(2);
console.log(await tour(grpc, { endpoints }, name), await tour(web, { endpoints }, name + '-web'));
await using client = new grpc.Client({ endpoints, timeoutMs: 60000 });
console.log(await client.withLock('job', () => 'locked'));
`;

/** The lease expires in real time, although the fake clock never advances. */
const fakeTimerTest = (setUp: string): string => `
test('fake timers', async () => {
  ${setUp}
  const etcd = await startEtcd({ dataDir: 'data-' + Math.random() });
  const client = new etcd.client.constructor({ endpoints: etcd.endpoints, timeoutMs: 60000 });
  await client.users.add('user', 'password');
  const lease = await client.grantLease(1);
  await client.kv.put(Buffer.from('a'), 'b');
  expect((await etcd.client.kv.get('a')).text).toBe('b');
  while ((await client.listLeases()).includes(lease.id)) {
    await client.queue('empty').dequeue({ timeoutMs: 200 }).catch(() => undefined);
  }
  client.close();
  await etcd.stop();
}, 90000);
`;

const RUNNERS = [
  {
    name: 'jest',
    mocks: 'jest',
    load: 'require',
    extension: 'cjs',
    args: ['--runInBand', '--transform={}', '--testRegex=jest-.*cjs$'],
  },
  {
    name: 'vitest',
    mocks: 'vi',
    load: 'await import',
    extension: 'mjs',
    args: ['run', '--globals', 'vitest-'],
  },
];

test('other runtimes and test runners', { skip: process.platform !== 'linux' }, async (t) => {
  const project = emptyProject(t);
  const modules = join(project, 'node_modules');
  npmInstall(['--ignore-scripts', tarball(), ...TOOLS], project);
  copyFileSync(join(ROOT, 'test/interop/clients/client-tour.mjs'), join(project, 'tour.mjs'));
  writeFileSync(join(project, 'smoke.mjs'), SMOKE);
  const { clientUrl } = await startServer(t);
  const runtimes = {
    Bun: ['DO_NOT_TRACK=1', join(modules, BUN, 'bin/bun')],
    Deno: [
      'DENO_NO_UPDATE_CHECK=1',
      'DENO_DIR=deno',
      join(modules, DENO, 'deno'),
      'run',
      '--allow-net',
      '--allow-read',
      '--allow-env',
    ],
  };
  for (const [name, command] of Object.entries(runtimes)) {
    await t.test(name, () => {
      assert.equal(
        run('env', [...command, 'smoke.mjs', clientUrl, name], project),
        'passed passed\nlocked\n',
      );
    });
  }
  await t.test('the server under Bun', async (t) => {
    const member = await startServer(t, {
      binary: join(modules, BUN, 'bin/bun'),
      leadingArgs: [join(ROOT, 'bin/etcd')],
      env: { DO_NOT_TRACK: '1' },
    });
    const args = [`--endpoints=${member.clientUrl}`, '--command-timeout=60s', 'put', 'k', 'v'];
    assert.equal(run(join(ROOT, 'bin/etcdctl'), args, project), 'OK\n');
  });
  for (const { name, mocks, load, extension, args } of RUNNERS) {
    await t.test(`${name}, with timers faked before and after the import`, () => {
      const lines = [
        `${mocks}.useFakeTimers({ now: 0 });`,
        `const { startEtcd } = ${load}('etcd-ts/embed');`,
      ];
      for (const [at, setUp] of [lines, lines.toReversed()].entries()) {
        writeFileSync(
          join(project, `${name}-${at}.test.${extension}`),
          fakeTimerTest(setUp.join('\n')),
        );
      }
      run(join(modules, '.bin', name), args, project);
    });
  }
  await t.test('the example of TESTING.md, adapted to Vitest as the page says', () => {
    const page = readFileSync(join(ROOT, 'docs/developing/TESTING.md'), 'utf8');
    const example = /```js\n(.*?)```/s
      .exec(page)[1]
      .replace("'node:test'", "'vitest'")
      .replaceAll('t.after', 't.onTestFinished');
    writeFileSync(join(project, 'faults.test.mjs'), example);
    const args = ['run', '--no-color', '--testTimeout=90000', 'faults'];
    assert.match(run(join(modules, '.bin', 'vitest'), args, project), /Tests +2 passed/);
  });
});
