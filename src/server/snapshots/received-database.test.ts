// The file of a snapshot while its bytes come, and at its end.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PEER_SNAPSHOT_SYNC_BYTES } from '../../base/limits.js';
import { silentLogger } from '../../base/log.js';
import { Registry } from '../../base/metrics.js';
import { type DiskDone, DiskError } from '../../host/host.js';
import { MemoryDisk } from '../../host/memory/memory-disk.js';
import { createPrng } from '../../host/prng.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { storageMetrics } from '../../storage/metrics.js';
import { ReceivedDatabase } from './received-database.js';

/** A database of a little more than what is synced on the way; syncs wait for the test. */
function received(): { readonly syncs: DiskDone[]; readonly events: string[]; settle(): void } {
  const time = new VirtualTime();
  const disk = new MemoryDisk(time);
  disk.makeDirectory('/snap');
  const syncs: DiskDone[] = [];
  const open = disk.open.bind(disk);
  disk.open = (path, options) => {
    const file = open(path, options);
    file.sync = (done) => void syncs.push(done);
    return file;
  };
  const host = { clock: time, disk, random: createPrng(1) };
  const metrics = storageMetrics(new Registry());
  const place = { directory: '/snap', index: 7, metrics };
  const database = new ReceivedDatabase(host, silentLogger, place);
  const events: string[] = [];
  database.write(new Uint8Array(PEER_SNAPSHOT_SYNC_BYTES), () => {
    database.write(new Uint8Array(100), () => {
      database.finish(
        () => events.push('locked'),
        (error) => events.push(error?.code ?? `durable ${disk.list('/snap').join()}`),
      );
    });
  });
  time.settle();
  return { syncs, events, settle: () => time.settle() };
}

test('a file is read while the disk still writes, and durable after two syncs', () => {
  const { syncs, events, settle } = received();
  assert.deepEqual([events, syncs.length], [['locked'], 1]);
  syncs[0]?.(undefined);
  settle();
  assert.deepEqual([events, syncs.length], [['locked'], 2]);
  syncs[1]?.(undefined);
  settle();
  assert.deepEqual(events, ['locked', 'durable 0000000000000007.snap.db']);
});

test('a sync that fails on the way is not forgotten: the next one might look fine', () => {
  const { syncs, events, settle } = received();
  syncs[0]?.(new DiskError('EIO', 'fdatasync', 'db'));
  settle();
  assert.deepEqual([events, syncs.length], [['locked', 'EIO'], 1]);
});
