// Defragmentation beside clients that write on: the new file holds what the old one held and what
// came meanwhile, is as small as it can be, and is all that a later start finds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskError } from '../../host/host.js';
import { createPrng } from '../../host/prng.js';
import { PATH, World } from '../../../test/doubles/backend-world.js';
import type { Backend, BucketName } from './backend.js';
import { DatabaseHash } from '../database-hash.js';

const PLACE = { path: PATH, temporaryPath: `${PATH}.tmp.1` };
const SMALL_BUCKETS: readonly BucketName[] = ['lease', 'meta', 'members', 'authRoles'];

function lineOf(value: Uint8Array): string {
  return `${value.length} ${value[0]} ${value[value.length - 1]}`;
}

/** All that is in it, as text. */
function contentOf(backend: Backend): Map<string, string> {
  const content = new Map<string, string>();
  for (const bucket of SMALL_BUCKETS) {
    backend.scan(bucket, '', undefined, (key, value) => {
      if (key.startsWith('k')) content.set(`${bucket} ${key}`, lineOf(value));
      return true;
    });
  }
  backend.scanRevisions({ main: 0, sub: 0 }, undefined, (main, _sub, isTombstone, value) => {
    content.set(`${main} ${isTombstone}`, lineOf(value));
    return true;
  });
  return content;
}

function hashOf(world: World, backend: Backend): number {
  let hash: number | undefined;
  backend.pinRoot((pin) => {
    const sum = new DatabaseHash('file');
    const walk = pin.walk(sum);
    while (!walk.advance(() => true));
    pin.release();
    hash = sum.digest();
  });
  world.time.runUntil(() => hash !== undefined);
  return hash ?? assert.fail('no hash');
}

/** Writes at random, a little at a time, as the apply path and compactions do. */
class Writer {
  /** What must be there. */
  readonly content = new Map<string, string>();
  private readonly prng;
  private readonly backend: Backend;
  private main = 2;
  private compacted = 1;
  private index = 0;

  constructor(backend: Backend, seed: number) {
    this.backend = backend;
    this.prng = createPrng(seed);
  }

  write(count: number): void {
    const { prng, backend, content } = this;
    for (let i = 0; i < count; i++) {
      const value = new Uint8Array(prng.chance(1, 50) ? 30_000 : prng.below(500)).fill(i);
      const main = this.main++;
      const isTombstone = prng.chance(1, 10);
      backend.putRevision(main, 0, isTombstone, value);
      content.set(`${main} ${isTombstone}`, lineOf(value));
      const bucket = SMALL_BUCKETS[prng.below(SMALL_BUCKETS.length)] ?? 'lease';
      const key = `k${prng.below(60)}`;
      if (prng.chance(1, 3)) {
        backend.put(bucket, key, value.subarray(0, 100));
        content.set(`${bucket} ${key}`, lineOf(value.subarray(0, 100)));
      } else if (prng.chance(1, 3)) {
        backend.delete(bucket, key);
        content.delete(`${bucket} ${key}`);
      }
    }
    backend.setConsistentIndex(++this.index, 1);
  }

  /** Most of what is old goes. */
  compact(): void {
    const { backend, content, prng } = this;
    const end = this.main - 10;
    for (let main = this.compacted; main < end; main++) {
      for (const isTombstone of [true, false]) {
        if (!content.has(`${main} ${isTombstone}`) || prng.chance(1, 10)) continue;
        backend.deleteRevision(main, 0, isTombstone);
        content.delete(`${main} ${isTombstone}`);
      }
    }
    this.compacted = end;
  }
}

/** A database with many free pages. */
function written(seed: number): { world: World; backend: Backend; writer: Writer } {
  const prng = createPrng(seed);
  const world = new World(() => prng.below(30) / 10);
  // Commits follow one another: one is due whenever they rest.
  const backend = world.open({ batchIntervalMs: 3 });
  const writer = new Writer(backend, seed);
  for (let i = 0; i < 20; i++) {
    writer.write(100);
    if (i % 3 === 2) writer.compact();
    world.time.advance(30);
  }
  return { world, backend, writer };
}

function defragment(world: World, backend: Backend): string | undefined {
  let result: { complaint: string | undefined } | undefined;
  backend.defragment(PLACE, (complaint) => {
    result = { complaint };
  });
  world.time.runUntil(() => result !== undefined);
  assert.ok(result !== undefined);
  return result.complaint;
}

