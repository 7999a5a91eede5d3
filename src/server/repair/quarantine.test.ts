// Which files a repair moves, where to, and in which order.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RepairWorld } from '../../../test/doubles/repair-world.js';
import { DiskError } from '../../host/host.js';
import { countQuarantines, freeQuarantine, moveAside } from './quarantine.js';

const MEMBER = '/data/member';
const FILES = [
  'checksums',
  'snap/1.snap',
  'snap/2.snap.db',
  'snap/db',
  'start-refused',
  'wal/0.wal',
];

function worldWith(files) {
  const world = new RepairWorld();
  for (const name of files)
    if (name.endsWith('/')) world.disk.makeDirectory(`${MEMBER}/${name.slice(0, -1)}`);
    else world.write(`${MEMBER}/${name}`, name);
  return world;
}

const move = ({ disk, paths }, part) => moveAside(disk, paths, part, 'damaged-2');
const moved = (name) => `damaged-2/${name === 'start-refused' ? '' : 'member/'}${name}`;

test('the first quarantine without files is free', () => {
  for (const [files, free, count] of [
    [[], 'damaged-1', 0],
    [['damaged-1/member/snap/'], 'damaged-1', 1],
    [['damaged-1/member/snap/db', 'damaged-1/member/wal/'], 'damaged-2', 1],
    [['wal/damaged-1/0.wal', 'snap/damaged-2/db'], 'damaged-3', 0],
    [['damaged-2/x', 'damaged-3/x'], 'damaged-1', 2],
    [['damaged-1/x', 'damaged-2/x', 'damaged-3'], undefined, 3],
  ]) {
    const { disk, paths } = worldWith(files);
    assert.deepEqual([freeQuarantine(disk, paths), countQuarantines(disk, paths)], [free, count]);
  }
});

test('a damaged database leaves the WAL and the snapshots in place, and the verdict moves last', () => {
  for (const [part, kept] of [
    ['database', ['snap/1.snap', 'wal/0.wal']],
    ['log', []],
  ]) {
    const world = worldWith(FILES);
    move(world, part);
    move(world, part);
    const expected = FILES.map((name) => (kept.includes(name) ? name : moved(name)));
    assert.deepEqual(world.files().sort(), expected.sort());
    assert.deepEqual(world.changes.slice(-3), [
      `rename ${MEMBER}/start-refused`,
      `sync ${MEMBER}/damaged-2`,
      `sync ${MEMBER}`,
    ]);
  }
});

test('missing files and directories are skipped', () => {
  const world = worldWith(['checksums']);
  move(world, 'log');
  assert.deepEqual(world.files(), [moved('checksums')]);
});

test('a quarantined file is never overwritten', () => {
  const world = worldWith(['snap/db', moved('snap/db')]);
  assert.throws(() => move(world, 'database'), { code: 'EEXIST' });
  assert.deepEqual(world.changes, []);
});

test('files on another file system move to a directory beside them', () => {
  const world = worldWith(['wal/0.wal']);
  const rename = world.disk.renameNow;
  world.disk.renameNow = (from, to) => {
    if (!to.startsWith(world.paths.walDir)) throw new DiskError('EXDEV', 'rename', from);
    rename(from, to);
  };
  move(world, 'log');
  move(world, 'log');
  assert.deepEqual(world.files(), ['wal/damaged-2/0.wal']);
});
