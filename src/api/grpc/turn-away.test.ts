// The rejection that each kind of call gets from a stalled voter and from a stale read replica.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STALE_REPLICA, STALLED_MEMBER } from '../../base/errors.js';
import { hangsUp, staysOpen, turnAway } from './turn-away.js';

const GO = { 'user-agent': 'grpc-go/1.70.0' };

test('gRPC calls', () => {
  for (const [method, kind, metadata, expected] of [
    ['etcdserverpb.KV/Put', 'unary', GO, /no connection available,.*for learner/],
    ['etcdserverpb.KV/Put', 'unary', {}, /stalled.*,.*for learner/],
    ['etcdserverpb.KV/Range', 'unary', GO, /stalled.*,.*cut off/],
    ['etcdserverpb.Watch/Watch', 'stream', { ...GO, hasleader: 'true' }, /stalled.*,.*no leader/],
    ['etcdserverpb.Lease/LeaseKeepAlive', 'stream', GO, /^,.*cut off/],
    ['etcdserverpb.Lease/LeaseKeepAlive', 'stream', { token: 't' }, /stalled.*,.*cut off/],
    ['etcdserverpb.Maintenance/Snapshot', 'stream', GO, /stalled.*,$/],
    ['etcdserverpb.Maintenance/Status', 'unary', { token: 't' }, /^,$/],
    ['grpc.health.v1.Health/Watch', 'stream', GO, /^,$/],
  ]) {
    const call = { path: `/${method}`, metadata: (name) => metadata[name] };
    const errors = [STALLED_MEMBER, STALE_REPLICA].map((cause) => turnAway(call, kind, cause));
    assert.match(errors.map((error) => error?.message).join(), expected);
  }
});

test('a health watch stays open', () => {
  assert.ok(staysOpen({ path: '/grpc.health.v1.Health/Watch' }, STALE_REPLICA));
});

test('only a linearizable member list is rejected', () => {
  const errors = [
    ['Cluster/MemberList', []],
    ['Cluster/MemberList', [8, 1]],
    ['Maintenance/Status', [8, 1]],
  ].map(([method, bytes]) =>
    turnAway({ path: `/etcdserverpb.${method}` }, 'unary', STALLED_MEMBER, bytes),
  );
  assert.deepEqual(errors, [undefined, STALLED_MEMBER, undefined]);
});

test('HTTP requests', () => {
  assert.ok(hangsUp('/v3/kv/put', STALLED_MEMBER));
  assert.ok(
    !hangsUp('/v3/kv/put', STALE_REPLICA) && !hangsUp('/console/v3/kv/put', STALLED_MEMBER),
  );
});
