// The names of gRPC status codes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code, codeName } from './errors.js';

test('each status code has its own name, and any other is Unknown', () => {
  for (const [key, code] of Object.entries(Code))
    assert.equal(codeName(code).toLowerCase(), key.toLowerCase());
  assert.equal(codeName(Code.ok), 'OK');
  assert.equal(codeName(Code.notFound), 'NotFound');
  assert.equal(codeName(17), 'Unknown');
});