test('a defragmentation under writes keeps everything, in any order of events', () => {
  for (let seed = 1; seed <= 12; seed++) {
    const { world, backend, writer } = written(seed);
    let isDone = false;
    backend.defragment(PLACE, (complaint) => {
      assert.equal(complaint, undefined);
      isDone = true;
    });
    let steps = 0;
    for (; !isDone; steps++) {
      assert.ok(steps < 10_000, 'it comes to an end');
      writer.write(steps < 100 ? 20 : 1);
      if (steps % 20 === 19) writer.compact();
      world.time.advance(1);
    }
    assert.ok(steps > 20, 'clients wrote meanwhile');
    writer.write(10);
    assert.deepEqual(contentOf(backend), writer.content, `seed ${seed}`);
    const hash = hashOf(world, backend);
    world.assertSound();
    world.close(backend);
    assert.deepEqual(world.disk.list('/data'), ['db']);
    const again = world.open();
    assert.deepEqual(contentOf(again), writer.content, `seed ${seed}`);
    assert.equal(hashOf(world, again), hash);
    assert.deepEqual(world.fatal, []);
  }
});

test('it gives all free pages back, and growth begins anew', () => {
  const { world, backend, writer } = written(1);
  writer.compact();
  world.commit(backend);
  world.commit(backend);
  const inUseBytes = backend.sizeInUseBytes();
  assert.ok(backend.sizeBytes() > 1.5 * inUseBytes, `${inUseBytes} of ${backend.sizeBytes()}`);
  assert.equal(defragment(world, backend), undefined);
  assert.ok(backend.sizeBytes() < 1.1 * inUseBytes, `${backend.sizeBytes()} of ${inUseBytes}`);
  assert.equal(world.bytes().length, backend.sizeBytes(), 'and so does the file');
  writer.write(200);
  world.commit(backend);
  world.assertSound();
  assert.equal(defragment(world, backend), undefined, 'once more');
  assert.deepEqual(contentOf(backend), writer.content);
});

test('who reads the old file reads on, and its room is free behind the last reader', () => {
  const { world, backend, writer } = written(2);
  const hash = hashOf(world, backend);
  let image: Uint8Array | undefined;
  backend.pinRoot((pin) => {
    assert.equal(defragment(world, backend), undefined);
    writer.write(500);
    world.commit(backend);
    assert.equal(backend.pinCount(), 1);
    pin.read(new Uint8Array(pin.sizeBytes), 0, (bytes) => {
      image = bytes;
      pin.release();
    });
  });
  world.time.runUntil(() => image !== undefined);
  assert.equal(backend.pinCount(), 0);
  world.write(image ?? assert.fail('no image'), '/data/image');
  const copy = world.open({ path: '/data/image' });
  assert.equal(hashOf(world, copy), hash);
});

test('a member that stops, or gets another database, ends it and leaves no file', () => {
  const { world, backend, writer } = written(3);
  world.close(backend);
  const bytes = world.bytes();
  const ends = new Set<string | undefined>();
  for (let delay = 0; delay < 60; delay++) {
    world.write(bytes);
    const next = world.open();
    next.put('lease', 'k1', Uint8Array.of(delay, delay));
    let complaint: string | undefined = 'never told';
    next.defragment(PLACE, (told) => {
      complaint = told;
    });
    world.time.advance(delay);
    if (delay % 2 === 0) {
      let isKept = false;
      next.keepPlace(() => {
        isKept = true;
      });
      world.time.runUntil(() => isKept);
      assert.match(defragment(world, next) ?? '', /closed or replaced/);
    }
    world.close(next);
    ends.add(complaint);
    assert.deepEqual(world.disk.list('/data'), ['db']);
    const again = world.open();
    const expected = new Map(writer.content).set('lease k1', `2 ${delay} ${delay}`);
    assert.deepEqual(contentOf(again), expected);
    world.close(again);
  }
  assert.deepEqual(ends, new Set(['defragmentation was aborted', undefined]));
  assert.deepEqual(world.fatal, []);
});

test('on a frozen volume, it waits for its file in the background', () => {
  for (const error of [undefined, new DiskError('ENOSPC', 'open', PLACE.temporaryPath)]) {
    const { world, backend, writer } = written(4);
    const { disk, time } = world;
    const created = [];
    disk.create = (_path, done) => created.push(done);
    const complaints = [];
    backend.defragment(PLACE, (complaint) => complaints.push(complaint));
    time.advance(1000);
    assert.deepEqual([disk.list('/data'), created.length], [['db'], 1]);
    if (error === undefined) disk.open(PLACE.temporaryPath, { mode: 'create-new' }).close();
    created[0](error);
    time.runUntil(() => complaints.length > 0);
    assert.deepEqual([complaints, disk.list('/data')], [[error?.message], ['db']]);
    assert.deepEqual(contentOf(backend), writer.content);
  }
});
