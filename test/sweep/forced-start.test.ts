// Every crash and every disk failure of a forced start that raises the revision. Each leaves the old
// cluster or the raised one, and a member that joins afterwards gets the same revisions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskError } from '../../src/host/host.js';
import { createPrng } from '../../src/host/prng.js';
import { SimDisk } from '../../src/sim/world/sim-disk.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { crash, nameOf, REMAINDERS } from '../harness/crashes/crash-sweep.js';
import { ClusterOnVirtualTime } from '../harness/virtual/cluster-on-virtual-time.js';
import { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

const SMALL = { walSegmentBytes: 65_536, pageCacheBytes: 262_144, checkpointCostBytes: 16_384 };
const WRITES = 30;
const NO_FAULTS = { judge: () => undefined };

function diskOn(time, drive, faults = NO_FAULTS) {
  const later = (delayUs, run) => void time.after(delayUs / 1000, run);
  return new SimDisk({ drive, prng: createPrng(1), later, faults });
}

/** The drive of one of three voters, whose last writes are only in its WAL. */
function survivor() {
  const cluster = new ClusterOnVirtualTime(['a', 'b', 'c'], SMALL);
  const drive = new SimDrive();
  const member = cluster.renew('c', diskOn(cluster.time, drive));
  cluster.start();
  for (let i = 1; i <= WRITES; i++) {
    member.put('k', `${i}`);
    if (i === WRITES / 2) cluster.time.advance(2000);
  }
  cluster.time.advance(5);
  member.abandon();
  drive.kill(createPrng(1));
  return drive;
}

function memberOn(drive, forceNewCluster, faults = NO_FAULTS) {
  const { time } = new MemberOnVirtualTime();
  const options = { ...SMALL, name: 'c', advertisePeerUrls: ['http://c:2380'], forceNewCluster };
  return new MemberOnVirtualTime(options, { time, disk: diskOn(time, drive, faults) });
}

/** Selects the changes from the creation of the second database until it has replaced the first. */
function duringRaise() {
  let phase = 'before';
  return ({ kind, path }) => {
    if (phase === 'before' && path.endsWith('/tmp-forced')) phase = 'during';
    const isSelected = phase === 'during' && kind !== 'read';
    if (kind === 'rename' && path.endsWith('.snap.db')) phase = 'after';
    return isSelected;
  };
}

/** Starts without the flag, which must never show one half of the change. */
function clusterIn(drive, where) {
  const member = memberOn(drive.copy(), false);
  member.begin();
  member.runUntil(() => member.server !== undefined || member.refusal !== undefined);
  assert.equal(member.refusal, undefined, where);
  member.time.advance(100);
  const { membership, store } = member.running().state;
  const isRaised = store.currentRevision > WRITES + 1;
  assert.equal(membership.members().length, isRaised ? 1 : 3, where);
  if (isRaised) assert.ok(member.logFirstIndex() > WRITES, `${where}: it would send its old log`);
  return isRaised ? 'new' : 'old';
}

function assertForces(drive, where) {
  const member = memberOn(drive, true);
  member.start();
  assert.deepEqual([member.refusal, member.fatal], [undefined, undefined], where);
  assert.equal(member.get('k'), `${WRITES}`, where);
  assert.ok(member.running().state.store.currentRevision > 1e9, where);
  const names = member.disk.list('/data/member/snap').filter((name) => !name.endsWith('.snap'));
  assert.deepEqual(names, ['db'], where);
}

test('a crash at any disk operation leaves the old cluster or the raised one', () => {
  const drive = survivor();
  const stops = [];
  const isSwept = duringRaise();
  const see = (operation, moment) => {
    if (moment !== 'after' || !isSwept(operation)) return;
    for (const remainder of REMAINDERS) {
      const where = `${nameOf(operation, moment)}, unsynced ${remainder}`;
      const copy = drive.copy();
      crash(copy, createPrng(1).stream(where), { operation, moment, remainder });
      stops.push({ where, copy });
    }
  };
  memberOn(drive, true, { ...NO_FAULTS, see }).start();
  const seen = new Set();
  for (const { where, copy } of stops) {
    seen.add(clusterIn(copy, where));
    assertForces(copy, where);
  }
  assert.deepEqual([...seen], ['old', 'new']);
});

test('after a full disk at any operation, the next forced start succeeds', () => {
  const code = 'ENOSPC';
  const original = survivor();
  let refusals = 0;
  for (let number = 1; ; number++) {
    const drive = original.copy();
    const isSwept = duringRaise();
    let count = 0;
    const judge = (operation) =>
      isSwept(operation) && ++count === number ? { kind: 'error', code } : undefined;
    const member = memberOn(drive, true, { judge });
    try {
      member.start();
    } catch (error) {
      // A host stops a member out of which an exception comes.
      if (!(error instanceof DiskError)) throw error;
    }
    if (count < number) break;
    const where = `${code} at operation ${number}`;
    if (member.refusal?.includes('failed to write a second database')) {
      refusals++;
      assert.equal(member.disk.stat('/data/member/snap/tmp-forced'), undefined, where);
      assert.equal(clusterIn(drive, where), 'old');
    }
    drive.kill(createPrng(number));
    assertForces(drive, where);
  }
  assert.ok(refusals > 0);
});
