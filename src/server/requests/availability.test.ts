// What follows when a member starts or stops turning its clients away.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STALE_REPLICA, STALLED_MEMBER } from '../../base/errors.js';
import { Availability } from './availability.js';

test('a change is reported once, and clients are disconnected twice per election timeout', () => {
  const [replica, storage] = [{ isServing: true }, { turnsClientsAway: false }];
  const events = [];
  let rejections = 0;
  const proposals = { rejectQueued: () => rejections++ };
  const reads = { failAll: () => events.push('reads') };
  const availability = new Availability({ electionTicks: 10, replica, storage, reads, proposals });
  availability.observer = {
    onChanged: (error) => events.push(error),
    disconnect: () => events.push('cut'),
  };
  const after = (ticks) => {
    for (let i = 0; i < ticks; i++) availability.tick();
    return events.splice(0);
  };
  assert.deepEqual(after(20), []);
  storage.turnsClientsAway = true;
  assert.deepEqual([1, 4, 1].map(after), [[STALLED_MEMBER, 'reads', 'cut'], [], ['cut']]);
  storage.turnsClientsAway = false;
  assert.deepEqual(after(20), [undefined]);
  replica.isServing = false;
  assert.deepEqual(after(1), [STALE_REPLICA, 'cut']);
  assert.equal(rejections, 6);
});
