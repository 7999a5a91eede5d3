// HTTP/2 conformance of the TLS client port, as judged by h2spec.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { assertServes } from '../../harness/built-server.js';
import { startSecurely } from '../../harness/secure-server.js';
import { built, hasGo } from '../../harness/oracles.js';

/**
 * These cases need their stream to be open when a later frame arrives. If the server has responded and
 * reset the stream by then, it must ignore the frame (RFC 9113 §5.1, §8.1), so they are repeated.
 */
const RACING_CASES = new Map([
  ['closed: Sends a DATA frame after sending RST_STREAM frame', 'http2/5.1/8'],
  [
    'Sends a WINDOW_UPDATE frame with a flow control window increment of 0 on a stream',
    'http2/6.9/2',
  ],
  [
    'Sends multiple WINDOW_UPDATE frames increasing the flow control window to above 2^31-1 on a stream',
    'http2/6.9.1/3',
  ],
]);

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
  const run = (...ids: string[]) =>
    spawnSync(h2spec, [...args, ...ids], { encoding: 'utf8', timeout: 120_000 });
  const { stdout } = run();
  assert.match(stdout, /145 tests, \d+ passed, 0 skipped/);
  const failures = stdout.split('Failures:')[1] ?? '';
  const titles = Array.from(failures.matchAll(/× \d+: (.*)/g), ([, title]) => title);
  assert.match(stdout, new RegExp(`, ${titles.length} failed`));
  for (const title of titles) {
    const id = RACING_CASES.get(title) ?? assert.fail(failures);
    let attempts = 0;
    while (!run(id).stdout.includes('1 tests, 1 passed')) assert.ok(++attempts < 20, failures);
  }
  await assertServes(member, 'h2spec');
});
