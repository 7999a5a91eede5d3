// When a silent endpoint is avoided, dialed and given up. test/simulation/power-loss has whole clients.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Network, NetworkError } from '../../host/host.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { EndpointSilence } from './endpoint-silence.js';

/** Dials end with `dialError`, or succeed. */
function setUp(dialError?: string, hosts = ['a', 'b']) {
  const time = new VirtualTime();
  const startUs = time.monotonicUs();
  const events: string[] = [];
  const note = (event: string) => events.push(`${(time.monotonicUs() - startUs) / 1000} ${event}`);
  const channels = hosts.map((host) => {
    const address = { kind: 'tcp', host, port: 2379 } as const;
    const channel = {
      ...{ address, remote: address, readCount: 0, roundTripMs: 1, hasCalls: false, isUp: true },
      sentBytes: 0,
      greets: false,
      drain: () => note(`drain ${channels.splice(channels.indexOf(channel), 1)[0].address.host}`),
      probe: () => time.after(1, () => channel.isUp && channel.readCount++),
      abort: () => note(`abort ${channels.splice(channels.indexOf(channel), 1)[0].address.host}`),
    };
    return channel;
  });
  const connect = (_address, { timeoutMs }, done) => {
    note(`dial for ${timeoutMs}`);
    if (dialError === undefined) done(undefined, { reset: () => note('hang up') });
    else done(new NetworkError(dialError, 'failed'), undefined);
  };
  const silence = new EndpointSilence({
    host: { timers: time, network: { connect } as Network },
    channels: () => [...channels],
    moveCalls: () => note('move'),
    greet: ({ greets }, done) => note('greet') && time.after(10, () => done(greets)),
  });
  silence.start(hosts.length);
  silence.onCall(channels[0]);
  return { time, events, silence, a: channels[0], b: channels[1] };
}

for (const [dialError, expected] of [
  ['ETIMEDOUT', ['1000 dial for 750', '1250 dial for 500', '1500 abort a']],
  ['EMFILE', ['1000 dial for 750', '1500 move']],
  [undefined, ['1000 dial for 750', '1000 hang up', '1500 move']],
] as const) {
  test(`a silent endpoint whose dial ends with ${dialError ?? 'success'}`, () => {
    const { time, events, a } = setUp(dialError);
    a.isUp = false;
    time.advance(5000);
    assert.deepEqual(events, expected);
  });
}

test('an endpoint is avoided from an overdue probe until its next byte', () => {
  const { time, silence, a, b } = setUp();
  a.isUp = false;
  time.advance(700);
  assert.equal(silence.isSilent(a), false);
  time.advance(100);
  assert.deepEqual([silence.isSilent(a), silence.isSilent(b)], [true, false]);
  a.readCount++;
  assert.equal(silence.isSilent(a), false);
});

test('calls leave in time, but the connection stays while an upload may be on its way', () => {
  for (const [sentBytes, abortMs] of [
    [327_680, 2500],
    [1e9, 10_250],
  ]) {
    const { time, events, a } = setUp('ETIMEDOUT');
    Object.assign(a, { isUp: false, sentBytes });
    time.advance(20_000);
    assert.deepEqual(events.slice(2), ['1500 move', `${abortMs} abort a`]);
  }
});

test('a distant endpoint gets three more round trips', () => {
  const { time, events, a, b } = setUp('ETIMEDOUT');
  Object.assign(a, { isUp: false, roundTripMs: 500 });
  b.roundTripMs = 200;
  time.advance(5100);
  assert.equal(events.at(-1), '3000 abort a');
  assert.equal(b.readCount, 20, 'a long round trip is measured at each tick');
});

test('silence counts only while another endpoint responds', () => {
  const { time, events, a, b } = setUp('ETIMEDOUT');
  a.isUp = false;
  time.advance(600);
  b.isUp = false;
  time.advance(4500);
  b.readCount++;
  b.isUp = true;
  time.advance(5000);
  assert.equal(events.at(-1), '6000 abort a');
});

test('30 s after the last call, only connections with calls are probed', () => {
  const { time, silence, a, b } = setUp();
  const probesIn = (durationMs: number) => {
    const before = [a.readCount, b.readCount];
    time.advance(durationMs);
    return [a.readCount - before[0], b.readCount - before[1]];
  };
  a.hasCalls = true;
  assert.deepEqual(probesIn(40_100), [80, 59]);
  a.isUp = false;
  assert.ok(probesIn(2000)[1] > 0, 'the other endpoint is the witness');
  a.hasCalls = false;
  time.advance(1000);
  assert.deepEqual(probesIn(5000), [0, 0]);
  silence.onCall(b);
  assert.ok(probesIn(1100)[1] > 0);
  silence.close();
  silence.onCall(b);
  assert.deepEqual(probesIn(5000), [0, 0]);
});

const REPLACED = '1750 greet, 1860 drain a, 1860 move';
const change =
  (fields) =>
  ({ a }) =>
    Object.assign(a, fields);

for (const [name, atMs, act, expected] of [
  ['further calls', 1000, ({ silence, a }) => silence.onCall(a), REPLACED],
  ['a response', 100, change({ readCount: 1 }), ''],
  ['a late response', 1700, change({ readCount: 1 }), ''],
  ['a response just after the greeting', 1850, change({ readCount: 1 }), '1750 greet'],
  ['a server that is down', 100, change({ greets: false }), '1750 greet, 3250 greet'],
  ['an upload', 100, change({ sentBytes: 200_000 }), '3250 greet'],
  ['a long distance', 100, change({ roundTripMs: 1000 }), '3250 greet'],
  ['a close during the dial', 1755, ({ silence }) => silence.close(), '1750 greet'],
  ['a close after the greeting', 1800, ({ silence }) => silence.close(), '1750 greet'],
  ['a lost connection', 1800, ({ a }) => a.abort(), '1750 greet, 1800 abort a'],
]) {
  test(`the only connection is silent: ${name}`, () => {
    const stage = setUp(undefined, ['a']);
    Object.assign(stage.a, { isUp: false, greets: true });
    stage.time.after(atMs, () => act(stage));
    stage.time.advance(3300);
    assert.equal(stage.events.join(', '), expected);
  });
}

test('the only endpoint gets one probe for a call without a response', () => {
  const { time, a } = setUp(undefined, ['a']);
  a.hasCalls = true;
  time.advance(60_000);
  assert.equal(a.readCount, 1);
});

test('if all connections are silent, the next call replaces them together', () => {
  const { time, events, silence, a, b } = setUp();
  for (const channel of [a, b])
    Object.assign(channel, { isUp: false, greets: true, readCount: 1, sentBytes: 1e6 });
  time.advance(5100);
  silence.onCall(b);
  time.advance(1000);
  assert.equal(
    events.join(', '),
    '5250 greet, 5250 greet, 5360 drain a, 5360 move, 5360 drain b, 5360 move',
  );
});

test('a closed detector probes nothing, whether it was idle or not', () => {
  for (const closeMs of [300, 60_000]) {
    const { time, silence, a } = setUp();
    time.advance(closeMs);
    const { readCount } = a;
    silence.close();
    silence.onCall(a);
    time.advance(5000);
    assert.equal(a.readCount, readCount);
  }
});
