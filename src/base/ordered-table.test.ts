// The table against a Map.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../host/prng.js';
import { OrderedTable } from './ordered-table.js';

const stream = (id: number) => ({ id });

test('a table finds what a Map finds', () => {
  const seed = 42;
  const random = createPrng(seed);
  for (let round = 0; round < 50; round++) {
    const idStep = 1 + (round % 2);
    const table = new OrderedTable(idStep);
    const twin = new Map<number, { id: number }>();
    const stays = 1 + random.below(9);
    for (let step = 0, id = 1; step < 400; step++) {
      if (random.below(10) < stays || twin.size === 0) {
        const added = stream(id);
        table.add(added);
        twin.set(id, added);
        // Also with numbers left out.
        id += random.below(4) === 0 ? 32 : idStep;
      } else {
        const ids = [...twin.keys()];
        const gone = ids[random.below(ids.length)] ?? 0;
        const found = twin.get(gone);
        assert.ok(found !== undefined);
        table.delete(found);
        twin.delete(gone);
      }
      assert.equal(table.size, twin.size);
    }
    for (let id = 1; id < 5000; id++) {
      assert.equal(table.get(id), twin.get(id), `seed ${seed} round ${round}`);
    }
    assert.deepEqual(new Set(table.all()), new Set(twin.values()));
  }
});

test('numbers that a client chooses cost nothing', () => {
  // As far apart as they can be: a search from one to the next would take half a minute.
  const count = 2 ** 14;
  const distance = 2 ** 17;
  const table = new OrderedTable(2);
  const streams = Array.from({ length: count }, (_each, at) => stream(1 + at * distance));
  for (const each of streams) table.add(each);
  for (let round = 0; round < 60; round++) {
    for (const each of streams) if (table.get(each.id) !== each) assert.fail(`no ${each.id}`);
  }
  for (const each of streams) {
    assert.equal(table.get(each.id + 2), undefined);
    table.delete(each);
  }
  assert.equal(table.size, 0);
});
