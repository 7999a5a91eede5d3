// The guessing search finds what is there and nothing else, however keys are spread: dense, with
// gaps, many of one number, beyond 2^53, too short to have a number. SEED chooses a seed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1, latin1, writeU64BigEndian } from '../../base/bytes.js';
import { createPrng, type Prng } from '../../host/prng.js';
import { RecordingFile } from '../../../test/doubles/recording-file.js';
import { batchOf } from '../../../test/doubles/sorted-batch.js';
import { type Database, Opening } from './database.js';
import { NumberedSearch } from './numbered-search.js';
import { newFileImage } from './page.js';
import { Cursor } from './tree.js';
import { SEED } from '../../../test/harness/run-settings.js';

const SPREADS: Readonly<Record<string, (random: Prng, count: number) => string[]>> = {
  dense: (_random, count) => Array.from({ length: count }, (_, i) => keyOf(i + 2, 0)),
  gaps: (random, count) =>
    Array.from({ length: count }, () => keyOf(random.below(count) ** 2, random.below(3))),
  'few numbers': (random, count) =>
    Array.from({ length: count }, (_, i) => keyOf(random.below(5), i)),
  'beyond 2^53': (random, count) =>
    Array.from(
      { length: count },
      () => `\x7f\x00\x00\x00\x00\x00\x00${octet(random)}_${octet(random)}`,
    ),
  'short keys among them': (random, count) =>
    Array.from({ length: count }, (_, i) =>
      random.below(4) === 0
        ? keyOf(random.below(count), 0).slice(0, 1 + random.below(8))
        : keyOf(i, 0),
    ),
};

/** A number of eight bytes, and something behind it. */
function keyOf(number: number, sub: number): string {
  const bytes = new Uint8Array(8);
  writeU64BigEndian(bytes, 0, number);
  return `${latin1(bytes, 0, 8)}_${sub}`;
}

function octet(random: Prng): string {
  return String.fromCharCode(random.below(256));
}

function databaseOf(keys: readonly string[]): Database {
  const file = RecordingFile.of(newFileImage(4096));
  const clock = { monotonicUs: () => 0 };
  const timers = { endOfTurn: () => undefined };
  const options = { file, timers, clock, cacheBytes: 1 << 20, unsafeNoSync: false };
  const opening = new Opening(options, new Map());
  while (!opening.advance(() => true)) continue;
  const database = opening.finish();
  const pairs = keys.map((key) => ({ key: fromLatin1(key), value: fromLatin1(`value of ${key}`) }));
  const batch = batchOf(fromLatin1('b'), pairs, 0.5);
  database.commit([batch], (error) => assert.equal(error, undefined));
  file.pump();
  return database;
}

for (const [name, spread] of Object.entries(SPREADS)) {
  test(`keys are found, others are not: ${name}`, () => {
    const random = createPrng(SEED);
    for (const count of [0, 1, 3, 60, 3000]) {
      const keys = [...new Set(spread(random, count))].sort();
      const database = databaseOf(keys);
      const place = database.place('b');
      assert.ok(place !== undefined);
      const search = new NumberedSearch(database.cache);
      const present = new Set(keys);
      const asked = keys.filter((key) => key.length >= 8);
      const strangers = spread(random, 200).filter((key) => key.length >= 8);
      for (const key of [
        ...asked,
        ...strangers,
        ...asked.map((key) => `${key}.`),
        ...shuffled(asked, random),
      ]) {
        const found = search.find(place, fromLatin1(key), key.length);
        assert.equal(found, present.has(key), JSON.stringify(key));
        if (!found) continue;
        const { bytes, valueAt, valueBytes } = search;
        assert.equal(latin1(bytes, valueAt, valueAt + valueBytes), `value of ${key}`);
      }
      if (place.inlineBase >= 0) continue;
      const { cache } = database;
      const depth = new Cursor(cache).depthOf(place);
      const leaves = new NumberedSearch(cache);
      for (const key of [...asked, ...asked.toReversed(), ...shuffled(asked, random)]) {
        cache.locate(leaves.leafOf(place, fromLatin1(key), key.length, depth));
        const leaf = latin1(cache.bytes, cache.base, cache.base + 4096);
        assert.ok(leaf.includes(`${key}value of ${key}`), JSON.stringify(key));
      }
    }
  });
}

function shuffled(keys: readonly string[], random: Prng): string[] {
  const copy = [...keys];
  for (let i = copy.length - 1; i > 0; i--) {
    const j = random.below(i + 1);
    [copy[i], copy[j]] = [copy[j] as string, copy[i] as string];
  }
  return copy;
}
