// The backend over a disk in memory and virtual time: both layers of reading, when seals happen,
// and what waits for what. SEED chooses the random test's seed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Arena } from '../../base/arena.js';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import { createPrng } from '../../host/prng.js';
import { type Backend, BUCKETS, type BucketName, type RootPin } from './backend.js';
import { writeRevision } from '../revision-key.js';
import { World } from '../../../test/doubles/backend-world.js';
import { SEED } from '../../../test/harness/run-settings.js';

function revisionKey(main: number, sub: number, tombstone: boolean): string {
  const bytes = new Uint8Array(18);
  return latin1(bytes.subarray(0, writeRevision(bytes, 0, main, sub, tombstone)));
}

function listed(backend: Backend, bucket: BucketName, from = '', end?: string): string[] {
  const rows: string[] = [];
  backend.scan(bucket, from, end, (key, value) => {
    rows.push(`${key}=${latin1(value)}`);
    return true;
  });
  return rows;
}

test('a fresh backend has etcd’s ten buckets, empty, after the first seal', () => {
  const world = new World();
  const backend = world.open();
  world.commit(backend);
  world.close(backend);
  world.assertSound();
  const again = world.open();
  for (const bucket of BUCKETS) assert.deepEqual(listed(again, bucket), []);
  assert.equal(world.bytes().length, 6 * 4096 + 16 * 1024 * 1024, 'grown as bbolt grows');
});

test('reads see the open batch over the built root, deletions included', () => {
  const world = new World();
  const backend = world.open();
  backend.put('lease', 'a', fromLatin1('1'));
  backend.put('lease', 'b', fromLatin1('2'));
  backend.put('lease', 'd', fromLatin1('4'));
  world.commit(backend);
  backend.delete('lease', 'b');
  backend.put('lease', 'c', fromLatin1('3'));
  backend.put('lease', 'd', fromLatin1('5'));
  assert.deepEqual(listed(backend, 'lease'), ['a=1', 'c=3', 'd=5']);
  assert.deepEqual(listed(backend, 'lease', 'b', 'd'), ['c=3']);
  assert.equal(backend.get('lease', 'b'), undefined);
  world.commit(backend);
  assert.deepEqual(listed(backend, 'lease'), ['a=1', 'c=3', 'd=5']);
});

test('a batch of 40,000 revisions from shared blocks is stored unchanged', () => {
  const world = new World();
  const backend = world.open();
  const arena = new Arena();
  const expected = Array.from({ length: 40_000 }, (_, sub) => {
    const value = arena.take(sub % 41).fill(sub);
    backend.putRevision(2, sub, sub % 3 === 0, value);
    return `${revisionKey(2, sub, sub % 3 === 0)}=${latin1(value)}`;
  });
  world.close(backend);
  world.assertSound();
  const stored = listed(world.open(), 'key');
  assert.equal(stored.length, expected.length);
  assert.equal(
    stored.findIndex((row, i) => row !== expected[i]),
    -1,
  );
});

test('a scan stops when its visitor says so', () => {
  const world = new World();
  const backend = world.open();
  for (const key of ['a', 'b', 'c']) backend.put('auth', key, fromLatin1(key));
  const seen: string[] = [];
  backend.scan('auth', 'b', undefined, (key) => {
    seen.push(key);
    return false;
  });
  assert.deepEqual(seen, ['b']);
});

test('a seal waits for the interval, the count of changes, or commitSoon', () => {
  const world = new World();
  const backend = world.open({ batchOpsMax: 5 });
  world.commit(backend);
  const commits: number[] = [];
  backend.onDurable((index) => commits.push(index));
  backend.setConsistentIndex(1, 1);
  world.time.advance(99);
  assert.deepEqual(commits, []);
  world.time.advance(2);
  assert.deepEqual(commits, [1], 'by the timer');
  for (let i = 0; i < 5; i++) backend.put('auth', `k${i}`, fromLatin1('v'));
  backend.setConsistentIndex(2, 1);
  assert.equal(backend.durableConsistentIndex(), 1, 'not inside a write');
  world.time.advance(1);
  assert.deepEqual(commits, [1, 2], 'by the count, at the end of the turn');
  backend.setConsistentIndex(3, 2);
  backend.commitSoon();
  world.time.advance(1);
  assert.deepEqual(commits, [1, 2, 3]);
  assert.equal(latin1(backend.get('meta', 'term') as Uint8Array), '\0\0\0\0\0\0\0\x02');
});

