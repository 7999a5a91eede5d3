// Names and defaults of server options.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OptionReader } from './option-reader.js';

test('a misspelt name fails to compile, and throws', () => {
  // @ts-expect-error: the option is called data-dir.
  assert.throws(() => new OptionReader(new Map()).text('data-directory'), /--data-directory/);
});

test('0 selects the default of the option table', () => {
  const read = new OptionReader(new Map())
    .with('snapshot-count', '0')
    .with('compaction-sleep-interval', '0s');
  assert.equal(read.integerOr('snapshot-count'), 10_000);
  assert.equal(read.durationMsOrDefault('compaction-sleep-interval'), 10);
});
