// A response whose records were discarded and read again has the bytes of one that was kept.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { del, nested, ok, put, range, txn, world } from '../../test/doubles/mvcc-requests.js';
import { SEED } from '../../test/harness/run-settings.js';
import { createPrng } from '../host/prng.js';
import { encodeTxnResponse } from '../mvcc/response.js';
import { newCompare, newResponseHeader } from '../wire/gen/etcdserverpb.js';
import { planReread } from './discarded-records.js';
import { duplicateKeyIn } from './grpc/duplicate-keys.js';

const KEYS = [...'abcdef'];

function applyWithin(store, request, bytesMax) {
  const options = { skipRanges: false, response: { allows: (bytes) => bytes <= bytesMax } };
  return ok(store.wait((done) => store.store.txn(request, options, done)));
}

function bytesOf(result) {
  const header = newResponseHeader({ revision: result.revision });
  return Buffer.concat(encodeTxnResponse(result, header));
}

function randomTxn(prng, revision, depth = 0) {
  const key = () => KEYS[prng.below(KEYS.length)];
  const end = () => ['', '', '\0', key()][prng.below(4)];
  const prevKv = () => ({ prevKv: prng.chance(1, 2) });
  const makers = [
    () => put(key(), `v${prng.below(1000)}`, prevKv()),
    () => del(key(), prng.chance(1, 2) ? '' : key(), prevKv()),
    () => range(key(), end(), { limit: prng.below(3), keysOnly: prng.chance(1, 4) }),
    () => range(key(), end(), { revision: prng.below(revision + 1) }),
    () => nested(randomTxn(prng, revision, depth + 1)),
  ].slice(0, depth < 2 ? 5 : 4);
  const ops = () =>
    Array.from({ length: prng.below(5) }, () => makers[prng.below(makers.length)]());
  const compare = [newCompare({ key: key(), target: 0, version: 0, result: prng.below(2) })];
  return txn(ops(), { compare, failure: ops() });
}

test('random transactions get the same response from history, also after later writes', () => {
  const prng = createPrng(SEED);
  const [kept, discarded] = [world(), world()];
  let count = 0;
  for (let round = 0; round < 1500; round++) {
    const request = randomTxn(prng, kept.store.currentRevision);
    if (duplicateKeyIn(request.success) || duplicateKeyIn(request.failure)) continue;
    const expected = bytesOf(ok(kept.txn(request)));
    const applied = applyWithin(discarded, request, prng.below(40));
    const later = KEYS[prng.below(KEYS.length)];
    for (const store of [kept, discarded]) ok(store.put(later, `${round}`));
    const plan = applied.isDiscarded && planReread(request, applied);
    if (!plan) continue;
    assert.deepEqual(bytesOf(plan.complete(ok(discarded.readOnlyTxn(plan.request)))), expected);
    count++;
  }
  assert.ok(count > 150, `${count} were read again`);
});

test('only a read between two writes into its range cannot be repeated', () => {
  const hasPlan = (...ops) => {
    const request = txn(ops);
    return planReread(request, applyWithin(world(), request, 0)) !== undefined;
  };
  assert.equal(hasPlan(put('a'), range('a', 'c'), put('b')), false);
  assert.equal(hasPlan(put('a'), range('a', 'c'), put('c'), del('b')), true);
  assert.equal(hasPlan(put('a'), range('b', '\0'), put('c')), true);
  assert.equal(hasPlan(put('a'), range('a'), put('b')), true);
});
