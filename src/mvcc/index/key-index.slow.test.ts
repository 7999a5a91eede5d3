// The key index against a map of arrays: lives of keys, walks, counts, compaction, restoring.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeyBytes } from './key-bytes.js';
import { KeyHash } from './key-hash.js';
import { KeyIndex } from './key-index.js';
import { KEY_HASH, KEY_RECORD_BYTES } from './key-record.js';
import { keyEndOf, KeyWalk, WALK_END } from './key-walk.js';
import { Slab } from './slab.js';
import { Slice } from '../work.js';

/** A small seeded generator (xorshift32). */
function seeded(seed: number): (limit: number) => number {
  let state = seed | 0 || 1;
  return (limit) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % limit;
  };
}

interface TwinChange {
  readonly main: number;
  readonly sub: number;
  readonly tombstone: boolean;
  readonly created: number;
  readonly version: number;
}

/** The index as anybody would write it: all changes of each key in an array. */
class Twin {
  readonly keys = new Map<string, TwinChange[]>();

  put(key: string, main: number, sub: number): void {
    const last = this.keys.get(key)?.at(-1);
    const goesOn = last !== undefined && !last.tombstone;
    const created = goesOn ? last.created : main;
    this.push(key, {
      main,
      sub,
      tombstone: false,
      created,
      version: goesOn ? last.version + 1 : 1,
    });
  }

  tombstone(key: string, main: number, sub: number): void {
    this.push(key, { main, sub, tombstone: true, created: 0, version: 0 });
  }

  get(key: string, revision: number): TwinChange | undefined {
    const change = this.keys.get(key)?.findLast((each) => each.main <= revision);
    return change?.tombstone ? undefined : change;
  }

  live(key: string, end: string, revision: number): string[] {
    return [...this.keys.keys()]
      .filter((each) => each >= key && (end === '\0' || each < end))
      .filter((each) => this.get(each, revision) !== undefined)
      .sort();
  }

  compact(revision: number): void {
    for (const [key, changes] of this.keys) {
      const at = changes.findLastIndex((each) => each.main <= revision);
      if (at < 0) continue;
      const isGone = changes[at].tombstone && changes[at].main < revision;
      const left = changes.slice(isGone ? at + 1 : at);
      if (left.length === 0) this.keys.delete(key);
      else this.keys.set(key, left);
    }
  }

  private push(key: string, change: TwinChange): void {
    const changes = this.keys.get(key);
    if (changes === undefined) this.keys.set(key, [change]);
    else changes.push(change);
  }
}

function compactIndex(index: KeyIndex, revision: number): void {
  for (let id = 1; id < index.recordsEnd(); id++) {
    if (index.isKey(id)) index.compactKey(id, revision);
  }
}

function walkKeys(index: KeyIndex, key: string, end: string, revision: number): string[] {
  const walk = new KeyWalk(index, key, keyEndOf(end), revision);
  const slice = new Slice(() => false);
  const keys: string[] = [];
  for (let id = walk.next(slice); id !== WALK_END; id = walk.next(slice)) keys.push(index.key(id));
  return keys;
}

function countKeys(index: KeyIndex, key: string, end: string, revision: number): number {
  const walk = new KeyWalk(index, key, keyEndOf(end), revision);
  assert.equal(walk.count(new Slice(() => false)), true);
  return walk.counted;
}

function assertEqual(index: KeyIndex, twin: Twin, from: number, to: number): void {
  assert.equal(index.keysCount(), twin.keys.size);
  for (let revision = from; revision <= to; revision++) {
    for (const key of twin.keys.keys()) {
      const id = index.find(key);
      assert.notEqual(id, 0, `${key} is known`);
      const expected = twin.get(key, revision);
      assert.equal(index.get(id, revision), expected !== undefined, `${key} at ${revision}`);
      if (expected === undefined) continue;
      const { foundMain: main, foundSub: sub, foundCreated, foundVersion: version } = index;
      const found = { main, sub, tombstone: false, created: foundCreated, version };
      assert.deepEqual(found, expected, `${key} at ${revision}`);
    }
  }
}

