// Maintenance.Defragment on virtual time: asked for by several at once, beside writes, with health
// told to go away, and at a start.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors, isEtcdError } from '../../src/base/errors.js';
import { createPrng } from '../../src/host/prng.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { GATES_STANDARD } from '../../src/config/feature-gates.js';
import type { DiskMoment, DiskOperation } from '../../src/sim/world/disk-faults.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../src/wire/gen/etcdserverpb.js';
import { decodeHealthCheckResponse, ServingStatus } from '../../src/wire/gen/health.js';
import { ClusterOnVirtualTime } from '../harness/virtual/cluster-on-virtual-time.js';
import { GrpcOfMember } from './grpc-of-member.js';
import { MemberOnVirtualTime, startedMember } from '../harness/virtual/member-on-virtual-time.js';

const DEFRAGMENT = 'etcdserverpb.Maintenance/Defragment';
const isTemporary = (name: string): boolean => name.includes('tmp');
const EMPTY = new Uint8Array(0);
const KEYS = 40;

/** Its database has many free pages. */
function fragmented(member: MemberOnVirtualTime): number {
  member.start();
  for (let round = 0; round < 5; round++) {
    for (let i = 0; i < KEYS; i++) member.put(`k${i}`, `${round}`.repeat(30_000));
  }
  member.compact(member.running().state.store.currentRevision);
  member.time.advance(5000);
  return member.running().state.backend.sizeBytes();
}

test('a client has the database defragmented, and all of it is there after a restart', () => {
  const member = new MemberOnVirtualTime();
  const sizeBytes = fragmented(member);
  const hash = member.hash();
  const grpc = new GrpcOfMember(member);
  const calls = [0, 1, 2].map(() => grpc.open(DEFRAGMENT));
  for (const call of calls) {
    call.send(EMPTY);
    call.halfClose();
  }
  member.runUntil(() => calls.every((call) => call.status() !== undefined));
  for (const call of calls) {
    assert.equal(call.status()?.code, 0);
    assert.deepEqual(call.messages, [EMPTY], 'without a header');
  }
  const runs = member.lines.filter((line) => line.includes('finished defragmenting directory'));
  assert.equal(runs.length, 2, 'who asked meanwhile shares the next one');
  assert.ok(member.running().state.backend.sizeBytes() < sizeBytes / 2);
  assert.equal(member.hash(), hash);
  member.put('after', 'x');
  member.stop();
  const again = startedMember({}, member);
  assert.equal(again.get('after'), 'x');
  assert.equal(again.get('k1'), '4'.repeat(30_000));
});

test('a full member takes writes again after compaction, defragmentation and disarming', () => {
  const member = startedMember({ quotaBackendBytes: 3_000_000 });
  const isFull = (): boolean => {
    const outcome = member.put('k', 'x'.repeat(100_000));
    return isEtcdError(outcome) && outcome === Errors.noSpace;
  };
  while (!isFull());
  member.compact(member.running().state.store.currentRevision);
  member.time.advance(5000);
  assert.ok(isFull(), 'free pages count');
  const grpc = new GrpcOfMember(member);
  assert.equal(grpc.ask(DEFRAGMENT, EMPTY), '0 ');
  assert.ok(isFull(), 'the alarm is raised still');
  const { localId: memberId } = member.running();
  const disarm = { action: AlarmAction.deactivate, memberId, alarm: AlarmType.nospace };
  assert.equal(grpc.ask('etcdserverpb.Maintenance/Alarm', encodeAlarmRequest(disarm)), '0 ');
  assert.ok(!isFull());
});

test('with its gate the health service says so meanwhile', () => {
  for (const isOn of [false, true]) {
    const featureGates = { ...GATES_STANDARD, StopGRPCServiceOnDefrag: isOn };
    const member = startedMember({ featureGates });
    const grpc = new GrpcOfMember(member);
    const watch = grpc.open('grpc.health.v1.Health/Watch');
    watch.send(EMPTY);
    watch.halfClose();
    assert.equal(grpc.ask(DEFRAGMENT, EMPTY), '0 ');
    const told = watch.messages.map((message) => decodeHealthCheckResponse(message).status);
    const { serving, notServing } = ServingStatus;
    assert.deepEqual(told, isOn ? [serving, notServing, serving] : [serving]);
  }
});

