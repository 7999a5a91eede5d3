// What follows when a member starts or stops turning its clients away.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FOREIGN_MEMBER, STALE_REPLICA, STALLED_MEMBER } from '../../base/errors.js';
import { Availability } from './availability.js';

function fixture(turnsClientsAway, isForeign = () => false) {
  const [replica, storage] = [{ isServing: true }, { isUnready: false }];
  const events = [];
  const options = { turnsClientsAway, electionTimeoutMs: 1000, heartbeatIntervalMs: 100 };
  const actions = { record: (action) => events.push(action) };
  const availability = new Availability({
    options,
    actions,
    replica,
    storage,
    isForeign,
  });
  availability.observer = {
    onChanged: (error) => events.push(error),
    disconnect: () => events.push('cut'),
  };
  const after = (ticks) => {
    for (let i = 0; i < ticks; i++) availability.tick();
    return events.splice(0);
  };
  return { replica, storage, availability, after };
}

test('a stalled member disconnects its clients once, and a stale replica twice per election timeout', () => {
  const { replica, storage, availability, after } = fixture(true);
  assert.deepEqual(after(20), []);
  storage.isUnready = true;
  assert.deepEqual([1, 100].map(after), [[STALLED_MEMBER, 'clients-turned-away', 'cut'], []]);
  storage.isUnready = false;
  assert.deepEqual(after(20), [undefined]);
  replica.isServing = false;
  assert.deepEqual([1, 4, 1].map(after), [[STALE_REPLICA, 'cut'], [], ['cut']]);
  assert.equal(availability.readinessError, STALE_REPLICA);
});

test('by default, a stalled member is only unready', () => {
  const { storage, availability, after } = fixture(false);
  storage.isUnready = true;
  assert.deepEqual(
    [after(20), availability.error, availability.readinessError],
    [[], undefined, STALLED_MEMBER],
  );
});

test('a member of another history disconnects its clients until it has a leader again', () => {
  let isForeign = true;
  const { availability, after } = fixture(false, () => isForeign);
  assert.equal(availability.error, undefined);
  assert.deepEqual([1, 4, 1].map(after), [[FOREIGN_MEMBER, 'cut'], [], ['cut']]);
  isForeign = false;
  assert.deepEqual(after(20), [undefined]);
});

test('a delayed disk is reported before the member is unready', () => {
  const { storage, availability } = fixture(false);
  for (const isDelayed of [true, false]) {
    storage.isDelayed = isDelayed;
    assert.deepEqual([availability.isStorageDelayed, availability.error], [isDelayed, undefined]);
  }
});
