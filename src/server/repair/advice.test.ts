// Which commands a damaged member suggests.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { damageAdvice } from './advice.js';

test('the advice fits the damaged part, the directories and the refusal', () => {
  const [plain, separate] = [{ dataDir: '/d' }, { dataDir: '/d', walDir: '/my wal' }];
  for (const [part, member, refusal, expected, unexpected] of [
    ['log', plain, undefined, /^The WAL in \/d\/member\/wal .*with --auto-repair/, /--wal-dir/],
    ['log', plain, undefined, /salvage --data-dir \/d OUT.db`$/, /accept-damage/],
    [
      'log',
      separate,
      undefined,
      /in \/my wal .*check --data-dir \/d --wal-dir '\/my wal'/,
      /--join/,
    ],
    [
      'database',
      plain,
      'why',
      /^\/d\/member\/snap\/db .*proceed: why.*etcdutl recover.*accept-damage/,
      /WAL/,
    ],
  ]) {
    assert.match(damageAdvice({ part }, member, refusal), expected);
    assert.doesNotMatch(damageAdvice({ part }, member, refusal), unexpected);
  }
});