test('steady small writes are committed when they pause, or after a second', () => {
  const commitTimes = (options, valueBytes) => {
    const world = new World();
    const backend = world.open(options);
    world.commit(backend);
    const times = [];
    let nowMs = 0;
    backend.onDurable(() => times.push(Math.round(nowMs / 100) * 100));
    for (; nowMs < 3000; nowMs += 10) {
      if (nowMs < 1250) {
        backend.put('auth', 'key', new Uint8Array(valueBytes));
        backend.setConsistentIndex(1 + nowMs / 10, 1);
      }
      world.time.advance(10);
    }
    return times;
  };
  assert.deepEqual(commitTimes({}, 1000), [100, 1100, 1400]);
  assert.equal(commitTimes({}, 30_000).length, 13);
  assert.equal(commitTimes({ batchIntervalMs: 100 }, 1000).length, 13);
});

test('a prefetch that starts no read still ends', () => {
  const world = new World();
  const first = world.open();
  for (let main = 2; main < 500; main++) first.putRevision(main, 0, false, new Uint8Array(500));
  world.close(first);
  const backend = world.open();
  let calls = 0;
  backend.prefetchRevisions([250], [0], 1, () => calls++, { isCanceled: () => true });
  world.time.advance(1);
  assert.deepEqual([calls, backend.pinCount(), backend.isResident(250, 0)], [1, 0, false]);
});

test('a hold keeps what it covers in one transaction', () => {
  const world = new World();
  const backend = world.open();
  world.commit(backend);
  backend.setConsistentIndex(1, 1);
  backend.hold();
  backend.put('auth', 'half', fromLatin1('1'));
  let isDurable = false;
  backend.commit(() => {
    isDurable = true;
  });
  world.time.advance(1000);
  assert.equal(isDurable, false);
  backend.put('auth', 'whole', fromLatin1('1'));
  backend.setConsistentIndex(2, 1);
  backend.release();
  world.time.advance(1);
  assert.equal(isDurable, true);
  assert.equal(backend.durableConsistentIndex(), 2);
});

test('closing amid a hold keeps what was sealed and drops the half write', () => {
  const world = new World();
  const backend = world.open();
  backend.put('auth', 'before', fromLatin1('1'));
  backend.setConsistentIndex(1, 1);
  backend.commit(() => undefined);
  backend.hold();
  backend.put('auth', 'half', fromLatin1('1'));
  world.close(backend);
  world.assertSound();
  const again = world.open();
  assert.equal(again.consistentIndex(), 1);
  assert.deepEqual(listed(again, 'auth'), ['before=1']);
  again.hold();
  again.put('auth', 'half', fromLatin1('1'));
  world.close(again);
  assert.deepEqual(listed(world.open(), 'auth'), ['before=1'], 'also with no commit in flight');
});

test('a commit asked for during a commit follows it at once', () => {
  const world = new World();
  const backend = world.open();
  const order: string[] = [];
  for (const name of ['a', 'b', 'c']) {
    backend.put('auth', name, fromLatin1(name));
    backend.commit(() => order.push(name));
  }
  world.time.settle();
  assert.deepEqual(order, ['a', 'b', 'c']);
  backend.commit(() => order.push('nothing open'));
  world.time.settle();
  assert.equal(order.length, 4);
});

