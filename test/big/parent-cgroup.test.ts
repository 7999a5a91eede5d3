// The kernel's memory limit on a parent cgroup sizes the value cache.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { temporaryFolder } from '../harness/folders.js';
import { limitedLauncher } from './memory-limit.js';

test('a limit on the parent cgroup', (t) => {
  const limitBytes = 256 * 1_048_576;
  const folder = temporaryFolder(t, 'cgroup');
  const node = limitedLauncher(t, process.execPath, { limitBytes, folder, child: 'service' });
  if (node === undefined) {
    assert.notEqual(process.env.CI, 'true', 'CI needs a writable memory cgroup');
    return t.skip('no memory cgroup can be created here');
  }
  const script = `const { tell } = await import('${new URL('../doubles/told-server.js', import.meta.url)}');
    console.log((await tell([])).settings.member.valueCacheBytes);`;
  const output = execFileSync(node, ['--input-type=module', '--eval', script], {
    encoding: 'utf8',
  });
  assert.equal(Number(output), limitBytes / 8);
});
