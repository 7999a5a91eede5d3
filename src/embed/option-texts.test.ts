// Options of the embedding API become the texts of flags.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { optionTexts } from './option-texts.js';

test('an undefined option or feature gate has its default', () => {
  const featureGates = { LeaseCheckpoint: true, InitialCorruptCheck: undefined };
  assert.deepEqual(
    [...optionTexts({ name: undefined, featureGates })],
    [['feature-gates', 'LeaseCheckpoint=true']],
  );
});
