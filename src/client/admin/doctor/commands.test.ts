// The endpoints in doctor's commands.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { urlsOf } from './commands.js';

test('a command does not mix plaintext and TLS endpoints', () => {
  for (const [endpoints, expected] of [
    [['http://a:1', 'b:1'], 'http://a:1,b:1'],
    [['http://a:1', 'https://b:1', 'c:1'], 'https://b:1,c:1'],
    [[undefined], 'ENDPOINTS'],
  ])
    assert.equal(urlsOf(endpoints.map((endpoint) => ({ endpoint }))), expected);
});
