// The error bodies of the gateway.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../base/errors.js';
import { refusalText } from './client.js';

test('an error has the fields of etcd 3.7 and of etcd 3.5', () => {
  const status = { code: Code.unauthenticated, message: 'a "b"' };
  assert.deepEqual(JSON.parse(refusalText(status, false)), { ...status, error: 'a "b"' });
  assert.deepEqual(JSON.parse(refusalText(status, true)), {
    error: { ...status, grpc_code: 16, http_code: 401 },
  });
});
