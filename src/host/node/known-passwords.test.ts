// What was right is known for a while, and nothing else is.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KNOWN_PASSWORD_MS, KNOWN_PASSWORDS_MAX } from '../../base/limits.js';
import { KnownPasswords } from './known-passwords.js';

test('a password is known for its own hash, and for minutes', () => {
  let nowMs = 0;
  const known = new KnownPasswords(() => nowMs);
  known.add('secret', 'hash 1');
  assert.equal(known.has('secret', 'hash 1'), true);
  assert.equal(known.has('Secret', 'hash 1'), false);
  assert.equal(known.has('secret', 'hash 2'), false, 'it was changed, or is that of another user');
  nowMs = KNOWN_PASSWORD_MS - 1;
  assert.equal(known.has('secret', 'hash 1'), true);
  nowMs = KNOWN_PASSWORD_MS;
  assert.equal(known.has('secret', 'hash 1'), false);
});

test('of too many the newest are known', () => {
  const known = new KnownPasswords(() => 0);
  for (let i = 0; i <= KNOWN_PASSWORDS_MAX; i++) known.add('secret', `hash ${i}`);
  assert.equal(known.has('secret', 'hash 0'), false);
  assert.equal(known.has('secret', 'hash 1'), true);
  assert.equal(known.has('secret', `hash ${KNOWN_PASSWORDS_MAX}`), true);
});
