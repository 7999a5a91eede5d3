// clientv3 keeps a watch open only after Unavailable with a message that is not etcd's.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code, Errors, etcdError } from '../../../base/errors.js';
import { loginError } from './login-errors.js';

const ofWatch = {
  deadlineUs: Infinity,
  metadata: (name) => (name === 'client-api-version' ? '3.7' : undefined),
};

test('a transient failure of a login without a deadline is one that clientv3 retries', () => {
  for (const error of [
    Errors.timeout,
    Errors.stopped,
    Errors.tooManyRequests,
    Errors.authOldRevision,
    etcdError(Code.unknown, 'raft proposal dropped'),
    etcdError(Code.deadlineExceeded, 'context deadline exceeded'),
  ]) {
    const { code, message } = loginError(ofWatch, error);
    assert.deepEqual([code, message], [Code.unavailable, `${error.message}; retry the login`]);
  }
});

test('other failures and other callers keep the error of Go etcd', () => {
  const { authFailed, authNotEnabled, noPasswordUser, verifyOnlyKey, noLeader, timeout } = Errors;
  for (const error of [authFailed, authNotEnabled, noPasswordUser, verifyOnlyKey, noLeader])
    assert.equal(loginError(ofWatch, error), error);
  assert.equal(loginError({ ...ofWatch, deadlineUs: 5e6 }, timeout), timeout);
  assert.equal(loginError({ ...ofWatch, metadata: () => undefined }, timeout), timeout);
});
