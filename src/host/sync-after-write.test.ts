// The order of writes, syncs and completions. Crashes are in test/sweep/without-dsync.test.ts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type DiskDone, DiskError } from './host.js';
import { MemoryDisk } from './memory/memory-disk.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { SyncAfterWrite } from './sync-after-write.js';

/** Three writes and a close, on a file whose syncs complete when the test says so. */
function threeWrites() {
  const time = new VirtualTime();
  const inner = new MemoryDisk(time).open('/wal', { mode: 'create' });
  const syncs: DiskDone[] = [];
  inner.sync = (done) => syncs.push(done);
  const file = new SyncAfterWrite(inner);
  const results: (DiskError | undefined)[] = [];
  for (const at of [0, 1, 2]) file.writeAt(Uint8Array.of(1), at, (error) => results.push(error));
  file.close();
  time.runUntil(() => false);
  return { inner, syncs, results };
}

test('a write completes with the first sync that starts after it', () => {
  const { inner, syncs, results } = threeWrites();
  assert.deepEqual([syncs.length, results.length], [1, 0]);
  syncs[0](undefined);
  assert.deepEqual([syncs.length, results.length, inner.sizeBytes()], [2, 1, 3]);
  syncs[1](undefined);
  assert.deepEqual(results, [undefined, undefined, undefined]);
  assert.throws(() => inner.sizeBytes(), /closed/);
});

test('a failed sync fails all later writes, and is not retried as a full disk', () => {
  const { syncs, results } = threeWrites();
  syncs[0](new DiskError('ENOSPC', 'fdatasync', '/wal'));
  syncs[1](undefined);
  assert.deepEqual(
    results.map((error) => error?.isOutOfSpace()),
    [false, false, false],
  );
});
