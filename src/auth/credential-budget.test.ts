// What the budget of logins and ID tokens remembers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CredentialBudget } from './credential-budget.js';

test('a release counts once, and leaves nothing of its host and user', () => {
  const budget = new CredentialBudget(40_000);
  const release = budget.charge({ host: 'a', user: 'ann' }, 100);
  assert.deepEqual([budget.freeBytes, budget.heldBytes.size], [30_000 - 2148, 2]);
  release();
  release();
  assert.deepEqual([budget.freeBytes, budget.heldBytes.size], [30_000, 0]);
});
