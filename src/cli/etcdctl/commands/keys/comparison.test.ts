// The short form of txn comparisons.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseComparison } from './comparison.js';

test('a comparison without a target compares the value', () => {
  for (const [short, long] of [
    ['key1 = "value1"', 'value("key1") = "value1"'],
    ['/é==on', 'value("/é") = "on"'],
    ['"a (b)" != \'f(x)\'', 'value("a (b)") != "f(x)"'],
    ['mod > ""', 'value("mod") > ""'],
  ]) {
    assert.deepEqual(parseComparison(short), parseComparison(long));
  }
  for (const line of ['n > 9', 'n >= "9"', 'a = "1" and b = "2"', 'a = "1', 'a =', 'a = “1”']) {
    assert.throws(() => parseComparison(line), /malformed comparison/, line);
  }
});
