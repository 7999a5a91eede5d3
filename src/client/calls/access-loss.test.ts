// Which errors a long-lived object retries. test/simulation/access-loss.test.ts runs the objects.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import { outlastingAccessLoss } from './access-loss.js';
import { EtcdError } from './etcd-error.js';

test('only a denial by the server is retried, after a pause and with a warning', async (t) => {
  const { mock: warnings } = t.mock.method(process, 'emitWarning', () => undefined);
  const { permissionDenied, authFailed, userEmpty, invalidAuthToken } = Errors;
  for (const last of [new EtcdError(invalidAuthToken), new Error(authFailed.message)]) {
    const pauses = [];
    const after = (delayMs, wake) => {
      pauses.push(delayMs);
      wake();
      return { cancel: () => undefined };
    };
    const caller = { connection: { host: { timers: { after } } } };
    const denials = [permissionDenied, authFailed, userEmpty].map((one) => new EtcdError(one));
    const errors = [...denials, last];
    const work = async () => {
      if (errors.length > 0) throw errors.shift();
    };
    await assert.rejects(outlastingAccessLoss(caller, 'a cache', {}, work), last);
    assert.deepEqual(pauses, [1000, 1000, 1000]);
  }
  assert.equal(warnings.callCount(), 3);
  assert.match(warnings.calls[0].arguments[0], /a cache has lost its access.*permission denied/);
});
