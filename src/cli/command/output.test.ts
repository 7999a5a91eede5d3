// Gathering changes no byte, and never overwrites what the sink still has.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { byteStrings } from '../../../test/harness/inputs/byte-strings.js';
import { SEED } from '../../../test/harness/run-settings.js';
import { Output } from './output.js';

const NEWLINE = Buffer.from('\n');
const long = fc
  .tuple(fc.constantFrom('a', '€'), fc.constantFrom(90_000, 262_143, 262_144, 300_000))
  .map(([character, sizeBytes]) => Buffer.alloc(sizeBytes, character));
const step = fc.record({
  method: fc.constantFrom('write', 'line', 'latin1Line'),
  bytes: fc.oneof(byteStrings, long),
  isText: fc.boolean(),
  isFlushed: fc.nat(4).map((number) => number === 0),
});

test('any sequence of texts, keys and bytes arrives as its concatenation', () => {
  const property = fc.property(fc.array(step), (steps) => {
    const [written, expected]: Uint8Array[][] = [[], []];
    const out = new Output((bytes) => written.push(bytes));
    for (const { method, bytes, isText, isFlushed } of steps) {
      const part = isText ? bytes.toString() : bytes;
      if (method === 'latin1Line') out.latin1Line(Buffer.from(part).toString('latin1'));
      else out[method](part);
      expected.push(Buffer.from(part), ...(method === 'write' ? [] : [NEWLINE]));
      if (isFlushed) out.flush();
    }
    out.flush();
    assert.ok(Buffer.concat(written).equals(Buffer.concat(expected)));
  });
  fc.assert(property, { seed: SEED });
});

test('short lines share a write, and long output is written before the flush', () => {
  for (const line of ['text', Buffer.from('byte')]) {
    const sizes: number[] = [];
    const out = new Output((bytes) => sizes.push(bytes.length));
    for (let i = 0; i < 1000; i++) out.line(line);
    out.flush();
    out.flush();
    assert.deepEqual(sizes, [5000]);
    for (let i = 0; i < 200_000; i++) out.line(line);
    assert.ok(sizes.length > 2 && sizes.length < 10, String(sizes));
  }
});
