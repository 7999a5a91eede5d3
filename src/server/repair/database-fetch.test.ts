// The download of a donor's database: what is kept, and which failures are final.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { databaseOf, RepairWorld, urlOf } from '../../../test/doubles/repair-world.js';
import { PATHS } from '../../../test/doubles/salvage-world.js';
import { PEER_SNAPSHOT_SYNC_BYTES } from '../../base/limits.js';
import { DiskError } from '../../host/host.js';
import { readStamps } from '../../storage/log-reach.js';
import { DatabaseFetch } from './database-fetch.js';
import { DonorClient } from './donor-client.js';

const path = PATHS.dbPath;
/** Without stamps, as a donor sends it. */
const DATABASE = (await databaseOf()).fill(0, 80, 4096).fill(0, 4096 + 80, 8192);

function begin(prepare = () => undefined) {
  const world = Object.assign(new RepairWorld(), { database: DATABASE });
  world.disk.makeDirectory(PATHS.snapDir);
  prepare(world);
  const results = [];
  const donor = new DonorClient(world.ports, [urlOf('b')], {});
  const succeeded = () => results.push('ok');
  const failed = (reason, isFinal) => results.push(`${isFinal ? 'final' : 'retry'}: ${reason}`);
  const damaged = (reason) => results.push(`damaged: ${reason}`);
  const fetch = new DatabaseFetch({ ...world.ports, donor, path, succeeded, failed, damaged });
  return { world, results, fetch, donor };
}

const onWrite = (write) => (world) => {
  world.onOpen = (file) => {
    const original = file.writeAt.bind(file);
    file.writeAt = (bytes, position, done) => write(original, bytes, position, done);
  };
};

test('a fetched database is complete, stamped, synced and closed', () => {
  const { world, results } = begin();
  world.drain();
  assert.deepEqual([results, world.openFiles.size], [['ok'], 0]);
  assert.equal(world.sent('read').length, Math.ceil(DATABASE.length / 8192));
  assert.ok(world.read(path).includes('<4>...'));
  assert.ok(readStamps(world.disk, PATHS)[0]);
  assert.ok(world.changes.includes(`sync ${path}`));
});

test('a failure removes the file, and is final unless another attempt may succeed', () => {
  const respond = (operation, response) => (world) => {
    world.responders[operation] = () => response;
  };
  const full = new DiskError('ENOSPC', 'write', path);
  const altered = (bytes) => Buffer.from(bytes.latin1Slice().replaceAll('<4>', '<5>'), 'latin1');
  for (const [prepare, expected] of [
    [respond('open', undefined), /^retry: .*refused$/],
    [respond('open', { status: 409, body: 'no' }), /^final: .*no$/],
    [respond('read', undefined), /^retry: .*refused$/],
    [respond('read', {}), /^retry: the database ended early$/],
    [respond('read', { body: Buffer.alloc(8192, 1) }), /^damaged: /],
    [onWrite((_write, _bytes, _at, done) => done(full)), /^final: .*(ENOSPC|no space)/],
    [
      onWrite((write, bytes, at, done) => write(altered(Buffer.from(bytes)), at, done)),
      /^damaged: .*checksum/,
    ],
  ]) {
    const { world, results } = begin(prepare);
    world.drain();
    assert.match(results.join('\n'), expected);
    assert.deepEqual([results.length, world.files(), world.openFiles.size], [1, [], 0]);
  }
});

test('a page that goes bad after the verification is damage, and a failed read is final', async () => {
  // With this value, the bucket that the stamp changes has a page of its own.
  const large = (backend) => backend.put('meta', 'large', Buffer.alloc(3000, 'large'));
  const database = (await databaseOf(undefined, large)).fill(0, 80, 4096).fill(0, 4096 + 80, 8192);
  const flip = (target) => target.fill(1, 100, 101);
  const fail = () => {
    throw new DiskError('EACCES', 'read', path);
  };
  for (const [spoil, goodReads, expected] of [
    [flip, 1, /^damaged: .*checksum/],
    [fail, 1, /^final: .*(EACCES|permission)/],
    [fail, 0, /^final: .*(EACCES|permission)/],
  ]) {
    const { world, results } = begin((one) => {
      one.database = database;
      one.onOpen = (file) => {
        let reads = 0;
        const readAt = file.readAt.bind(file);
        file.readAt = (target, position) => {
          const count = readAt(target, position);
          // The first read of that page is the verification.
          if (Buffer.from(target).includes('largelarge') && ++reads > goodReads) spoil(target);
          return count;
        };
      };
    });
    world.drain();
    assert.match(results.join('\n'), expected);
    assert.deepEqual([results.length, world.files(), world.openFiles.size], [1, [], 0]);
  }
});

test('a long transfer is synced at intervals', () => {
  for (const [pieceBytes, syncs] of [
    [8192, 0],
    [PEER_SNAPSHOT_SYNC_BYTES, 1],
  ]) {
    const { world } = begin((one) => {
      onWrite((write, _bytes, at, done) => write(Buffer.alloc(1), at, done))(one);
      const body = Buffer.alloc(pieceBytes);
      one.responders.open = () => ({ headers: { 'x-etcd-database-size': String(2 * pieceBytes) } });
      one.responders.read = ({ position }) => (position === 0 ? { body } : undefined);
    });
    world.drain();
    assert.equal(world.changes.filter((one) => one === `sync ${path}`).length, syncs);
  }
});

test('a fetch that is canceled during a write closes its file and reports nothing', () => {
  for (const error of [undefined, new DiskError('EIO', 'write', path)]) {
    const writes = [];
    const { world, results, fetch } = begin(
      onWrite((_write, _bytes, _at, done) => writes.push(done)),
    );
    world.drain();
    fetch.cancel();
    fetch.cancel();
    writes[0](error);
    world.drain();
    assert.deepEqual([results, world.openFiles.size, world.sent('read').length], [[], 0, 1]);
  }
});
