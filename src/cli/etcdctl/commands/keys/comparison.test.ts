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

test('a second condition on the line is refused, with the right form', () => {
  const first = 'value("a") = "1 && 2"';
  for (const joint of [' && ', '||', ' and ', ', ', '; ', ' '])
    assert.throws(
      () => parseComparison(`${first}${joint}mod("b") > "2"`),
      /one comparison per line/,
    );
  assert.throws(() => parseComparison('a = "1" && b = "2"'), /one comparison per line/);
  for (const rest of [';', ' # a = "1" or so', ' // and so on'])
    assert.deepEqual(parseComparison(first + rest), parseComparison(first));
});

test('a line may end with "and", which is how lines combine, but not with "or"', () => {
  const first = 'value("a") = "1"';
  for (const rest of [' &&', ' AND', ' && # the owner'])
    assert.deepEqual(parseComparison(first + rest), parseComparison(first));
  for (const rest of [' ||', ' or', ' && mod("b") > "2" &&'])
    assert.throws(() => parseComparison(first + rest), /one comparison per line/);
});

test('an unescaped quote in the value is named as the cause', () => {
  for (const value of ['{"x":1}', 'say "hello"', '"1"'])
    assert.throws(() => parseComparison(`value("a") = "${value}"`), /quote inside the value/);
});
