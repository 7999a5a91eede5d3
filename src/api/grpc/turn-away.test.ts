// The rejection that each kind of call gets from a stalled voter and from a stale read replica.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STALE_REPLICA, STALLED_MEMBER } from '../../base/errors.js';
import { hangsUp, rejectCall, staysOpen } from './turn-away.js';

test('gRPC calls on a stale replica', () => {
  for (const [method, kind, metadata, expected] of [
    ['etcdserverpb.KV/Put', 'unary', {}, /for learner/],
    ['etcdserverpb.KV/Range', 'unary', {}, /cut off/],
    ['etcdserverpb.Watch/Watch', 'stream', { hasleader: 'true' }, /no leader/],
    ['etcdserverpb.Lease/LeaseKeepAlive', 'stream', {}, /cut off/],
    ['etcdserverpb.Maintenance/Snapshot', 'stream', {}, /^served$/],
    ['etcdserverpb.Maintenance/Status', 'unary', {}, /^served$/],
    ['grpc.health.v1.Health/Watch', 'stream', {}, /^served$/],
  ]) {
    const call = { path: `/${method}`, metadata: (name) => metadata[name] };
    assert.match(rejectCall(call, kind, STALE_REPLICA)?.message ?? 'served', expected);
  }
});

test('a health watch stays open', () => {
  assert.ok(staysOpen({ path: '/grpc.health.v1.Health/Watch' }, STALE_REPLICA));
});

test('lease renewals stay open only on a stalled voter', () => {
  const call = { path: '/etcdserverpb.Lease/LeaseKeepAlive' };
  assert.deepEqual(
    [staysOpen(call, STALLED_MEMBER), staysOpen(call, STALE_REPLICA)],
    [true, false],
  );
  assert.equal(staysOpen({ path: '/etcdserverpb.Watch/Watch' }, STALLED_MEMBER), false);
});

test('HTTP requests', () => {
  assert.ok(hangsUp('/v3/kv/put', STALLED_MEMBER));
  assert.ok(
    !hangsUp('/v3/kv/put', STALE_REPLICA) && !hangsUp('/console/v3/kv/put', STALLED_MEMBER),
  );
});