test('a start defragments if that frees as much as was said', () => {
  const member = new MemberOnVirtualTime();
  const sizeBytes = fragmented(member);
  const hash = member.hash();
  member.stop();
  const freeMebibytes = (mebibytes: number): number => {
    const again = startedMember({ bootstrapDefragMebibytes: mebibytes }, member);
    assert.equal(again.hash(), hash);
    const bytes = again.running().state.backend.sizeBytes();
    again.stop();
    return sizeBytes - bytes;
  };
  assert.equal(freeMebibytes(100), 0);
  assert.ok(freeMebibytes(1) > sizeBytes / 2);
});

test('none is begun that would fill the disk', () => {
  const member = new MemberOnVirtualTime();
  const sizeBytes = fragmented(member);
  member.disk.freeBytes = () => 1_000_000;
  const grpc = new GrpcOfMember(member);
  assert.match(grpc.ask(DEFRAGMENT, EMPTY), /^2 no space left: \d+ bytes are needed, 1000000 are/);
  assert.equal(member.running().state.backend.sizeBytes(), sizeBytes);
  member.disk.freeBytes = () => 2_000_000;
  assert.equal(grpc.ask(DEFRAGMENT, EMPTY), '0 ');
});

test('a start that is ended while it defragments leaves nothing that writes', () => {
  const time = new VirtualTime();
  let writesCount = 0;
  const see = ({ kind, path }: DiskOperation): void => {
    if (kind !== 'write') return;
    writesCount++;
    if (path.includes('db.tmp')) ended.cancelStart();
  };
  const later = (delayUs: number, run: () => void): void => void time.after(delayUs / 1000, run);
  const faults = { judge: () => undefined, see };
  const disk = new SimDisk({ drive: new SimDrive(), prng: createPrng(1), later, faults });
  const member = new MemberOnVirtualTime({}, { time, disk });
  const ended = new MemberOnVirtualTime({ bootstrapDefragMebibytes: 1 }, member);
  const sizeBytes = fragmented(member);
  const hash = member.hash();
  member.stop();
  ended.begin();
  time.advance(100);
  assert.ok(ended.lines.some((line) => line.includes('defragmenting')));
  assert.deepEqual(
    ['snap', 'wal'].flatMap((name) => disk.list(`/data/member/${name}`)).filter(isTemporary),
    [],
  );
  writesCount = 0;
  time.advance(1000);
  assert.equal(writesCount, 0);
  const again = startedMember({}, member);
  assert.equal(again.running().state.backend.sizeBytes(), sizeBytes, 'it was given up');
  assert.equal(again.hash(), hash);
});

test('a database that a leader sends takes the place of one that is being defragmented', () => {
  let givenUp = 0;
  for (let seed = 1; seed <= 4; seed++) {
    const options = { snapshotCatchupEntries: 10, walSegmentBytes: 65_536 };
    const cluster = new ClusterOnVirtualTime(['a', 'b', 'c'], options);
    const drive = new SimDrive();
    const later = (delayUs: number, run: () => void): void => {
      cluster.time.after(delayUs / 1000, run);
    };
    const see = ({ kind, path }: DiskOperation, moment: DiskMoment): void => {
      if (kind !== 'rename' || !path.endsWith('.snap.db') || moment !== 'before') return;
      const names = drive.tree.list('/data/member/snap');
      assert.ok(!names.some((name) => name.startsWith('db.tmp')), 'it has made room');
    };
    const faults = { judge: () => undefined, see };
    const disk = new SimDisk({ drive, prng: createPrng(seed), later, faults });
    const member = cluster.renew('c', disk);
    cluster.start();
    cluster.cut(member);
    for (let i = 0; i < 150; i++) cluster.leader().put(`k${i % 40}`, `${i}`);
    let runs = 0;
    const defragment = (): void => {
      member.running().housekeeping.defragmentations.run((complaint) => {
        if (complaint === undefined) runs++;
        else givenUp++;
        cluster.time.after(seed, defragment);
      });
    };
    defragment();
    cluster.mend();
    member.runUntil(() => member.running().appliedIndex > 150);
    assert.equal(cluster.snapshotsSent, 1);
    member.runUntil(() => runs > 20);
    cluster.leader().put('after', 'x');
    const { committedIndex } = cluster.leader().running();
    member.runUntil(() => member.running().appliedIndex >= committedIndex);
    member.abandon();
    drive.kill(createPrng(seed));
    const again = cluster.renew('c', new SimDisk({ drive, prng: createPrng(seed), later }));
    again.start();
    assert.equal(again.refusal, undefined);
    assert.equal(again.hash(), cluster.leader().hash());
  }
  assert.ok(givenUp > 0, 'one was under way');
});
