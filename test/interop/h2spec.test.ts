// HTTP/2 conformance of the TLS client port, as judged by h2spec.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { assertServes } from '../e2e/built-server.js';
import { startSecurely } from '../e2e/secure-server.js';
import { built, hasGo } from './oracles.js';

test('h2spec passes over TLS', { skip: !hasGo() }, async (t) => {
  const h2spec = built('h2spec', {
    goPackage: 'github.com/summerwind/h2spec/cmd/h2spec',
    module: 'h2spec',
  });
  // One case opens as many streams as the server allows.
  const { member } = await startSecurely(t, () => ['--max-concurrent-streams=100']);
  const args = [
    '--host=127.0.0.1',
    `--port=${member.clientPort}`,
    '--tls',
    '--insecure',
    '--timeout=5',
  ];
  const { status, stdout } = spawnSync(h2spec, args, { encoding: 'utf8', timeout: 120_000 });
  assert.equal(status, 0, stdout.slice(stdout.indexOf('Failures')));
  assert.match(stdout, /14\d passed/);
  await assertServes(member, 'h2spec');
});
