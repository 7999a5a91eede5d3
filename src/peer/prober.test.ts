// The round trips that etcd's alert on slow member communication reads.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PEER_PROBE_MS } from '../base/limits.js';
import { silentLogger } from '../base/log.js';
import { VirtualTime } from '../host/memory/virtual-time.js';
import { Prober } from './prober.js';

function reportedMs(probesMs: number[]): number[] {
  const time = new VirtualTime();
  const reported = [];
  const body = Buffer.from('{"OK":true,"Now":"2026-01-01T00:00:00Z"}');
  const request = (_request, _limits, done) =>
    time.after(probesMs[reported.length], () => done(undefined, { body, headers: new Map() }));
  const roundTrip = { observe: (seconds) => reported.push(Math.round(seconds * 1000)) };
  new Prober(
    { clock: time, timers: time, log: silentLogger, client: { request } },
    { id: 2n, urls: { current: () => 'http://b:2380' }, figures: { roundTrip } },
    () => undefined,
  );
  time.advance((probesMs.length + 0.5) * PEER_PROBE_MS);
  return reported;
}

test('one slow probe is smoothed as in Go etcd, and a slow link is reported', () => {
  assert.deepEqual(reportedMs([2, 402, 2]), [0, 50, 44]);
  assert.deepEqual(reportedMs([400, 2]), [50, 44]);
  assert.deepEqual(reportedMs([2, 402, 402, 402, 402]), [0, 50, 94, 133, 167]);
});
