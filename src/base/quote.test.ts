// Quoted texts: what Go 1.26 prints with %q for the same bytes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { quoteBytes } from './quote.js';

test('bytes are quoted as Go quotes them', () => {
  const table: [string, string][] = [
    ['', '""'],
    ['666f6f20626172', '"foo bar"'],
    ['22', '"\\""'],
    ['5c', '"\\\\"'],
    ['07080c0a0d090b', '"\\a\\b\\f\\n\\r\\t\\v"'],
    ['00017f', '"\\x00\\x01\\x7f"'],
    ['c3a9e282acf09f9880', '"é€😀"'],
    // A byte that no character starts with, a character cut short, an overlong one, a surrogate.
    ['ff41', '"\\xffA"'],
    ['e282', '"\\xe2\\x82"'],
    ['c080', '"\\xc0\\x80"'],
    ['eda080', '"\\xed\\xa0\\x80"'],
    ['f4908080', '"\\xf4\\x90\\x80\\x80"'],
    // Not printable: no-break space, zero-width space, a private-use character beyond the first
    // plane.
    ['c2a0', '"\\u00a0"'],
    ['e2808b', '"\\u200b"'],
    ['f3b08080', '"\\U000f0000"'],
    // The byte order mark, and the replacement character itself.
    ['efbbbf', '"\\ufeff"'],
    ['efbfbd', '"\ufffd"'],
  ];
  for (const [hex, expected] of table) {
    assert.equal(quoteBytes(new Uint8Array(Buffer.from(hex, 'hex'))), expected, hex);
  }
});
