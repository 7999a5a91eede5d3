// Calls without a network: the same handlers, words and limits as over HTTP/2.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { observerTo, RpcWorld } from '../../../test/doubles/rpc-world.js';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import { callLocally, type LocalCall, type LocalCallOptions } from './local-call.js';
import type { ServerCall } from '../server-call.js';
import type { SlowCall } from './slow-calls.js';

const PEER = {
  address: { kind: 'tcp', host: '127.0.0.1', port: 1 },
  certificate: undefined,
  secure: false,
} as const;

function start(
  world: RpcWorld,
  path: string,
  more: Partial<LocalCallOptions> = {},
): { call: LocalCall; lines: string[] } {
  const lines: string[] = [];
  const options = { peer: PEER, authority: 'local', metadata: [], ...more };
  const call = callLocally(world.grpc, path, options, {
    onMessage: (message) => lines.push(latin1(message)),
    onStatus: ({ code, message }) => lines.push(`${code} ${message}`),
  });
  return { call, lines };
}

test('unary, with metadata; nothing is told before the end of the turn', () => {
  const world = new RpcWorld();
  world.methods.unary('/test.Test/Who', (call, request) => {
    const words = `${latin1(request)} ${call.metadata('token')} ${call.authority}`;
    call.respondChunks([fromLatin1(words), fromLatin1('!')]);
  });
  const { call, lines } = start(world, '/test.Test/Who', { metadata: [['token', 't']] });
  call.send(fromLatin1('hi'));
  call.halfClose();
  assert.deepEqual(lines, []);
  world.settle();
  assert.deepEqual(lines, ['hi t local!', '0 ']);
});

test('faults have the words of the wire', () => {
  const world = new RpcWorld({ grpc: { receiveBytesMax: 10 } });
  const unknown = start(world, '/test.Test/Nope');
  const empty = start(world, '/test.Test/Echo');
  empty.call.halfClose();
  const large = start(world, '/test.Test/Echo');
  large.call.send(new Uint8Array(11));
  const late = start(world, '/test.Test/Echo', { timeoutMs: 0 });
  world.settle();
  assert.deepEqual(unknown.lines, ['12 unknown method Nope for service test.Test']);
  assert.deepEqual(empty.lines, ['2 EOF']);
  assert.deepEqual(large.lines, ['8 grpc: received message larger than max (11 vs. 10)']);
  assert.deepEqual(late.lines, ['4 context deadline exceeded']);
});

test('streams both ways, paused and resumed', () => {
  const world = new RpcWorld();
  const { call, lines } = start(world, '/test.Test/Chat');
  call.send(fromLatin1('a'));
  world.settle();
  assert.deepEqual(lines, ['a']);
  call.pause();
  call.send(fromLatin1('b'));
  call.halfClose();
  world.settle();
  assert.deepEqual(lines, ['a']);
  call.resume();
  world.settle();
  assert.deepEqual(lines, ['a', 'b', '0 ']);
});

test('a handler that pauses, and one that floods', () => {
  const world = new RpcWorld();
  const calls: ServerCall[] = [];
  const got: string[] = [];
  let drains = 0;
  world.methods.stream('/test.Test/Slow', (call) => {
    calls.push(call);
    call.pause();
    call.onDrain(() => drains++);
    call.receive({
      onMessage: (message) => got.push(latin1(message)),
      onHalfClose: () => got.push('end'),
    });
  });
  const { call, lines } = start(world, '/test.Test/Slow');
  call.send(fromLatin1('x'));
  call.halfClose();
  world.settle();
  assert.deepEqual(got, []);
  calls[0]?.resume();
  assert.deepEqual(got, ['x', 'end']);
  call.pause();
  assert.equal(calls[0]?.send(new Uint8Array(50_000)), true);
  assert.equal(calls[0]?.send(new Uint8Array(50_000)), false);
  world.settle();
  assert.equal(drains, 0);
  call.resume();
  world.settle();
  assert.equal(drains, 1);
  assert.equal(lines.length, 2);
});

test('cancelling, and deadlines', () => {
  const world = new RpcWorld();
  const reasons: string[] = [];
  world.methods.unary('/test.Test/Wait', (call) => call.onCancel((why) => reasons.push(why)));
  const cancelled = start(world, '/test.Test/Wait');
  cancelled.call.send(new Uint8Array(0));
  cancelled.call.cancel();
  const timed = start(world, '/test.Test/Wait', { timeoutMs: 100 });
  timed.call.send(new Uint8Array(0));
  world.time.advance(200);
  assert.deepEqual(reasons, ['canceled', 'deadline']);
  assert.deepEqual(cancelled.lines, []);
  assert.deepEqual(timed.lines, ['4 context deadline exceeded']);
});

test('slow ones are told of', () => {
  const told: SlowCall[] = [];
  const slowCalls = { limitMs: 300, tell: (call: SlowCall) => told.push(call) };
  const world = new RpcWorld({ grpc: { slowCalls } });
  world.methods.unary('/test.Test/Wait', (call, request) => {
    world.time.after(Number(latin1(request)), () => call.respond(request));
  });
  for (const delayMs of ['300', '301']) {
    start(world, '/test.Test/Wait').call.send(fromLatin1(delayMs));
    world.time.advance(1000);
  }
  const seen = told.map(({ tookUs, answerBytes, peer }) => [tookUs, answerBytes, peer]);
  assert.deepEqual(seen, [[301_000, 3, PEER]]);
});

test('interceptor and observer see local calls, too', () => {
  const log: string[] = [];
  const world = new RpcWorld({
    grpc: {
      intercept: (call) =>
        call.metadata('refuse') === undefined
          ? undefined
          : { kind: 'etcd-error', code: Code.unavailable, message: 'no' },
      observer: observerTo(log),
    },
  });
  start(world, '/test.Test/Echo').call.send(new Uint8Array(1));
  const refused = start(world, '/test.Test/Echo', { metadata: [['refuse', '']] });
  refused.call.send(new Uint8Array(1));
  world.settle();
  assert.deepEqual(refused.lines, ['14 no']);
  assert.deepEqual(log, [
    'started /test.Test/Echo unary',
    'received 1',
    'sent 1',
    'finished 0',
    'started /test.Test/Echo unary',
    'received 1',
    'refused 14',
  ]);
});
