// Keys and ranges as programs write them, and what is asked of the server for them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EtcdError } from './etcd-error.js';
import { type Keys, KeySpace, keyText } from './keys.js';

const ALL = new KeySpace('');
const APP = ALL.within('app/');

const RANGES: readonly (readonly [KeySpace, Keys, string, string])[] = [
  [ALL, 'a', 'a', ''],
  [ALL, 'ü', '\xc3\xbc', ''],
  [ALL, new Uint8Array([0xfc]), '\xfc', ''],
  [ALL, { prefix: 'a/' }, 'a/', 'a0'],
  [ALL, { prefix: '' }, '\0', '\0'],
  [ALL, { prefix: new Uint8Array([0x61, 0xff, 0xff]) }, 'a\xff\xff', 'b'],
  [ALL, { prefix: new Uint8Array([0xff]) }, '\xff', '\0'],
  [ALL, { from: 'a' }, 'a', '\0'],
  [ALL, { from: '', to: 'c' }, '\0', 'c'],
  [APP, 'a', 'app/a', ''],
  [APP, { prefix: '' }, 'app/', 'app0'],
  [APP, { from: 'b' }, 'app/b', 'app0'],
  [APP, { from: '', to: 'c' }, 'app/', 'app/c'],
];

test('ranges', () => {
  for (const [space, keys, key, rangeEnd] of RANGES) {
    assert.deepEqual(space.range(keys), { key, rangeEnd }, JSON.stringify(keys));
  }
});

test('what etcd would take for something else is refused', () => {
  for (const keys of ['', { from: 'a', to: '' }, { from: '', to: '\0' }]) {
    assert.throws(() => ALL.range(keys), EtcdError, JSON.stringify(keys));
  }
});

test('keys as text', () => {
  assert.equal(keyText('plain'), 'plain');
  assert.equal(keyText('\xef\xbb\xbfmarked'), '\ufeffmarked');
  assert.equal(keyText('\xc3\xbc'), 'ü');
  assert.equal(keyText('\xfc'), '\ufffd');
});
