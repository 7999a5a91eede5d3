// What it costs to ask for rights: a lease may have a million keys, and a transaction name it a
// hundred times.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AuthStore } from '../../auth/auth-store.js';
import { SimpleTokens } from '../../auth/simple-tokens.js';
import { Errors } from '../../base/errors.js';
import { silentLogger } from '../../base/log.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { memoryBackends } from '../../../test/harness/memory-backend.js';
import { newPutRequest, newRequestOp, newTxnRequest } from '../../wire/gen/etcdserverpb.js';
import { SEED } from '../../../test/harness/run-settings.js';
import { createPrng } from '../../host/prng.js';
import { leaseRefusal, txnRefusal } from './access.js';
import type { State } from './state.js';
import { LeasedKeys } from '../../mvcc/index/leased-keys.js';

const READWRITE = 2;

/** Ann may do all with a… and c…; each look at the keys of the lease is counted. */
function world(keys: readonly string[]) {
  const time = new VirtualTime();
  const tokens = new SimpleTokens({ clock: time, crypto: createNodeCrypto() }, 300);
  const auth = new AuthStore({ backend: memoryBackends.open(time), tokens, log: silentLogger });
  auth.begin();
  for (const name of ['root', 'ann']) auth.addUser(name, { noPassword: true }, undefined);
  auth.addRole('ann');
  for (const [key, rangeEnd] of [
    ['a', 'b'],
    ['c', 'd'],
  ] as const) {
    auth.grantPermission('ann', { permType: READWRITE, key, rangeEnd });
  }
  auth.grantRole('ann', 'ann');
  auth.grantRole('root', 'root');
  assert.equal(auth.enable(), undefined);
  const leased = new LeasedKeys(1, (key) => {
    looks.names++;
    return keys[key - 1];
  });
  for (let key = 1; key <= keys.length; key++) leased.set(key, 7n);
  const looks = { count: 0, names: 0 };
  const countOutside = leased.countOutside.bind(leased);
  leased.countOutside = (...args) => {
    looks.count++;
    return countOutside(...args);
  };
  const state = { auth, store: { leased } } as unknown as State;
  return { state, looks, ann: { username: 'ann', authRevision: auth.revision } };
}

const put = (key: string) => newRequestOp({ requestPut: newPutRequest({ key, lease: 7n }) });

test('the keys of a lease are looked at once for a transaction', () => {
  const { state, looks, ann } = world(['a1', 'c1', 'a2']);
  const inner = newTxnRequest({ failure: [put('c2'), put('c3')] });
  const success = [put('a1'), put('a3'), newRequestOp({ requestTxn: inner })];
  assert.equal(txnRefusal(state, ann, newTxnRequest({ success })), undefined);
  assert.equal(looks.count, 1);
});

test('a key of the lease that is not his refuses him, wherever it hangs', () => {
  for (const keys of [['b'], ['a1', 'b', 'c1'], ['a1', 'c1', 'd']]) {
    const { state, ann } = world(keys);
    const request = newTxnRequest({ success: [put('a1')] });
    assert.equal(txnRefusal(state, ann, request), Errors.permissionDenied, keys.join());
  }
});

test('a key attached to a large lease after a permission check is checked too', () => {
  const keys = Array.from({ length: 100 }, (_, i) => `a${i}`);
  const { state, looks, ann } = world(keys);
  const refusal = () => txnRefusal(state, ann, newTxnRequest({ success: [put('a1')] }));
  assert.deepEqual([refusal(), looks.count], [undefined, 0]);
  state.store.leased.set(keys.push('b'), 7n);
  assert.equal(refusal(), Errors.permissionDenied);
  state.store.leased.set(keys.length, 0n);
  assert.equal(refusal(), undefined);
});

test('a lease under two granted prefixes is not read again, whether the put is denied or not', () => {
  const keys = Array.from({ length: 1000 }, (_, i) => `${'ac'[i % 2]}${i}`);
  const { state, looks, ann } = world(keys);
  const { leased } = state.store;
  const refusal = () => txnRefusal(state, ann, newTxnRequest({ success: [put('a1')] }));
  assert.equal(refusal(), undefined);
  looks.names = 0;
  leased.set(keys.push('c'), 7n);
  assert.equal(refusal(), undefined);
  leased.set(keys.push('b'), 7n);
  assert.equal(refusal(), Errors.permissionDenied);
  leased.set(keys.length, 8n);
  assert.equal(refusal(), undefined);
  assert.ok(looks.names < 10, `${looks.names} keys were read`);
});

test(`the check of a lease equals a check of each key (seed ${SEED})`, () => {
  const random = createPrng(SEED);
  const keys = ['b', 'd', ...Array.from({ length: 100 }, (_, i) => `${'ac'[i % 2]}${i}`)];
  const { state } = world(keys);
  const { auth, store } = state;
  for (let step = 0; step < 3000; step++) {
    const lease = BigInt(7 + random.below(2));
    store.leased.set(1 + random.below(random.chance(1, 2) ? 2 : keys.length), lease);
    if (random.chance(1, 50)) for (const at of keys.keys()) store.leased.set(at + 1, lease);
    if (random.chance(1, 50))
      auth.grantPermission('ann', { permType: random.below(3), key: 'b', rangeEnd: '' });
    const username = random.chance(1, 10) ? 'unknown' : 'ann';
    const who = { username, authRevision: auth.revision - Number(random.chance(1, 10)) };
    for (const right of ['read', 'write']) {
      const each = [...store.leased.names(lease)].map((key) =>
        auth.keyRefusal(who, right, key, ''),
      );
      assert.equal(leaseRefusal(state, who, lease, right), each.find(Boolean));
    }
  }
});
