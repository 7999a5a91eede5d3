// The KeyUsage RPC on virtual time: a scan in slices beside writes and compactions, and its limits.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../src/base/errors.js';
import {
  decodeKeyUsageResponse,
  encodeKeyUsageRequest,
  newKeyUsageRequest,
} from '../../src/wire/gen/etcdts.js';
import { GrpcOfMember } from './grpc-of-member.js';
import { startedMember } from '../harness/virtual/member-on-virtual-time.js';

function filled() {
  const member = startedMember();
  for (let i = 0; i < 30; i++) member.put(`/a/${i % 10}`, 'x'.repeat(99_996));
  const grpc = new GrpcOfMember(member);
  const scan = (request = {}) => {
    const call = grpc.open('etcdts.v1.Usage/KeyUsage');
    call.send(encodeKeyUsageRequest(newKeyUsageRequest(request)));
    call.halfClose();
    return call;
  };
  const totalOf = (call) => {
    member.runUntil(() => call.status() !== undefined);
    return decodeKeyUsageResponse(call.messages[0]).total;
  };
  return { member, scan, totalOf };
}

test('a scan describes the revision at its start', () => {
  const { member, scan, totalOf } = filled();
  const call = scan();
  member.put('/a/9', '');
  member.compact(member.running().state.store.currentRevision);
  assert.deepEqual(totalOf(call), { prefix: '', keys: 10, liveBytes: 1e6, historyBytes: 2e6 });
  member.time.advance(5000);
  assert.deepEqual(totalOf(scan()), { prefix: '', keys: 10, liveBytes: 900_004, historyBytes: 0 });
});

test('a fifth concurrent scan and an excessive depth are rejected', () => {
  const { member, scan, totalOf } = filled();
  const calls = [scan(), scan(), scan(), scan(), scan(), scan({ depth: 17 })];
  member.runUntil(() => calls.every((call) => call.status() !== undefined));
  assert.deepEqual(
    calls.map((call) => call.status().code),
    [0, 0, 0, 0, Code.resourceExhausted, Code.invalidArgument],
  );
  assert.equal(totalOf(scan()).keys, 10);
});
