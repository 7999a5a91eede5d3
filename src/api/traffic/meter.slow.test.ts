// The meter on a clock that the test moves: exact counts, estimates under load, and its memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Code } from '../../base/errors.js';
import { checkMessage } from '../../client/calls/raw-requests.js';
import { createPrng } from '../../host/prng.js';
import { RECORDS } from '../methods/records.js';
import { TrafficMeter } from './meter.js';
import { subjectOf } from './subject.js';

const SECRET = Buffer.from('rosebud');
const peerAt = (host, port = 1) => ({ address: { kind: 'tcp', host, port } });

function callOf(name, message, more = {}) {
  const { path, request } = RECORDS.find((record) => record.name === name);
  const bytes = request.encode(checkMessage(request, message, name));
  return {
    path,
    request: bytes,
    peer: peerAt('h'),
    user: 'u',
    answerBytes: 30,
    workUnits: 0,
    startedUs: 0,
    ...more,
  };
}

function start() {
  const clock = { nowUs: 1e9, monotonicUs: () => clock.nowUs };
  const meter = new TrafficMeter(clock, () => undefined);
  const end = (call, afterUs = 10_000, tookUs = 100, code = Code.ok) => {
    clock.nowUs += afterUs;
    call.startedUs = clock.nowUs - tookUs;
    meter.ended(call, code, clock.nowUs);
  };
  return { clock, meter, end };
}

const countsOf = (rows, field = 'key') =>
  Object.fromEntries(rows.map(({ subject, requests }) => [subject[field], requests]));
const assertNear = (actual, expected) =>
  assert.ok(Math.abs(actual / expected - 1) < 0.1, `${actual} is not near ${expected}`);

test('a quiet member counts exactly, and forgets after the window', () => {
  const { clock, meter, end } = start();
  for (let i = 0; i < 40; i++) {
    end(callOf('KV.Range', { key: '/a/hot' }));
    end(callOf('KV.Range', { key: `/a/b/${i}` }), 10_000, 100, Code.permissionDenied);
  }
  const { total, flows, prefixes, incomplete } = meter.report(60);
  assert.deepEqual(
    [total.requests, total.errors, total.sentBytes, total.timeUs, total.estimated, incomplete],
    [80, 40, 2400, 8000, false, false],
  );
  assert.deepEqual(countsOf(flows), { '/a/hot': 40, '/a/': 40 });
  assert.deepEqual(countsOf(prefixes), { '/a/': 80, '/a/b/': 40 });
  clock.nowUs += 80e6;
  end(callOf('Lock.Lock', { name: 'l' }), 0, 60e6);
  assert.deepEqual([meter.report(60).total.requests, meter.report(300).total.requests], [1, 81]);
  assert.deepEqual(meter.report(60).slowest, []);
  clock.nowUs += 315e6;
  assert.equal(meter.report(300).total.requests, 0);
});

test('under load, few requests are examined, and rare large or slow ones are not missed', () => {
  const { meter, end } = start();
  const hot = callOf('KV.Range', { key: '/hot' });
  const list = callOf('KV.Range', { key: '/l/', rangeEnd: '/l0' }, { answerBytes: 2e6 });
  const put = callOf('KV.Put', { key: '/w/....' }, { user: 'writer' });
  const counter = new DataView(put.request.buffer, put.request.byteOffset + 5);
  for (let i = 0; i < 1e6; i++) {
    hot.peer = peerAt(`host-${i}`);
    counter.setUint32(0, i, true);
    end(hot, 20);
    end(put, 20);
    if (i % 50_000 === 0) end(list, 0);
    if (i === 777_777) end(callOf('KV.Put', { key: 'slow' }), 0, 900_000);
  }
  const { total, keys, flows, users, slowest } = meter.report(60);
  assert.ok(total.estimated && total.samples < 40 * 130, `${total.samples} samples`);
  assertNear(total.requests, 2e6);
  assertNear(countsOf(keys)['/hot'], 1e6);
  assertNear(countsOf(flows)['/w/'], 1e6);
  assertNear(countsOf(users, 'user').writer, 1e6);
  assert.deepEqual(Object.keys(countsOf(keys)).sort(), ['/hot', '/l/']);
  assert.equal(countsOf(keys)['/l/'], 20);
  assert.deepEqual([slowest[0].subject.key, slowest[0].timeUs], ['slow', 900_000]);
  end(hot, 100e6);
  assert.equal(meter.report(60).total.requests, 1);
});

test('a million distinct clients, users and huge keys take less than 8 MiB', (t) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const used = () => {
    collect();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  };
  const call = callOf('KV.Put', { key: `${'k'.repeat(190)}/a/b/c/d/`.padEnd(1e6, 'x') });
  const digits = Buffer.from(call.request.buffer, call.request.byteOffset + 4, 8);
  const name = '語'.repeat(500);
  const before = used();
  const { clock, meter, end } = start();
  let peak = 0;
  for (let i = 0; i < 1e6; i++) {
    digits.write(String(i));
    call.user = i + name;
    call.peer = peerAt(`2001:1db8:1111:2222:3333:4444:5555:${i}`, i % 65_536);
    // A burst of two seconds fills each of 25 slots.
    if (i % 40_000 === 0) clock.nowUs += 13e6;
    end(call, 50, 100.5 + i / 1000);
    if (i > 960_000 && i % 2000 === 0) peak = Math.max(peak, used() - before);
  }
  t.diagnostic(`${(peak / 2 ** 20).toFixed(1)} MiB`);
  assert.ok(peak < 8 * 2 ** 20, `${peak} bytes`);
  assert.ok(meter.report(300).total.requests > 700_000);
});

const PUT = { requestPut: { key: 'p', value: SECRET } };
const SUBJECTS = [
  ['KV.Put', { key: 'k\xff', value: SECRET }, 'k\xff', 'key'],
  ['KV.Put', { key: 'k'.repeat(201) }, 'k'.repeat(200), 'below'],
  ['KV.Range', { key: '\0', rangeEnd: '\0' }, '', 'prefix'],
  ['KV.DeleteRange', { key: 'a', rangeEnd: 'x' }, 'a', 'range'],
  ['KV.Txn', { compare: [{ key: 'c', value: SECRET }] }, 'c', 'key'],
  [
    'KV.Txn',
    { compare: [{ key: 'c' }], failure: [{ requestTxn: { success: [PUT] } }] },
    'p',
    'key',
  ],
  ['Watch.Watch', { createRequest: { key: 'w/', rangeEnd: 'w0' } }, 'w/', 'prefix'],
  ['Election.Campaign', { name: 'e', value: SECRET }, 'e', 'key'],
  ['Counter.Increment', { key: 'n' }, 'n', 'key'],
  ['Auth.Authenticate', { name: 'n', password: 'rosebud' }, '', ''],
];

test('each method yields its key, and a damaged request does not throw', () => {
  const random = createPrng(1);
  for (const [name, message, ...expected] of SUBJECTS) {
    const call = callOf(name, message);
    const { key, scope } = subjectOf(undefined, call, call.request);
    assert.deepEqual([key, scope], expected, name);
    for (let i = 0; i < 300; i++) {
      const damaged = call.request.map((byte) => (random.below(8) ? byte : random.below(256)));
      assert.ok(subjectOf(undefined, call, damaged).key.length <= 200);
    }
  }
});
