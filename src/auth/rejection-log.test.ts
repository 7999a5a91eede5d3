// The rate limit of the log of rejected OIDC tokens.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggerTo } from '../base/log.js';
import { RejectionLog } from './rejection-log.js';

test('rejections are logged once per reason, 20 per interval, and the others are counted', () => {
  let nowUs = 0;
  const lines = [];
  const log = new RejectionLog(
    { monotonicUs: () => nowUs },
    loggerTo((_level, _message, fields) => lines.push(fields)),
  );
  for (let at = 0; at < 100; at++) log.add('expired', 'ada');
  log.add('expired', 'bob');
  assert.deepEqual(lines, [
    { user: 'ada', error: 'expired' },
    { user: 'bob', error: 'expired', suppressed: 99 },
  ]);
  for (let at = 0; at < 100; at++) log.add(`issuer ${at}`);
  assert.equal(lines.length, 20);
  nowUs += 10_000_000;
  log.add('x'.repeat(9000));
  assert.deepEqual(lines.at(-1), { error: 'x'.repeat(400), suppressed: 82 });
});
