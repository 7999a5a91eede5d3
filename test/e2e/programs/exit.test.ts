// Every exit ends the process, although one of Node's threads never finishes, and leaves the exit
// status, the output and the shared pipes as Node's own exit does.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { OUR_ETCD, startServer } from '../../harness/built-server.js';
import { temporaryFolder } from '../../harness/folders.js';
import { clientOf } from '../../harness/open-client.js';

const skip = !('execve' in process) && 'this Node has no process.execve';
const HANG_MS = 20_000;

/** Runs a shell line. In each program, a thread of the pool waits for a FIFO, and then `script` runs. */
async function runBlocked(t: TestContext, line: string, script = '') {
  const cwd = temporaryFolder(t, 'exit');
  execFileSync('mkfifo', ['fifo'], { cwd });
  const preload = join(cwd, 'block.cjs');
  writeFileSync(preload, `require('node:fs').open('fifo', () => {}); ${script}`);
  const env = { ...process.env, NODE_OPTIONS: `--require=${preload}`, ETCD: OUR_ETCD };
  const child = spawn('sh', ['-c', line], { cwd, env, detached: true });
  const timer = setTimeout(() => process.kill(-child.pid, 'SIGKILL'), HANG_MS);
  const ended = [text(child.stdout), text(child.stderr), once(child, 'close')];
  child.stdin.write('password\n');
  const [stdout, stderr, [code]] = await Promise.all(ended);
  clearTimeout(timer);
  return { code, stdout, stderr };
}

test('each program ends with its status and its last message', { skip }, async (t) => {
  const member = await startServer(t);
  const endpoints = `--endpoints=${member.clientUrl}`;
  const taken = `127.0.0.1:${member.clientPort}`;
  const urls = `--listen-client-urls=http://${taken} --advertise-client-urls=http://${taken}`;
  const rows = [
    ['"$ETCD" --version', 0, /etcd Version/],
    ['"$ETCD" --no-such-flag', 2, /no-such-flag/],
    [`"$ETCD" ${urls} --listen-peer-urls=http://127.0.0.1:0`, 1, /address already in use/],
    [`"$ETCD" grpc-proxy start ${endpoints} --listen-addr=${taken}`, 1, /address already in use/],
    [`"$ETCD"ctl ${endpoints} snapshot save db && "$ETCD"utl snapshot status db`, 0, /saved/],
    [`"$ETCD"ctl ${endpoints} get`, 128, /needs one argument/],
  ];
  await Promise.all(
    rows.map(async ([line, status, message]) => {
      const { code, stdout, stderr } = await runBlocked(t, line);
      assert.equal(code, status, line);
      assert.match(stdout + stderr, message);
    }),
  );
});

test('a V8 thread that waits for a garbage collection does not block the exit', { skip }, () => {
  // With these flags, Node's own exit hangs in about half of the runs.
  const flags = ['--stress-concurrent-allocation', '--stress-incremental-marking'];
  const options = { encoding: 'utf8', timeout: HANG_MS, killSignal: 'SIGKILL' };
  for (let run = 0; run < 5; run++) {
    const output = execFileSync(process.execPath, [...flags, `${OUR_ETCD}ctl`, 'version'], options);
    assert.match(output, /^etcdctl version/);
  }
});

test('an uncaught error is printed, and ends the process', { skip }, async (t) => {
  const script = `process.on('SIGWINCH', () => Promise.reject(new Error('a bug')));
    setImmediate(() => process.kill(process.pid, 'SIGWINCH'));`;
  const { clientUrl } = await startServer(t);
  const { code, stderr } = await runBlocked(
    t,
    `"$ETCD"ctl --endpoints=${clientUrl} watch k`,
    script,
  );
  assert.equal(code, 1);
  assert.match(stderr, /Error: a bug\n\s+at /);
});

test('a slow reader gets the whole output', { skip }, async (t) => {
  const member = await startServer(t);
  await clientOf(t, member).kv.put('k', 'v'.repeat(1_000_000));
  const line = `"$ETCD"ctl --endpoints=${member.clientUrl} get k | (sleep 1; wc -c)`;
  const { code, stdout } = await runBlocked(t, line);
  assert.deepEqual([code, Number(stdout)], [0, 1_000_003]);
});

const withoutProc = process.platform !== 'linux' && 'needs /proc';

test('the next command finds its pipes blocking', { skip: skip || withoutProc }, async (t) => {
  const { clientUrl } = await startServer(t);
  const command = `"$ETCD"ctl --endpoints=${clientUrl} user add u --interactive=false`;
  const flags = 'grep -h flags /proc/self/fdinfo/[012]';
  const { stdout } = await runBlocked(t, `${flags}; ${command}; ${flags}`);
  const [before, after] = stdout.split('User u created\n');
  assert.equal(after, before);
});
