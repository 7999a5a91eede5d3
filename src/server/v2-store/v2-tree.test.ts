// The order and the cost of expiry in the v2 store.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { V2Tree } from './v2-tree.js';

const START_NS = 1_700_000_000_000_000_000n;
const SECOND_NS = 1_000_000_000n;

test('a SYNC reads only the nodes that expire', () => {
  const tree = new V2Tree();
  let reads = 0;
  for (let i = 0n; i < 500n; i++) {
    const node = { path: `/1/${i}`, expirationNs: START_NS + ((i * 7n) % 500n) * SECOND_NS };
    const get = (_, field) => {
      if (field === 'expirationNs') reads++;
      return node[field];
    };
    tree.insert(new Proxy(node, { get }));
  }
  for (let i = 0; i < 500; i++) {
    tree.apply({ method: 'SYNC', timeNs: START_NS + BigInt(i) * SECOND_NS });
    assert.equal(tree.index, i + 1);
  }
  assert.ok(reads <= 5 * 500, `${reads} reads`);
});

test('nodes expire in order, to the nanosecond, and at their latest expiration', () => {
  const tree = new V2Tree();
  const put = (name, afterNs, fields = {}) => {
    const expirationNs = afterNs === undefined ? 0n : START_NS + afterNs;
    const request = { method: 'PUT', path: `/1/${name}`, prevIndex: 0, prevValue: '' };
    tree.apply({ ...request, expirationNs, ...fields });
  };
  const sync = (afterNs) => {
    const { index } = tree;
    tree.apply({ method: 'SYNC', timeNs: START_NS + afterNs });
    return [tree.index - index, ...tree.get('/1').children.keys()];
  };
  put('dir', 2n, { dir: true });
  put('dir/after', 3n);
  put('dir/with', 2n);
  put('dir/before', 1n);
  for (const name of ['permanent', 'extended', 'replaced']) put(name, 1n);
  put('permanent', undefined, { prevExist: true });
  put('extended', SECOND_NS, { prevExist: true });
  put('replaced', 4n);
  assert.deepEqual(sync(3n), [2, 'permanent', 'extended', 'replaced']);
  assert.deepEqual(sync(4n), [1, 'permanent', 'extended']);
  assert.deepEqual(sync(SECOND_NS), [1, 'permanent']);
});

test('a directory expires before its files with the same expiration', () => {
  const tree = new V2Tree();
  const request = { method: 'PUT', prevIndex: 0, prevValue: '' };
  tree.apply({ ...request, path: '/1/first', expirationNs: START_NS - SECOND_NS });
  for (const path of ['/1/dir', '/1/dir/file'])
    tree.apply({ ...request, path, dir: path === '/1/dir', expirationNs: START_NS });
  tree.apply({ method: 'SYNC', timeNs: START_NS - 2n * SECOND_NS });
  assert.equal(tree.index, 3);
  tree.apply({ method: 'SYNC', timeNs: START_NS });
  assert.equal(tree.index, 5);
});
