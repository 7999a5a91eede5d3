// The lock that lets one test at a time build Go etcd and the other programs.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';

const ORACLES = JSON.stringify(new URL('../../test/harness/oracles.js', import.meta.url).href);

function startBuild(work) {
  const script = `import(${ORACLES}).then(({ buildAlone }) => buildAlone(() => { ${work} }))`;
  return spawn(process.execPath, ['-e', script], { stdio: 'inherit' });
}

test('a build that was killed does not delay the next one', async () => {
  const killed = startBuild("process.kill(process.pid, 'SIGKILL');");
  assert.deepEqual(await once(killed, 'exit'), [null, 'SIGKILL']);
  assert.deepEqual(await once(startBuild(''), 'exit'), [0, null]);
});
