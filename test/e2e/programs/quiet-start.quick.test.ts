// What the programs print is theirs: no warning of Node's, whichever version runs them, gets into
// the server's log or between the lines of etcdctl.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../harness/oracles.js';
import { assertServes, startServer } from '../../harness/built-server.js';

test('every line of the log is the server’s own, from start to stop', async (t) => {
  const server = await startServer(t);
  await assertServes(server, 'a start');
  const etcdctl = join(ROOT, 'bin', 'etcdctl');
  const flags = [`--endpoints=${server.clientUrl}`, '--dial-timeout=60s', '--command-timeout=60s'];
  const args = [...flags, 'get', 'sign-of-life', '--print-value-only'];
  const { stdout, stderr } = spawnSync(etcdctl, args, { encoding: 'utf8' });
  assert.deepEqual([stdout, stderr], ['sign 1\n', '']);
  await server.stop();
  const lines = server.logText.trimEnd().split('\n');
  assert.ok(lines.length > 1, 'the server wrote no log');
  assert.deepEqual(
    lines.filter((line) => !line.startsWith('{"level":')),
    [],
  );
});