test('what is durable is told of the commit that ended, not of what came since', () => {
  const world = new World();
  const backend = world.open();
  const told: number[] = [];
  backend.onDurable((index) => told.push(index));
  backend.setConsistentIndex(1, 1);
  backend.commit(() => undefined);
  backend.setConsistentIndex(2, 1);
  assert.equal(backend.durableConsistentIndex(), 0);
  world.time.settle();
  assert.deepEqual(told, [1]);
  assert.equal(backend.durableConsistentIndex(), 1);
  assert.equal(backend.consistentIndex(), 2);
});

test('apply is asked to pause while a commit is in flight and 64 MiB are open', () => {
  const world = new World();
  const backend = world.open();
  world.commit(backend);
  backend.put('auth', 'first', fromLatin1('x'));
  backend.commit(() => undefined);
  const value = new Uint8Array(1_500_000);
  for (let i = 0; i < 44; i++) {
    assert.equal(backend.isOverfull(), false, `${i}`);
    backend.putRevision(i + 2, 0, false, value);
  }
  backend.putRevision(100, 0, false, new Uint8Array(8_000_000));
  assert.equal(backend.isOverfull(), true);
  let hasRoom = false;
  backend.onRoom(() => {
    hasRoom = true;
  });
  assert.equal(hasRoom, false);
  world.time.settle();
  assert.equal(hasRoom, true);
  assert.equal(backend.isOverfull(), false);
});

test('the consistent index is in the transaction of its changes, and read back', () => {
  const world = new World();
  const backend = world.open();
  backend.put('lease', 'l', fromLatin1('x'));
  backend.setConsistentIndex(7, 3);
  assert.deepEqual(listed(backend, 'meta'), [
    `consistent_index=\0\0\0\0\0\0\0\x07`,
    'term=\0\0\0\0\0\0\0\x03',
  ]);
  world.close(backend);
  const again = world.open();
  assert.equal(again.consistentIndex(), 7);
  assert.equal(again.consistentTerm(), 3);
  assert.equal(again.durableConsistentIndex(), 7);
});

test('revisions: numbers and strings name the same records', () => {
  const world = new World();
  const backend = world.open();
  const value = (n: number): Uint8Array => fromLatin1(`v${n}`);
  backend.putRevision(2, 0, false, value(1));
  backend.putRevision(2, 1, false, value(2));
  world.commit(backend);
  backend.putRevision(3, 0, true, value(3));
  backend.put('key', revisionKey(4, 0, false), value(4));
  backend.deleteRevision(2, 0, false);
  assert.equal(backend.getRevision(2, 0), undefined);
  assert.equal(latin1(backend.getRevision(2, 1) as Uint8Array), 'v2');
  assert.equal(backend.getRevision(3, 0), undefined);
  assert.equal(latin1(backend.getRevision(3, 0, true) as Uint8Array), 'v3');
  assert.equal(latin1(backend.get('key', revisionKey(4, 0, false)) as Uint8Array), 'v4');
  const rows: string[] = [];
  backend.scanRevisions({ main: 2, sub: 0 }, { main: 4, sub: 0 }, (main, sub, tombstone, bytes) => {
    rows.push(`${main}.${sub}${tombstone ? 't' : ''}=${latin1(bytes)}`);
    return true;
  });
  assert.deepEqual(rows, ['2.1=v2', '3.0t=v3']);
  assert.equal(listed(backend, 'key').length, 3);
  assert.equal(listed(backend, 'key', revisionKey(3, 0, false)).length, 2);
});

test('boot shows every element of the asked buckets, in order, in one pass', () => {
  const world = new World();
  const backend = world.open();
  const count = 5000;
  for (let i = 0; i < count; i++) {
    backend.putRevision(i + 2, 0, i % 7 === 0, new Uint8Array(i % 50).fill(i));
    if (i % 1000 === 0) world.commit(backend);
  }
  backend.put('lease', 'small', fromLatin1('inline'));
  world.close(backend);
  const revisions: number[] = [];
  const leases: string[] = [];
  world.open(
    {},
    {
      key: (bytes, keyAt, keyBytes, valueAt, valueBytes) => {
        revisions.push((bytes[keyAt + 6] as number) * 256 + (bytes[keyAt + 7] as number));
        const i = revisions.length - 1;
        assert.equal(keyBytes, i % 7 === 0 ? 18 : 17);
        assert.equal(valueBytes, i % 50);
        if (valueBytes > 0) assert.equal(bytes[valueAt + valueBytes - 1], i % 256);
      },
      lease: (bytes, keyAt, keyBytes) => leases.push(latin1(bytes, keyAt, keyAt + keyBytes)),
    },
  );
  assert.equal(revisions.length, count);
  for (let i = 0; i < count; i++) assert.equal(revisions[i], i + 2);
  assert.deepEqual(leases, ['small']);
});

