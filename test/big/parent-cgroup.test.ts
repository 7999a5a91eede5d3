// The kernel's memory limit on a parent cgroup sizes the value cache.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { temporaryFolder } from '../harness/folders.js';
import { limitedLauncher } from './memory-limit.js';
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
