// When a silent endpoint is avoided, dialed and given up. test/simulation/power-loss has whole clients.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Network, NetworkError } from '../../host/host.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { EndpointSilence } from './endpoint-silence.js';

/** Two endpoints. Dials end with `dialError`, or succeed. */
function setUp(dialError?: string) {
  const time = new VirtualTime();
  const startUs = time.monotonicUs();
  const events: string[] = [];
  const note = (event: string) => events.push(`${(time.monotonicUs() - startUs) / 1000} ${event}`);
  const channels = ['a', 'b'].map((host) => {
    const address = { kind: 'tcp', host, port: 2379 } as const;
    const channel = {
      ...{ address, remote: address, readCount: 0, roundTripMs: 1, hasCalls: false, isUp: true },
      sentBytes: 0,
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
  });
  silence.setEnabled(true);
  silence.onCall();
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
  silence.onCall();
  assert.ok(probesIn(1100)[1] > 0);
  silence.setEnabled(false);
  silence.onCall();
  assert.deepEqual(probesIn(5000), [0, 0]);
});