test('random changes, turns, commits and restarts agree with a map', () => {
  const random = createPrng(SEED).stream('backend');
  const world = new World();
  let backend = world.open();
  const twins = new Map<BucketName, Map<string, string>>();
  for (const bucket of BUCKETS) twins.set(bucket, new Map());
  let index = 0;
  for (let step = 0; step < 6000; step++) {
    const bucket = BUCKETS[random.below(BUCKETS.length - 1)] as BucketName;
    const twin = twins.get(bucket) as Map<string, string>;
    const key =
      bucket === 'key'
        ? revisionKey(random.below(300) + 2, random.below(3), random.below(5) === 0)
        : `k${random.below(200)}`;
    const value = 'x'.repeat(random.below(60)) + step;
    if (random.below(3) === 0) {
      backend.delete(bucket, key);
      twin.delete(key);
    } else {
      backend.put(bucket, key, fromLatin1(value));
      twin.set(key, value);
    }
    const found = backend.get(bucket, key);
    assert.equal(found === undefined ? undefined : latin1(found), twin.get(key));
    const dice = random.below(100);
    if (dice < 5) world.time.settle();
    else if (dice < 8) world.time.advance(random.below(200));
    else if (dice < 10) backend.commit(() => undefined);
    else if (dice < 12) backend.commitSoon();
    else if (dice === 12) {
      backend.setConsistentIndex(++index, 1);
    } else if (dice === 13 && random.below(5) === 0) {
      world.close(backend);
      world.assertSound();
      backend = world.open();
      assert.equal(backend.consistentIndex(), index);
    }
    if (step % 500 !== 0) continue;
    for (const [name, rows] of twins) {
      if (name === 'meta') continue;
      const sorted = [...rows].sort((a, b) => (a[0] < b[0] ? -1 : 1));
      const expected = sorted.map(([k, v]) => `${k}=${v}`);
      assert.deepEqual(listed(backend, name), expected, name);
      const middle = sorted[sorted.length >> 1];
      if (middle === undefined) continue;
      const half = sorted.filter(([k]) => k >= middle[0]).map(([k, v]) => `${k}=${v}`);
      assert.deepEqual(listed(backend, name, middle[0]), half, name);
    }
  }
  assert.deepEqual(world.fatal, []);
});

test('prefetch brings the missing leaves in, large values included', () => {
  const world = new World();
  let backend = world.open();
  for (let i = 0; i < 400; i++) backend.putRevision(i + 2, 0, false, new Uint8Array(100).fill(i));
  backend.putRevision(1000, 0, false, new Uint8Array(1_500_000).fill(7));
  world.close(backend);
  backend = world.open();
  const mains = Float64Array.of(...Array.from({ length: 45 }, (_, i) => 9 * i + 2), 1000);
  const unordered = mains.map((_, i) => mains[(7 * i) % mains.length]);
  const missesOfReads = (): number => {
    const before = backend.pageMisses();
    // Backwards, which defeats read-ahead.
    for (const main of mains.toReversed()) backend.getRevision(main, 0);
    return backend.pageMisses() - before;
  };
  assert.ok(missesOfReads() > 5);
  world.close(backend);
  backend = world.open();
  let isDone = false;
  backend.prefetchRevisions(unordered, new Float64Array(mains.length), mains.length, () => {
    isDone = true;
  });
  assert.equal(backend.pinCount(), 1);
  world.time.runUntil(() => isDone);
  assert.equal(missesOfReads(), 0);
  assert.equal(backend.pinCount(), 0);
  for (let i = 0; i < 400; i++) {
    assert.equal((backend.getRevision(i + 2, 0) as Uint8Array)[99], i % 256);
  }
  assert.equal((backend.getRevision(1000, 0) as Uint8Array).length, 1_500_000);
});

