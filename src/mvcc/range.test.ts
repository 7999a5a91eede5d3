// Ranges: ends, revisions, orders, filters, limits; long ones in slices; streams.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keysOf, ok, txn, world } from '../../test/doubles/mvcc-requests.js';
import type { MvccWorld } from '../../test/doubles/mvcc-world.js';
import { RandomRequests } from '../../test/doubles/random-requests.js';
import { latin1 } from '../base/bytes.js';
import { type EtcdError, Errors, isEtcdError } from '../base/errors.js';
import { newCompare, newRangeRequest, type RangeRequest } from '../wire/gen/etcdserverpb.js';
import type { RangeResult } from './answers.js';
import { keyValuesOf } from './response.js';

/** a@2, b@3, c@4, b again@5, d deleted@7, e@8 with values that sort otherwise. */
function letters(): MvccWorld {
  const w = world();
  ok(w.put('a', '9'));
  ok(w.put('b', '5'));
  ok(w.put('c', '7'));
  ok(w.put('b', '6'));
  ok(w.put('d', '1'));
  w.delete('d');
  ok(w.put('e', '3'));
  return w;
}

test('range: end of range', () => {
  const w = letters();
  const rows: [string, string, string[]][] = [
    ['a', '', ['a']],
    ['d', '', []],
    ['a', 'c', ['a', 'b']],
    ['b', '\0', ['b', 'c', 'e']],
    ['\0', '\0', ['a', 'b', 'c', 'e']],
    ['c', 'a', []],
    ['c', 'c', []],
    ['a', '~', ['a', 'b', 'c', 'e']],
    ['aa', 'bb', ['b']],
    ['f', '\0', []],
  ];
  for (const [key, end, expected] of rows) {
    assert.deepEqual(keysOf(w.range(key, end)), expected, `[${key}, ${end})`);
    const counted = ok(w.range(key, end, { countOnly: true, limit: 1, maxModRevision: 1 }));
    assert.deepEqual([counted.count, counted.kvsCount, counted.more], [expected.length, 0, false]);
  }
});

test('range: revisions', () => {
  const w = letters();
  assert.deepEqual(w.texts('\0', '\0', { revision: 4 }), ['a=9', 'b=5', 'c=7']);
  assert.deepEqual(w.texts('\0', '\0', { revision: 6 }), ['a=9', 'b=6', 'c=7', 'd=1']);
  assert.deepEqual(w.texts('\0', '\0', { revision: 1 }), []);
  assert.deepEqual(w.texts('b', '', { revision: -3 }), ['b=6']);
  assert.equal(ok(w.range('b', '', { revision: 4 })).revision, 8, 'the header says the newest');
  assert.equal(w.range('b', '', { revision: 9 }), Errors.futureRev);
  assert.equal(w.compact(5), undefined);
  assert.equal(w.range('b', '', { revision: 4 }), Errors.compacted);
  assert.deepEqual(w.texts('b', '', { revision: 5 }), ['b=6']);
  assert.deepEqual(w.texts('\0', '\0', { revision: 6 }), ['a=9', 'b=6', 'c=7', 'd=1']);
});

test('range: limit, order and filters', () => {
  const w = letters();
  // Order: 0 none, 1 ascending, 2 descending. Target: 0 key, 1 version, 2 create, 3 mod, 4 value.
  const rows: [Partial<RangeRequest>, string, boolean][] = [
    [{}, 'abce', false],
    [{ limit: 2 }, 'ab', true],
    [{ limit: 4 }, 'abce', false],
    [{ limit: 5 }, 'abce', false],
    [{ limit: -1 }, 'abce', false],
    [{ sortOrder: 2 }, 'ecba', false],
    [{ sortOrder: 2, limit: 1 }, 'e', true],
    [{ sortOrder: 1, limit: 3 }, 'abc', true],
    [{ sortTarget: 1, sortOrder: 1 }, 'aceb', false],
    [{ sortTarget: 1, sortOrder: 2 }, 'bace', false],
    [{ sortTarget: 2, sortOrder: 2 }, 'ecba', false],
    [{ sortTarget: 3 }, 'acbe', false],
    [{ sortTarget: 3, sortOrder: 2, limit: 2 }, 'eb', true],
    [{ sortTarget: 4 }, 'ebca', false],
    [{ sortTarget: 4, limit: 2 }, 'eb', true],
    [{ sortTarget: 4, sortOrder: 2, limit: 4 }, 'acbe', false],
    [{ minModRevision: 5 }, 'be', false],
    [{ maxModRevision: 4 }, 'ac', false],
    [{ minCreateRevision: 3, maxCreateRevision: 4 }, 'bc', false],
    [{ minCreateRevision: 3, limit: 2 }, 'bc', true],
    [{ minModRevision: 5, limit: 2 }, 'be', false],
  ];
  for (const [options, expected, more] of rows) {
    const answer = ok(w.range('\0', '\0', options));
    const name = JSON.stringify(options);
    assert.equal(keysOf(answer).join(''), expected, name);
    assert.deepEqual([answer.more, answer.count, answer.revision], [more, 4, 8], name);
  }
});

