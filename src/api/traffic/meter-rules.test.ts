// What each kind of call adds to a report, which requests are listed as slow, and where a window starts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../base/errors.js';
import { RECORDS } from '../methods/records.js';
import { TrafficMeter } from './meter.js';

const START_US = 1e9 + 7;
/** Three bytes: the key `k`. */
const REQUEST = Uint8Array.of(10, 1, 107);
const KEYS = { key: 'w', end: '' };

function start() {
  const clock = { nowUs: START_US, monotonicUs: () => clock.nowUs };
  const meter = new TrafficMeter(clock, () => undefined);
  const call = (name = 'KV.Put', { tookUs = 100, ...fields } = {}) => ({
    path: RECORDS.find((record) => record.name === name).path,
    peer: { address: { kind: 'unix' } },
    user: 'u',
    request: REQUEST,
    answerBytes: 30,
    workUnits: 0,
    startedUs: clock.nowUs - tookUs,
    ...fields,
  });
  const end = (name, { code = Code.ok, ...fields } = {}) =>
    meter.ended(call(name, fields), code, clock.nowUs);
  const total = (seconds = 60) => {
    const { requests, receivedBytes, sentBytes, timeUs, errors, events } =
      meter.report(seconds).total;
    return [requests, receivedBytes, sentBytes, timeUs, errors, events];
  };
  return { clock, meter, call, end, total };
}

const STREAM = { isStream: true, startedUs: 0, request: undefined };
const NOTHING = [0, 0, 0, 0, 0, 0];

/** The counts are requests, received and sent bytes, time, errors and events. */
const CASES = [
  ['a unary call', (it) => it.end('KV.Put'), [1, 3, 30, 100, 0, 0]],
  ['a canceled one', (it) => it.end('KV.Put', { code: Code.canceled }), [1, 3, 30, 100, 1, 0]],
  ['one that waits for a lock', (it) => it.end('Lock.Lock'), [1, 3, 30, 0, 0, 0]],
  ['Traffic.Top', (it) => it.end('Traffic.Top'), NOTHING],
  [
    'a denied Traffic.Top',
    (it) => it.end('Traffic.Top', { code: Code.permissionDenied }),
    [1, 3, 30, 100, 1, 0],
  ],
  [
    'the end of a server stream',
    (it) => it.end('KV.Range', { isStream: true }),
    [1, 3, 0, 100, 0, 0],
  ],
  [
    'a canceled client stream',
    (it) => it.end('Watch.Watch', { ...STREAM, code: Code.canceled }),
    NOTHING,
  ],
  [
    'a failed one',
    (it) => it.end('Watch.Watch', { ...STREAM, code: Code.unavailable }),
    [1, 0, 0, 0, 1, 0],
  ],
  [
    'a received message',
    (it) => it.meter.received(it.call(), REQUEST, it.clock.nowUs),
    [1, 3, 0, 0, 0, 0],
  ],
  ['a sent message', (it) => it.meter.sent(it.call(), 9, it.clock.nowUs), [0, 0, 9, 0, 0, 0]],
  [
    'a sent watch response',
    (it) => it.meter.sent(it.call('Watch.Watch'), 9, it.clock.nowUs),
    NOTHING,
  ],
  [
    'its events',
    (it) =>
      it.meter.delivered(it.call('Watch.Watch'), KEYS, {
        headerRevision: 1,
        count: 2,
        sizeBytes: 9,
      }),
    [0, 0, 9, 0, 0, 2],
  ],
];

for (const [name, perform, counts] of CASES) {
  test(`${name} counts as ${counts}, and as a multiple under load`, () => {
    const it = start();
    it.clock.nowUs += 30e6;
    perform(it);
    assert.deepEqual(it.total(0), counts);
    assert.equal(it.meter.report(60).total.samples, counts === NOTHING ? 0 : 1);
    for (let i = 1; i < 600; i++) perform(it);
    for (const [i, sum] of it.total().entries())
      assert.ok(Math.abs(sum - 600 * counts[i]) <= 60 * counts[i], `${it.total()}`);
    const { samples, estimated } = it.meter.report(60).total;
    assert.ok(counts === NOTHING || (estimated && samples < 450), `${samples} samples`);
  });
}

for (const [name, fields] of [
  ['request', { request: new Uint8Array(8192).fill(8) }],
  ['response', { answerBytes: 8192 }],
  ['scan', { workUnits: 1000 }],
]) {
  test(`under load, a large ${name} is counted exactly`, () => {
    const { meter, end } = start();
    for (let i = 0; i < 400; i++) end('KV.Put');
    for (let i = 0; i < 10; i++) end('KV.Range', fields);
    const row = meter.report(60).methods.find(({ subject }) => subject.method === 'KV.Range');
    assert.deepEqual([row.requests, row.estimated], [10, false]);
  });
}

test('the sampling rate is adjusted after a second', () => {
  const isEstimated = [999_999, 1e6].map((afterUs) => {
    const { clock, meter, end } = start();
    for (let i = 0; i < 270; i++) end('KV.Put');
    clock.nowUs += afterUs;
    for (let i = 0; i < 20; i++) end('KV.Put');
    return meter.report(60).total.estimated;
  });
  assert.deepEqual(isEstimated, [false, true]);
});

