// The conversions on a runtime without Buffer's undocumented methods.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sliceMethod, writeMethod } from './buffer-codecs.js';

function without(name, make) {
  const method = Buffer.prototype[name];
  Buffer.prototype[name] = undefined;
  const made = make();
  Buffer.prototype[name] = method;
  return made;
}

test('the public API gives the same results on a view', () => {
  for (const [encoding, text] of Object.entries({
    latin1: 'ÿþ',
    base64: '//4=',
    base64url: '__4',
  })) {
    const view = new Uint8Array(6).subarray(2);
    without(`${encoding}Write`, () => writeMethod(encoding)).call(view, text, 1, 2);
    assert.deepEqual([...view], [0, 255, 254, 0]);
    assert.equal(without(`${encoding}Slice`, () => sliceMethod(encoding)).call(view, 1, 3), text);
  }
});
