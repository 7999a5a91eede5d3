// Properties of the JSON form of a v2 store.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { v2MembershipJson } from '../snapshots/v2-membership.js';
import { checkV2Copy } from './v2-copy.js';
import { V2Store } from './v2-store.js';
import { V2Tree } from './v2-tree.js';
import { SEED } from '../../../test/harness/run-settings.js';

const RUNS = { seed: SEED, numRuns: 100 };
const MEMBER = {
  id: 2n ** 64n - 1n,
  peerUrls: ['http://a:1'],
  isLearner: true,
  name: '"id":1',
  clientUrls: ['http://a:2'],
};
const trees = fc
  .array(
    fc.record({
      names: fc.array(fc.constantFrom('a', '__proto__', '"\\', 'é'), {
        minLength: 1,
        maxLength: 3,
      }),
      value: fc.string({ unit: 'binary' }),
      dir: fc.boolean(),
      expirationNs: fc.bigInt(0n, 2n ** 63n - 1n),
    }),
  )
  .map((writes) => {
    const tree = new V2Tree();
    for (const { names, ...write } of writes)
      tree.apply({ ...write, method: 'PUT', path: `/1/${names.join('/')}`, prevExist: false });
    return tree;
  });
const encode = (carried) =>
  v2MembershipJson({ members: [MEMBER], removedIds: [7n], version: '3.5.0', carried });

test('a v2 store survives a snapshot', () => {
  const survives = (tree) => {
    const store = V2Store.parse(1n, 9, encode(tree));
    assert.deepEqual([store.tree.root, store.tree.index], [tree.root, tree.index]);
    assert.deepEqual([store.membership.members(), store.membership.removedIds()], [[MEMBER], [7n]]);
    assert.deepEqual([store.isInUse, store.wasRunByGo], [true, false]);
  };
  fc.assert(fc.property(trees, survives), RUNS);
});

test('a truncated v2 store is refused, and an altered one throws nothing', () => {
  const isHandled = (tree, position, byte) => {
    const bytes = encode(tree);
    assert.equal(V2Store.parse(1n, 9, bytes.subarray(0, position)), 'it is not valid JSON');
    bytes[position] = byte;
    V2Store.parse(1n, 9, bytes);
  };
  fc.assert(fc.property(trees, fc.nat(2000), fc.nat(127), isHandled), RUNS);
});

test('a snapshot of 0.3.0 beside etcd 3.5 is not taken for an empty v2 store', () => {
  const problemOf = (bytes, member = { servesV2: true }) =>
    checkV2Copy(V2Store.parse(1n, 9, bytes), { member, nowMs: 0 });
  const unused = Buffer.from(encode(undefined));
  const released = Buffer.from(`${unused}`.replace(',"Carried":"none"', ''));
  assert.equal(problemOf(unused), undefined);
  assert.match(problemOf(released), /are unknown/);
  assert.match(problemOf(encode(V2Store.parse(1n, 9, released).tree)), /are unknown/);
  assert.equal(problemOf(released, { servesV2: false }), undefined);
  assert.equal(problemOf(released, { servesV2: true, discardsV2Keys: true }), undefined);
});
