// What old members run of a Txn with probes. test/interop/etcd/switch/old-faults.test.ts has the real ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newRangeRequest, newRequestOp, newTxnRequest } from '../wire/gen/etcdserverpb.js';
import { addProbes } from './range-probes.js';

const stateOf = (minor, isEnabled) => ({
  membership: { clusterVersion: () => ({ major: 3, minor, patch: 0 }) },
  auth: { isEnabled },
});
const range = (key, rangeEnd, revision = 0) =>
  newRequestOp({ requestRange: newRangeRequest({ key, rangeEnd, revision }) });

test('old members count at most one key for each range with a revision', () => {
  const success = [range('a', 'z', 5), range('b', '\0', 6), range('z', 'a', 7), range('a', 'z')];
  const probed = addProbes(newTxnRequest({ success }), stateOf(6, true));
  assert.deepEqual(probed.success.slice(0, -1), success);
  const probe = probed.success.at(-1).requestTxn;
  assert.deepEqual([probe.compare.length, probe.failure.length], [0, 4]);
  assert.deepEqual(
    probe.success.map(({ requestRange: r }) => [r.key, r.rangeEnd, r.revision, r.countOnly]),
    [
      ['a', '', 5, true],
      ['b', '', 6, true],
      ['z', 'a', 7, true],
    ],
  );
});

test('a Txn is unchanged from cluster version 3.7 on, or if no range can fail', () => {
  const txn = (revision) => newTxnRequest({ failure: [range('a', '', revision)] });
  assert.equal(addProbes(txn(5), stateOf(7, true)), undefined);
  assert.equal(addProbes(txn(0), stateOf(6, false)), undefined);
  assert.equal(addProbes(txn(0), stateOf(6, true)).failure.length, 2);
});