function randomKey(random: (limit: number) => number, spread: number): string {
  const n = random(spread);
  if (n % 50 === 0) return `${'long'.repeat(n % 100 === 0 ? 1025 : 80)}${n}`;
  return n % 3 === 0 ? `k/${n}` : String.fromCharCode(n & 255, (n >>> 8) & 255, 0);
}

function randomLife(seed: number, steps: number, spread: number): void {
  const random = seeded(seed);
  const index = new KeyIndex(seed);
  const twin = new Twin();
  let main = 1;
  let compacted = 0;
  for (let step = 0; step < steps; step++) {
    main++;
    const changes = 1 + random(3);
    for (let sub = 0; sub < changes; sub++) {
      const key = randomKey(random, spread);
      const id = index.find(key);
      if (random(3) === 0 && id !== 0 && index.isLive(id)) {
        index.tombstone(id, main, sub);
        twin.tombstone(key, main, sub);
      } else {
        index.put(id, main, sub);
        twin.put(key, main, sub);
      }
    }
    if (random(40) === 0) {
      compacted += random(main - compacted + 1);
      compactIndex(index, compacted);
      twin.compact(compacted);
    }
    if (step % 100 !== 0) continue;
    const revision = compacted + random(main - compacted + 1);
    const key = randomKey(random, spread);
    const end = random(4) === 0 ? '\0' : randomKey(random, spread);
    const expected = end === '\0' || end > key ? twin.live(key, end, revision) : [];
    assert.deepEqual(walkKeys(index, key, end, revision), expected);
    assert.equal(countKeys(index, key, end, revision), expected.length);
  }
  assertEqual(index, twin, Math.max(compacted, main - 30), main);
  assert.equal(index.liveCount, twin.live('', '\0', main).length);
  assert.deepEqual(walkKeys(index, '', '\0', main), twin.live('', '\0', main));
}

test('index: one life of a key, as in the head comment', () => {
  const index = new KeyIndex(1);
  const at = (revision: number): string => {
    const id = index.find('foo');
    if (id === 0) return 'unknown';
    if (!index.get(id, revision)) return 'none';
    return `${index.foundMain} ${index.foundCreated} ${index.foundVersion}`;
  };
  index.put(index.find('foo'), 2, 0);
  index.put(index.find('foo'), 3, 0);
  index.tombstone(index.find('foo'), 5, 0);
  index.put(index.find('foo'), 7, 0);
  const states = (): string[] => [1, 2, 3, 4, 5, 6, 7, 8].map(at);
  assert.deepEqual(states(), ['none', '2 2 1', '3 2 2', '3 2 2', 'none', 'none', '7 7 1', '7 7 1']);
  compactIndex(index, 4);
  assert.equal(at(2), 'none');
  assert.equal(at(4), '3 2 2');
  compactIndex(index, 5);
  assert.equal(index.names(index.find('foo'), 5, 5, 0), true, 'the tombstone stays at 5');
  compactIndex(index, 6);
  assert.equal(index.names(index.find('foo'), 6, 5, 0), false, 'and goes later');
  assert.equal(at(7), '7 7 1');
  index.tombstone(index.find('foo'), 8, 0);
  compactIndex(index, 9);
  assert.equal(at(9), 'unknown');
  assert.equal(index.keysCount(), 0);
});

for (const [seed, spread] of [
  [1, 20],
  [2, 300],
  [3, 5000],
]) {
  test(`index: like a map of arrays (seed ${seed}, ${spread} keys)`, () => {
    randomLife(seed, 6000, spread);
  });
}

