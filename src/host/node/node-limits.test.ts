// Limits of the process as Linux prints them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeLimits, openFilesFrom, softLimit } from './node-limits.js';

test('the soft limit of open files is read from what Linux prints', () => {
  const line = (soft: string) =>
    `Limit   Soft  Hard  Units\nMax open files  ${soft}  1048576  files\n`;
  const rows: [string, number][] = [
    [line('20000'), 20_000],
    [line('unlimited'), Number.MAX_SAFE_INTEGER],
    ['', 1024],
    ['Max open filesystems 7', 1024],
  ];
  for (const [text, expected] of rows) assert.equal(openFilesFrom(text), expected);
  assert.equal(softLimit(line('7'), 'Max address space'), undefined);
  assert.ok(nodeLimits.openFilesMax() >= 256);
});
