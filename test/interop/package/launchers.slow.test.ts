// The launchers in bin/, `npm start` and `npm run cluster`: portability, signals and terminal output.

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort, type MemberProcess } from '../../harness/member-process.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { newMember, run } from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';
import { requireTool } from '../../harness/required-tools.js';

const ETCD = join(ROOT, 'bin', 'etcd');
const VERSION_ARGUMENTS = { etcd: '--version', etcdctl: 'version', etcdutl: 'version' };
const READY = /"ready to serve client requests"/;
const LOCAL_PAGE = 'http://localhost:5173';
const REMOTE_PAGE = 'https://app.example';
const TIMEOUT_MS = 120_000;

/** Runs a shell command in the checkout, optionally on a pseudo-terminal. */
function launch(t: TestContext, command: string, { terminal = false, cwd = ROOT } = {}) {
  const script = `echo pid $$; exec ${command}`;
  const child = terminal
    ? spawn('script', ['-qec', script, '/dev/null'], { cwd })
    : spawn('sh', ['-c', script], { cwd });
  const closed = once(child, 'close', { signal: AbortSignal.timeout(TIMEOUT_MS) });
  t.after(() => child.kill());
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (part) => {
      output += part;
    });
  }
  return {
    closed,
    output: () => output,
    pressCtrlC: () => child.stdin.write('\x03'),
    signal: (name: string) => process.kill(Number(/pid (\d+)/.exec(output)?.[1]), name),
    async until(pattern: RegExp): Promise<void> {
      const deadlineMs = Date.now() + TIMEOUT_MS;
      while (!pattern.test(output)) {
        assert.ok(Date.now() < deadlineMs && child.stdout.readable, `no ${pattern} in ${output}`);
        await sleep(20);
      }
    },
  };
}

function flagsOf({ dataDir, clientUrl, peerUrl }: MemberProcess): string {
  const client = `--listen-client-urls=${clientUrl} --advertise-client-urls=${clientUrl}`;
  return `--data-dir=${dataDir} ${client} --listen-peer-urls=${peerUrl}`;
}

/** Which of a local and a remote page may write. */
async function admittedOrigins(url: string): Promise<string[]> {
  const admitted = [];
  for (const origin of [LOCAL_PAGE, REMOTE_PAGE]) {
    const request = { method: 'POST', headers: { origin }, body: '{"key":"YQ=="}' };
    const response = await fetch(`${url}/v3/kv/put`, request);
    await response.text();
    if (response.ok) admitted.push(origin);
  }
  return admitted;
}

test("the #! lines work with BusyBox's env", { skip: requireTool('busybox') }, () => {
  for (const [name, argument] of Object.entries(VERSION_ARGUMENTS)) {
    const path = join(ROOT, 'bin', name);
    // Linux passes the rest of the line as one argument.
    const [, rest = ''] = /^#!\/usr\/bin\/env (.*)/.exec(readFileSync(path, 'utf8')) ?? [];
    assert.match(run('busybox', ['env', rest, path, argument], ROOT), /ersion: 3\.7/);
  }
});

test('a launcher that is copied alone names the command that builds an executable', (t) => {
  const folder = temporaryFolder(t, 'copied');
  for (const [name, argument] of Object.entries(VERSION_ARGUMENTS)) {
    cpSync(join(ROOT, 'bin', name), join(folder, name));
    assert.throws(() => run(join(folder, name), [argument], folder), /npm run release/);
  }
});

test('an unbuilt installation says what to run', (t) => {
  const folder = temporaryFolder(t, 'unbuilt');
  for (const [place, advice] of [
    ['clone', 'Run "npm run prepare"'],
    ['node_modules/etcd-ts', 'Install a tarball'],
  ]) {
    const root = join(folder, place);
    cpSync(join(ROOT, 'bin'), join(root, 'bin'), { recursive: true });
    for (const [name, argument] of [...Object.entries(VERSION_ARGUMENTS), ['etcd', 'gateway']]) {
      const { status, stderr } = spawnSync(join(root, 'bin', name), [argument], {
        encoding: 'utf8',
      });
      assert.equal(status, 1);
      assert.ok(
        stderr.startsWith(`${name}: etcd-ts in ${root} has not been built. ${advice}`),
        stderr,
      );
    }
  }
});

test("the server's thread pool has 16 threads unless UV_THREADPOOL_SIZE is set", async (t) => {
  const threads = async (env: Record<string, string>): Promise<number> => {
    const member = await newMember(t, ETCD, env);
    await member.start();
    return readdirSync(`/proc/${member.pid}/task`).length;
  };
  assert.equal((await threads({})) - (await threads({ UV_THREADPOOL_SIZE: '3' })), 13);
});

test('SIGUSR1 opens no debugger and SIGUSR2 ends no program', (t) => {
  const probe = join(temporaryFolder(t, 'probe'), 'probe.cjs');
  // Sends the signals when the program is about to exit, and gives them time to take effect.
  const source = `const { exit } = process;
    process.exit = () => {
      process.kill(process.pid, 'SIGUSR1');
      process.kill(process.pid, 'SIGUSR2');
      setTimeout(() => exit(require('node:inspector').url() ? 9 : 0), 200);
    };`;
  writeFileSync(probe, source);
  for (const command of ['etcd gateway', 'etcd grpc-proxy', 'etcdctl', 'etcdutl']) {
    const args = ['--inspect-port=0', '--require', probe, ...`bin/${command} --help`.split(' ')];
    assert.match(run('node', args, ROOT), /usage/i);
  }
});

