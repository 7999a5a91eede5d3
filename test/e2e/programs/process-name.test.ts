// Operators' scripts find the server by its name.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { startServer } from '../../harness/built-server.js';

test('pgrep, pidof and ps find etcd', {
  skip: process.platform !== 'linux' && 'needs Linux',
}, async (t) => {
  const { pid } = await startServer(t);
  const output = (command: string): string =>
    spawnSync('sh', ['-c', command], { encoding: 'utf8' }).stdout;
  for (const command of ['pgrep -x etcd', 'pidof etcd', 'ps -C etcd -o pid=']) {
    assert.ok(output(command).split(/\s+/).includes(String(pid)), command);
  }
  assert.match(output(`ps -ww -p ${pid} -o args=`), /^etcd .*--data-dir/);
});
