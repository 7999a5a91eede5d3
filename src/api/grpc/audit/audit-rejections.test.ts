// The rate limit of rejected requests in the audit log, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../../test/doubles/virtual-time.js';
import { RejectionLimit } from './audit-rejections.js';

test('an hour of flood from ever new callers is counted in 2 MiB, and lines resume after it', () => {
  const time = new VirtualTime();
  let [bytes, counted] = [0, 0];
  const limit = new RejectionLimit({ clock: time, timers: time }, (members) => {
    counted += JSON.parse(`{${members.slice(1)}}`).dropped;
    bytes += 200;
    return 200;
  });
  const requests = 36_000;
  for (let i = 0; i < requests; i++, time.advance(100)) {
    if (!limit.hasCapacity()) limit.drop(`,"user":"${i}"`);
    else {
      limit.charge(1000);
      bytes += 1000;
      counted++;
    }
  }
  time.advance(10_000);
  assert.equal(counted, requests);
  assert.ok(bytes < 2.1 * 2 ** 20, `${bytes} bytes`);
  time.advance(10_000);
  assert.ok(limit.hasCapacity());
});
