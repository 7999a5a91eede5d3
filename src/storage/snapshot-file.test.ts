// The `.snap` files: etcd's bytes, damage, purging.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../base/crc32c.js';
import { silentLogger } from '../base/log.js';
import { MemoryDisk } from '../host/memory/memory-disk.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import {
  newConfState,
  newSnapshot,
  newSnapshotMetadata,
  type Snapshot,
} from '../wire/gen/raftpb.js';
import { encodeSnapshot as encodeFile } from '../wire/gen/snappb.js';
import {
  decodeSnapshotFile,
  encodeSnapshotFile,
  readSnapshotFile,
  SnapshotFiles,
} from './snapshot-file.js';
import { snapDbName } from './datadir.js';

const DIR = '/data/member/snap';
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');

function snapshot(index: number, term: number): Snapshot {
  const confState = newConfState({ voters: [0x824f25a1814a9e4fn] });
  return newSnapshot({
    data: new TextEncoder().encode('{}'),
    metadata: newSnapshotMetadata({ index, term, confState }),
  });
}

function newWorld() {
  const time = new VirtualTime();
  const disk = new MemoryDisk(time);
  disk.makeDirectory(DIR);
  return { time, disk, files: new SnapshotFiles(disk, DIR, silentLogger) };
}

function save(world: ReturnType<typeof newWorld>, index: number, term: number): void {
  let error: unknown = 'no answer';
  world.files.save(snapshot(index, term), (answer) => {
    error = answer;
  });
  assert.equal(error, 'no answer');
  world.time.settle();
  assert.equal(error, undefined);
}

test('a snapshot file has the bytes of etcd`s', () => {
  const bytes = encodeSnapshotFile(snapshot(6, 2));
  // The end of a file of 3.7.3: conf_state with an explicit auto_leave, index, term.
  const end = '0a027b7d12130a0d08cfbcaa8a98b4c9a78201280010061802';
  const data = new Uint8Array(Buffer.from(end, 'hex'));
  const crc = crc32c(0, data);
  assert.equal(hex(bytes), hex(encodeFile({ crc, data })));
  assert.match(hex(bytes), /^08[0-9a-f]{8,10}1219/);
  const decoded = decodeSnapshotFile(bytes);
  assert.ok(!('kind' in decoded));
  assert.equal(decoded.metadata?.index, 6);
});

test('damaged files are told apart from good ones', () => {
  const good = encodeSnapshotFile(snapshot(10, 2));
  for (let at = 0; at < good.length; at++) {
    const bad = good.slice();
    bad[at] ^= 1;
    assert.ok('kind' in decodeSnapshotFile(bad), `byte ${at}`);
  }
  assert.ok('kind' in decodeSnapshotFile(new Uint8Array(0)));
});

test('files are written, read again, and reported if damaged', () => {
  const world = newWorld();
  for (const index of [5, 10, 20]) save(world, index, 2);
  const name = '0000000000000002-0000000000000014.snap';
  assert.ok(world.disk.list(DIR).includes(name));
  assert.equal(readSnapshotFile(world.disk, `${DIR}/${name}`).metadata.index, 20);
  const file = world.disk.open(`${DIR}/${name}`, { mode: 'read-write' });
  file.writeNow(new Uint8Array([0xff]), 20);
  file.close();
  assert.equal(readSnapshotFile(world.disk, `${DIR}/${name}`).reason, 'corrupt');
});

test('the oldest files go, each kind by itself', () => {
  const world = newWorld();
  for (let index = 1; index <= 7; index++) {
    save(world, index, 1);
    world.disk.open(`${DIR}/${snapDbName(index)}`, { mode: 'create-new' }).close();
  }
  world.disk.open(`${DIR}/db`, { mode: 'create-new' }).close();
  let purges = 0;
  const purged = (error: unknown) => {
    assert.equal(error, undefined);
    purges++;
  };
  world.files.purge(0, purged);
  world.time.settle();
  assert.equal(world.disk.list(DIR).length, 15);
  world.files.purge(5, purged);
  world.time.settle();
  const names = world.disk.list(DIR);
  assert.equal(names.length, 11);
  assert.ok(names.includes('db') && names.includes('0000000000000003.snap.db'));
  assert.ok(!names.includes('0000000000000001-0000000000000002.snap'));
  world.files.releaseSnapDbs(6, purged);
  world.time.settle();
  assert.deepEqual(
    world.disk.list(DIR).filter((name) => name.endsWith('.db')),
    ['0000000000000006.snap.db', '0000000000000007.snap.db'],
  );
  assert.equal(purges, 3);
});

test('the snapshot that the WAL names outlasts the file of a newer one', () => {
  const world = newWorld();
  for (const index of [1, 2, 3]) save(world, index, 1);
  world.files.purge(1, assert.ifError, 2);
  world.time.settle();
  assert.deepEqual(
    world.disk.list(DIR),
    [2, 3].map((index) => `0000000000000001-000000000000000${index}.snap`),
  );
});
