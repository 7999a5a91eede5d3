// Which changes count as lease renewals.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isRenewal } from './renewals.js';
import type { Change, Version } from './watch-socket.js';

const NODE = '/registry/leases/kube-node-lease/worker-1';
const MASTER = '/registry/masterleases/10.0.0.1';

function version(value: string, lease?: string): Version {
  return { value: new TextEncoder().encode(value), lease } as Version;
}

function leaseObject(holderIdentity: string, renewTime: string, kind = 'Lease'): Version {
  const spec = { holderIdentity, renewTime };
  return version(JSON.stringify({ apiVersion: 'coordination.k8s.io/v1', kind, spec }));
}

const HUGE: Version = { ...version('', '1'), omittedBytes: 100_000 };
const CASES: Readonly<Record<string, [boolean, string, Version?, Version?]>> = {
  'the same value on a lease': [true, 'k', version('a', '1'), version('a', '1')],
  'the same value on a new lease': [true, 'k', version('a', '1'), version('a', '2')],
  'a new value on a lease': [false, 'k', version('a', '1'), version('b', '1')],
  'the same value without a lease': [false, 'k', version('a'), version('a')],
  'a detached lease': [false, 'k', version('a', '1'), version('a')],
  'values that were too large to be sent': [false, 'k', HUGE, HUGE],
  'an API server that stays': [true, MASTER, version('1', '1'), version('2', '2')],
  'an API server that starts': [false, MASTER, undefined, version('1', '1')],
  'an API server that expires': [false, MASTER, version('1', '1'), undefined],
  'a Lease with a new time': [true, NODE, leaseObject('a', 't1'), leaseObject('a', 't2')],
  'a Lease with a new holder': [false, NODE, leaseObject('a', 't1'), leaseObject('b', 't2')],
  'another kind': [false, NODE, leaseObject('a', 't1', 'Car'), leaseObject('a', 't2', 'Car')],
  'an encrypted Lease': [false, NODE, version('k8s:enc:1'), version('k8s:enc:2')],
};

test('only a write that changes nothing else is a renewal', () => {
  for (const [name, [expected, key, previous, current]] of Object.entries(CASES))
    assert.equal(isRenewal({ key, previous, current } as Change), expected, name);
});
