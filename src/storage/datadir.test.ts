// What a data directory may hold at start, and what is made and removed in it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggerTo, silentLogger } from '../base/log.js';
import { DiskError } from '../host/host.js';
import { MemoryDisk } from '../host/memory/memory-disk.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import {
  dataDirPaths,
  inspectDataDir,
  prepareDataDir,
  snapDbName,
  snapFileName,
} from './datadir.js';

const SEGMENT = '0000000000000000-0000000000000000.wal';
const paths = dataDirPaths({ dataDir: '/data', walDir: '' });

function diskWith(...files: string[]): MemoryDisk {
  const disk = new MemoryDisk(new VirtualTime());
  for (const path of files) {
    disk.makeDirectory(path.slice(0, path.lastIndexOf('/')));
    if (!path.endsWith('/')) disk.open(path, { mode: 'create-new' }).close();
  }
  return disk;
}

test('paths are etcd`s', () => {
  assert.deepEqual(paths, {
    dataDir: '/data',
    memberDir: '/data/member',
    snapDir: '/data/member/snap',
    dbPath: '/data/member/snap/db',
    indexDir: '/data/member/index',
    checksumsPath: '/data/member/checksums',
    walDir: '/data/member/wal',
  });
  assert.equal(dataDirPaths({ dataDir: '/data', walDir: '/fast/wal' }).walDir, '/fast/wal');
  assert.equal(snapFileName({ term: 2, index: 10_000 }), '0000000000000002-0000000000002710.snap');
  assert.equal(snapDbName(255), '00000000000000ff.snap.db');
});

test('a relative data directory is one, too', () => {
  const disk = new MemoryDisk(new VirtualTime());
  prepareDataDir(disk, dataDirPaths({ dataDir: 'default.etcd', walDir: '' }), silentLogger);
  assert.deepEqual(disk.list('default.etcd/member'), ['snap']);
});

test('what is there is told apart', () => {
  const rows: [string, string[], string][] = [
    ['nothing', [], 'fresh'],
    ['an empty data directory', ['/data/'], 'fresh'],
    ['an empty WAL directory', ['/data/member/wal/'], 'fresh'],
    ['a probe left by a crash', ['/data/member/wal/.touch'], 'fresh'],
    ['a log', [`/data/member/wal/${SEGMENT}`], 'member'],
    ['a log and more', [`/data/member/wal/${SEGMENT}`, '/data/member/wal/x'], 'member'],
    ['a database alone', ['/data/member/snap/db'], 'db-without-wal'],
    ['something in the place of the log', ['/data/member/wal/precious.txt'], 'foreign-wal-dir'],
    ['a file in the place of the log', ['/data/member/wal'], 'foreign-wal-dir'],
  ];
  for (const [name, files, kind] of rows) {
    assert.equal(inspectDataDir(diskWith(...files), paths).kind, kind, name);
  }
  const facts = inspectDataDir(diskWith('/data/member/', '/data/proxy/', '/data/notes'), paths);
  assert.deepEqual([facts.hasMember, facts.hasProxy, facts.foreignNames], [true, true, ['notes']]);
});

test('preparing makes the directories and removes what was left half done', () => {
  const snap = '/data/member/snap';
  const keep = [`${snap}/db`, `${snap}/0000000000000001-0000000000000002.snap`];
  const disk = diskWith(...keep, `${snap}/tmp123`, `${snap}/db.tmp.77`);
  prepareDataDir(disk, paths, silentLogger);
  assert.deepEqual(
    disk
      .list(snap)
      .map((name) => `${snap}/${name}`)
      .sort(),
    keep.sort(),
  );
  const fresh = diskWith();
  prepareDataDir(fresh, paths, silentLogger);
  assert.deepEqual(fresh.list('/data/member'), ['snap']);
  assert.equal(fresh.stat('/data')?.permissions, 0o700);
});

test('a directory with other permissions is warned of, in etcd`s words', () => {
  const disk = diskWith('/data/');
  const stat = disk.stat.bind(disk);
  disk.stat = (path) => {
    const there = stat(path);
    return there === undefined || path !== '/data' ? there : { ...there, permissions: 0o755 };
  };
  const lines: unknown[] = [];
  const logger = loggerTo((level, message, fields) => lines.push([level, message, fields.error]));
  prepareDataDir(disk, paths, logger);
  assert.deepEqual(lines, [
    [
      'warn',
      'check file permission',
      'directory "/data" exist, but the permission is "drwxr-xr-x". The recommended ' +
        'permission is "-rwx------" to prevent possible unprivileged access to the data',
    ],
  ]);
});

test('names that a killed start has left in the page cache are made durable', () => {
  const disk = diskWith(`/data/member/wal/${SEGMENT}`, '/data/member/snap/db');
  const synced: string[] = [];
  disk.syncDirectoryNow = (path) => synced.push(path);
  prepareDataDir(disk, paths, silentLogger);
  for (const parent of ['/', '/data', '/data/member']) assert.ok(synced.includes(parent), parent);
});

test('a data directory whose parent is closed to us is used as it is', () => {
  const disk = diskWith('/data/');
  disk.syncDirectoryNow = (path) => {
    if (path === '/') throw new DiskError('EACCES', 'open', path);
  };
  prepareDataDir(disk, paths, silentLogger);
  assert.equal(disk.stat(paths.snapDir)?.kind, 'directory');
});

test('a received database stays if the WAL has its record', () => {
  const disk = new MemoryDisk(new VirtualTime());
  const paths = dataDirPaths({ dataDir: '/data', walDir: '' });
  disk.makeDirectory(paths.snapDir);
  for (const index of [5, 6])
    disk.open(`${paths.snapDir}/${snapDbName(index)}`, { mode: 'create' }).close();
  prepareDataDir(disk, paths, silentLogger, [6]);
  assert.deepEqual(disk.list(paths.snapDir), [snapDbName(6)]);
});