test('range: keys_only returns the lease, also of an earlier revision', () => {
  const w = world();
  w.leases.known.add(5n);
  ok(w.put('a', 'x'));
  ok(w.put('a', 'y', { lease: 5n }));
  const expected = { key: 'a', createRevision: 2, modRevision: 3, version: 2 };
  const value = new Uint8Array(0);
  for (const end of ['', '\0']) {
    const plain = keyValuesOf(ok(w.range('a', end, { keysOnly: true })));
    assert.deepEqual(plain, [{ ...expected, value, lease: 5n }]);
    const sorted = keyValuesOf(ok(w.range('a', end, { keysOnly: true, sortTarget: 4 })));
    assert.deepEqual(sorted, [{ ...expected, value, lease: 5n }]);
  }
  ok(w.put('a', 'z'));
  for (const end of ['', '\0']) {
    const leaseAt = (revision: number) =>
      keyValuesOf(ok(w.range('a', end, { keysOnly: true, revision })))[0].lease;
    assert.deepEqual([2, 3, 4].map(leaseAt), [0n, 5n, 0n]);
  }
});

test('range: an answer of many values is fetched, sliced and pinned', () => {
  const w = world({ lookUs: 1000 });
  const keys: string[] = [];
  for (let i = 0; i < 3000; i++) keys.push(`k${String((i * 7919) % 3000).padStart(4, '0')}`);
  for (const key of keys) ok(w.put(key, `value of ${key}`));
  const revision = w.store.currentRevision;
  let answer: RangeResult | EtcdError | undefined;
  const pending = w.store.range(newRangeRequest({ key: 'k', rangeEnd: 'l' }), (result) => {
    answer = result;
  });
  assert.notEqual(pending, undefined, 'not at once');
  w.delete('k', 'l');
  let isCompacted = false;
  w.store.compact(w.store.currentRevision, () => {
    isCompacted = true;
  });
  w.time.runUntil(() => answer !== undefined);
  assert.equal(isCompacted, false, 'the passes wait for the reader');
  const result = ok(answer ?? assert.fail());
  assert.equal(result.revision, revision);
  assert.deepEqual(
    keyValuesOf(result).map((kv) => latin1(kv.value)),
    [...keys].sort().map((key) => `value of ${key}`),
  );
  w.time.runUntil(() => isCompacted);
  assert.equal(w.store.keysCount, 0);
});

test('range: a cancelled one never answers and lets compaction go on', () => {
  const w = world({ lookUs: 1000 });
  for (let i = 0; i < 200; i++) ok(w.put(`k${i}`));
  const pending = w.store.range(newRangeRequest({ key: 'k', rangeEnd: 'l' }), () =>
    assert.fail('cancelled'),
  );
  ok(w.put('k1'));
  let isCompacted = false;
  w.store.compact(202, () => {
    isCompacted = true;
  });
  pending?.cancel();
  pending?.cancel();
  w.time.runUntil(() => isCompacted);
  assert.equal(isCompacted, true);
});

test('range: sorting 20,000 keys in slices', () => {
  const w = world({ lookUs: 500 });
  for (let i = 0; i < 20_000; i++) ok(w.put(`k${(i * 7919) % 20_000}`));
  const answer = w.range('\0', '\0', { sortTarget: 3, sortOrder: 2, limit: 3, keysOnly: true });
  const mods = keyValuesOf(ok(answer)).map((kv) => kv.modRevision);
  assert.deepEqual(mods, [20_001, 20_000, 19_999]);
  const all = ok(w.range('\0', '\0', { sortTarget: 3, sortOrder: 1 }));
  const sorted = keyValuesOf(all).map((kv) => kv.modRevision);
  assert.deepEqual(
    sorted,
    Array.from({ length: 20_000 }, (_, i) => i + 2),
  );
});

