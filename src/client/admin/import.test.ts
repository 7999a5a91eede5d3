// Which records of an export file are the keys of released locks.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { leaseVerdict } from './import.js';

const TENANT_ID = '1000000000000001';
const IN_TENANT = `__tenants/shop/${TENANT_ID}/keys/`;
const UNIQUE = '17900000000000001234';

const verdictOf = (key, id) =>
  leaseVerdict({ key, value: Uint8Array.of(), lease: id && { id, ttl: 60 } }, undefined);

test('the key of a released lock is not created again', () => {
  for (const [key, id] of [
    ['lock/694d5a3b2c1d0e0f', '694d5a3b2c1d0e0f'],
    ['lock/-694d5a3b2c1d0e0f', '-694d5a3b2c1d0e0f'],
    [`${IN_TENANT}lock/794d5a3b2c1d0e0e`, '694d5a3b2c1d0e0f'],
    [`${IN_TENANT}lock/${TENANT_ID}`, TENANT_ID],
    [`lock/read/${UNIQUE}`, '694d5a3b2c1d0e0f'],
    [`lock/write/${UNIQUE}`, '694d5a3b2c1d0e0f'],
    [`lock/permits-3-${UNIQUE}`, '694d5a3b2c1d0e0f'],
    [`barrier/waiters/${UNIQUE}`, '694d5a3b2c1d0e0f'],
  ])
    assert.equal(verdictOf(key, id), 'kept', key);
});

test('a key that exists keeps a live lease', () => {
  const record = { key: 'k', value: Uint8Array.of(1), lease: { id: '1', ttl: 60 } };
  const beside = (lease, value) => leaseVerdict(record, { lease, value: Uint8Array.of(value) });
  assert.deepEqual([beside(0n, 1), beside(7n, 1), beside(7n, 2)], ['free', 'kept', 'leased']);
});

test('other absent keys are created', () => {
  for (const [key, id] of [
    ['servers/1', '1'],
    ['servers/1', 'line 1'],
    ['lock/694d5a3b2c1d0e0e', '694d5a3b2c1d0e0f'],
    [`${IN_TENANT}lock/694d5a3b2c1d0e0e`, '694d5a3b2c1d0e0f'],
    ['mail/read/1', '694d5a3b2c1d0e0f'],
    [`mail/read/${UNIQUE}`, undefined],
  ])
    assert.equal(verdictOf(key, id), 'free', key);
});