test('views of one turn stay what they were, however many pages the turn reads', () => {
  const world = new World();
  const backend = world.open({ cacheBytes: 8 * 4096 });
  for (let i = 0; i < 3000; i++) backend.putRevision(i + 2, 0, false, new Uint8Array(200).fill(i));
  world.commit(backend);
  const views: Uint8Array[] = [];
  for (let i = 0; i < 3000; i++) views.push(backend.getRevision(i + 2, 0) as Uint8Array);
  for (let i = 0; i < 3000; i++) assert.equal(views[i]?.[199], i % 256);
});

test('a pinned root is read whole while commits go on', () => {
  const world = new World();
  const backend = world.open();
  for (let i = 0; i < 500; i++) backend.put('auth', `k${i}`, new Uint8Array(300).fill(i));
  let pin: RootPin | undefined;
  backend.pinRoot((opened) => {
    pin = opened;
  });
  world.time.runUntil(() => pin !== undefined);
  assert.ok(pin !== undefined);
  const image = new Uint8Array(pin.sizeBytes);
  let at = 0;
  while (at < image.length) {
    for (let i = 0; i < 100; i++) backend.put('auth', `k${(at + i * 5) % 500}`, fromLatin1('new'));
    world.commit(backend);
    const target = new Uint8Array(10_000);
    let got: Uint8Array | undefined;
    pin.read(target, at, (bytes) => {
      got = bytes;
    });
    world.time.runUntil(() => got !== undefined);
    image.set(got as Uint8Array, at);
    at += (got as Uint8Array).length;
  }
  assert.ok(backend.pendingPages() > 0);
  pin.release();
  assert.equal(backend.pendingPages(), 0);
  world.disk.makeDirectory('/copy');
  world.write(image, '/copy/db');
  const copy = world.open({ path: '/copy/db' });
  for (let i = 0; i < 500; i++) {
    assert.equal((copy.get('auth', `k${i}`) as Uint8Array)[299], i % 256, `k${i}`);
  }
});

test('a pin knows the moment whose state it shows', () => {
  const world = new World();
  const backend = world.open();
  const sealed: number[] = [];
  const pins: RootPin[] = [];
  const pin = (): void => {
    const take = (taken: RootPin): void => void pins.push(taken);
    backend.pinRoot(take, () => sealed.push(backend.consistentIndex()));
  };
  backend.setConsistentIndex(5, 1);
  pin();
  backend.setConsistentIndex(6, 1);
  // The commit for the first is in flight: this one comes with the next.
  pin();
  backend.setConsistentIndex(7, 1);
  world.time.runUntil(() => pins.length === 2);
  pin();
  assert.deepEqual(sealed, [5, 7, 7]);
  world.time.runUntil(() => pins.length === 3);
  assert.equal(backend.durableConsistentIndex(), 7);
  const images = pins.map((one) => {
    const image = new Uint8Array(one.sizeBytes);
    let isRead = false;
    one.read(image, 0, () => {
      isRead = true;
    });
    world.time.runUntil(() => isRead);
    return image;
  });
  for (const [i, image] of images.entries()) {
    world.disk.makeDirectory(`/copy${i}`);
    world.write(image, `/copy${i}/db`);
    assert.equal(world.open({ path: `/copy${i}/db` }).consistentIndex(), sealed[i]);
  }
});

