// IdTable (and through it Column) and ViewList, against a Map and an array.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../host/prng.js';
import { Arena } from './arena.js';
import { IdTable } from './id-table.js';
import { ViewList } from './view-list.js';

test('an ID table agrees with a Map while it grows and reuses rows', () => {
  const random = createPrng(1);
  const table = new IdTable(2);
  const model = new Map();
  let largest = 0;
  for (let step = 0; step < 40_000; step++) {
    const id = (BigInt(random.below(200) - 100) << 56n) + BigInt(1 + random.below(60));
    assert.equal(table.find(id), model.get(id) ?? 0);
    if (model.has(id)) {
      table.remove(model.get(id));
      model.delete(id);
    } else model.set(id, table.add(id));
    largest = Math.max(largest, model.size);
  }
  assert.deepEqual([table.size, table.end], [model.size, largest + 1]);
  for (const [id, row] of model) assert.equal(table.idAt(row), id);
});

test('a view list returns the same bytes, past the views that it keeps as well', () => {
  const arena = new Arena();
  const list = new ViewList();
  const views = Array.from({ length: 50_000 }, (_, i) =>
    i % 7 === 0 ? undefined : arena.take(i % 19).fill(i),
  );
  for (const [i, view] of views.entries()) list.set(i, view);
  views[40_000] = undefined;
  list.set(40_000, undefined);
  assert.equal(
    views.findIndex((view, i) => String(view) !== String(list.at(i))),
    -1,
  );
  assert.deepEqual(
    views.map((_, i) => list.lengthAt(i)),
    views.map((view) => view?.length ?? -1),
  );
});