test('SIGHUP ends a server on a terminal, except under nohup', async (t) => {
  const member = await newMember(t, ETCD);
  const options = { terminal: true, cwd: temporaryFolder(t, 'nohup') };
  const plain = launch(t, `'${ETCD}' ${flagsOf(member)}`, options);
  await plain.until(READY);
  plain.signal('SIGHUP');
  assert.deepEqual(await plain.closed, [129, null]);

  const detached = launch(t, `nohup '${ETCD}' ${flagsOf(member)} > ${member.logPath}`, options);
  await member.untilLogged(READY, TIMEOUT_MS);
  detached.signal('SIGHUP');
  assert.equal((await fetch(`${member.clientUrl}/livez`)).status, 200);
  detached.signal('SIGTERM');
  assert.deepEqual(await detached.closed, [143, null]);
});

test('under nohup, the commands of lock and watch survive a hangup', async (t) => {
  const member = await newMember(t, ETCD);
  await member.start();
  const etcdctl = `'${join(ROOT, 'bin', 'etcdctl')}' --endpoints=${member.clientUrl}`;
  const cwd = temporaryFolder(t, 'hangup');
  writeFileSync(join(cwd, 'job'), '#!/bin/sh\nkill -HUP 0\necho survived\n', { mode: 0o755 });
  writeFileSync(join(cwd, 'service'), 'trap "echo trapped" HUP\nkill -HUP $$\n');
  run('sh', ['-c', `${etcdctl} put key value`], cwd);
  const start = (command, terminal) => launch(t, command, { terminal, cwd });
  for (const words of ['lock job', 'watch --rev=1 key']) {
    const log = join(cwd, `${words}.log`);
    writeFileSync(log, '');
    const { signal, until } = start(`env -u _ nohup ${etcdctl} ${words} -- ./job > '${log}'`, true);
    await until(/pid/);
    await eventually(() => assert.match(readFileSync(log, 'utf8'), /survived/));
    if (words.startsWith('watch')) signal('SIGTERM');
  }
  await start(`setsid -w bash -c "nohup ${etcdctl} lock job -- ./job"`).until(/survived/);
  await start(`setsid -w bash -c "nohup ${etcdctl} lock job -- absent"`).until(
    /not found in \$PATH/,
  );
  await start(`setsid -w ${etcdctl} lock job -- sh service`).until(/trapped/);
});

test('on a terminal, npm start prints a summary and errors', async (t) => {
  const member = await newMember(t, ETCD);
  const start = (flags = '') =>
    launch(t, `npm start -s -- ${flagsOf(member)} ${flags}`, { terminal: true });
  const server = start();
  await server.until(/Full log/);
  const row = (name: string): string =>
    new RegExp(`${name}  +(.*)`).exec(server.output())?.[1] ?? '';
  assert.equal(row('Endpoint'), member.clientUrl);
  assert.equal(row('Data directory'), member.dataDir);
  assert.equal((await fetch(row('Console'))).status, 200);
  assert.equal(run('sh', ['-c', row('Try')], ROOT), 'OK\n');
  assert.doesNotMatch(server.output(), /"level"|recommended|simple token/);

  const portInUse = start(`--data-dir=${member.dataDir}2`);
  const badFlag = start('--no-such-flag');
  assert.deepEqual(await portInUse.closed, [1, null]);
  assert.match(portInUse.output(), /fatal: .*address already in use/);
  assert.deepEqual(await badFlag.closed, [2, null]);
  assert.match(badFlag.output(), /not defined: -no-such-flag/);

  server.pressCtrlC();
  await server.closed;
  assert.equal(await member.isServing(), false);
});

for (const [signal, variable, origin] of [
  ['SIGTERM', '', LOCAL_PAGE],
  ['SIGINT', `ETCD_CORS=${REMOTE_PAGE}`, REMOTE_PAGE],
]) {
  test(`piped, npm start prints the JSON log and stops on ${signal}`, async (t) => {
    const member = await newMember(t, ETCD);
    const server = launch(t, `env ${variable} npm start -- ${flagsOf(member)}`);
    await server.until(READY);
    assert.deepEqual(await admittedOrigins(member.clientUrl), [origin]);
    server.signal(signal);
    await server.closed;
    assert.match(server.output(), /"closed etcd server"/);
  });
}

for (const [stop, flag, origins] of [
  ['SIGTERM', '', [LOCAL_PAGE]],
  ['SIGINT', `--cors ${REMOTE_PAGE}`, [REMOTE_PAGE]],
  ['Ctrl-C', "--cors='*'", [LOCAL_PAGE, REMOTE_PAGE]],
]) {
  test(`npm run cluster stops its members gracefully on ${stop}`, async (t) => {
    const options = { terminal: stop === 'Ctrl-C', cwd: temporaryFolder(t, 'cluster') };
    const port = await freePort();
    const cluster = launch(
      t,
      `npm --prefix '${ROOT}' run cluster -- --ports=${port} ${flag}`,
      options,
    );
    await cluster.until(/Try +bin/);
    assert.deepEqual(await admittedOrigins(`http://127.0.0.1:${port}`), origins);
    if (options.terminal) cluster.pressCtrlC();
    else cluster.signal(stop);
    await cluster.closed;
    const log = readFileSync(join(options.cwd, 'cluster.etcd', 'm1.log'), 'utf8');
    assert.match(log, /"closed etcd server"/);
  });
}
