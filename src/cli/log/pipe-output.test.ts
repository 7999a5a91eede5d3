// A reader that keeps up gets every line, however busy the event loop is.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../test/harness/folders.js';
import { PipeOutput } from './pipe-output.js';

test('a pipe that was full is written again in the same event-loop iteration', (t) => {
  const path = join(temporaryFolder(t, 'pipe'), 'log');
  execFileSync('mkfifo', [path]);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  t.after(() => closeSync(reader));
  const output = new PipeOutput(path);
  const buffer = Buffer.alloc(4_000_000);
  let written = '';
  let readBytes = 0;
  for (
    let lines = 'first\n'.repeat(200_000);
    written === '' || readBytes < written.length;
    lines = 'next\n'
  ) {
    output.write(lines);
    written += lines;
    readBytes += readSync(reader, buffer.subarray(readBytes));
  }
  assert.ok(buffer.toString('utf8', 0, readBytes) === written);
});
