// Request ids: the layout that the real server was seen to use, and what belongs to whom.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RequestIds } from './request-ids.js';

test('ids carry the member in 16 bits and start at the wall clock', () => {
  const wallMs = 0xa1fcb1af50;
  const ids = new RequestIds(0x123456789abc20fdn, wallMs);
  ids.next();
  ids.next();
  const counter = ids.next();
  assert.equal(ids.whole(counter).toString(16), '20fda1fcb1af5003');
  assert.equal(ids.high(counter).toString(16), '20fda1fc');
  assert.equal(ids.low(counter).toString(16), 'b1af5003');
  assert.equal(ids.ownCounter(ids.whole(counter)), counter);
  assert.equal(ids.ownCounter(0x20fea1fcb1af5003n), undefined);
});

test('a member owns exactly the IDs with its 16 bits', () => {
  const ids = new RequestIds(0xf0fdn, 0);
  assert.equal(ids.ownCounter(0xf0fcffffffffffffn), undefined);
  assert.equal(ids.ownCounter(0xf0fd000000000000n), 0);
  assert.equal(ids.ownCounter(0xf0fdffffffffffffn), 2 ** 48 - 1);
  assert.equal(ids.ownCounter(0xf0fe000000000000n), undefined);
});
