// When a peer counts as active, which the strict reconfiguration check depends on.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../base/log.js';
import { Registry } from '../base/metrics.js';
import { nodeClock } from '../host/node/node-clock.js';
import { figuresOf, peerMetrics } from './metrics.js';
import { PeerStatus } from './peer-status.js';

test('a peer with working streams becomes active again after a failed POST', () => {
  const figures = figuresOf(peerMetrics(new Registry()), { local: 1n, remote: 2n });
  const status = new PeerStatus(2n, { clock: nodeClock, log: silentLogger }, figures);
  status.succeeded();
  const beforeUs = nodeClock.monotonicUs();
  status.failed({ action: 'post', way: 'pipeline', reason: 'timeout' });
  status.received(beforeUs + 1_000_000);
  assert.equal(status.activeSinceUs, undefined);
  status.received(nodeClock.monotonicUs() + 6_000_000);
  assert.notEqual(status.activeSinceUs, undefined);
});
