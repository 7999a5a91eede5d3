// When the retention is applied early, with a quota of 1,000 bytes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../host/memory/virtual-time.js';
import { QuotaPressure } from './quota-pressure.js';

const state = (usedBytes, { isCompacting, hasAlarm } = {}) => ({
  backend: { sizeInUseBytes: () => usedBytes - 5, openBatchBytes: () => 5 },
  store: { isCompacting },
  alarms: { isRaised: () => hasAlarm },
});

test('from half the quota on, each time that a quarter of the remaining space is used', () => {
  const pressure = new QuotaPressure(new VirtualTime(), 1000);
  assert.equal(pressure.isCompactionDue(state(900, { isCompacting: true })), false);
  const due = [499, 500, 624, 625, 400, 549, 550, 990, 999, 1000].filter((used) =>
    pressure.isCompactionDue(state(used)),
  );
  assert.deepEqual(due, [500, 625, 550, 990, 1000]);
});

test('every ten seconds during an alarm', () => {
  const time = new VirtualTime();
  const pressure = new QuotaPressure(time, 1000);
  const due = [0, 9999, 1].map((ms) => {
    time.advance(ms);
    return pressure.isCompactionDue(state(100, { hasAlarm: true }));
  });
  assert.deepEqual(due, [true, false, true]);
});
