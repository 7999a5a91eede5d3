// Errors in the flags that Go etcd lacks say what to type, and are logged as flag errors.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tell } from '../../../test/doubles/told-server.js';
import { variableOf } from './environment.js';

test('an invalid value is reported with the expected syntax', async () => {
  for (const [name, value, expected] of [
    ['backup-retention', '7d', /168h for 7 days/],
    ['backup-snapshot-interval', '1d', /168h for 7 days/],
    ['join-timeout', '5min', /ms, s, m or h/],
    ['read-replica', 'maybe', /true or false/],
    ['value-cache-bytes', '1GiB', /1073741824 for 1 GiB/],
    ['auto-defrag-min-bytes', '64MB', /1073741824 for 1 GiB/],
    ['audit-log-max-size', '100MB', /number of MiB/],
    ['audit-log-max-backups', '-1', /non-negative integer/],
  ] as const) {
    assert.match((await tell([`--${name}=${value}`])).words, expected);
    assert.match((await tell([], { [variableOf(name)]: value })).words, expected);
    assert.match((await tell(['--config-file=f'], {}, `${name}: ${value}`)).words, expected);
  }
  assert.match((await tell(['--quota-backend-bytes=1GiB'])).words, /: parse error$/);
});

test('--avoid-leadership is read from each source, and needs --fast-failover', async () => {
  for (const [told, expected] of [
    [await tell([]), false],
    [await tell(['--avoid-leadership']), true],
    [await tell([], { ETCD_AVOID_LEADERSHIP: 'true' }), true],
    [await tell(['--config-file=f'], {}, 'avoid-leadership: true'), true],
  ] as const)
    assert.equal(told.settings?.member.avoidsLeadership, expected);
  const { words } = await tell(['--avoid-leadership', '--fast-failover=false']);
  assert.match(words, /cannot be combined with --fast-failover=false/);
});

test('an invalid combination is not logged as a discovery failure', async () => {
  for (const flag of ['--backup-key-file=key', '--oidc-audience=etcd']) {
    const { exitCode, lines } = await tell([flag]);
    assert.equal(exitCode, 1);
    assert.match(lines.at(-1) ?? '', /failed to verify flags/);
  }
});
