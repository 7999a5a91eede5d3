// Passwords from standard input.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newPassword } from './user.js';

test('a password that is cut at its first word gets a warning', async () => {
  for (const [line, count] of [
    [' my \r', 0],
    ['my long phrase', 1],
  ]) {
    const lines = [];
    const surroundings = { input: { password: async () => line } };
    const call = { flags: { boolean: () => false }, surroundings, warn: (one) => lines.push(one) };
    assert.deepEqual([await newPassword(call, 'u'), lines.length], ['my', count]);
  }
});