test('range: sorting by value copies what it reads over several turns', () => {
  const w = world({ lookUs: 1000 });
  for (let i = 0; i < 300; i++) ok(w.put(`k${i}`, String((i * 7) % 300).padStart(3, '0')));
  const expected = Array.from({ length: 300 }, (_, i) => String(299 - i).padStart(3, '0'));
  const values = (keysOnly: boolean): string[] =>
    keyValuesOf(ok(w.range('k', 'l', { sortTarget: 4, sortOrder: 2, keysOnly }))).map((kv) =>
      keysOnly ? kv.key : latin1(kv.value),
    );
  assert.deepEqual(values(false), expected);
  assert.equal(values(true)[0], `k${[...Array(300).keys()].find((i) => (i * 7) % 300 === 299)}`);
});

function streamed(w: MvccWorld, request: Partial<RangeRequest>, maxBytes = 1_572_864): string[] {
  const stream = w.store.rangeStream(
    newRangeRequest({ key: '\0', rangeEnd: '\0', ...request }),
    maxBytes,
  );
  const messages: string[] = [];
  for (;;) {
    const answer = w.wait<Parameters<Parameters<typeof stream.next>[0]>[0]>((done) => {
      stream.next(done);
    });
    if (isEtcdError(answer)) return [...messages, answer.message];
    const { result, last } = answer;
    const end = last
      ? ` last ${result.revision} count ${result.count}${result.more ? ' more' : ''}`
      : '';
    messages.push(`${result.kvsCount}${end}`);
    if (last) return messages;
  }
}

test('stream: message sizes, limits and counts', () => {
  const w = world();
  for (let i = 0; i < 45; i++) ok(w.put(`k${i}`, 'v'));
  const rows: [Partial<RangeRequest>, string[]][] = [
    [{}, ['10', '20', '15 last 46 count 45']],
    [{ limit: 25 }, ['10', '15 last 46 count 45 more']],
    [{ limit: 45 }, ['10', '20', '15 last 46 count 45']],
    [{ limit: 3 }, ['3 last 46 count 45 more']],
    [{ limit: -1 }, ['45 last 46 count 45']],
    [{ countOnly: true, limit: 1 }, ['0 last 46 count 45']],
    [{ key: 'x' }, ['0 last 46 count 0']],
    [{ revision: 12 }, ['10', '1 last 46 count 11']],
    [{ revision: 12, limit: 10 }, ['10 last 46 count 11 more']],
    [{ revision: 47 }, [Errors.futureRev.message]],
    [{ sortTarget: 3 }, ['10', '20', '15 last 46 count 45']],
    [{ sortOrder: 2, limit: 25 }, ['10', '15 last 46 count 45 more']],
    [{ sortTarget: 4, revision: 47 }, [Errors.futureRev.message]],
    [{ minModRevision: 30 }, ['10', '7 last 46 count 45']],
    [{ maxModRevision: 30, limit: 10 }, ['10 last 46 count 45 more']],
    [{ keysOnly: true }, ['10', '20', '15 last 46 count 45']],
  ];
  for (const [request, expected] of rows) {
    assert.deepEqual(streamed(w, request), expected, JSON.stringify(request));
  }
  assert.deepEqual(streamed(w, {}, 60), ['10', '5', '5', '5', '5', '5', '5', '5 last 46 count 45']);
});

test('stream: its revision is kept by number; a compaction beyond it ends it', () => {
  for (const sortTarget of [0, 3, 4]) {
    const w = world();
    for (let i = 0; i < 45; i++) ok(w.put(`k${i}`, 'v'));
    const request = newRangeRequest({ key: '\0', rangeEnd: '\0', sortTarget });
    const stream = w.store.rangeStream(request, 1_572_864);
    const next = (): string => {
      const answer = w.wait<Parameters<Parameters<typeof stream.next>[0]>[0]>((done) => {
        stream.next(done);
      });
      return isEtcdError(answer) ? answer.message : String(answer.result.kvsCount);
    };
    assert.equal(next(), '10');
    for (let i = 0; i < 45; i++) w.delete(`k${i}`);
    assert.equal(next(), '20');
    w.compact(60);
    assert.equal(next(), Errors.compacted.message);
  }
});

