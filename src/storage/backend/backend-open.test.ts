// Opening the backend: the lock, leftovers, torn creations, damage; and what a failed write does.
// SEED chooses the seed of the damages.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1 } from '../../base/bytes.js';
import { type LogFields, loggerTo } from '../../base/log.js';
import { DiskError, type DiskFile } from '../../host/host.js';
import type { MemoryDisk } from '../../host/memory/memory-disk.js';
import { createPrng } from '../../host/prng.js';
import type { Backend, BackendRefusal } from './backend.js';
import { openBackend } from './backend-open.js';
import { PATH, World } from '../../../test/doubles/backend-world.js';
import { newFileImage } from '../bolt/page.js';
import { ChecksumMismatch } from '../bolt/page-checksums.js';
import { SEED } from '../../../test/harness/run-settings.js';

test('a busy lock is waited for, with etcd’s line after ten seconds', () => {
  const world = new World();
  const holder = world.open();
  let openFiles = 0;
  const open = world.disk.open.bind(world.disk);
  world.disk.open = (path, options) => {
    const file = open(path, options);
    const close = file.close.bind(file);
    openFiles++;
    file.close = () => {
      openFiles--;
      close();
    };
    return file;
  };
  const lines: string[] = [];
  const logger = loggerTo((level, message, fields: LogFields) =>
    lines.push(`${level} ${message} ${String(fields.path)}`),
  );
  let backend: Backend | undefined;
  openBackend(world, world.options({ logger }), {}, (_refusal, opened) => {
    backend = opened;
  });
  world.time.advance(9_900);
  assert.deepEqual(lines, []);
  world.time.advance(300);
  const line = `info db file is flocked by another process, or taking too long ${PATH}`;
  assert.deepEqual(lines, [line]);
  assert.ok(openFiles <= 1, 'one try at a time holds a file');
  world.close(holder);
  world.time.advance(60);
  assert.ok(backend !== undefined);
});

test('a wait for the lock can be canceled', () => {
  const world = new World();
  world.open();
  let refusal: BackendRefusal | undefined;
  const opening = openBackend(world, world.options(), {}, (refused) => {
    refusal = refused;
  });
  world.time.advance(200);
  opening.cancel();
  assert.equal(refusal?.kind, 'canceled');
});

test('who does not want to wait for the lock for ever is refused in time', () => {
  const world = new World();
  world.open();
  const refusals: string[] = [];
  openBackend(world, world.options({ lockWaitMs: 300 }), {}, (refusal) => {
    refusals.push(refusal?.message ?? 'opened');
  });
  world.time.advance(290);
  assert.deepEqual(refusals, []);
  world.time.advance(100);
  assert.deepEqual(refusals, [`${PATH} is in use: another member has locked it`]);
});

test('temporary files of a defragmentation are left alone: the start may still be refused', () => {
  const world = new World();
  world.write(fromLatin1('half'), '/data/db.tmp.123');
  world.open();
  assert.deepEqual(world.disk.list('/data'), ['db', 'db.tmp.123']);
});

test('a creation that was cut short is made again; anything else is refused unchanged', () => {
  const rows: readonly (readonly [string, (good: Uint8Array) => Uint8Array, string])[] = [
    ['half of the new pages', () => newFileImage(4096).slice(0, 8704).fill(0, 0, 4096), 'opens'],
    ['zeros', () => new Uint8Array(16384), 'opens'],
    ['text', () => fromLatin1('hello'.repeat(5000)), 'invalid database'],
    ['short text', () => fromLatin1('hello'), 'file size too small 5'],
    ['both metas damaged', (good) => flip(flip(good, 0x30), 0x1030), 'checksum error'],
    ['the older meta damaged', (good) => flip(good, 0x1030), 'opens'],
    ['its transaction damaged', (good) => flip(good, 0x1040), 'opens'],
    ['the newest meta damaged', (good) => flip(good, 0x30), 'newest meta page is corrupt'],
    ['cut', (good) => good.slice(0, 0x4000), 'file is truncated'],
  ];
  for (const [name, damage, expected] of rows) {
    const world = new World();
    const backend = world.open();
    for (let i = 0; i < 300; i++) backend.putRevision(i + 2, 0, false, new Uint8Array(100));
    world.close(backend);
    const bytes = damage(world.bytes());
    world.write(bytes);
    const result = world.tryOpen();
    const text = 'kind' in result ? result.message : 'opens';
    assert.ok(text.includes(expected), `${name}: ${text}`);
    if (expected !== 'opens') assert.deepEqual(world.bytes(), bytes, name);
  }
});

