// Saved text decodes alike in one piece and in chunks of any size.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeSavedText, SavedTextDecoder } from './saved-text.js';

const TEXT = 'name: 配置 \u{1f511}\r\nvalue: \ufffd\n';
const utf16 = (text) => Buffer.from(text, 'utf16le');
const valid = (text) => ({ text, isValid: true });
const invalid = (text) => ({ text, isValid: false });

const FILES = {
  'UTF-8': [Buffer.from(TEXT), valid(TEXT)],
  'UTF-8 with a mark': [Buffer.from(`\ufeff${TEXT}`), valid(TEXT)],
  'UTF-16LE': [utf16(`\ufeff${TEXT}`), valid(TEXT)],
  'UTF-16BE': [utf16(`\ufeff${TEXT}`).swap16(), valid(TEXT)],
  'an empty file': [Buffer.alloc(0), valid('')],
  'a single byte': [Buffer.from('a'), valid('a')],
  'Latin-1': [Buffer.from('a\ncafé\n', 'latin1'), invalid('a\ncaf')],
  'UTF-16 without a mark': [utf16('name'), invalid('n')],
  'a truncated character': [Buffer.from('a配').subarray(0, -1), invalid('a')],
  'an unpaired surrogate': [utf16('\ufeffa\ud800b'), invalid('a')],
};

function decodeInChunks(bytes, chunkBytes) {
  const decoder = new SavedTextDecoder();
  let text = '';
  for (let start = 0; ; start += chunkBytes) {
    const stream = start < bytes.length;
    const chunk = decoder.decode(bytes.subarray(start, start + chunkBytes), { stream });
    text += chunk.text;
    if (!stream || !chunk.isValid) return { text, isValid: chunk.isValid };
  }
}

for (const [name, [bytes, expected]] of Object.entries(FILES)) {
  test(`${name} is ${expected.isValid ? 'valid' : 'invalid'}`, () => {
    assert.deepEqual(decodeSavedText(bytes), expected);
    for (let chunkBytes = 1; chunkBytes <= bytes.length; chunkBytes++)
      assert.deepEqual(decodeInChunks(bytes, chunkBytes), expected, `chunks of ${chunkBytes}`);
  });
}
