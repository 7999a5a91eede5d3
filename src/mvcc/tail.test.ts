// A range with a tail returns the same records as one without, whatever happens while it is read.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boltBackends } from '../../test/doubles/bolt-backends.js';
import { del, nested, put, range, txn } from '../../test/doubles/mvcc-requests.js';
import { MvccWorld } from '../../test/doubles/mvcc-world.js';
import { concatBytes, sizeOf } from '../base/bytes.js';
import { createPrng } from '../host/prng.js';
import { newRangeRequest } from '../wire/gen/etcdserverpb.js';
import { encodeTxnResponse, encodeWithTail } from './response.js';
import { Tail } from './tail.js';

const KEYS = 1500;
const HEAD_BYTES = 200_000;

/** About 12 MB, in ordinary and overflow pages, written out of key order. */
function filledWorld() {
  const random = createPrng(1);
  const world = new MvccWorld(boltBackends(), { lookUs: 500 });
  for (let i = 0; i < KEYS; i++) {
    const size = [0, 100, 3000, 30_000][random.below(4)];
    world.put(`k${(i * 7) % KEYS}`, ''.padEnd(size, `${i} `));
  }
  world.commit();
  world.restart();
  return world;
}

function rangeWithTail(world, more = {}, onStart = () => {}, space = undefined) {
  const request = newRangeRequest({ key: 'k', rangeEnd: 'l', ...more });
  const chunks = [];
  const client = { isReading: false };
  const result = world.wait((done) => {
    const onResult = (answer) => {
      chunks.push(...answer.kvs);
      answer.tail?.attach((page) => {
        chunks.push(...page);
        return client.isReading;
      });
      done(answer);
    };
    world.store.range(request, onResult, HEAD_BYTES, { space });
    onStart();
  });
  return { result, client, received: () => Buffer.from(concatBytes(chunks)) };
}

function wholeRange(world, more = {}) {
  const result = world.range('k', 'l', more);
  return { ...result, bytes: Buffer.from(concatBytes(result.kvs)) };
}

function overwriteAll(world) {
  for (let i = 0; i < KEYS; i++) world.put(`k${i}`, 'new');
}

test('head and tail have the announced size and the bytes of a buffered range', () => {
  const world = filledWorld();
  const revision = world.store.currentRevision;
  // The index knows the sizes of the newest records only: from the restart, and from these writes.
  for (let i = 0; i < KEYS; i += 3) world.put(`k${i}`, 'v'.repeat(i));
  world.delete('k80', 'k82');
  world.compact(revision);
  const sorted = { sortOrder: 2, sortTarget: 3 };
  const requests = [{}, { revision }, { limit: 400 }, sorted, { minModRevision: 200 }];
  for (const more of requests) {
    const whole = wholeRange(world, more);
    const { result, client, received } = rangeWithTail(world, more);
    assert.ok(result.kvsBytes < 4 * HEAD_BYTES + 31_000);
    assert.equal(result.kvsBytes + result.tail.sizeBytes, whole.kvsBytes);
    assert.deepEqual([result.count, result.more], [whole.count, whole.more]);
    client.isReading = true;
    result.tail.resume();
    world.time.settle();
    assert.ok(received().equals(whole.bytes));
  }
});

test('a small range, keys alone and a sort by value have no tail', () => {
  const world = filledWorld();
  for (const more of [{ limit: 3 }, { keysOnly: true }, { sortTarget: 4 }]) {
    const { result, received } = rangeWithTail(world, more);
    assert.equal(result.tail, undefined);
    assert.ok(received().equals(wholeRange(world, more).bytes));
  }
});

test('a paused tail reads one page per resume, at its own revision', () => {
  const world = filledWorld();
  const whole = wholeRange(world);
  const { result, received } = rangeWithTail(world);
  overwriteAll(world);
  world.time.settle();
  assert.equal(received().length, result.kvsBytes);
  for (let page = 0; page < 10; page++) {
    const before = received().length;
    result.tail.resume();
    world.time.settle();
    assert.ok(received().length - before < 4_300_000);
  }
  assert.ok(received().equals(whole.bytes));
});

test('a client that reads nothing does not delay a compaction, and loses no record', () => {
  for (const isEarly of [false, true]) {
    const world = filledWorld();
    const whole = wholeRange(world);
    let isCompacted = false;
    const compact = () => {
      overwriteAll(world);
      world.store.compact(world.store.currentRevision, () => {
        isCompacted = true;
      });
    };
    const { received } = rangeWithTail(world, {}, isEarly ? compact : undefined);
    if (!isEarly) compact();
    assert.ok(world.time.runUntil(() => isCompacted));
    assert.ok(received().equals(whole.bytes));
  }
});

test('a retired store is in use until its tails are read', () => {
  const world = filledWorld();
  const whole = wholeRange(world);
  const { received } = rangeWithTail(world);
  const successor = new MvccWorld(boltBackends()).store;
  const bytes = world.wait((done) => world.store.retire(successor, () => done(received())));
  assert.ok(bytes.equals(whole.bytes));
});

test('any number of ranges get a tail, and a cancelled one frees its revision', () => {
  const world = filledWorld();
  const open = Array.from({ length: 17 }, () => rangeWithTail(world));
  for (const { result } of open) {
    result.tail.resume();
    result.tail.cancel();
  }
  overwriteAll(world);
  world.compact(world.store.currentRevision);
  for (const { result, received } of open) assert.equal(received().length, result.kvsBytes);
});

