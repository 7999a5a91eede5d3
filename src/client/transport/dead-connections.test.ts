// When a quiet connection is probed, compared with a new one, and replaced.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { DeadConnections } from './dead-connections.js';

const REPLACED = 'probe 400, dial 800, replace 1300';
const receive = ({ channel }) => channel.readCount++;

for (const [name, atMs, act, expected] of [
  [
    'a dead connection, with further calls',
    100,
    ({ dead, channel }) => dead.onCall(channel),
    REPLACED,
  ],
  ['a response', 100, receive, ''],
  ['an answered probe', 500, receive, 'probe 400'],
  ['a response just after the greeting', 1000, receive, 'probe 400, dial 800'],
  [
    'a call after the last response',
    100,
    ({ dead, channel }) => dead.onCall(Object.assign(channel, { readCount: 9 })),
    REPLACED,
  ],
  [
    'a server that is down',
    100,
    ({ channel }) => Object.assign(channel, { isUp: false }),
    'probe 400, dial 800, probe 1700',
  ],
  [
    'a call that has given up',
    100,
    ({ channel }) => Object.assign(channel, { isUp: false, hasCalls: false }),
    'probe 400, dial 800',
  ],
  ['a close during the dial', 850, ({ dead }) => dead.close(), 'probe 400, dial 800'],
  [
    'another endpoint that responds',
    100,
    ({ channels }) =>
      channels.push({
        readCount: 0,
        probe() {
          this.readCount++;
        },
      }),
    'probe 400, probe 1200',
  ],
]) {
  test(name, () => {
    const time = new VirtualTime();
    const startUs = time.monotonicUs();
    const events = [];
    const note = (event) => events.push(`${event} ${(time.monotonicUs() - startUs) / 1000}`);
    const channel = { readCount: 1, hasCalls: true, isUp: true, probe: () => note('probe') };
    const channels = [channel];
    const dead = new DeadConnections({
      timers: time,
      channels: () => channels,
      dial: ({ isUp }, done) => note('dial') && time.after(100, () => done(isUp)),
      replace: () => note('replace') && channels.pop(),
    });
    dead.onCall(channel);
    time.after(atMs, () => act({ dead, channel, channels }));
    time.advance(1900);
    assert.equal(events.join(', '), expected);
  });
}
