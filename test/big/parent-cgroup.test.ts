// The kernel's memory limit sizes the caches, also when it is on a parent cgroup.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { OUR_ETCD, startServer } from '../harness/built-server.js';
import { openClient } from '../harness/open-client.js';
import { temporaryFolder } from '../harness/folders.js';
import { limitedLauncher } from '../harness/memory-limit.js';
import { requireTool } from '../harness/required-tools.js';

test('a limit on the parent cgroup', (t) => {
  const limitBytes = 256 * 1_048_576;
  const folder = temporaryFolder(t, 'cgroup');
  const node = limitedLauncher(t, process.execPath, { limitBytes, folder, child: 'service' });
  const skip = requireTool('a writable memory cgroup', node !== undefined);
  if (node === undefined) return t.skip(`${skip}`);
  const script = `const { tell } = await import('${new URL('../doubles/told-server.js', import.meta.url)}');
    console.log((await tell([])).settings.member.valueCacheBytes);`;
  const output = execFileSync(node, ['--input-type=module', '--eval', script], {
    encoding: 'utf8',
  });
  assert.equal(Number(output), limitBytes / 8);
});

test('under a limit of 128 MiB, a member warns and survives 60,000 puts of 1 KB', async (t) => {
  const folder = temporaryFolder(t, 'cgroup');
  const binary = limitedLauncher(t, OUR_ETCD, { limitBytes: 128 * 1_048_576, folder });
  const skip = requireTool('a writable memory cgroup', binary !== undefined);
  if (binary === undefined) return t.skip(`${skip}`);
  const member = await startServer(t, { binary });
  const { kv } = openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000 });
  const writer = async (_, id) => {
    for (let i = 0; i < 600; i++) await kv.put(`${id}/${i}`, 'x'.repeat(1000));
  };
  await Promise.all(Array.from({ length: 100 }, writer));
  assert.match(member.logText, /the memory limit is too low.*"memory-limit-bytes":134217728/);
  assert.equal((await member.stop()).signal, 'SIGTERM');
});
