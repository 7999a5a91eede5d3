// A writing transaction whose ranges are left to a tail has the response of one that was built whole.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { del, nested, ok, put, range, txn, world } from '../../test/doubles/mvcc-requests.js';
import { SEED } from '../../test/harness/run-settings.js';
import { createPrng } from '../host/prng.js';
import { newCompare } from '../wire/gen/etcdserverpb.js';
import { encodeTxnResponse, encodeWithTail } from './response.js';

const KEYS = [...'abcdef'];

const HEADER = new Uint8Array();

/** Returns undefined if the response was discarded, and otherwise a function that reads it. */
function applyWithin(store, request, allows, more = { headBytes: 1000 }) {
  const options = { skipRanges: false, response: { allows, ...more } };
  return store.wait((done) =>
    store.store.txn(request, options, (result) => done({ read: readerOf(store, ok(result)) })),
  ).read;
}

function readerOf({ time }, result) {
  if (result.isDiscarded) return undefined;
  if (result.openTail === undefined) return () => Buffer.concat(encodeTxnResponse(result, HEADER));
  const { head, parts } = encodeWithTail(result, HEADER);
  const tail = result.openTail(parts, {});
  const sizeBytes = Buffer.concat(head).length + tail.sizeBytes;
  const read = () => {
    const chunks = [...head];
    tail.attach((page) => chunks.push(...page.map(Buffer.from)) > 0, assert.fail);
    tail.resume();
    assert.ok(time.runUntil(() => Buffer.concat(chunks).length >= sizeBytes));
    return Buffer.concat(chunks);
  };
  return Object.assign(read, { hasTail: true });
}

/** Whether a key is put and also written by another operation, which the API refuses. */
function hasDuplicate(request) {
  const opsOf = ({ success, failure }) =>
    [...success, ...failure].flatMap((op) => (op.requestTxn ? opsOf(op.requestTxn) : op));
  const writes = opsOf(request).flatMap((op) => op.requestPut ?? op.requestDeleteRange ?? []);
  const covers = ({ key, rangeEnd }, other) => other === key || (other > key && other < rangeEnd);
  return writes.some(
    (put) => put.value && writes.some((one) => one !== put && covers(one, put.key)),
  );
}

function randomTxn(prng, revision, depth = 0) {
  const key = () => KEYS[prng.below(KEYS.length)];
  const end = () => ['', '', '\0', key()][prng.below(4)];
  const prevKv = () => ({ prevKv: prng.chance(1, 2) });
  const makers = [
    () => put(key(), `v${prng.below(1000)}`, prevKv()),
    () => del(key(), prng.chance(1, 2) ? '' : key(), prevKv()),
    () =>
      range(key(), end(), {
        limit: prng.below(3),
        sortTarget: prng.below(4),
        sortOrder: prng.below(3),
      }),
    () => range(key(), end(), { revision: prng.chance(1, 8) ? revision : 0 }),
    () => nested(randomTxn(prng, revision, depth + 1)),
  ].slice(0, depth < 2 ? 5 : 4);
  const ops = () =>
    Array.from({ length: prng.below(5) }, () => makers[prng.below(makers.length)]());
  const compare = [newCompare({ key: key(), target: 0, version: 0, result: prng.below(2) })];
  return txn(ops(), { compare, failure: ops() });
}

test('random transactions get the same response, also after later writes and a compaction', () => {
  const prng = createPrng(SEED);
  const [whole, tailed] = [world(), world()];
  let tailsCount = 0;
  for (let round = 0; round < 2000; round++) {
    const request = randomTxn(prng, whole.store.currentRevision);
    if (hasDuplicate(request)) continue;
    const expected = applyWithin(whole, request, () => true)();
    const bytesMax = prng.below(60);
    const read = applyWithin(tailed, request, (bytes) => bytes <= bytesMax);
    const later = KEYS[prng.below(KEYS.length)];
    for (const store of [whole, tailed]) ok(store.put(later, `${round}`));
    if (prng.chance(1, 4)) tailed.store.compact(tailed.store.currentRevision, undefined);
    if (read !== undefined) assert.deepEqual(read(), expected, `round ${round}`);
    if (read?.hasTail) tailsCount++;
  }
  assert.ok(tailsCount > 150, `${tailsCount} had a tail`);
});

test('a response is discarded only if no tail can have its records', () => {
  const isKept = (ops, more?) => {
    const store = world();
    for (const key of 'bc') ok(store.put(key, 'v'.repeat(100)));
    return applyWithin(store, txn(ops), (bytes) => bytes <= 20, more) !== undefined;
  };
  assert.ok(isKept([put('a'), range('a', 'z'), put('d'), del('b')]));
  assert.ok(isKept([put('b', '', { prevKv: true }), del('c', '', { prevKv: true })]));
  assert.ok(!isKept([put('a'), range('b')], {}), 'its transport has no tails');
  assert.ok(!isKept([put('a'), range('b', '', { revision: 2 })]));
  assert.ok(!isKept([put('a'), range('b', 'z', { keysOnly: true })]));
  assert.ok(!isKept([put('a'), range('b', 'z', { sortTarget: 4 })]));
  assert.ok(!isKept([put('a', 'v'.repeat(100)), range('a')]), 'its own record is in no revision');
});

test('replaced records past 4 MiB must fit', () => {
  const isKept = (count) => {
    const store = world();
    const keys = KEYS.slice(0, count);
    for (const key of keys) ok(store.put(key, 'v'.repeat(1_000_000)));
    const request = txn(keys.map((key) => put(key, '', { prevKv: true })));
    return applyWithin(store, request, () => false) !== undefined;
  };
  assert.deepEqual([4, 5].map(isKept), [true, false]);
});
