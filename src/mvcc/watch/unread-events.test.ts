// The events of a large revision are the same whether they are held or read as they are consumed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { del, put, txn, world } from '../../../test/doubles/mvcc-requests.js';
import { WatchClient } from '../../../test/doubles/watch-client.js';
import { sizeOf } from '../../base/bytes.js';
import { WatchFeed } from './watch.js';
import { WatchVariant } from './watchers.js';

const { prevKv, noPut } = WatchVariant;
const BOUNDS = {
  deliveriesPerTurn: 1000,
  changesAtOnce: 1000,
  joinRevisions: 10,
  walksMax: 2,
  batchBytes: 25_000,
  batchRevisions: 10,
  fetchRevisions: 10,
};
const KEYS = Array.from({ length: 300 }, (_, i) => `k${100 + i}`);
const ALL = { rangeEnd: '\0', variant: prevKv };

function start(headBytes) {
  const w = world({ lookUs: 100 });
  const watchBounds = { ...BOUNDS, headBytes };
  const feed = new WatchFeed({ timers: w.time, jobs: w.jobs, watchBounds }, w.store);
  w.onPublished = (publication) => feed.publish(publication);
  for (const key of KEYS) w.put(key, ''.padEnd(20_000, key));
  const client = new WatchClient(feed);
  const deliveries = [];
  client.deliver = ({ id }, batch) => deliveries.push({ id, batch, tail: batch.rest?.open() });
  const read = ({ batch, tail }) => {
    const events = [...batch.events];
    tail?.attach((page) => events.push(...page) > 0, assert.fail);
    tail?.resume();
    w.time.advance(1);
    assert.deepEqual([events.length, sizeOf(events)], [batch.count, batch.sizeBytes]);
    return events;
  };
  return { w, client, deliveries, read };
}

test('each range and filter gets its events, synced or catching up, across a compaction', () => {
  const [whole, paged] = [Infinity, 50_000].map((headBytes) => {
    const { w, client, deliveries, read } = start(headBytes);
    const watchAll = (start) => [
      client.watch('a', { ...ALL, start }),
      client.watch('a', { rangeEnd: '\0', start }),
      client.watch('k2', { rangeEnd: 'k300', variant: prevKv | noPut, start }),
      client.watch('k399', { variant: prevKv, start }),
    ];
    const synced = watchAll(0);
    w.put('b', 'before');
    const puts = ['k2x', 'k150', 'k100'].map((key) => put(key, ''.padEnd(30_000, key)));
    const ops = [del('k2', 'k25'), del('k3', 'l'), del('k', 'k15'), del('k25', 'k29'), ...puts];
    const { revision } = w.txn(txn([...ops, del('k29', 'k2a')]));
    w.put('k399', 'after');
    const late = [...watchAll(revision), ...watchAll(revision - 1)];
    w.time.advance(1);
    w.store.compact(revision + 1, undefined);
    w.time.advance(1000);
    assert.ok(deliveries.every(({ batch }) => sizeOf(batch.events) <= headBytes));
    return [...synced, ...late].map((watcher) =>
      Buffer.concat(deliveries.filter(({ id }) => id === watcher.id).flatMap(read)),
    );
  });
  assert.ok(whole.every((bytes, i) => bytes.length > 0 && bytes.equals(paged[i])));
});

test('watchers of single keys hold a bounded part of the revision, also after they stalled', () => {
  const { w, client, deliveries, read } = start(50_000);
  for (const key of KEYS) client.watch(key, { variant: prevKv });
  client.room = 0;
  w.delete('k', 'l');
  w.time.advance(1);
  client.read();
  w.time.advance(1);
  assert.equal(deliveries.filter(({ tail }) => tail === undefined).length, 11);
  assert.equal(deliveries.flatMap(read).length, KEYS.length);
});

test('watchers share the pages near their positions, and no others are kept', () => {
  const { w, client, deliveries, read } = start(50_000);
  for (let i = 0; i < 2; i++) client.watch('k', ALL);
  w.delete('k', 'l');
  w.time.advance(1);
  const [first, second] = deliveries.map(read);
  assert.ok(Buffer.concat(first).equals(Buffer.concat(second)));
  const isShared = (at) => first[at] === second[at];
  assert.deepEqual([5, 30, 150, 299].map(isShared), [true, false, true, true]);
});

test('a page has 256 KiB and takes several slices, and an idle watcher buffers nothing for a compaction', () => {
  const { w, client, deliveries } = start(50_000);
  client.watch('k', ALL);
  const { revision } = w.delete('k', 'l');
  w.time.advance(1);
  const [{ tail }] = deliveries;
  const seen = [];
  tail.attach(
    (page) => seen.push(page.length) < 0,
    () => seen.push('aborted'),
  );
  for (const count of [0, 1]) {
    tail.resume();
    assert.equal(seen.length, count);
    w.time.advance(1);
  }
  w.store.compact(revision, () => seen.push('compacted'));
  w.time.advance(11_000);
  assert.deepEqual(seen, [14, 14, 'aborted', 'compacted']);
});

test('a message is aborted if a compaction at its revision removes one of its events', () => {
  const { w, client, deliveries } = start(50_000);
  client.watch('k', { rangeEnd: 'l', variant: WatchVariant.noDelete });
  const puts = ['k1', 'k2', 'k3'].map((key) => put(key, ''.padEnd(60_000)));
  const { revision } = w.txn(txn([...puts, del('k3')]));
  w.put('k', 'later');
  w.time.advance(1);
  w.compact(revision);
  assert.ok(w.time.monotonicUs() < 5e6, 'events without prev_kv do not delay this compaction');
  const [{ tail }] = deliveries;
  let abortsCount = 0;
  tail.attach(assert.fail, () => abortsCount++);
  tail.resume();
  w.time.advance(1);
  tail.attach(assert.fail, () => abortsCount++);
  assert.equal(abortsCount, 2);
});
