// A ratio is validated alike on the command line and in a configuration file.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { valueComplaint } from '../../config/option-values.js';
import { readConfig } from './config-file.js';

const fromFile = (ratio) => readConfig({ value: { 'auto-defrag-ratio': ratio } });

test('a ratio is at least 0 and below 1', () => {
  for (const ratio of [0, 0.5, 0.99]) {
    assert.equal(valueComplaint({ type: 'ratio' }, String(ratio)), undefined);
    assert.equal(fromFile(ratio).values.get('auto-defrag-ratio'), String(ratio));
  }
  for (const ratio of [1, 50, -0.5, Number.NaN, '50%', '0,5', '']) {
    assert.match(valueComplaint({ type: 'ratio' }, String(ratio)), /below 1/);
    assert.match(fromFile(ratio).complaint, /auto-defrag-ratio .* below 1/);
  }
});
