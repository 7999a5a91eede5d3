// Times as operators and their tools write them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseTime, timeText } from './calendar.js';

test('a time needs a zone, and must exist', () => {
  const sameTimes = [
    'T14:05:00Z',
    't14:05z',
    ' 14:05:00 UTC',
    'T16:05:00+02',
    'T19:35:00,000999+0530',
    ' 09:05:00 -05:00',
  ];
  for (const rest of sameTimes)
    assert.equal(parseTime(`2026-01-31${rest}`), Date.UTC(2026, 0, 31, 14, 5), rest);
  assert.match(String(parseTime('2026-01-31T14:05:00')), /no time zone/);
  for (const text of [
    '',
    '1769868300',
    '2026-01-31',
    '2026-02-30T00:00Z',
    '2026-01-31T25:00Z',
    '2026-01-31T14:05.5Z',
    '2026-01-31T14:05+99',
  ]) {
    assert.match(String(parseTime(text)), /not a valid time/, text);
  }
  for (let timeMs = 0; timeMs < 4e12; timeMs += 9_876_543_211)
    assert.equal(parseTime(timeText(timeMs)), timeMs);
});
