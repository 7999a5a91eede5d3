// The warnings before and after a SAS token expires.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TokenExpiry } from './token-expiry.js';

const HOUR_MS = 3_600_000;

test('a warning comes daily in the last quarter of the lifetime, and at the expiry', () => {
  const metrics = { tokenExpiry: { value: 0 }, tokenRenewalDue: { value: 0 } };
  const warnings: string[] = [];
  let hour = 40;
  const log = { warn: (text) => warnings.push(`${hour} ${/expires soon|has expired/.exec(text)}`) };
  const expiry = new TokenExpiry({ startMs: 40 * HOUR_MS, endMs: 200 * HOUR_MS }, log, metrics);
  for (; hour < 230; hour++) expiry.check(hour * HOUR_MS);
  assert.deepEqual(warnings, [
    '160 expires soon',
    '184 expires soon',
    '200 has expired',
    '224 has expired',
  ]);
  assert.deepEqual(metrics, {
    tokenExpiry: { value: 200 * 3600 },
    tokenRenewalDue: { value: 160 * 3600 },
  });
});