test('damage anywhere in the tree is refused with one line, or does no harm', () => {
  const random = createPrng(SEED).stream('damage');
  const world = new World();
  const backend = world.open();
  for (let i = 0; i < 3000; i++) backend.putRevision(i + 2, 0, false, new Uint8Array(40));
  world.close(backend);
  const pages = backend.sizeBytes() / 4096;
  const file = world.disk.open(PATH, { mode: 'read-write' });
  let refused = 0;
  for (let i = 0; i < 300; i++) {
    const at = (2 + random.below(pages - 2)) * 4096 + random.below(600);
    const byte = new Uint8Array(1);
    file.readAt(byte, at);
    file.writeNow(flip(byte, 0, 1 << random.below(8)), at);
    const result = world.tryOpen();
    file.writeNow(byte, at);
    if (!('kind' in result)) {
      result.abandon();
      continue;
    }
    refused++;
    assert.equal(result.kind, 'damaged');
    assert.ok(!result.message.includes('\n'));
  }
  assert.ok(refused > 50, `${refused} of 300 flips were noticed`);
});

test('a failed write stops: one notice, no durable, no further answer', () => {
  const world = new World();
  const backend = world.open();
  world.commit(backend);
  world.close(backend);
  const { disk } = world;
  const faulty = Object.create(disk) as MemoryDisk;
  let writes = 0;
  faulty.open = (path, options) => {
    const file = disk.open(path, options);
    const wrapped = Object.create(file) as DiskFile;
    wrapped.writeAt = (bytes, positionBytes, done) => {
      writes++;
      file.writeAt(bytes, positionBytes, () => done(new DiskError('EIO', 'write', PATH)));
    };
    for (const name of ['readAt', 'sync', 'sizeBytes', 'truncate', 'close', 'read'] as const) {
      wrapped[name] = (file[name] as (...args: never[]) => unknown).bind(file) as never;
    }
    return wrapped;
  };
  faulty.lock = (_file, done) => world.time.endOfTurn(() => done(undefined, 'locked'));
  faulty.list = (path) => disk.list(path);
  const broken = Object.assign(Object.create(world) as World, { disk: faulty });
  const again = broken.open();
  let durable = 0;
  again.put('auth', 'a', fromLatin1('1'));
  again.commit(() => durable++);
  world.time.advance(1000);
  again.put('auth', 'b', fromLatin1('2'));
  world.time.advance(1000);
  assert.equal(durable, 0);
  assert.ok(writes <= 3);
  assert.equal(world.fatal.length, 1);
});

function flip(bytes: Uint8Array, at: number, mask = 0xff): Uint8Array {
  const copy = bytes.slice();
  copy[at] = (copy[at] as number) ^ mask;
  return copy;
}

test('damage that the first use finds is not described from the closed file', () => {
  const world = new World();
  const open = world.disk.open.bind(world.disk);
  let lateReads = 0;
  world.disk.open = (path, options) => {
    const file = open(path, options);
    const close = file.close.bind(file);
    file.close = () => {
      close();
      file.readAt = () => lateReads++;
    };
    return file;
  };
  const refusals: unknown[] = [];
  openBackend(world, world.options(), {}, (refusal, backend) => {
    refusals.push(refusal);
    backend?.abandon();
    throw new ChecksumMismatch(2, 4096);
  });
  world.time.advance(100);
  assert.deepEqual(refusals, [undefined]);
  assert.equal(lateReads, 0);
});
