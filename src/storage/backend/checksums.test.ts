// Page checksums: every way of reading a database notices damage, and nothing else raises an alarm.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PATH, World } from '../../../test/doubles/backend-world.js';
import { loggerTo } from '../../base/log.js';
import { createPrng } from '../../host/prng.js';
import { readMeta } from '../bolt/meta.js';
import { viewOf } from '../bolt/page.js';
import { PageChecksums } from '../bolt/page-checksums.js';
import { Walk } from '../bolt/walk.js';
import { pageChecksum } from '../bolt/xxh32.js';
import { StreamChecksums } from '../bolt/stream-checksums.js';
import { savedLoggedIndex } from './checksum-file.js';

const checksumsPath = '/data/checksums';
const TARGET = 40;
const MISMATCH =
  /^\/data\/db is corrupt: page \d+: checksum mismatch \(keys on that page: .*"k040"/;

function record(revision, sizeBytes) {
  const key = `k${String(revision).padStart(3, '0')}`;
  return Buffer.from(`\n\x04${key}${'.'.repeat(sizeBytes)}<${revision}>`);
}

function open(world, options = {}) {
  const backend = world.open({ checksumsPath, ...options });
  backend.belongTo(1n, PATH);
  return backend;
}

function filled(sizeBytes = 300) {
  const world = new World();
  const backend = open(world);
  for (let revision = 2; revision < 80; revision++)
    backend.putRevision(revision, 0, false, record(revision, sizeBytes));
  backend.setConsistentIndex(7, 2);
  world.close(backend);
  return world;
}

function overwrite(world, at, bytes) {
  const file = world.disk.open(PATH, { mode: 'read-write' });
  file.writeNow(bytes, at);
  file.close();
}

function flipBit(world) {
  overwrite(world, Buffer.from(world.bytes().buffer).indexOf(`.<${TARGET}>`), Buffer.from('/'));
}

const scan = (backend, see, isOnePass) =>
  backend.scanRevisions({ main: 0, sub: 0 }, undefined, (...found) => see(found[3]), isOnePass);

function stream(read, sizeBytes, see, position = 0) {
  read(new Uint8Array(sizeBytes), position, (bytes) => {
    see(bytes);
    if (bytes.length > 0) stream(read, sizeBytes, see, position + sizeBytes);
  });
}

const READERS = {
  'a read': (backend, see) => see(backend.getRevision(TARGET, 0)),
  'a scan': (backend, see) => scan(backend, see, false),
  'an uncached scan': (backend, see) => scan(backend, see, true),
  'a prefetch': (backend) =>
    backend.prefetchRevisions(Float64Array.of(TARGET), Float64Array.of(0), 1, assert.fail),
  'a rewrite of the page': (backend) => backend.deleteRevision(TARGET, 0, false),
  'a snapshot': (backend, see) => backend.pinRoot((pin) => stream(pin.read.bind(pin), 32_768, see)),
  'a snapshot in odd pieces': (backend, see) =>
    backend.pinRoot((pin) => stream(pin.read.bind(pin), 1000, see)),
  'a hash': (backend) =>
    backend.pinRoot((pin) => pin.walk({ enter: Boolean, element: Boolean }).advance(() => false)),
  'a defragmentation': (backend) =>
    backend.defragment({ path: PATH, temporaryPath: '/data/db.tmp' }, assert.fail),
  'a scrub': (backend, see) => stream(backend.scrub.bind(backend), 16_384, see),
};

for (const sizeBytes of [300, 9000]) {
  test(`a flipped bit in a value of ${sizeBytes} bytes stops every kind of reader`, () => {
    const source = filled(sizeBytes).bytes().subarray(0, 1_048_576);
    for (const [name, read] of Object.entries(READERS)) {
      const world = new World();
      world.write(source);
      const backend = open(world);
      flipBit(world);
      const see = (bytes) => !Buffer.from(bytes).includes('/<') || assert.fail(`${name} saw it`);
      try {
        read(backend, see);
        world.time.runUntil(() => world.fatal.length > 0);
      } catch (error) {
        assert.match(error.message, /checksum mismatch/);
      }
      assert.match(world.fatal[0]?.message ?? name, MISMATCH);
    }
  });
}

test('a walk names each damaged page, wherever it is in a run of adjacent pages', () => {
  const world = new World();
  const backend = open(world);
  for (let revision = 2; revision < 80; revision++)
    backend.putRevision(revision, 0, false, record(revision, revision % 30 === 0 ? 9000 : 900));
  world.commit(backend);
  const image = Buffer.from(world.bytes());
  const { pageSizeBytes, ...root } = readMeta(world.disk.open(PATH, { mode: 'read' }), 4096);
  const file = { readAt: (target, at) => image.copy(target, 0, at) };
  const checksums = new PageChecksums(pageSizeBytes, new Uint32Array(0));
  checksums.record(viewOf(image), 0, 0, root.pagesEnd);
  const walk = () => {
    const pass = new Walk({ ...root, pageSizeBytes, file, checksums, visitors: new Map() });
    pass.advance(() => false);
    return pass;
  };
  const intact = walk();
  const pages = [...Array(root.pagesEnd).keys()].slice(2).filter((page) => intact.isReached(page));
  assert.ok(pages.length > 20);
  for (const page of pages) {
    image[(page + 1) * pageSizeBytes - 1] ^= 1;
    assert.throws(walk, { message: `page ${page}: checksum mismatch` });
    image[(page + 1) * pageSizeBytes - 1] ^= 1;
  }
});

test('damage at rest is refused, even without the checksum file, until it is accepted', () => {
  const world = filled();
  flipBit(world);
  assert.match(world.tryOpen({ checksumsPath }).message, MISMATCH);
  world.disk.removeNow(checksumsPath);
  assert.match(world.tryOpen({ checksumsPath }).message, /do not match the checksum of the last/);
  world.close(open(world, { checksums: 'rebuild' }));
  assert.ok(Buffer.from(open(world).getRevision(TARGET, 0)).includes('/<'));
});

test('a lost write is noticed although the old page is well-formed', () => {
  const world = filled();
  const backend = open(world);
  let before = new Uint8Array();
  for (let i = 0; i < 6; i++) {
    if (i === 5) before = world.bytes();
    backend.put('auth', 'authEnabled', Uint8Array.of(i));
    world.commit(backend);
  }
  world.close(backend);
  overwrite(world, 8192, before.subarray(8192, 262_144));
  assert.match(world.tryOpen({ checksumsPath }).message, /page \d+: checksum mismatch$/);
  assert.notEqual(world.open({ checksums: 'off' }).get('auth', 'authEnabled')?.[0], 5);
});

test('untrusted checksums are rebuilt once, with the reason', () => {
  const world = filled();
  const reasonsOfStart = () => {
    const reasons = [];
    world.close(open(world, { logger: loggerTo((...line) => reasons.push(line[2].reason)) }));
    return reasons.join();
  };
  for (const bytes of [world.bytes(checksumsPath).map((byte) => byte ^ 4), new Uint8Array(5)]) {
    world.write(bytes, checksumsPath);
    assert.match(reasonsOfStart(), /^the checksum file is missing or out of date/);
    assert.equal(reasonsOfStart(), '');
  }
  const other = open(world, { checksums: 'off' });
  other.deleteRevision(TARGET, 0, false);
  world.close(other);
  assert.match(reasonsOfStart(), /^another program or release/);
  assert.equal(reasonsOfStart(), '');
});

test('a scrub rewrites a damaged meta page', () => {
  for (const at of [0, 4096]) {
    const world = filled();
    const backend = open(world);
    overwrite(world, at, new Uint8Array(512));
    backend.scrub(new Uint8Array(4096), 0, Boolean);
    world.time.runUntil(() => false);
    backend.abandon();
    assert.equal(open(world).consistentIndex(), 7);
  }
});

test('a database vouches only for the WAL of the member that wrote it', () => {
  const world = filled();
  const tool = world.open();
  tool.defragment({ path: PATH, temporaryPath: '/data/db.tmp' }, () => tool.abandon());
  world.time.runUntil(() => false);
  const backend = world.open();
  assert.deepEqual([backend.loggedIndex(1n), backend.loggedIndex(2n)], [7, 0]);
});

test('a small commit writes the checksum file once, when the WAL has its index', () => {
  const world = filled();
  const openFile = world.disk.open.bind(world.disk);
  let writes = 0;
  world.disk.open = (path, options) => {
    const file = openFile(path, options);
    const writeAt = file.writeAt.bind(file);
    file.writeAt = (...args) => {
      if (path === checksumsPath) writes++;
      writeAt(...args);
    };
    return file;
  };
  const backend = open(world);
  const waiting = [];
  backend.commitAfter((run) => waiting.push(run));
  backend.setConsistentIndex(8, 2);
  world.time.runUntil(() => false);
  assert.deepEqual([savedLoggedIndex(world.disk, checksumsPath, 1n), writes], [7, 0]);
  for (const run of waiting) run();
  world.time.runUntil(() => false);
  assert.deepEqual([savedLoggedIndex(world.disk, checksumsPath, 1n), writes], [8, 1]);
});

test('the checksums of a stream do not depend on its pieces', () => {
  const bytes = filled()
    .bytes()
    .subarray(0, 8 * 4096);
  const expected = [2, 3, 4, 5, 6, 7].map((i) => pageChecksum(viewOf(bytes), i * 4096, 4096, i));
  const prng = createPrng(1);
  for (let round = 0; round < 50; round++) {
    const checksums = new StreamChecksums();
    for (let at = 0, end = 0; at < bytes.length; at = end) {
      end += prng.between(1, 2 ** prng.between(8, 14));
      checksums.add(bytes.subarray(at, end));
    }
    assert.deepEqual([...checksums.sums.subarray(2, 8)], expected);
  }
});

test('the checksum function is XXH32, which stored stamps depend on', () => {
  const page = Uint8Array.from({ length: 4096 }, (_, i) => i % 251);
  assert.equal(pageChecksum(viewOf(page), 0, 4096, 77), 0x149f4e05);
});