test("a tenant's list needs only a few buffers", () => {
  const world = new MvccWorld(boltBackends(), { lookUs: 500 });
  for (let i = 0; i < 4000; i++) world.put(`k${i}`, 'v'.repeat(1000));
  const space = { prefix: '', lease: (id) => id };
  const { tail } = rangeWithTail(world, {}, undefined, space).result;
  const buffers = new Set();
  tail.attach((page) => {
    tail.reclaim(0);
    for (const chunk of page) buffers.add(chunk.buffer);
    return true;
  });
  tail.resume();
  world.time.settle();
  assert.ok(buffers.size > 0 && buffers.size <= 10, `${buffers.size} buffers`);
});

test('a tail that does not fit in memory delays a compaction only while its client keeps pace', () => {
  for (const pagesPerSweep of [0, 1, 30]) {
    const world = filledWorld();
    const request = newRangeRequest({ key: 'k', rangeEnd: 'l' });
    const options = { mayBuffer: () => false, space: { prefix: '', lease: (id) => id } };
    const { tail } = world.wait((done) => world.store.range(request, done, 1, options));
    const chunks = [];
    const events = [];
    tail.attach(
      (page) => chunks.push(...page) < 0,
      () => events.push('aborted'),
    );
    world.time.advance(60_000);
    world.delete('k', 'l');
    world.store.compact(world.store.currentRevision, () => events.push('compacted'));
    world.time.advance(9000);
    assert.deepEqual([chunks, events], [[], []]);
    for (let sweep = 0; sweep < 10; sweep++) {
      for (let page = 0; page < pagesPerSweep; page++) {
        tail.resume();
        world.time.advance(1);
      }
      world.time.advance(9900);
    }
    assert.deepEqual(events, pagesPerSweep === 30 ? ['compacted'] : ['aborted', 'compacted']);
    assert.equal(sizeOf(chunks) === tail.sizeBytes, pagesPerSweep === 30);
  }
});

test("a transaction's deletes have the same bytes with tails, also if a compaction follows at once", () => {
  const prevKv = true;
  const request = txn([
    put('k999', 'overwritten, and then deleted'),
    put('k9999', 'created, and then deleted'),
    del('k', 'k2', { prevKv }),
    range('k2', 'k21'),
    nested(txn([del('k2', '', { prevKv }), del('none', '', { prevKv }), put('k1', 'again')])),
    del('k3', '\0', { prevKv }),
    put('a', 'last'),
  ]);
  const header = Uint8Array.of(8, 1);
  const whole = concatBytes(encodeTxnResponse(filledWorld().txn(request), header));
  const world = filledWorld();
  const chunks = [];
  world.wait((done) =>
    world.store.txn(request, { response: { headBytes: 1000 } }, (result) => {
      world.store.compact(result.revision, () => done(true));
      const { head, parts } = encodeWithTail(result, header);
      assert.ok(sizeOf(head) < 40_000);
      chunks.push(...head);
      const tail = result.openTail(parts, {});
      tail.attach((page) => chunks.push(...page) < 0, assert.fail);
    }),
  );
  assert.ok(Buffer.concat(chunks).equals(whole));
});

/** A tail of 80 short parts, which make 20 pages. Each page takes 1 ms. */
function urgentTail() {
  const { time } = new MvccWorld(boltBackends());
  const state = { mayBuffer: false, pages: [], events: [] };
  const pages = {
    isBrief: true,
    tailBytes: 16_384,
    beginPage: (_bytesMax, buffers) => assert.equal(buffers, undefined),
    run: () => 'done',
    page: () => [new Uint8Array(16_384)],
  };
  const tail = new Tail(new Array(80).fill({ pages }), {
    clock: time,
    timers: time,
    read: (work, done) => time.after(1, () => work.run() === 'done' && done()),
    isUrgent: () => true,
    mayBuffer: () => state.mayBuffer,
    onAborted: (leftBytes) => state.events.push(`${leftBytes / 65_536} pages left`),
    release: () => state.events.push('released'),
  });
  const attach = () =>
    tail.attach(
      (page) => state.pages.push(page.length) < 0,
      () => state.events.push('aborted'),
    );
  return { time, tail, state, attach };
}

test('a client must keep pace in every period, however many compactions wait', () => {
  const { time, tail, state, attach } = urgentTail();
  attach();
  for (let page = 0; page < 2; page++) {
    tail.resume();
    tail.resume();
    time.advance(2);
    tail.hurryIfUrgent();
  }
  time.advance(19_000);
  assert.deepEqual([state.pages, state.events], [[4, 4], []]);
  time.advance(2000);
  tail.cancel();
  assert.deepEqual(state.events, ['released', '18 pages left', 'aborted']);
});

test('an idle tail is buffered once the budget allows it, but only for a reader', () => {
  for (const isAttached of [true, false]) {
    const { time, tail, state, attach } = urgentTail();
    tail.resume();
    if (isAttached) attach();
    else tail.hurryIfUrgent();
    state.mayBuffer = true;
    time.advance(99_000);
    assert.deepEqual(state.events, isAttached ? ['released'] : []);
    time.advance(2000);
    assert.deepEqual(state.events, isAttached ? ['released'] : ['released', '20 pages left']);
  }
});
