// --snapshot-interval: Raft snapshots by time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

test('a snapshot follows each interval with writes, and a crash after it loses nothing', () => {
  const member = new MemberOnVirtualTime({ snapshotIntervalMs: 10_000 });
  const countAfter = (ms: number): number => {
    member.time.advance(ms);
    return member.lines.filter((line) => line.includes('saved snapshot to disk')).length;
  };
  member.start();
  member.put('a', '1');
  assert.equal(countAfter(5000), 0);
  assert.equal(countAfter(6000), 1);
  assert.equal(countAfter(30_000), 1);
  member.put('b', '2');
  assert.equal(countAfter(10_000), 2);
  member.abandon();
  member.start();
  assert.deepEqual([member.get('a'), member.get('b')], ['1', '2']);
});
