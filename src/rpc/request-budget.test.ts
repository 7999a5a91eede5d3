// How flows share the memory for waiting calls.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grpcFields } from '../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../test/doubles/rpc-world.js';
import { callLocally } from './grpc/local-call.js';
import { Flows, RequestBudget } from './request-budget.js';
import { CallBudgets } from './share.js';

const MIB = 1_048_576;
const WAIT = '/test.Test/Wait';
const ECHO = '/test.Test/Echo';

function fill(budget, sizeBytes = 0) {
  const flow = new Flows(budget).of({ kind: 'unary' });
  let count = 0;
  for (; budget.fits(flow, sizeBytes); count++) budget.add(flow, flow.callBytes + sizeBytes);
  return count;
}

test('one flow gets four fifths of the budget, and the next four fifths of the rest', () => {
  const budget = new RequestBudget(64 * MIB);
  assert.deepEqual([fill(budget), fill(budget)], [26_214, 5243]);
  assert.equal(fill(new RequestBudget(64 * MIB), 2048), 13_107);
  assert.equal(fill(new RequestBudget(512 * MIB)), 104_857);
});

test('a light method is charged only its requests', () => {
  const flows = new Flows(new RequestBudget(64 * MIB));
  assert.equal(flows.of({ kind: 'unary', isLight: true }).callBytes, 0);
  assert.equal(flows.of({ kind: 'stream' }), undefined);
});

test("a flow's first call passes if it fits, is small, or is alone", () => {
  const budget = new RequestBudget(10_000);
  const fits = (sizeBytes) => budget.fits({ bytes: 0, callBytes: 2048 }, sizeBytes);
  assert.equal(fits(20_000), true);
  budget.add({ bytes: 0 }, 5000);
  assert.deepEqual([2952, 2953].map(fits), [true, false]);
  budget.add({ bytes: 0 }, 5000);
  assert.deepEqual([1024, 1025].map(fits), [true, false]);
});

test('a flood leaves memory for other methods and connections, and returns all of it', () => {
  const world = new RpcWorld({ grpc: { requestsBytesMax: 100 * 2048 } });
  const waiting = [];
  world.methods.unary(WAIT, (call) => waiting.push(call));
  const [flood, other] = [world.raw().open(), world.raw().open()];
  for (let i = 0; i < 200; i++) flood.call(1 + 2 * i, WAIT, '');
  flood.call(401, ECHO, 'health');
  world.settle();
  other.call(1, WAIT, '').call(3, WAIT, '');
  world.settle();
  assert.equal(waiting.length, 80 + 2);
  assert.equal(flood.field(161, 'grpc-message'), 'etcdserver: too many requests');
  assert.equal(flood.field(401, 'grpc-status'), '0');
  for (const call of waiting) call.respond(new Uint8Array());
  assert.equal(world.grpc.requests.bytes, 0);
});

test('a call is charged from its headers on', () => {
  const world = new RpcWorld({ grpc: { requestsBytesMax: 100 * 2048 } });
  const raw = world.raw().open();
  for (let i = 0; i < 81; i++) raw.headers(1 + 2 * i, grpcFields(ECHO));
  world.settle();
  assert.deepEqual(
    [raw.field(159, 'grpc-status'), raw.field(161, 'grpc-status')],
    [undefined, '2'],
  );
});

test('local calls have a flow for each connection too', () => {
  const world = new RpcWorld({ grpc: { requestsBytesMax: 100 * 2048 } });
  let waitingCount = 0;
  world.methods.unary(WAIT, () => waitingCount++);
  const counts = [{}, {}].map((address) => {
    const options = { peer: { address }, authority: '', metadata: [] };
    for (let i = 0; i < 200; i++)
      callLocally(world.grpc, WAIT, options, { onStatus() {} }).send(new Uint8Array());
    return waitingCount;
  });
  assert.deepEqual(counts, [80, 96]);
});

test("a tenant's burst leaves a small call to its other connection", () => {
  const world = new RpcWorld();
  const share = new CallBudgets({ heldRequestsBytes: 160 * 4096 }).newShare();
  const admitted = [];
  world.methods.unary(WAIT, (call, request) => {
    call.chargeTo(share);
    if (!call.isOver()) admitted.push(request.length);
  });
  const [flood, small, large] = [0, 1, 2].map(() => world.raw().open());
  for (let i = 0; i < 100; i++) flood.call(1 + 2 * i, WAIT, '');
  world.settle();
  for (const id of [1, 3]) small.call(id, WAIT, 'v'.repeat(1024));
  large.call(1, WAIT, 'v'.repeat(1025));
  world.settle();
  assert.deepEqual(admitted, [...Array(40).fill(0), 1024]);
});
