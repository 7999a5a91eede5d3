// Which deletions need the operator's consent.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isMassDeletion, needsConsent } from './refusal.js';

for (const [deleted, destinationKeys, sourceKeys, isMass, isAsked = isMass] of [
  [0, 5, 0, false],
  [1, 5, 0, true],
  [2, 2, 1, false],
  [3, 5, 1, true],
  [3, 6, 1, false],
  [9, 20, 1, false],
  [10, 99, 1, true],
  [10, 100, 1, false],
  [999, 1e6, 1, false],
  [1000, 1e6, 1, false, true],
]) {
  test(`deleting ${deleted} of ${destinationKeys} keys for ${sourceKeys} source keys needs ${isAsked ? '' : 'no '}consent`, () => {
    const plan = { sourceKeys, destinationKeys };
    assert.deepEqual(
      [isMassDeletion(deleted, plan), needsConsent(deleted, plan)],
      [isMass, isAsked],
    );
  });
}
