// Marks of the log against a list of all its records, for random histories.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../host/prng.js';
import { WalIndex } from './wal-index.js';

interface Place {
  readonly index: number;
  readonly sequence: number;
  readonly offset: number;
}

/** All records in the order of the log; reads as a reader of marks would. */
function readFrom(index: WalIndex, log: readonly Place[], from: number): Place[] {
  const read: Place[] = [];
  for (let wanted = from; wanted <= index.lastIndex(); ) {
    const found = index.find(wanted);
    assert.ok(found !== undefined, `no mark for ${wanted}`);
    const { mark, runEnd } = found;
    let at = log.findIndex(
      (one) => one.sequence === mark.sequence && one.offset === mark.offsetBytes,
    );
    assert.ok(at >= 0 && (log[at] as Place).index === mark.index);
    for (; wanted < runEnd; at++) {
      const one = log[at] as Place;
      assert.equal(one.sequence, mark.sequence, 'a run stays in its segment');
      assert.ok(one.index <= wanted, 'a run has no gap');
      if (one.index < wanted) continue;
      read.push(one);
      wanted++;
    }
  }
  return read;
}

test('marks lead to the last version of every entry, whatever was overridden', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = createPrng(seed);
    const index = new WalIndex();
    const log: Place[] = [];
    const newest = new Map<number, Place>();
    let next = 1;
    let sequence = 0;
    let offset = 0;
    for (let step = 0; step < 300; step++) {
      if (random.below(40) === 0) {
        sequence++;
        offset = 0;
      }
      if (random.below(25) === 0) next = 1 + random.below(next);
      const place = { index: next, sequence, offset };
      index.note(next, sequence, offset, seed);
      log.push(place);
      for (const old of [...newest.keys()]) if (old > next) newest.delete(old);
      newest.set(next, place);
      offset += 8 * (1 + random.below(random.below(10) === 0 ? 10_000 : 100));
      next++;
    }
    const expected = [...newest.values()].sort((a, b) => a.index - b.index);
    assert.deepEqual(readFrom(index, log, 1), expected, `seed ${seed}`);
    const from = 1 + random.below(index.lastIndex());
    assert.deepEqual(readFrom(index, log, from), expected.slice(from - 1), `seed ${seed}`);
    // What is dropped is gone, and the rest is found as before.
    const floor = random.below(sequence + 1);
    index.dropBelow(floor);
    const first = index.firstIndex();
    assert.equal(index.find(first - 1), undefined);
    assert.deepEqual(readFrom(index, log, first), expected.slice(first - 1), `seed ${seed}`);
  }
});

test('marks are few: one per 64 KiB of log', () => {
  const index = new WalIndex();
  for (let i = 1; i <= 100_000; i++) index.note(i, 0, i * 320, 0);
  let marks = 0;
  for (let i = 1; i <= 100_000; ) {
    i = index.find(i)?.runEnd ?? Infinity;
    marks++;
  }
  assert.ok(marks > 450 && marks < 500, `${marks}`);
});
