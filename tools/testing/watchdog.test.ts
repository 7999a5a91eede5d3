// A suite that hangs fails, and its report names the processes that were left.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

const SUITES = new URL('../../../tools/testing/suites.mjs', import.meta.url).href;
const skip = process.platform === 'win32';

function runScript(script) {
  const suite = { name: 'x', command: 'sh', args: ['-c', script], timeoutMs: 3000 };
  const program = `import { runSuite } from '${SUITES}';
    process.exitCode = (await runSuite(${JSON.stringify(suite)})) ? 0 : 1;`;
  return spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
}

test('a suite that hangs fails with its output and its processes', { skip }, () => {
  const { status, stdout } = runScript('echo started; sleep 20; true');
  assert.equal(status, 1);
  assert.match(stdout, /^started\n[\s\S]*:\d\d sleep 20\ntimed out after 3 s\nsuite x: FAILED/);
});

test('a suite whose orphan holds its output open fails', { skip }, () => {
  const { status, stdout } = runScript('sleep 20 &');
  assert.equal(status, 1);
  assert.match(stdout, /holds its output open/);
});