for (const [endedUs, reportedUs, seconds, windowMs, requests] of [
  [0, 1500, 60, 2, 2],
  [15e6 - 1, 75e6 - 1, 60, 75_000, 2],
  [15e6 - 1, 75e6, 60, 60_000, 1],
  [15e6, 75e6, 60, 60_000, 2],
  [0, 315e6 - 1, 300, 315_000, 2],
  [0, 315e6, 300, 300_000, 1],
  [14e6, 20e6 - 1, 5, 6000, 2],
  [14e6, 20e6, 5, 5000, 1],
  [14e6, 25e6 - 1, 10, 11_000, 2],
  [14e6, 25e6, 10, 10_000, 1],
  [0, 25e6, 11, 25_000, 2],
]) {
  test(`at ${reportedUs} µs, a window of ${seconds} s has ${requests} of the calls at ${endedUs} µs and now`, () => {
    const { clock, meter, end } = start();
    for (const atUs of [endedUs, reportedUs]) {
      clock.nowUs = START_US + atUs;
      end('KV.Put');
    }
    const report = meter.report(seconds);
    assert.deepEqual([report.windowMs, report.total.requests], [windowMs, requests]);
  });
}

test('the work of a stream is charged once, with its next message', () => {
  const { clock, meter, call } = start();
  const stream = call('KV.RangeStream', { workUnits: 8000 });
  for (const _ of [1, 2]) meter.sent(stream, 0, clock.nowUs);
  assert.equal(meter.report(5).total.costUs, 1000);
});

test('a slot lists its ten slowest requests, and a request displaces one only by 5 %', () => {
  const { clock, meter, end } = start();
  const slowest = () => meter.report(60).slowest.map(({ timeUs }) => timeUs);
  for (const tookUs of [...Array(9).fill(200), 100, 105]) end('KV.Put', { tookUs });
  assert.deepEqual(slowest(), [...Array(9).fill(200), 100]);
  end('KV.Put', { tookUs: 300, code: Code.unavailable });
  assert.deepEqual(slowest(), [300, ...Array(9).fill(200)]);
  clock.nowUs += 15e6;
  for (const tookUs of [1, 250]) end('KV.Put', { tookUs });
  assert.deepEqual(slowest(), [300, 250, ...Array(9).fill(200), 1]);
  const { subject, ...first } = meter.report(60).slowest[0];
  assert.deepEqual(
    [subject.key, first],
    ['k', { timeUs: 300, sentBytes: 30, result: 'Unavailable', ageMs: 15_000 }],
  );
});

test('a slow request is listed even if it is not sampled, and is not counted then', () => {
  const { meter, end } = start();
  for (let i = 0; i < 2000; i++) end('KV.Put');
  const before = meter.report(60).total.samples;
  for (let i = 1; i <= 10; i++) end('KV.Put', { tookUs: 1000 * i });
  const { slowest, total } = meter.report(60);
  assert.deepEqual([slowest[0].timeUs, slowest[9].timeUs], [10_000, 1000]);
  assert.ok(total.samples < before + 5, `${total.samples - before} samples`);
});

test('events go to the current slot, also of a revision that was delivered before', () => {
  const { clock, meter, call, total } = start();
  for (const _ of [1, 2]) {
    clock.nowUs += 15e6;
    meter.delivered(call('Watch.Watch'), KEYS, { headerRevision: 5, count: 2, sizeBytes: 9 });
    assert.equal(total(0).at(-1), 2);
  }
});

test('after a burst of events, the first revision of a quiet time is counted exactly', () => {
  const { clock, meter, call, total } = start();
  const deliver = (headerRevision) =>
    meter.delivered(call('Watch.Watch'), KEYS, { headerRevision, count: 1, sizeBytes: 0 });
  for (let i = 0; i < 5000; i++) deliver(5);
  clock.nowUs += 15e6;
  deliver(6);
  assert.equal(total(0).at(-1), 1);
});

test('a closed slot keeps 50 rows of a table, and is dropped after five minutes', () => {
  const { clock, meter, end } = start();
  for (let i = 0; i < 51; i++) end('KV.Put', { user: `u${i}` });
  assert.equal(meter.report(60).incomplete, false);
  const reports = [300e6, 15e6].map((afterUs) => {
    clock.nowUs += afterUs;
    end('Traffic.Top');
    const { incomplete, total } = meter.report(1000);
    return [incomplete, total.requests];
  });
  assert.deepEqual(reports, [
    [true, 51],
    [false, 0],
  ]);
});

test('a call that is neither sampled nor slow does not read the clock', () => {
  const { clock, meter, end } = start();
  for (let i = 0; i < 10; i++) end('KV.Put', { tookUs: 1000 });
  let readings = 0;
  clock.monotonicUs = () => ++readings && clock.nowUs;
  for (let i = 0; i < 1000; i++) end('KV.Range', { startedUs: i % 2 ? 0 : clock.nowUs - 1050 });
  const examined = readings;
  assert.equal(examined, meter.report(60).total.samples - 10);
});
