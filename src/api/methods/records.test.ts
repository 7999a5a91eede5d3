// What the types cannot require of the records.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RECORDS } from './records.js';

test('no record copies a value or a secret into the audit log', () => {
  for (const { name, audit } of RECORDS) {
    assert.doesNotMatch(String(audit), /value|password|token|secret|session|data/i, name);
  }
});

test('only health checks have no audit line', () => {
  const names = RECORDS.filter(({ audit }) => audit === 'no line').map(({ name }) => name);
  assert.deepEqual(names.sort(), ['Health.Check', 'Health.List', 'Health.Watch']);
});
