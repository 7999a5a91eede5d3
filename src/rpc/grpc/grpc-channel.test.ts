// The channel against our own server, on virtual time: calls in every state of the connection, and
// what a caller hears when it breaks.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import { ErrorCode } from '../../wire/http2/frames.js';
import type { CallOptions, ClientStream, GrpcChannel } from './grpc-channel.js';
import type { ServerCall } from '../server-call.js';

const ECHO = '/test.Test/Echo';

function unary(
  channel: GrpcChannel,
  path: string,
  text: string,
  options: CallOptions = {},
): string[] {
  const lines: string[] = [];
  channel.unary(path, fromLatin1(text), options, ({ code, message }, answer) =>
    lines.push(`${code} ${message} ${latin1(answer)}`),
  );
  assert.equal(lines.length, 0, 'not before the call returns');
  return lines;
}

function stream(
  channel: GrpcChannel,
  path: string,
  options: CallOptions = {},
): { call: ClientStream; lines: string[] } {
  const lines: string[] = [];
  const call = channel.stream(path, options, {
    onMessage: (message) => lines.push(latin1(message).slice(0, 20)),
    onStatus: ({ code, message }) => lines.push(`${code} ${message}`),
    onDrain: () => lines.push('drain'),
  });
  return { call, lines };
}

test('calls before, while and after it connects', () => {
  const world = new RpcWorld();
  const channel = world.channel();
  assert.equal(channel.state(), 'idle');
  const first = unary(channel, ECHO, 'one');
  assert.equal(channel.state(), 'connecting');
  const second = unary(channel, ECHO, 'two');
  world.settle();
  assert.deepEqual([...first, ...second], ['0  one', '0  two']);
  assert.equal(channel.state(), 'ready');
  const third = unary(channel, '/test.Test/Nope', '');
  world.settle();
  assert.deepEqual(third, ['12 unknown method Nope for service test.Test ']);
});

test('streams: both ways, before there is a connection, and ended by either side', () => {
  const world = new RpcWorld();
  world.methods.stream('/test.Test/Refuse', (call) => call.finish(9, 'no\u00a0way'));
  const channel = world.channel();
  const { call, lines } = stream(channel, '/test.Test/Chat');
  call.send(fromLatin1('early'));
  world.settle();
  call.send(fromLatin1('late'));
  world.settle();
  assert.deepEqual(lines, ['early', 'late']);
  call.halfClose();
  world.settle();
  assert.deepEqual(lines, ['early', 'late', '0 ']);
  const refused = stream(channel, '/test.Test/Refuse');
  world.settle();
  assert.deepEqual(refused.lines, ['9 no\u00a0way']);
});

test('metadata and deadline reach the handler', () => {
  const world = new RpcWorld();
  const calls: ServerCall[] = [];
  world.methods.unary('/test.Test/Look', (call) => calls.push(call));
  const channel = world.channel();
  const metadata = [
    ['token', 't'],
    ['x-bin', 'AQI='],
  ] as const;
  const lines = unary(channel, '/test.Test/Look', '', { timeoutMs: 1500, metadata });
  world.settle();
  assert.equal(calls[0]?.metadata('token'), 't');
  assert.equal(calls[0]?.metadata('x-bin'), '\x01\x02');
  assert.equal(calls[0]?.deadlineUs, 1_500_000);
  world.time.advance(1600);
  assert.deepEqual(lines, ['4 context deadline exceeded ']);
  assert.ok(calls[0]?.isOver());
});

test('a reset with CANCEL is a timeout from the deadline on, as in grpc-go', () => {
  const resetAfter = (delayMs: number): string[] => {
    const world = new RpcWorld();
    const calls = [];
    world.methods.unary('/test.Test/Sit', (call) => calls.push(call));
    const lines = unary(world.channel(), '/test.Test/Sit', '', { timeoutMs: 1001 });
    world.settle();
    world.time.advance(delayMs);
    assert.deepEqual(lines, []);
    calls[0].stream.reset(ErrorCode.cancel);
    world.settle();
    return lines;
  };
  assert.deepEqual(resetAfter(1000), [
    '1 stream terminated by RST_STREAM with error code: CANCEL ',
  ]);
  assert.deepEqual(resetAfter(1001), ['4 context deadline exceeded ']);
});

test('a cancelled call is over at once, here and there', () => {
  const world = new RpcWorld();
  const reasons: string[] = [];
  world.methods.stream('/test.Test/Sit', (call) => call.onCancel((why) => reasons.push(why)));
  const channel = world.channel();
  const { call, lines } = stream(channel, '/test.Test/Sit');
  world.settle();
  call.cancel();
  assert.deepEqual(lines, ['1 context canceled']);
  world.settle();
  assert.deepEqual(reasons, ['canceled']);
  const early = stream(world.channel(), '/test.Test/Sit');
  early.call.cancel();
  world.settle();
  assert.deepEqual(early.lines, ['1 context canceled']);
  assert.equal(reasons.length, 1, 'it never left');
});

