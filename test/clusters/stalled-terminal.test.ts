// A member whose log goes to a terminal that Ctrl-S has stopped. script(1) provides the terminal.

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { until } from '../harness/eventually.js';
import { temporaryFolder } from '../harness/folders.js';
import { openClient } from '../harness/open-client.js';
import { ROOT } from '../harness/oracles.js';
import { requireTool } from '../harness/required-tools.js';

const [STOP, RESUME] = ['\x13', '\x11'];
const skip = requireTool('script', spawnSync('script', ['--version']).status === 0);
/** The shell reads a line after each Ctrl-S, so the terminal has stopped before its next step. */
const SCRIPT = `read line
"$NODE" "$PROGRAM" --listen-client-urls=unix://client:0 --advertise-client-urls=unix://client:0 \
  --listen-peer-urls=unix://peer:0 &
read line; kill $!; wait $! 2>/dev/null; : >exit-$?`;

test('a stalled terminal blocks neither requests nor SIGTERM', { skip }, async (t) => {
  const cwd = temporaryFolder(t, 'terminal');
  const programs = { SHELL: '/bin/sh', NODE: process.execPath, PROGRAM: join(ROOT, 'bin', 'etcd') };
  const env = { ...process.env, ...programs };
  const terminal = spawn('script', ['-qc', SCRIPT, '/dev/null'], { cwd, env });
  // The hangup ends the member.
  t.after(() => terminal.kill('SIGKILL'));
  let shown = '';
  terminal.stdout.on('data', (bytes) => (shown += bytes));
  terminal.stdin.write(`${STOP}\n`);
  const { kv } = openClient(t, { endpoints: `unix://${cwd}/client:0`, timeoutMs: 20_000 });
  await kv.put('k', 'v');
  assert.equal(shown.trim(), '');

  terminal.stdin.write(RESUME);
  await until(() => shown.includes('ready to serve client requests'));
  terminal.stdin.write(`${STOP}\n`);
  await until(() => existsSync(join(cwd, 'exit-143')));
});
