// Messages and windows: paused streams, output that waits, large requests, many at once.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { latin1 } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import { FrameType, readU32 } from '../../wire/http2/frames.js';
import { grpcFields, grpcMessage } from '../../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import type { ServerCall } from '../server-call.js';

const ECHO = '/test.Test/Echo';

test('a paused stream holds the client back and loses nothing', () => {
  const world = new RpcWorld();
  const got: string[] = [];
  const calls: ServerCall[] = [];
  world.methods.stream('/test.Test/Slow', (call) => {
    calls.push(call);
    call.pause();
    call.receive({
      onMessage: (message) => got.push(latin1(message).slice(0, 1)),
      onHalfClose: () => {
        got.push('end');
        call.finish(Code.ok, '');
      },
    });
  });
  const raw = world.raw().open().headers(1, grpcFields('/test.Test/Slow'));
  const message = 'm'.repeat(15_000);
  for (let i = 0; i < 4; i++) raw.frame(FrameType.data, 0, 1, grpcMessage(message));
  world.settle();
  assert.deepEqual(got, []);
  const credit = () =>
    raw
      .of(FrameType.windowUpdate)
      .filter((each) => each.streamId === 1)
      .reduce((sum, each) => sum + readU32(each.payload, 0), 0);
  assert.equal(credit(), 0);
  calls[0]?.resume();
  world.settle();
  assert.deepEqual(got, ['m', 'm', 'm', 'm']);
  assert.ok(credit() >= 30_000);
  calls[0]?.pause();
  raw.frame(FrameType.data, 1, 1, grpcMessage('z'));
  world.settle();
  assert.deepEqual(got, ['m', 'm', 'm', 'm']);
  calls[0]?.resume();
  world.settle();
  assert.deepEqual(got.slice(4), ['z', 'end']);
});

test('output waits for the windows of the client, and says when it has drained', () => {
  const world = new RpcWorld();
  let drained = 0;
  const sent: boolean[] = [];
  world.methods.stream('/test.Test/Flood', (call) => {
    call.receive({ onMessage: () => undefined, onHalfClose: () => undefined });
    call.onDrain(() => drained++);
    for (let i = 0; i < 10; i++) sent.push(call.send(new Uint8Array(20_000)));
  });
  const raw = world.raw().open().call(1, '/test.Test/Flood', '');
  world.settle();
  assert.deepEqual(sent.slice(0, 5), [true, true, true, false, false]);
  assert.equal(raw.dataOf(1).length, 65_535, 'all that the windows allow');
  assert.equal(drained, 0);
  raw.windowUpdate(1, 1_000_000);
  world.settle();
  assert.equal(raw.dataOf(1).length, 65_535, 'the window of the connection counts too');
  raw.windowUpdate(0, 1_000_000);
  world.settle();
  assert.equal(raw.dataOf(1).length, 10 * 20_005);
  assert.equal(drained, 1);
});

test('windows follow the settings of the client, down and up', () => {
  const world = new RpcWorld();
  world.methods.unary('/test.Test/Big', (call) => call.respond(new Uint8Array(1000)));
  const raw = world.raw().open([4, 10]).call(1, '/test.Test/Big', '');
  world.settle();
  assert.equal(raw.dataOf(1).length, 10);
  raw.settings([4, 5]).windowUpdate(1, 3);
  world.settle();
  assert.equal(raw.dataOf(1).length, 10, 'the window is below zero');
  raw.windowUpdate(1, 10);
  world.settle();
  assert.equal(raw.dataOf(1).length, 18);
  raw.settings([4, 2000]);
  world.settle();
  assert.equal(raw.dataOf(1).length, 1005);
  assert.equal(raw.field(1, 'grpc-status'), '0');
});

test('a large request is granted its window at once', () => {
  const world = new RpcWorld();
  const sizes: number[] = [];
  world.methods.unary('/test.Test/Put', (call, request) => {
    sizes.push(request.length);
    call.respond(new Uint8Array(0));
  });
  const raw = world.raw().open().headers(1, grpcFields('/test.Test/Put'));
  const message = grpcMessage('v'.repeat(1_500_000));
  raw.frame(FrameType.data, 0, 1, message.subarray(0, 10_000));
  world.settle();
  const grant = raw.of(FrameType.windowUpdate).find((each) => each.streamId === 1);
  assert.ok(grant !== undefined && readU32(grant.payload, 0) >= 1_490_005 - 65_535);
  for (let at = 10_000; at < message.length; at += 16_000) {
    const end = Math.min(message.length, at + 16_000);
    raw.frame(FrameType.data, end === message.length ? 1 : 0, 1, message.subarray(at, end));
  }
  world.settle();
  assert.deepEqual(sizes, [1_500_000]);
});

test('many large requests at once: each has its turn', () => {
  const world = new RpcWorld();
  const channel = world.channel();
  const sizes: number[] = [];
  const request = new Uint8Array(2_000_000);
  for (let i = 0; i < 30; i++) {
    channel.unary(ECHO, request, {}, (status, message) => {
      assert.equal(status.message, '');
      sizes.push(message.length);
    });
  }
  world.settle();
  assert.deepEqual(sizes, new Array(30).fill(2_000_000));
});