test('index: a tree of many levels grows, shrinks and counts', () => {
  const random = seeded(7);
  const index = new KeyIndex(7);
  const keys: string[] = [];
  for (let i = 0; i < 40_000; i++) keys.push(`${random(2 ** 31)}/${i}`);
  for (let i = 0; i < keys.length; i++) index.put(index.find(keys[i]), i + 2, 0);
  const now = keys.length + 1;
  keys.sort();
  assert.deepEqual(walkKeys(index, '', '\0', now), keys);
  assert.equal(countKeys(index, keys[100], keys[30_000], now), 29_900);
  for (let i = 0; i < keys.length; i++) {
    if (i % 20 !== 0) index.tombstone(index.find(keys[i]), now + 1 + i, 0);
  }
  const later = now + keys.length;
  assert.equal(countKeys(index, '', '\0', later), 2000);
  assert.equal(countKeys(index, '', '\0', now), 40_000);
  compactIndex(index, later + 1);
  assert.equal(index.keysCount(), 2000);
  assert.deepEqual(
    walkKeys(index, '', '\0', later + 1),
    keys.filter((_, i) => i % 20 === 0),
  );
  for (const key of walkKeys(index, '', '\0', later))
    index.tombstone(index.find(key), later + 2, 0);
  compactIndex(index, later + 3);
  assert.equal(index.keysCount(), 0);
  assert.deepEqual(walkKeys(index, '', '\0', later + 3), []);
});

test('index: ascending and descending keys', () => {
  for (const sign of [1, -1]) {
    const index = new KeyIndex(0);
    const names: string[] = [];
    for (let i = 0; i < 10_000; i++) {
      const name = String(50_000 + sign * i);
      names.push(name);
      index.put(index.find(name), i + 2, 0);
    }
    assert.deepEqual(walkKeys(index, '', '\0', 20_000), names.sort());
    assert.equal(countKeys(index, '', '\0', 5001), 5000);
  }
});

test('index: a million revisions of one key', () => {
  const index = new KeyIndex(0);
  for (let main = 2; main < 1_000_002; main++) index.put(index.find('hot'), main, 0);
  const id = index.find('hot');
  for (const revision of [2, 3, 777_777, 1_000_001]) {
    assert.equal(index.get(id, revision), true);
    assert.equal(index.foundMain, revision);
    assert.equal(index.foundVersion, revision - 1);
    assert.equal(index.foundCreated, 2);
  }
  const before = index.sizeBytes();
  compactIndex(index, 1_000_000);
  assert.equal(index.get(id, 1_000_000), true);
  assert.equal(index.foundVersion, 999_999);
  assert.equal(index.get(id, 999_999), false);
  for (let main = 1_000_002; main < 1_900_000; main++) index.put(id, main, 0);
  assert.equal(index.sizeBytes(), before, 'freed chunks are used again');
});

test('index: what a revision names, asked again and after a compaction', () => {
  const index = new KeyIndex(0);
  index.put(index.find('a'), 2, 0);
  const id = index.find('a');
  index.tombstone(id, 3, 0);
  assert.equal(index.names(id, 4, 3, 0), true);
  assert.equal(index.names(id, 4, 2, 0), false);
  index.put(id, 9, 0);
  assert.equal(index.names(id, 4, 3, 0), true);
  compactIndex(index, 4);
  assert.equal(index.names(id, 4, 3, 0), false, 'the tombstone is gone');
  assert.equal(index.names(id, 9, 9, 0), true);
});

test('index: keys that all collide are found through the tree', () => {
  const index = new KeyIndex(5);
  // Keys longer than the hashed part that differ in the middle only have one hash.
  const keys: string[] = [];
  for (let i = 0; i < 200; i++) keys.push(`${'a'.repeat(200)}${1000 + i}${'b'.repeat(200)}`);
  for (let i = 0; i < keys.length; i++) index.put(index.find(keys[i]), i + 2, 0);
  for (let i = 0; i < keys.length; i++) {
    const id = index.find(keys[i]);
    assert.equal(index.key(id), keys[i]);
    if (i % 2 === 0) index.tombstone(id, 300 + i, 0);
  }
  compactIndex(index, 600);
  assert.equal(index.keysCount(), 100);
  assert.equal(index.find(keys[0]), 0);
  for (let i = 1; i < keys.length; i += 2) assert.equal(index.key(index.find(keys[i])), keys[i]);
});

