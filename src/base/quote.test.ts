// Quoted texts: what Go 1.26 prints with %q for the same bytes.

import assert from 'node:assert/strict';
import { isUtf8 } from 'node:buffer';
import { test } from 'node:test';
import fc from 'fast-check';
import { byteStrings } from '../../test/harness/inputs/byte-strings.js';
import { SEED } from '../../test/harness/run-settings.js';
import { characterBytes, hexText, quote, quoteBytes, quotedByte } from './quote.js';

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

function quotedByCharacter(bytes: Buffer): string {
  let quoted = '';
  for (let at = 0; at < bytes.length; ) {
    const character = [1, 2, 3, 4].map((size) => bytes.subarray(at, at + size)).find(isUtf8);
    quoted += character ? quote(character.toString()).slice(1, -1) : `\\x${bytes[at].toString(16)}`;
    at += character?.length ?? 1;
  }
  return `"${quoted}"`;
}

test('arbitrary bytes are quoted as each of their characters is', () => {
  const property = fc.property(byteStrings, (bytes) => {
    assert.equal(quoteBytes(bytes), quotedByCharacter(bytes));
  });
  const examples = [4096, 4097].map((size): [Buffer] => [Buffer.alloc(size, 0xff)]);
  fc.assert(property, { seed: SEED, numRuns: 1000, examples });
});

test('each first byte of UTF-8 is quoted correctly before the limits of the following ones', () => {
  for (let first = 0x7f; first <= 0xff; first++)
    for (const second of [0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0])
      for (const rest of [[], [0x80], [0x80, 0xbf], [0xc0, 0x80], [0xbf, 0x7f]]) {
        const bytes = Buffer.of(first, second, ...rest);
        assert.equal(quoteBytes(bytes), quotedByCharacter(bytes));
      }
});

test('the size of a character is that of the shortest valid prefix, or 0', () => {
  const property = fc.property(byteStrings, (bytes) => {
    for (let at = 0; at < bytes.length; at++) {
      const size = [1, 2, 3, 4].find((size) => isUtf8(bytes.subarray(at, at + size)));
      assert.equal(characterBytes(bytes, at), size ?? 0);
    }
  });
  fc.assert(property, { seed: SEED, numRuns: 500 });
  assert.equal(characterBytes(Buffer.from('€'), 0, 2), 0);
});

test('a single byte is escaped unless it is printable ASCII', () => {
  assert.deepEqual([0x1f, 0x20, 0x7e, 0x7f].map(quotedByte), ['\\x1f', ' ', '~', '\\x7f']);
});

test('--hex escapes every byte', () => {
  const property = fc.property(byteStrings, (bytes) => {
    assert.equal(hexText(bytes), bytes.toString('hex').replace(/../g, '\\x$&'));
  });
  fc.assert(property, { seed: SEED, examples: [[Buffer.alloc(4097, 0xfe)]] });
});
