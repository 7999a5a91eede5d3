// The lag that a read replica reports. Faults are in test/simulation/read-replica.test.ts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggerTo } from '../../base/log.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { ReadReplica } from './read-replica.js';

test('a healthy replica reports at most a second of lag, even with a high limit', () => {
  const time = new VirtualTime();
  const replica = new ReadReplica({
    host: { clock: time, timers: time },
    log: loggerTo(() => undefined),
    options: { lagMsMax: 120_000, batchIntervalMs: 0 },
    isVoter: () => false,
    read: (answer) => answer(undefined),
    scheduleTurn: () => undefined,
  });
  replica.start();
  for (let tick = 0; tick < 300; tick++) {
    time.advance(100);
    assert.ok(replica.lagMs <= 1000, `${replica.lagMs} ms`);
    replica.tick(time.monotonicUs());
  }
});
