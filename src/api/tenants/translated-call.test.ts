// A quota reservation is released through `ended`, so every end of a call must reach it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../base/errors.js';
import { TranslatedCall } from './translated-call.js';

test('a call that its connection cannot queue is reported as ended', () => {
  for (const isQueueFull of [false, true]) {
    const codes: number[] = [];
    const call = { onCancel: () => {}, whenRoom: () => {}, isOver: () => isQueueFull };
    const translated = new TranslatedCall(call as never, {} as never, {
      response: (message) => message,
      ended: (code) => codes.push(code),
    });
    translated.whenRoom(() => assert.fail());
    assert.deepEqual(codes, isQueueFull ? [Code.resourceExhausted] : []);
  }
});
