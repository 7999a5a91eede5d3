// --audit-log on a pipe whose reader stalls.

import assert from 'node:assert/strict';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { put } from '../../src/client/client.js';
import { startServer } from '../harness/built-server.js';
import { until } from '../harness/eventually.js';
import { temporaryFolder } from '../harness/folders.js';
import { openClient } from '../harness/open-client.js';
import { outputOf } from '../harness/program-output.js';

test('a stalled reader loses no line of a change, and blocks neither reads nor SIGTERM', async (t) => {
  const path = join(temporaryFolder(t, 'audit'), 'pipe');
  outputOf('mkfifo', [path]);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  t.after(() => closeSync(reader));
  const member = await startServer(t, { flags: [`--audit-log=${path}`] });
  const { kv } = openClient(t, { endpoints: member.clientUrl, timeoutMs: 20_000 });
  const then = Array.from({ length: 100 }, (_, i) => put(`${i}`.padEnd(1000, '"'), ''));
  let count = 0;
  await assert.rejects(async () => {
    for (; count < 200; count++) await kv.txn({ then });
  }, /refuses changes until it can write its audit log/);
  assert.equal(await kv.get('absent'), undefined);

  const pieces = [];
  const buffer = Buffer.alloc(65_536);
  await until(() => {
    try {
      pieces.push(buffer.toString('utf8', 0, readSync(reader, buffer)));
    } catch (error) {
      assert.equal(error.code, 'EAGAIN');
    }
    return pieces.at(-1)?.includes('"lost"');
  }, 1);
  const lines = pieces
    .join('')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const written = lines.filter(({ method }) => method?.endsWith('/Txn'));
  const linesPerTxn = written.filter(({ revision }) => revision === 2).length;
  assert.equal(written.length, count * linesPerTxn);
  assert.equal(lines.at(-1).lost, 2);

  await kv.txn({ then });
  assert.equal((await member.stop()).signal, 'SIGTERM');
  assert.equal(member.logText.match(/\d+ lines were lost/g).length, 2);
});
