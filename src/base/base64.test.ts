// Base64 against Node's own, and the texts on which Go and others disagree.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { decodeBase64, encodeBase64 } from './base64.js';
import { SEED } from '../../test/harness/run-settings.js';

test('what Node writes is what we write, and both ways back', () => {
  const bytes = fc.uint8Array({ maxLength: 70 });
  fc.assert(
    fc.property(bytes, (value) => {
      const standard = Buffer.from(value).toString('base64');
      const url = Buffer.from(value).toString('base64url');
      assert.equal(encodeBase64(value, 'standard'), standard);
      assert.equal(encodeBase64(value, 'url'), url);
      assert.deepEqual(decodeBase64(standard, 'standard'), value);
      assert.deepEqual(decodeBase64(url, 'url'), value);
    }),
    { seed: SEED },
  );
});

test('what Go accepts and refuses', () => {
  const rows: [string, 'standard' | 'url', string | undefined][] = [
    ['', 'standard', ''],
    ['YQ==', 'standard', 'a'],
    ['Y\r\nQ=\n=', 'standard', 'a'],
    ['YR==', 'standard', 'a'],
    ['YQ', 'standard', undefined],
    ['YQ=', 'standard', undefined],
    ['YQ==YQ==', 'standard', undefined],
    ['Y===', 'standard', undefined],
    ['====', 'standard', undefined],
    ['Y Q==', 'standard', undefined],
    ['_w==', 'standard', undefined],
    ['YQ', 'url', 'a'],
    ['YQ==', 'url', undefined],
    ['Y', 'url', undefined],
    ['+w', 'url', undefined],
  ];
  for (const [text, kind, expected] of rows) {
    const decoded = decodeBase64(text, kind);
    const got = decoded === undefined ? undefined : Buffer.from(decoded).toString('latin1');
    assert.equal(got, expected, JSON.stringify(text));
  }
});
