// One member, read aloud: it is founded, serves, stops, comes back, and refuses what it must.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../src/host/prng.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import type { DiskOperation } from '../../src/sim/world/disk-faults.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { MemberOnVirtualTime, startedMember } from '../harness/virtual/member-on-virtual-time.js';

test('a new member founds its cluster and serves what was written', () => {
  const member = startedMember();
  assert.equal(member.put('a', '1').kind, 'put');
  assert.equal(member.get('a'), '1');
  assert.equal(member.get('b'), undefined);
  assert.equal(member.running().state.store.currentRevision, 2);
  assert.equal(member.running().clusterVersionText(), '3.7.0');
  assert.equal(member.running().storageVersionText(), '3.7.0');
});

test('a member that was stopped comes back with everything', () => {
  const member = startedMember();
  for (let i = 0; i < 300; i++) member.put(`k${i % 50}`, `v${i}`);
  const hash = member.hash();
  member.stop();
  const again = startedMember({}, member);
  assert.equal(again.hash(), hash);
  assert.equal(again.get('k49'), 'v299');
  again.put('after', 'x');
  assert.equal(again.running().state.store.currentRevision, 302);
});

test('own snapshots let old log go, and the member starts from them', () => {
  const member = startedMember({
    snapshotCount: 100,
    snapshotCatchupEntries: 10,
    walSegmentBytes: 16_384,
    walsMax: 1,
  });
  for (let i = 0; i < 1000; i++) member.put(`k${i % 50}`, 'x'.repeat(100));
  member.time.advance(60_000);
  const wals = member.disk.list('/data/member/wal').filter((name) => name.endsWith('.wal'));
  const snaps = member.disk.list('/data/member/snap').filter((name) => name.endsWith('.snap'));
  assert.ok(!wals.some((name) => name.startsWith('0000000000000000-')), wals.join());
  assert.ok(snaps.length >= 1 && snaps.length <= 5, snaps.join());
  const hash = member.hash();
  member.stop();
  const again = startedMember({}, member);
  assert.equal(again.hash(), hash);
});

test('a member whose log is far ahead of its database applies it all and then serves', () => {
  const options = { backendBatchIntervalMs: 1_000_000, backendBatchOperationsMax: 1_000_000 };
  const member = startedMember(options);
  for (let i = 0; i < 6000; i++) member.put(`k${i % 50}`, `v${i}`);
  const hash = member.hash();
  member.abandon();
  const again = startedMember({}, member);
  assert.equal(again.hash(), hash);
});

test('a member that never lives for long does not collect segments', () => {
  const options = {
    snapshotCount: 100,
    snapshotCatchupEntries: 10,
    walSegmentBytes: 16_384,
    walsMax: 2,
  };
  let member = new MemberOnVirtualTime(options);
  for (let run = 0; run < 10; run++) {
    member.start();
    assert.equal(member.refusal, undefined);
    for (let i = 0; i < 300; i++) member.put(`k${i % 50}`, 'x'.repeat(100));
    member.abandon();
    member = new MemberOnVirtualTime(options, member);
  }
  member.start();
  member.time.advance(1000);
  const wals = member.disk.list('/data/member/wal').filter((name) => name.endsWith('.wal'));
  assert.ok(wals.length <= 5, wals.join());
  assert.equal(member.running().state.store.currentRevision, 3001);
});

test('a clock that went back names requests twice: entries of the run before answer nobody', () => {
  const wallUs = 1_700_000_000_000_000;
  const member = new MemberOnVirtualTime({ backendBatchIntervalMs: 1_000_000 });
  member.wallUs = wallUs;
  member.start();
  for (let i = 0; i < 500; i++) member.put(`k${i}`, 'v');
  member.abandon();
  const again = new MemberOnVirtualTime({}, member);
  again.wallUs = wallUs;
  const answered: number[] = [];
  again.onReady = () => answered.push(again.running().state.store.currentRevision);
  again.start();
  assert.deepEqual(answered, [501], 'published when all of the log was applied');
});

test("an entry of etcd's own tests changes nothing, and stops nobody", () => {
  const member = startedMember({ backendBatchIntervalMs: 1_000_000 });
  const DOWNGRADE_VERSION_TEST = 9900;
  assert.equal(member.write(DOWNGRADE_VERSION_TEST, new Uint8Array(0)).kind, 'done');
  member.abandon();
  const again = startedMember({}, member);
  assert.equal(again.put('a', '1').kind, 'put');
});

test('without syncs a member serves as ever, and a clean stop keeps everything', () => {
  const drive = new SimDrive();
  const time = new VirtualTime();
  const syncs: string[] = [];
  const judge = ({ kind, path }: DiskOperation): undefined => {
    if (kind === 'sync') syncs.push(path);
  };
  const later = (delayUs: number, run: () => void): void => void time.after(delayUs / 1000, run);
  const disk = new SimDisk({ drive, prng: createPrng(1), later, faults: { judge } });
  const member = startedMember({ unsafeNoFsync: true }, { time, disk });
  syncs.length = 0;
  for (let i = 0; i < 100; i++) member.put(`k${i}`, 'v');
  time.advance(1000);
  assert.deepEqual(syncs, []);
  member.stop();
  const again = startedMember({}, member);
  assert.equal(again.get('k99'), 'v');
});
