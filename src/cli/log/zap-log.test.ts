// Log lines: zap's shape, order of keys, level, time zone.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { consoleLine, timestamp, zapLogger } from './zap-log.js';

test('a line has zap keys in zap order, and the place that logged it', () => {
  const lines: string[] = [];
  const log = zapLogger(
    'info',
    () => 1_700_000_000_123_456,
    (line) => lines.push(line),
  );
  log.debug('not shown');
  log.info('hello', { logger: 'raft', id: 255n, error: new Error('why') });
  assert.equal(lines.length, 1);
  const line: Record<string, unknown> = JSON.parse(lines[0] ?? '');
  assert.deepEqual(Object.keys(line), ['level', 'ts', 'logger', 'caller', 'msg', 'id', 'error']);
  assert.match(String(line.caller), /^log\/zap-log\.test\.(ts|js):\d+$/);
  assert.equal(line.id, 'ff');
  assert.equal(line.error, 'why');
});

test('a line for people has tabs, and fields with blanks', () => {
  const fields = { logger: 'raft', urls: ['a', 'b'], none: {}, id: 255n };
  const line = consoleLine({ level: 'warn', time: 'T', caller: 'a/b.js:1', message: 'm', fields });
  assert.equal(line, 'T\twarn\traft\ta/b.js:1\tm\t{"urls": ["a", "b"], "none": {}, "id": "ff"}\n');
});

test('times have microseconds and a zone', () => {
  assert.match(
    timestamp(1_700_000_000_123_456),
    /^2023-11-1\dT\d\d:\d\d:\d\d\.123456(Z|[+-]\d{4})$/,
  );
});
