// The installed package under Bun and Deno, and the embedded server under Jest's and Vitest's fake
// timers, also with cgroup v2 and without /proc. The test installs these tools from npm.

import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import {
  BUN,
  BUN_VERSION,
  emptyProject,
  npmInstall,
  run,
  tarball,
} from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';

const DENO = `@deno/linux-${process.arch}-glibc`;
const TOOLS = [
  ...[`${BUN}@${BUN_VERSION}`, `${DENO}@2.9.6`, 'vitest@3.2.7'],
  ...['jest@29.7.0', 'jest-environment-jsdom@29.7.0', 'webpack@5.114.4'],
];

/** Scripts that change what a mount namespace shows of the system. */
const SYSTEM_VIEWS = {
  // As on a real system, the root cgroup has no memory.max.
  'with cgroup v2': `mount --rbind /proc /mnt; mount -t tmpfs tmpfs /proc
    mkdir /proc/self
    for name in $(ls /mnt/self/); do ln -s "/mnt/self/$name" /proc/self; done
    for name in $(ls /mnt | grep -v '^[0-9]\\|^self$'); do ln -s "/mnt/$name" /proc; done
    rm /proc/self/cgroup /proc/self/mountinfo
    echo 0::/tests > /proc/self/cgroup
    echo '1 0 0:1 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw' > /proc/self/mountinfo
    mount -t tmpfs tmpfs /sys/fs/cgroup; mkdir /sys/fs/cgroup/tests
    echo max > /sys/fs/cgroup/tests/memory.max`,
  'without /proc': 'mount -t tmpfs tmpfs /proc',
};

/** Vitest itself hangs if process.memoryUsage() throws, which needs this file on Linux, unlike on macOS. */
function withStat(script: string): string {
  return `stat=$(cat /proc/self/stat)\n${script}
    [ -e /proc/self/stat ] || { mkdir /proc/self; echo "$stat" > /proc/self/stat; }`;
}

/** The arguments of unshare that run a command in such a view. */
function inView(script: string, ...command: readonly string[]): string[] {
  const user = process.getuid() === 0 ? [] : ['--map-root-user'];
  return [...user, '--mount', 'sh', '-ec', `${script}\nexec "$@"`, 'sh', ...command];
}

/** zlib's errors, like those of node:fs, come from outside Jest's sandbox. */
const SANDBOX_TEST = `
test('a gzip message over the limit', async () => {
  const etcd = await require('etcd-ts/embed').startEtcd();
  const session = require('node:http2').connect(etcd.endpoints[0]);
  const packed = require('node:zlib').gzipSync(Buffer.alloc(20e6));
  const head = Buffer.from([1, 0, 0, 0, 0]);
  head.writeUInt32BE(packed.length, 1);
  const call = session.request({
    ':method': 'POST',
    ':path': '/etcdserverpb.KV/Put',
    'content-type': 'application/grpc',
    'grpc-encoding': 'gzip',
  });
  const [headers] = await require('node:events').once(call.end(Buffer.concat([head, packed])), 'response');
  session.destroy();
  await etcd.stop();
  expect(headers['grpc-status']).toBe('8');
}, 90000);
`;

/** jsdom has no fetch, so the web client can only be created. */
const jsdomTest = (endpoint: string): string => `
test.each(['etcd-ts/client', 'etcd-ts/web'])('%s loads', (name) => {
  new (require(name).Client)({ endpoints: '${endpoint}' }).close();
});
test('the client writes, reads and watches', async () => {
  const client = new (require('etcd-ts/client').Client)({ endpoints: '${endpoint}', timeoutMs: 60000 });
  const { revision } = await client.kv.put('dom/ü', Buffer.from('é'));
  expect((await client.kv.get('dom/ü')).text).toBe('é');
  for await (const { events } of client.watch({ prefix: 'dom/' }, { fromRevision: revision })) {
    expect(events[0].kv.key).toBe('dom/ü');
    break;
  }
  client.close();
}, 90000);
`;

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

test('other runtimes and test runners', {
  skip: process.platform !== 'linux' && 'needs Linux',
}, async (t) => {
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
  for (const [view, script] of Object.entries(SYSTEM_VIEWS)) {
    for (const { name, args } of RUNNERS) {
      await t.test(`${name} ${view}`, () => {
        // One of the two files is enough.
        const first = args.map((arg) => arg.replace(`${name}-`, `${name}-0`));
        const setUp = name === 'vitest' ? withStat(script) : script;
        run('unshare', inView(setUp, join(modules, '.bin', name), ...first), project);
      });
    }
    await t.test(`the server ${view}`, async (t) => {
      const leadingArgs = inView(script, process.execPath, join(ROOT, 'bin/etcd'));
      const member = await startServer(t, { binary: 'unshare', leadingArgs, cwd: project });
      const args = [`--endpoints=${member.clientUrl}`, '--command-timeout=60s', 'put', 'k', 'v'];
      assert.equal(run(join(ROOT, 'bin/etcdctl'), args, project), 'OK\n');
    });
  }
  for (const [env, text] of Object.entries({ node: SANDBOX_TEST, jsdom: jsdomTest(clientUrl) })) {
    await t.test(`Jest's ${env} environment`, () => {
      writeFileSync(join(project, `${env}.env.cjs`), text);
      const args = ['--runInBand', '--transform={}', `--env=${env}`, `--testRegex=${env}.env.cjs`];
      run(join(modules, '.bin', 'jest'), args, project);
    });
  }
  await t.test('webpack bundles the libraries without a warning', () => {
    writeFileSync(join(project, 'app.cjs'), "require('etcd-ts/embed'); require('etcd-ts/web');");
    const script = `require('webpack')({ entry: './app.cjs', target: 'node', mode: 'none' },
      (error, stats) => process.stdout.write(String(error ?? stats.toString('errors-warnings'))));`;
    const output = run('node', ['--input-type=commonjs', '-e', script], project);
    assert.doesNotMatch(output, /warning|error/i);
  });
  await t.test('the example of EMBED_FAULTS.md, adapted to Vitest as the page says', () => {
    const page = readFileSync(join(ROOT, 'docs/developing/EMBED_FAULTS.md'), 'utf8');
    const example = /```js\n(.*?)```/s
      .exec(page)[1]
      .replace("'node:test'", "'vitest'")
      .replaceAll('t.after', 't.onTestFinished');
    writeFileSync(join(project, 'faults.test.mjs'), example);
    const args = ['run', '--no-color', '--testTimeout=90000', 'faults'];
    assert.match(run(join(modules, '.bin', 'vitest'), args, project), /Tests +2 passed/);
  });
});