test('a paused reader holds the server back', () => {
  const world = new RpcWorld();
  let sent = 0;
  world.methods.stream('/test.Test/Flood', (call) => {
    const flood = () => {
      while (sent < 1000 && call.send(new Uint8Array(10_000))) sent++;
      if (sent >= 1000) call.finish(0, '');
    };
    call.onDrain(flood);
    call.receive({ onMessage: flood, onHalfClose: () => undefined });
  });
  const channel = world.channel();
  const { call, lines } = stream(channel, '/test.Test/Flood');
  call.pause();
  call.send(new Uint8Array(0));
  world.settle();
  assert.ok(sent > 50 && sent < 250, `${sent} messages fit into the windows`);
  assert.equal(lines.length, 0);
  call.resume();
  world.settle();
  assert.equal(lines.at(-1), '0 ');
});

test('more calls than streams: they wait their turn', () => {
  const world = new RpcWorld({ grpc: { concurrentStreamsMax: 2 } });
  const waiting: ServerCall[] = [];
  world.methods.unary('/test.Test/Wait', (call) => waiting.push(call));
  const channel = world.channel();
  unary(channel, ECHO, 'settings are known now');
  world.settle();
  const lines = [0, 1, 2, 3].map(() => unary(channel, '/test.Test/Wait', ''));
  world.settle();
  assert.equal(waiting.length, 2);
  for (let i = 0; i < 4; i++) {
    waiting[i]?.respond(fromLatin1(String(i)));
    world.settle();
  }
  assert.deepEqual(lines.flat(), ['0  0', '0  1', '0  2', '0  3']);
});

test('nobody there', () => {
  const world = new RpcWorld();
  const channel = world.channel({ address: { kind: 'tcp', host: '10.0.0.1', port: 1 } });
  const lines = unary(channel, ECHO, '');
  const errors: (string | undefined)[] = [];
  channel.connect((error) => errors.push(error?.code));
  world.settle();
  assert.match(
    lines[0] ?? '',
    /^14 connection error: .*Error while dialing: connect 10\.0\.0\.1:1/,
  );
  assert.deepEqual(errors, ['ECONNREFUSED']);
  const later = unary(channel, ECHO, '');
  world.settle();
  assert.match(later[0] ?? '', /^14 /);
  assert.equal(channel.state(), 'closed');
});

test('a server that crashes, and one that stops', () => {
  const world = new RpcWorld();
  const open: ServerCall[] = [];
  world.methods.unary('/test.Test/Wait', (call) => open.push(call));
  const crashed = world.channel();
  const stopped = world.channel();
  const lost = unary(crashed, '/test.Test/Wait', '');
  let closes = 0;
  stopped.onClose(() => closes++);
  world.settle();
  const kept = unary(stopped, '/test.Test/Wait', '');
  world.settle();
  world.grpc.stop(10_000, () => undefined);
  world.settle();
  const late = unary(stopped, ECHO, '');
  world.settle();
  assert.match(
    late[0] ?? '',
    /^14 .*received prior goaway: code: NO_ERROR, debug data: "graceful_stop"/,
  );
  assert.equal(stopped.state(), 'draining');
  open[1]?.respond(fromLatin1('done'));
  world.settle();
  assert.deepEqual(kept, ['0  done']);
  assert.equal(closes, 1);
  world.grpc.close();
  world.settle();
  assert.match(lost[0] ?? '', /^14 error reading from server: EOF/);
});

test('a channel that is closed', () => {
  const world = new RpcWorld();
  world.methods.unary('/test.Test/Wait', () => undefined);
  const channel = world.channel();
  const lines = unary(channel, '/test.Test/Wait', '');
  world.settle();
  channel.close();
  world.settle();
  assert.match(lines[0] ?? '', /^1 grpc: the client connection is closing/);
  assert.equal(world.grpc.connectionsCount(), 0);
  const early = world.channel();
  const waiting = unary(early, ECHO, '');
  early.close();
  world.settle();
  assert.match(waiting[0] ?? '', /^1 /);
});

test('an answer over the limit', () => {
  const world = new RpcWorld();
  world.methods.unary('/test.Test/Big', (call) => call.respond(new Uint8Array(1001)));
  const channel = world.channel({ receiveBytesMax: 1000 });
  const lines = unary(channel, '/test.Test/Big', '');
  world.settle();
  assert.deepEqual(lines, ['8 grpc: received message larger than max (1001 vs. 1000) ']);
});

test('a client without calls does not ping: servers cut those that do', () => {
  const world = new RpcWorld();
  const channel = world.channel({ keepalive: { intervalMs: 10_000, timeoutMs: 6000 } });
  channel.connect();
  world.time.advance(300_000);
  assert.equal(channel.state(), 'ready');
});
