// Which NOSPACE alarms member 1 disarms. Member 2 exists, 3 was removed, and 4 is unknown.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../base/log.js';
import { VirtualTime } from '../../host/memory/virtual-time.js';
import { AlarmAction, decodeAlarmRequest } from '../../wire/gen/etcdserverpb.js';
import { SpaceAlarm } from './space-alarm.js';

function fixture({ options = {}, quotaBytes = 1000, ...given }) {
  const f = { raised: [0n, 1n, 2n, 3n, 4n], sizeBytes: 0, answers: [], ...given };
  const time = new VirtualTime();
  const disarmed = [];
  f.alarm = new SpaceAlarm({
    ...{ log: silentLogger, localId: 1n, clock: time, options, quotaBytes },
    fitsQuota: (costBytes) => f.sizeBytes + costBytes < quotaBytes,
    state: () => ({
      backend: { sizeBytes: () => f.sizeBytes },
      membership: {
        member: (id) => (id > 0n && id < 3n ? {} : undefined),
        isRemoved: (id) => id === 3n,
      },
      alarms: {
        has: (id) => f.raised.includes(id),
        isRaised: () => f.raised.length > 0,
        list: () => f.raised.map((memberId) => ({ memberId })),
      },
    }),
    write: ({ bytes }, answer) => {
      const { action, memberId } = decodeAlarmRequest(bytes);
      if (action === AlarmAction.activate) f.answers.push(answer);
      else disarmed.push(memberId);
    },
  });
  f.tick = (changes = {}, ms = 1000) => {
    Object.assign(f, changes);
    time.advance(ms);
    f.alarm.tick(f.isLeader);
    return disarmed.splice(0).join('');
  };
  if (f.isInherited) f.alarm.onReady();
  return f;
}

test('an alarm ends only if its cause is known to be gone', () => {
  for (const [given, expected] of [
    [{ options: { autoDefragRatio: 0 } }, ''],
    [{ isLeader: true }, '3'],
    [{ options: { autoReclaim: true }, sizeBytes: 960 }, '1'],
    [{ options: { autoDefragRatio: 0.5 } }, '1'],
    [{ isInherited: true, sizeBytes: 899 }, '134'],
    [{ isInherited: true, sizeBytes: 900 }, '34'],
    [{ isInherited: true, sizeBytes: 98e7, quotaBytes: 1e9 }, '134'],
  ]) {
    const f = fixture(given);
    assert.deepEqual([f.tick({}, 0), f.tick({}, 999), f.tick({}, 1)], [expected, '', expected]);
  }
});

test('writes share one alarm, which ends when the file shrinks; a later one starts anew', () => {
  const f = fixture({ isInherited: true, sizeBytes: 800 });
  let rejected = 0;
  f.tick({ raised: [] });
  for (let i = 0; i < 2; i++) f.alarm.raise(() => rejected++);
  f.tick();
  assert.deepEqual([rejected, f.answers.length], [0, 1]);
  f.answers.pop()();
  assert.deepEqual([f.tick({ raised: [1n] }), f.tick({ sizeBytes: 799 })], ['', '1']);
  f.alarm.raise(() => rejected++);
  assert.deepEqual([rejected, f.answers.length], [3, 0]);
  assert.deepEqual([f.tick({ raised: [] }), f.tick({ raised: [1n], sizeBytes: 0 })], ['', '']);
});
