// The round trips that etcd's alert on slow member communication reads, and the warning on clock drift.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PEER_PROBE_MS } from '../base/limits.js';
import { silentLogger } from '../base/log.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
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

test('a delay before or after the peer reads its clock is not drift', () => {
  for (const [thereMs, backMs, aheadMs, expected] of [
    [3500, 0, 0, []],
    [0, 3500, 0, []],
    [100, 100, 1100, []],
    [100, 100, 1101, ['-1101ms']],
    [100, 100, -1101, ['1101ms']],
    [3000, 0, 60_000, ['-61500ms']],
  ]) {
    const time = new VirtualTime();
    const drifts = [];
    const request = (_request, _limits, done) => {
      const now = new Date(time.wallUs() / 1000 + thereMs + aheadMs).toISOString();
      const body = Buffer.from(`{"OK":true,"Now":"${now}"}`);
      return time.after(thereMs + backMs, () => done(undefined, { body, headers: new Map() }));
    };
    const log = { warn: (_message, fields) => drifts.push(fields['clock-drift']) };
    const roundTrip = { observe: () => undefined };
    new Prober(
      { clock: time, timers: time, log, client: { request } },
      { id: 2n, urls: { current: () => 'http://b:2380' }, figures: { roundTrip } },
      () => undefined,
    );
    time.advance(2 * PEER_PROBE_MS - 1);
    assert.deepEqual(drifts, expected);
  }
});
