// The library's contract, on the web client. Node.js 20 has WebSocket only with a flag.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { testContract } from './contract.js';

if (typeof WebSocket === 'function') testContract('web');
else {
  test('with --experimental-websocket', () => {
    const args = [
      '--experimental-websocket',
      '--test-reporter=spec',
      fileURLToPath(import.meta.url),
    ];
    const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { env, encoding: 'utf8' });
    assert.equal(status, 0, stdout + stderr);
    assert.match(stdout, /pass \d{3}/);
  });
}
