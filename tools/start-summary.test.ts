// The terminal output of `npm start`.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { test } from 'node:test';
import { ROOT } from '../test/harness/oracles.js';

test('a slow first write shows as that, without the warning that Raft adds', async (t) => {
  const { printSummary } = await import(join(ROOT, 'tools', 'start-summary.mjs'));
  const printed = t.mock.method(console, 'error', () => undefined).mock;
  const log = Readable.from(
    [
      '8e9e cannot campaign at term 1 since there are still pending configuration changes to apply',
      'slow fdatasync',
    ].map((msg) => `${JSON.stringify({ level: 'warn', msg })}\n`),
  );
  printSummary(log, { args: [], cwd: ROOT });
  await finished(log);
  assert.deepEqual(
    printed.calls.map((call) => call.arguments[0]),
    ['warn: slow fdatasync'],
  );
});
