// A repeated rejection is reused, and never stands in for a different one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../base/errors.js';
import { RejectionTrailers } from './rejection-trailers.js';

test('only a repeated message shares its trailers', () => {
  const trailers = new RejectionTrailers();
  const sent = [...'aaabb'].map((message) =>
    trailers.of('', { code: Code.resourceExhausted, message }),
  );
  assert.equal(sent.map(({ fields }) => fields.at(-1)).join(''), 'aaabb');
  assert.deepEqual(
    sent.map(({ isShared }) => isShared),
    [false, true, true, false, true],
  );
  assert.equal(sent[1], sent[2]);
});
