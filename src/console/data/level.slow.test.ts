// What lies directly below a prefix, against a naive grouping of all keys; and without reading
// them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Entry, Level } from './level.js';
import type { KeySource, RangeAnswer, RangeOptions } from './store.js';

/** A store in memory, which counts what it has told. */
class Keys implements KeySource {
  told = 0;
  requests = 0;
  private readonly keys: readonly string[];

  constructor(keys: readonly string[]) {
    this.keys = [...new Set(keys)].sort();
  }

  async ranges(ranges: readonly RangeOptions[]): Promise<readonly RangeAnswer[]> {
    this.requests += 1;
    return ranges.map((range) => this.range(range));
  }

  private range({ from, end = '', limit = 0 }: RangeOptions): RangeAnswer {
    const found = this.keys.filter((key) => key >= from && (end === '\0' || key < end));
    const keyValues = found.slice(0, limit).map((key) => {
      return {
        key,
        value: new Uint8Array(),
        createRevision: 1,
        modRevision: 1,
        version: 1,
        lease: undefined,
      };
    });
    this.told += keyValues.length;
    return { keyValues, count: found.length, revision: 1 };
  }

  below(prefix: string): string[] {
    const counts = new Map<string, number>();
    for (const key of this.keys.filter((one) => one.startsWith(prefix))) {
      const slash = key.indexOf('/', prefix.length);
      const name = slash < 0 ? key : key.slice(0, slash + 1);
      const isFolder = slash >= 0;
      counts.set(`${isFolder} ${name}`, (counts.get(`${isFolder} ${name}`) ?? 0) + 1);
    }
    return [...counts].map(([name, count]) => `${name} ${count}`);
  }
}

function shown(entry: Entry): string {
  return entry.kind === 'key'
    ? `false ${entry.keyValue.key} 1`
    : `true ${entry.prefix} ${entry.count}`;
}

const signal = new AbortController().signal;

test('random keys: every folder and key once, with the right counts', async () => {
  let seed = 11;
  const below = (count: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % count;
  };
  const randomKey = (): string =>
    Array.from({ length: 1 + below(6) }, () => ['a', 'b', '/', '\xff', '0'][below(5)]).join('');
  for (let round = 0; round < 300; round++) {
    const keys = new Keys(Array.from({ length: below(300) }, randomKey));
    for (const prefix of ['', '/', 'a', 'a/', 'b/a', '\xff']) {
      const level = new Level(keys, prefix, undefined);
      const expected = keys.below(prefix);
      while (level.hasMore) {
        await level.load(signal, 1 + below(20));
        const part = expected.slice(0, level.entries.length);
        assert.deepEqual(level.entries.map(shown), part, `${round}: ${prefix}`);
      }
      assert.equal(level.entries.length, expected.length);
    }
  }
});

test('folders are passed over, not read, and many at a time', async () => {
  for (const nameOf of [
    (i: number): string => `ns-${i % 113}`,
    (i: number): string => ((i % 113) * 7919).toString(36),
  ]) {
    const all = Array.from({ length: 30_000 }, (_, i) => `/${nameOf(i)}/${i}`);
    const keys = new Keys(all);
    const level = new Level(keys, '/', undefined);
    await level.load(signal);
    assert.deepEqual(level.entries.map(shown), keys.below('/'));
    assert.equal(level.count, 30_000);
    const cost = `${keys.told} keys, ${keys.requests} requests`;
    assert.ok(keys.told < 400 && keys.requests <= 16, cost);
  }
});

test('a level of 15,000 folders loads one page', async () => {
  for (const keysPerFolder of [1, 4]) {
    for (const nameOf of [(i) => `ns-${i}`, (i) => ((i * 7919 * 7919) % 1e9).toString(36)]) {
      const all = Array.from({ length: 15_000 * keysPerFolder }, (_, i) => {
        return `/${nameOf(i % 15_000)}/${i}`;
      });
      const keys = new Keys(all);
      const level = new Level(keys, '/', undefined);
      await level.load(signal);
      const { length } = level.entries;
      assert.deepEqual(level.entries.map(shown), keys.below('/').slice(0, length));
      const cost = `${length} entries, ${keys.told} keys, ${keys.requests} requests`;
      assert.ok(length === 200 && keys.requests <= 25, cost);
    }
  }
});