test('hash: chains are bounded', () => {
  const records = new Slab(KEY_RECORD_BYTES);
  const bytes = new KeyBytes(0);
  const hash = new KeyHash(records, bytes);
  const ids: number[] = [];
  for (let i = 0; i < 40; i++) {
    const id = records.take();
    records.setWord(id, KEY_HASH, 77);
    ids.push(id);
    assert.equal(hash.add(id, false), i < 32);
  }
  assert.equal(hash.outsideCount, 8);
  for (const id of ids) hash.remove(id);
  assert.equal(hash.outsideCount, 0);
});

test('index: restored in bulk like one that grew', () => {
  const random = seeded(11);
  const index = new KeyIndex(3);
  const twin = new Twin();
  index.beginRestore();
  for (let main = 2; main < 20_000; main++) {
    const key = randomKey(random, 4000);
    const bytes = Buffer.from(`..${key}`, 'latin1');
    const isTombstone = random(4) === 0 && twin.get(key, main) !== undefined;
    const known = twin.get(key, main);
    const change = { main, sub: 0, isTombstone, created: main, version: 1 };
    index.restore(bytes, 2, key.length, change);
    if (isTombstone) twin.tombstone(key, main, 0);
    else twin.put(key, main, 0);
    assert.equal(known === undefined || index.find(key) !== 0, true);
  }
  let slices = 1;
  let looks = 0;
  while (!index.finishRestore(() => ++looks % 5 === 0)) slices++;
  assert.equal(slices > 5, true, 'in slices');
  assertEqual(index, twin, 19_990, 20_000);
  assert.deepEqual(walkKeys(index, '', '\0', 20_000), twin.live('', '\0', 20_000));
  assert.equal(countKeys(index, '', '\0', 20_000), index.liveCount);
  assert.equal(countKeys(index, '', '\0', 9000), twin.live('', '\0', 9000).length);
});

test('index: restored keys are in order, also if one begins with another', () => {
  const random = seeded(5);
  const characters = ['\0', '\x01', 'k', '\xff'];
  const keys = new Set<string>();
  while (keys.size < 5000) {
    const length = 1 + random(15);
    keys.add(Array.from({ length }, () => characters[random(4)]).join(''));
  }
  const index = new KeyIndex(5);
  index.beginRestore();
  let main = 2;
  for (const key of keys) {
    const change = { main, sub: 0, isTombstone: false, created: main++, version: 1 };
    index.restore(Buffer.from(key, 'latin1'), 0, key.length, change);
  }
  index.finishRestore(() => false);
  assert.deepEqual(walkKeys(index, '', '\0', main), [...keys].sort());
});

test('index: keys that collide are restored', () => {
  const index = new KeyIndex(5);
  index.beginRestore();
  const keys: string[] = [];
  for (let i = 0; i < 100; i++) keys.push(`${'a'.repeat(200)}${1000 + i}${'b'.repeat(200)}`);
  for (const round of [0, 1]) {
    for (let i = 0; i < keys.length; i++) {
      const bytes = Buffer.from(keys[i], 'latin1');
      const main = 2 + round * keys.length + i;
      const change = { main, sub: 0, isTombstone: false, created: main, version: 1 };
      index.restore(bytes, 0, bytes.length, change);
    }
  }
  assert.equal(
    index.finishRestore(() => false),
    true,
  );
  assert.equal(index.keysCount(), 100);
  assert.deepEqual(walkKeys(index, '', '\0', 1000), keys);
});

test('index: a 1.5 MB key', () => {
  const index = new KeyIndex(0);
  const big = 'x'.repeat(1_500_000);
  index.put(index.find(big), 2, 0);
  index.put(index.find(`${big}y`), 3, 0);
  index.put(index.find('x'), 4, 0);
  assert.equal(index.key(index.find(big)), big);
  assert.deepEqual(walkKeys(index, '', '\0', 4), ['x', big, `${big}y`]);
  index.tombstone(index.find(big), 5, 0);
  compactIndex(index, 6);
  assert.equal(index.find(big), 0);
});
