// The pieces of a message add up to its JSON, wherever a slice cuts a value.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../host/prng.js';
import { JsonLine, jsonText, RecentSlices, textOf } from './v2-json.js';

const PARTS = [
  '<',
  '"',
  '\x01',
  '\x80',
  '\xe2',
  '\xe2\x80\xa8',
  '\xef\xbb\xbf',
  '\xf0\x9f\x98\x80',
];

function piecesOf(message: object, recent = new RecentSlices()): Uint8Array[] {
  const pieces = [];
  for (const line = new JsonLine(message, recent); !line.isDone; ) pieces.push(line.next());
  return pieces;
}

test('random values, valid UTF-8 or not', () => {
  const prng = createPrng(1);
  for (let round = 0; round < 10; round++) {
    const values = [0, 500, 30_000].map((length) =>
      Array.from({ length }, () => PARTS[prng.below(PARTS.length)]).join(''),
    );
    const message = (text) => ({
      node: { nodes: values.map((one) => ({ value: text(one) })) },
      i: 1,
    });
    const json = Buffer.concat(piecesOf(message(jsonText))).toString();
    assert.deepEqual(JSON.parse(json), message(textOf));
    assert.doesNotMatch(json, /[<\u2028]/);
  }
});

test('two waiters share the escaped slices of a value', () => {
  const recent = new RecentSlices();
  const [a, b] = [0, 1].map(() => piecesOf({ value: jsonText('<'.repeat(40_000)) }, recent));
  assert.ok(a[1] === b[1]);
});

test('each byte is escaped in a long value as in a short one', () => {
  for (let byte = 0; byte < 256; byte++) {
    const [long, short] = [Uint8Array.of(byte), textOf(String.fromCharCode(byte))].map((value) =>
      Buffer.concat(piecesOf({ value })),
    );
    assert.deepEqual(long, short);
  }
});

test('a piece that waits in a socket does not keep its whole value in memory', () => {
  const pieces = piecesOf({ value: jsonText('x'.repeat(100_000)) });
  assert.ok(pieces.every(({ buffer }) => buffer.byteLength < 100_000));
});
