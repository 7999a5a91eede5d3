// Go's texts, written and read: quotes, integers, spans of time, lines of transactions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1 } from '../../base/bytes.js';
import { parseComparison } from '../etcdctl/commands/keys/comparison.js';
import { durationText, sizeText } from '../../base/quantities.js';
import { parseInteger, quote, quoteBytes, unquote } from './go-text.js';
import { wordsOf } from '../etcdctl/commands/words.js';

test('quotes', () => {
  const rows: [string, string][] = [
    ['a"\\\n\x07', '"a\\"\\\\\\n\\a"'],
    ['é日\u00a0\u200b', '"é日\\u00a0\\u200b"'],
    ['\u{1f600}\u{e0001}', '"\u{1f600}\\U000e0001"'],
  ];
  for (const [text, quoted] of rows) assert.equal(quote(text), quoted);
  assert.equal(quoteBytes(fromLatin1('a\xff\xc3\xa9\xc3')), '"a\\xffé\\xc3"');
  assert.deepEqual(unquote('"\\xff\\377\\u00e9\\t") x'), {
    latin1: '\xff\xff\xc3\xa9\t',
    rest: ') x',
  });
  assert.deepEqual(unquote('`a\\n`'), { latin1: 'a\\n', rest: '' });
  for (const broken of ['a', '"a', '"\\q"', '']) assert.equal(unquote(broken), undefined, broken);
});

test('integers, spans and sizes', () => {
  assert.equal(parseInteger('-7f', { base: 16 }), -127n);
  assert.equal(
    parseInteger('zz', { base: 16, unsigned: true }),
    'strconv.ParseUint: parsing "zz": invalid syntax',
  );
  assert.equal(
    parseInteger('9223372036854775808', { base: 10 }),
    'strconv.ParseInt: parsing "9223372036854775808": value out of range',
  );
  const spans: [number, string][] = [
    [0, '0s'],
    [0.5, '0.5µs'],
    [2834.012, '2.834012ms'],
    [1_500_000, '1.5s'],
    [63_000_000, '1m3s'],
    [3_600_000_000, '1h0m0s'],
  ];
  for (const [us, text] of spans) assert.equal(durationText(us), text);
  const sizes: [number, string][] = [
    [9, '9 B'],
    [36_864, '37 kB'],
    [20_512, '20 kB'],
    [21_512, '22 kB'],
    [2_147_483_648, '2.1 GB'],
  ];
  for (const [sizeBytes, text] of sizes) assert.equal(sizeText(sizeBytes), text);
});

test('words of a line, and comparisons', () => {
  assert.deepEqual(wordsOf(`put k "a \\x00\\"" 'b "' c"d`), ['put', 'k', 'a \0"', 'b "', 'c"d']);
  const lease = parseComparison('lease("k") != "7f"');
  assert.equal(lease.lease, 127n);
  assert.equal(parseComparison('val("\\xff")  >  "\\xfe" # more').key, '\xff');
  assert.throws(() => parseComparison('mod("k") == "1"'), /unknown operator ==/);
  assert.throws(() => parseComparison('mod("k")>"1"'), /; got mod\("k"\) {2}""$/);
});