test('stream: in any order and with any filter it gives what a range gives', () => {
  for (const seed of [1, 2, 3]) {
    const w = world({ lookUs: 100 });
    const random = new RandomRequests(seed);
    for (let i = 0; i < 150; i++) w.store.put(random.put());
    for (let i = 0; i < 300; i++) {
      const request = random.range(w.store.currentRevision);
      const answer = w.range(request.key, request.rangeEnd, request);
      const parts = partsOf(w, request);
      if (isEtcdError(answer) || isEtcdError(parts)) {
        assert.equal(parts, answer);
        continue;
      }
      const last = parts.at(-1);
      assert.deepEqual(
        [parts.flatMap(keyValuesOf), last?.count, last?.more, last?.revision],
        [keyValuesOf(answer), answer.count, answer.more, answer.revision],
        `seed ${seed}: ${JSON.stringify(request)}`,
      );
    }
  }
});

/** All messages of a stream, small ones; or the refusal that it begins with. */
function partsOf(w: MvccWorld, request: RangeRequest): RangeResult[] | EtcdError {
  const stream = w.store.rangeStream(request, 60);
  const parts: RangeResult[] = [];
  for (;;) {
    const answer = w.wait<Parameters<Parameters<typeof stream.next>[0]>[0]>((done) => {
      stream.next(done);
    });
    if (isEtcdError(answer)) return answer;
    parts.push(answer.result);
    if (answer.last) return parts;
  }
}

test('range, compare, hash: a few large values are as much work as many small ones', () => {
  const w = world({ lookUs: 1000 });
  for (let i = 0; i < 20; i++) ok(w.put(`k${i}`, 'v'.repeat(1_000_000)));
  const ends: string[] = [];
  const count = (name: string) => (): unknown => ends.push(name);
  const value = new Uint8Array(0);
  const compare = [newCompare({ key: 'k', rangeEnd: 'l', target: 3, result: 1, value })];
  w.store.range(newRangeRequest({ key: 'k', rangeEnd: 'l' }), count('range'));
  w.store.range(newRangeRequest({ key: 'k', rangeEnd: 'l', limit: 1 }), count('one'));
  w.store.readOnlyTxn(txn([], { compare }), count('txn'));
  w.store.hashKv(0, count('hash'));
  assert.deepEqual(ends, [], 'nothing of it is done at once');
  w.time.runUntil(() => ends.length === 4);
  assert.deepEqual(ends.sort(), ['hash', 'one', 'range', 'txn']);
  assert.equal(keysOf(w.range('k', 'l')).length, 20);
});

test('range: values are fetched ahead as many as stay in the cache together', () => {
  const w = world({ lookUs: 1000 });
  for (let i = 0; i < 40; i++) ok(w.put(`k${i}`, 'v'.repeat(1_000_000)));
  const counts: number[] = [];
  const prefetch = w.backend.prefetchRevisions.bind(w.backend);
  w.backend.prefetchRevisions = (mains, subs, fetched, done) => {
    counts.push(fetched);
    prefetch(mains, subs, fetched, done);
  };
  assert.equal(ok(w.range('k', 'l')).kvsCount, 40);
  assert.deepEqual(counts, [8, 8, 8, 8, 8], '8 MiB at a time');
});

test('range: values that the kernel has cached are not fetched ahead', () => {
  const w = world({ lookUs: 1000 });
  // Distant revisions, so that each value is a read of its own.
  for (let i = 0; i < 1200; i++) ok(w.put(i % 4 === 0 ? `k${i}` : 'other', 'v'));
  const before = w.backend.pageMisses();
  w.backend.isFileCached = () => w.backend.pageMisses() < before + 200;
  ok(w.range('k', 'l'));
  assert.ok(w.backend.prefetched > 0 && w.backend.prefetched <= 100);
});

test('range: on a slow disk, a short list blocks for no read', () => {
  const w = world();
  for (let i = 0; i < 20; i++) ok(w.put(`k${i}`, 'v'));
  ok(w.range('k', 'l'));
  assert.equal(w.backend.prefetched, 0);
  w.backend.isFileCached = () => false;
  assert.equal(ok(w.range('k', 'l')).kvsCount, 20);
  assert.equal(w.backend.prefetched, 20);
});

test('a stream that is sorted by value fails if the values exceed the memory', () => {
  const w = world();
  for (let i = 0; i < 100; i++) w.put(`k${i}`, 'v'.repeat(10_000));
  const request = newRangeRequest({ key: 'k', rangeEnd: 'l', sortTarget: 4 });
  const stream = w.store.rangeStream(request, 1e6, { allows: (sizeBytes) => sizeBytes < 50_000 });
  assert.match(w.wait((done) => stream.next(done)).message, /do not fit in the memory limit/);
});
