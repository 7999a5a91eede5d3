// The pass over a received database must find the same with abridged leaves as with the file.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemberOnVirtualTime } from '../../../test/harness/virtual/member-on-virtual-time.js';
import type { DiskFile } from '../../host/host.js';
import { createPrng } from '../../host/prng.js';
import { Restore } from '../../mvcc/restore.js';
import { describeKeys } from '../../sim/checkers/checkpoint-checker.js';
import { readMeta } from '../../storage/bolt/meta.js';
import { Walk } from '../../storage/bolt/walk.js';
import { AbridgedLeaves } from './abridged-leaves.js';

function database(): Uint8Array {
  const member = new MemberOnVirtualTime();
  const random = createPrng(1);
  member.start();
  for (let i = 0; i < 150; i++) {
    member.put(`key${random.below(60)}`, 'v'.repeat(random.below(i % 3 === 0 ? 20_000 : 2000)));
    if (i === 100) member.compact(90);
    if (i % 10 === 0) member.time.advance(200);
  }
  member.stop();
  const file = member.disk.open('/data/member/snap/db', { mode: 'read' });
  const bytes = new Uint8Array(readMeta(file, 4096).pagesEnd * 4096);
  file.readAt(bytes, 0);
  return bytes;
}

/** What the pass finds in `bytes`, and how much it reads from the file. */
function pass(bytes: Uint8Array, leaves?: AbridgedLeaves) {
  let readBytes = 0;
  const file = {
    sizeBytes: () => bytes.length,
    readAt: (target, at) => {
      const part = bytes.subarray(at, at + target.length);
      target.set(part);
      readBytes += part.length;
      return part.length;
    },
  } as DiskFile;
  const records = new Restore(1);
  const visitors = new Map([['key', (...element) => records.addElement(...element)]]);
  const source = leaves && { readAt: (target, at) => leaves.readAt(file, target.fill(0xaa), at) };
  try {
    const walk = new Walk({ ...readMeta(file, 4096), file: source ?? file, visitors });
    walk.advance(() => false);
    records.finish();
    return { found: [...describeKeys(records.index, 0), walk.reached.join()], readBytes };
  } catch (error) {
    return { found: [String(error)], readBytes };
  }
}

function received(bytes: Uint8Array, seed: number): AbridgedLeaves {
  const random = createPrng(seed);
  const leaves = new AbridgedLeaves();
  for (let at = 0; at < bytes.length; ) {
    const piece = bytes.slice(at, at + 1 + random.below([20, 5000, 100_000][random.below(3)]));
    leaves.add(piece);
    at += piece.fill(0).length;
  }
  return leaves;
}

const BYTES = database();

test('the pass finds the same, and reads little from the file, however the bytes arrive', () => {
  const whole = pass(BYTES);
  assert.ok(whole.found.length > 50);
  for (let seed = 0; seed < 10; seed++) {
    const { found, readBytes } = pass(BYTES, received(BYTES, seed));
    assert.deepEqual(found, whole.found);
    assert.ok(readBytes < whole.readBytes / 10, `${readBytes} of ${whole.readBytes} bytes`);
  }
});

test('the pass finds the same damage', () => {
  const random = createPrng(2);
  let refusals = 0;
  for (let seed = 0; seed < 200; seed++) {
    const bytes = BYTES.slice();
    bytes[random.below(bytes.length / 4096) * 4096 + random.below(100)] ^= 1 << random.below(8);
    const { found } = pass(bytes);
    assert.deepEqual(pass(bytes, received(bytes, seed)).found, found, `seed ${seed}`);
    if (found.length === 1) refusals++;
  }
  assert.ok(refusals > 10, `${refusals} refusals`);
});