test('a retired backend serves its pins, and the last one closes it', () => {
  const world = new World();
  const backend = world.open();
  backend.put('auth', 'a', fromLatin1('1'));
  const pins: RootPin[] = [];
  backend.pinRoot((taken) => void pins.push(taken));
  backend.pinRoot((taken) => void pins.push(taken));
  backend.retire();
  world.time.runUntil(() => pins.length === 2);
  world.time.settle();
  const isLocked = (): boolean => {
    const file = world.disk.open('/data/db', { mode: 'read-write' });
    const result = world.disk.lockNow(file);
    file.close();
    return result === 'busy';
  };
  pins[0]?.release();
  assert.ok(isLocked());
  let bytesRead = 0;
  pins[1]?.read(new Uint8Array(100), 0, (bytes) => {
    bytesRead = bytes.length;
  });
  world.time.runUntil(() => bytesRead > 0);
  pins[1]?.release();
  assert.ok(!isLocked());
});

test('simultaneous prefetches read each leaf once, and each gets all its leaves', () => {
  const world = new World();
  const filled = world.open();
  for (let i = 1; i <= 400; i++) filled.putRevision(i, 0, false, new Uint8Array(9000));
  world.close(filled);
  const positions = [];
  const open = world.disk.open.bind(world.disk);
  world.disk.open = (...args) => {
    const file = open(...args);
    const read = file.read.bind(file);
    file.read = (target, position, done) => {
      positions.push(`${position}+${target.length}`);
      read(target, position, done);
    };
    return file;
  };
  const backend = world.open({ cacheBytes: 256 * 4096 });
  const spread = Array.from({ length: 20 }, (_, at) => 101 + 10 * at);
  // The run of the last starts at the same page as the others', but is longer.
  const lists = [spread, spread, spread.slice(5), [101, 102, 103, 104, 105]];
  const misses = [];
  positions.length = 0;
  for (const list of lists) {
    backend.prefetchRevisions(Float64Array.from(list), new Float64Array(20), list.length, () => {
      const before = backend.pageMisses();
      for (const main of list) backend.getRevision(main, 0);
      misses.push(backend.pageMisses() - before);
    });
  }
  world.time.advance(1000);
  assert.deepEqual([misses, backend.pinCount()], [[0, 0, 0, 0], 0]);
  assert.deepEqual(positions, [...new Set(positions)]);
});

test('a backend may be closed while pages are on their way into the cache', () => {
  const world = new World();
  const filled = world.open();
  for (let i = 1; i <= 400; i++) filled.putRevision(i, 0, false, new Uint8Array(1000));
  world.close(filled);
  const backend = world.open();
  // Leaves far from each other: each is a read of its own, and two are under way at a time.
  const mains = Float64Array.from({ length: 20 }, (_, at) => 1 + 20 * at);
  backend.prefetchRevisions(mains, new Float64Array(20), 20, () =>
    assert.fail('nobody is told after the end'),
  );
  assert.equal(backend.pinCount(), 1, 'reads are in flight');
  backend.abandon();
  world.time.advance(1000);
  assert.deepEqual(world.fatal, []);
});

test('a backend may be closed at each step of a commit', () => {
  const stepsUntil = (last: number): number => {
    const world = new World();
    const open = world.disk.open.bind(world.disk);
    let backend: Backend | undefined;
    let steps = 0;
    const step =
      <Args extends unknown[]>(act: (...args: Args) => void) =>
      (...args: Args): void => {
        act(...args);
        if (backend !== undefined && ++steps === last) backend.abandon();
      };
    world.disk.open = (path, options) => {
      const file = open(path, options);
      file.truncate = step(file.truncate.bind(file));
      file.writeAt = step(file.writeAt.bind(file));
      file.sync = step(file.sync.bind(file));
      return file;
    };
    backend = world.open();
    for (let i = 1; i <= 400; i++) backend.putRevision(i, 0, false, new Uint8Array(1000));
    let isDurable = false;
    backend.commit(() => {
      isDurable = true;
    });
    world.time.advance(1000);
    assert.deepEqual(world.fatal, []);
    assert.equal(isDurable, last > steps);
    return steps;
  };
  const steps = stepsUntil(Infinity);
  assert.ok(steps >= 5, `${steps} steps`);
  for (let last = 1; last <= steps; last++) assert.equal(stepsUntil(last), last);
});
