// Every valid encoding of a request becomes the one that the encoder writes, which is never copied.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { messageValues } from '../../test/harness/inputs/protobuf-values.js';
import { ODDITIES, unusualEncoding } from '../../test/harness/inputs/unusual-encodings.js';
import { SEED } from '../../test/harness/run-settings.js';
import { createPrng } from '../host/prng.js';
import { canonicalRequest } from './canonical-request.js';
import { InternalRaftRequestDescription } from './gen/etcdserverpb.js';
import { RequestKind } from './internal-raft-request.js';

const fromHex = (hex) => Uint8Array.from(Buffer.from(hex.replaceAll(' ', ''), 'hex'));
const toHex = (bytes) => Buffer.from(bytes).toString('hex');

const REQUESTS = Object.values(RequestKind).flatMap((kind) => {
  const description = InternalRaftRequestDescription.fields
    .find(({ number }) => number === kind)
    .message();
  const values = fc.sample(messageValues(description), { numRuns: 30, seed: SEED });
  return values.map((value) => ({ kind, description, bytes: description.encode(value) }));
});

test('a delete with an explicitly empty range_end loses that field', () => {
  const bytes = canonicalRequest(RequestKind.deleteRange, fromHex('0a0162 1200'));
  assert.equal(toHex(bytes), '0a0162');
});

test(`a canonical request is not copied (SEED=${SEED})`, () => {
  for (const { kind, description, bytes } of REQUESTS)
    assert.equal(canonicalRequest(kind, bytes), bytes, `${description.name} ${toHex(bytes)}`);
});

test('defaults in a oneof or a list, and the largest int64, are canonical', () => {
  for (const [kind, hex] of [
    [RequestKind.txn, '0a02 2000'],
    [RequestKind.txn, '0a02 3a00'],
    [RequestKind.txn, '0a0a 30ffffffffffffffff7f'],
    [RequestKind.clusterMemberAttrSet, '1204 1200 1200'],
  ]) {
    const bytes = fromHex(hex);
    assert.equal(canonicalRequest(kind, bytes), bytes, hex);
  }
});

for (const oddities of [...ODDITIES.map((oddity) => [oddity]), ODDITIES]) {
  test(`the log gets the canonical form of: ${oddities.join(', ')} (SEED=${SEED})`, () => {
    const random = createPrng(SEED);
    let changedCount = 0;
    for (const { kind, description, bytes } of REQUESTS) {
      const unusual = unusualEncoding(description, bytes, random, oddities);
      if (toHex(unusual) !== toHex(bytes)) changedCount++;
      const label = `${description.name} ${toHex(unusual)}`;
      assert.equal(toHex(canonicalRequest(kind, unusual)), toHex(bytes), label);
    }
    assert.ok(changedCount > 10, `only ${changedCount} encodings were unusual`);
  });
}

test('an invalid request or an unknown kind never reaches the log', () => {
  assert.throws(() => canonicalRequest(RequestKind.put, fromHex('0a05 62')), { kind: 'malformed' });
  assert.throws(() => canonicalRequest(2, fromHex('')), /known kind/);
});
