// When a call checks the sessions of its client.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Expiries } from './expiries.js';

test('leases are visited only when one may have expired', () => {
  let nowUs = 0;
  const visits = [];
  const expiries = new Expiries({ monotonicUs: () => nowUs });
  const renewed = { safeUntilUs: 3, checkExpiry: () => visits.push(nowUs) };
  const closed = { safeUntilUs: 5, checkExpiry: assert.fail };
  expiries.add(renewed);
  expiries.add(closed);
  expiries.delete(closed);
  renewed.safeUntilUs = 7;
  for (; nowUs <= 7; nowUs++) expiries.check();
  assert.deepEqual(visits, [3, 7]);
});
