// How deletes are grouped into the rows of `undo PREFIX`.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EventType, newKeyValue } from '../../../../wire/gen/mvccpb.js';
import { RecentDeletes } from './recent-deletes.js';

/** Each revision deletes one key, or one more each time that it is repeated. */
function rowsOf(revisions: number[]): string {
  const deletes = new RecentDeletes();
  for (const modRevision of revisions) {
    const kv = newKeyValue({ key: 'k', modRevision });
    deletes.add({ type: EventType.delete, kv, prevKv: kv });
  }
  const rows = deletes.finish();
  return rows.map(({ first, last, keys }) => `${first}..${last}:${keys}`).join(' ');
}

function series(first: number, count: number, step = 1): number[] {
  return Array.from({ length: count }, (_, i) => first + i * step);
}

function singles(revisions: number[]): string {
  return revisions.map((revision) => `${revision}..${revision}:1`).join(' ');
}

test('ten deletes of single keys in nearby revisions are a series', () => {
  assert.equal(rowsOf(series(1, 9)), singles(series(1, 9)));
  assert.equal(rowsOf(series(1, 10, 100)), '1..901:10');
  assert.equal(rowsOf([...series(1, 10), ...series(111, 11)]), '1..10:10 111..121:11');
});

test('a revision that deletes several keys has its own row', () => {
  assert.equal(rowsOf([...series(1, 10), 11, 11, 12]), '1..10:10 11..11:2 12..12:1');
});

test('the last ten rows are kept', () => {
  const apart = series(1000, 30, 1000);
  assert.equal(rowsOf(apart), singles(apart.slice(-10)));
  assert.equal(
    rowsOf([...apart, ...series(50_000, 10)]),
    `${singles(apart.slice(-9))} 50000..50009:10`,
  );
});

test('a row has the size and the common prefix of its keys, without puts and leased keys', () => {
  const deletes = new RecentDeletes();
  const add = (type, key: string, lease = 0n): void => {
    const kv = newKeyValue({ key, modRevision: 5, value: new Uint8Array(100), lease });
    deletes.add({ type, kv, prevKv: kv });
  };
  add(EventType.delete, 'a/one');
  add(EventType.put, 'b');
  add(EventType.delete, 'c', 1n);
  add(EventType.delete, 'a/two');
  assert.deepEqual(deletes.finish(), [
    { first: 5, last: 5, keys: 2, sizeBytes: 210, prefix: 'a/' },
  ]);
  assert.equal(deletes.leasedKeys, 1);
});
