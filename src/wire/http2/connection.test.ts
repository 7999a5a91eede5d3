// The rules of the connection, asked of a whole server: what a raw client may do wrong, and that it
// costs only itself.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  describe as describeFrame,
  grpcFields,
  grpcMessage,
  type RawHttp2,
} from '../../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { latin1 } from '../../base/bytes.js';
import {
  HTTP2_CONTROL_BYTES_MAX,
  HTTP2_IDLE_FRAMES_BURST,
  HTTP2_RESETS_BURST,
} from '../../base/limits.js';
import { ErrorCode, FrameType } from './frames.js';

const ECHO = '/test.Test/Echo';
const CHAT = '/test.Test/Chat';

/** A healthy client of the same server still gets its answers. */
function assertServes(world: RpcWorld): void {
  const raw = world.raw().open().call(1, ECHO, 'fine');
  world.settle();
  assert.equal(latin1(raw.dataOf(1)), '\0\0\0\0\x04fine');
}

const CONNECTION_FAULTS: readonly [string, (raw: RawHttp2) => void, number][] = [
  ['DATA on stream 0', (raw) => raw.frame(FrameType.data, 0, 0, 'x'), 1],
  ['HEADERS on stream 0', (raw) => raw.headers(0, grpcFields(ECHO)), 1],
  ['HEADERS on an even stream', (raw) => raw.headers(2, grpcFields(ECHO)), 1],
  ['a stream number that goes back', (raw) => raw.call(5, ECHO, '').call(3, ECHO, ''), 1],
  ['DATA on an idle stream', (raw) => raw.frame(FrameType.data, 0, 7, 'x'), 1],
  ['RST_STREAM on an idle stream', (raw) => raw.reset(7, 8), 1],
  ['RST_STREAM on stream 0', (raw) => raw.reset(0, 8), 1],
  ['RST_STREAM of three bytes', (raw) => raw.frame(FrameType.rstStream, 0, 1, 'abc'), 6],
  ['WINDOW_UPDATE on an idle stream', (raw) => raw.windowUpdate(9, 1), 1],
  ['WINDOW_UPDATE of 0', (raw) => raw.windowUpdate(0, 0), 1],
  ['WINDOW_UPDATE over the end', (raw) => raw.windowUpdate(0, 0x7fffffff), 3],
  ['WINDOW_UPDATE of five bytes', (raw) => raw.frame(FrameType.windowUpdate, 0, 0, 'abcde'), 6],
  ['PING of seven bytes', (raw) => raw.frame(FrameType.ping, 0, 0, '1234567'), 6],
  ['PING on a stream', (raw) => raw.frame(FrameType.ping, 0, 1, '12345678'), 1],
  ['SETTINGS on a stream', (raw) => raw.frame(FrameType.settings, 0, 1), 1],
  ['SETTINGS of five bytes', (raw) => raw.frame(FrameType.settings, 0, 0, 'abcde'), 6],
  ['an acknowledgement with settings', (raw) => raw.frame(FrameType.settings, 1, 0, 'abcdef'), 6],
  ['ENABLE_PUSH of 2', (raw) => raw.settings([2, 2]), 1],
  ['INITIAL_WINDOW_SIZE over the end', (raw) => raw.settings([4, 2 ** 31]), 3],
  ['MAX_FRAME_SIZE too small', (raw) => raw.settings([5, 16_383]), 1],
  ['MAX_FRAME_SIZE too large', (raw) => raw.settings([5, 2 ** 24]), 1],
  ['PUSH_PROMISE', (raw) => raw.frame(FrameType.pushPromise, 4, 1, 'abcd'), 1],
  ['PRIORITY on stream 0', (raw) => raw.frame(FrameType.priority, 0, 0, 'abcde'), 1],
  ['PRIORITY of four bytes', (raw) => raw.frame(FrameType.priority, 0, 1, 'abcd'), 6],
  ['GOAWAY of seven bytes', (raw) => raw.frame(FrameType.goAway, 0, 0, '1234567'), 6],
  ['CONTINUATION out of the blue', (raw) => raw.frame(FrameType.continuation, 4, 1, 'x'), 1],
  [
    'a frame inside a header block',
    (raw) => raw.frame(FrameType.headers, 0, 1, '').settings([]),
    1,
  ],
  [
    'CONTINUATION of another stream',
    (raw) => raw.frame(FrameType.headers, 0, 1, '').frame(FrameType.continuation, 4, 3, ''),
    1,
  ],
  ['a block that is no HPACK', (raw) => raw.frame(FrameType.headers, 4, 1, '\xff\xff'), 9],
  ['a frame that is too long', (raw) => raw.bytes(new Uint8Array([0, 64, 1, 0, 0, 0, 0, 0, 1])), 6],
  ['padding longer than HEADERS', (raw) => raw.frame(FrameType.headers, 12, 1, '\x09ab'), 1],
  ['priority fields cut', (raw) => raw.frame(FrameType.headers, 36, 1, 'abc'), 1],
  [
    'padding longer than DATA',
    (raw) => raw.headers(1, grpcFields(CHAT)).frame(FrameType.data, 8, 1, '\x05ab'),
    1,
  ],
];

test('what is wrong for all streams ends the connection, and only that', () => {
  for (const [what, offend, code] of CONNECTION_FAULTS) {
    const world = new RpcWorld();
    const raw = world.raw().open();
    world.settle();
    offend(raw);
    world.settle();
    assert.equal(raw.goAway()?.code, code, what);
    assert.ok(raw.ended, what);
    world.time.advance(2000);
    assert.ok(raw.closed, what);
    assertServes(world);
    assert.equal(world.grpc.connectionsCount(), 1);
  }
});

test('the first frame must be SETTINGS', () => {
  const world = new RpcWorld();
  const raw = world.raw();
  raw.bytes(new TextEncoder().encode('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'));
  raw.frame(FrameType.ping, 0, 0, '12345678');
  world.settle();
  assert.equal(raw.goAway()?.code, ErrorCode.protocolError);
});

const STREAM_FAULTS: readonly [string, (raw: RawHttp2) => void, number][] = [
  ['WINDOW_UPDATE of 0', (raw) => raw.windowUpdate(1, 0), 1],
  ['WINDOW_UPDATE over the end', (raw) => raw.windowUpdate(1, 0x7fffffff), 3],
  ['headers again without an end', (raw) => raw.headers(1, ['x', 'y']), 1],
  [
    'DATA behind the end',
    (raw) => raw.frame(FrameType.data, 1, 1).frame(FrameType.data, 0, 1, 'x'),
    5,
  ],
  [
    'more DATA than the window',
    (raw) => {
      for (let i = 0; i < 5; i++) raw.frame(FrameType.data, 0, 1, grpcMessage('x'.repeat(16_000)));
    },
    3,
  ],
];

test('what is wrong for one stream resets it, and only that', () => {
  for (const [what, offend, code] of STREAM_FAULTS) {
    const world = new RpcWorld();
    const heard: string[] = [];
    world.methods.stream('/test.Test/Sit', (call) => {
      call.onCancel((why) => heard.push(why));
      call.pause();
      call.receive({ onMessage: () => undefined, onHalfClose: () => undefined });
    });
    const raw = world.raw().open().headers(1, grpcFields('/test.Test/Sit'));
    world.settle();
    offend(raw);
    raw.call(3, ECHO, 'x');
    world.settle();
    assert.equal(raw.resetCode(1), code, what);
    assert.deepEqual(heard, ['canceled'], what);
    assert.equal(raw.goAway(), undefined, what);
    assert.equal(raw.field(3, 'grpc-status'), '0', what);
  }
});

const BAD_HEADS: readonly [string, string[]][] = [
  ['upper case', [...grpcFields(ECHO), 'Foo', 'x']],
  ['a connection header', [...grpcFields(ECHO), 'connection', 'close']],
  ['a pseudo-header behind a field', [...grpcFields(ECHO), ':path', '/']],
  ['a status in a request', [':status', '200', ...grpcFields(ECHO)]],
];

test('malformed requests are reset', () => {
  for (const [what, fields] of BAD_HEADS) {
    const world = new RpcWorld();
    const raw = world.raw().open().headers(1, fields).call(3, ECHO, 'x');
    world.settle();
    assert.equal(raw.resetCode(1), ErrorCode.protocolError, what);
    assert.equal(raw.field(3, 'grpc-status'), '0', what);
  }
});

test('what has no meaning is ignored', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().headers(1, grpcFields(CHAT));
  raw.frame(FrameType.priority, 0, 1, 'abcde').frame(FrameType.priority, 0, 99, 'abcde');
  raw.frame(0x77, 0xff, 1, 'whatever').frame(0x77, 0xff, 0, '');
  raw.frame(FrameType.goAway, 0, 0, '\0\0\0\0\0\0\0\0bye');
  raw.settings([0x77, 1, 6, 100_000, 3, 0]);
  raw.frame(FrameType.data, 1, 1, grpcMessage('still'));
  world.settle();
  assert.equal(latin1(raw.dataOf(1)), '\0\0\0\0\x05still');
});

test('frames for a stream that is over are ignored', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().headers(1, grpcFields('/test.Test/Nope'));
  world.settle();
  raw.frame(FrameType.data, 0, 1, 'x').windowUpdate(1, 5).reset(1, 8).call(3, ECHO, 'x');
  world.settle();
  assert.equal(raw.goAway(), undefined);
  assert.equal(raw.field(3, 'grpc-status'), '0');
});

test('a header block in many frames', () => {
  const world = new RpcWorld();
  const raw = world.raw().open();
  const block = raw.block([...grpcFields(ECHO), 'long', 'v'.repeat(50_000)]);
  raw.frame(FrameType.headers, 0, 1, block.subarray(0, 7));
  for (let at = 7; at < block.length; at += 10_000) {
    const end = Math.min(block.length, at + 10_000);
    const flags = end === block.length ? 4 : 0;
    raw.frame(FrameType.continuation, flags, 1, block.subarray(at, end));
  }
  raw.frame(FrameType.data, 1, 1, grpcMessage('x'));
  world.settle();
  assert.equal(raw.field(1, 'grpc-status'), '0');
});

test('headers that the client would not take are not sent', () => {
  const world = new RpcWorld();
  world.methods.unary('/test.Test/Fail', (call) => call.finish(13, 'x'.repeat(5000)));
  const raw = world.raw().open([6, 2000]).call(1, '/test.Test/Fail', '').call(3, ECHO, 'x');
  world.settle();
  assert.equal(raw.resetCode(1), ErrorCode.internalError);
  assert.equal(raw.field(3, 'grpc-status'), '0');
});

test('a header list over the limit resets its stream', () => {
  const world = new RpcWorld();
  const raw = world.raw().open();
  // One entry of 4000 bytes in the table, and 5000 references to it: a bomb of 20 MB.
  const entry = raw.block(['x', 'y']);
  assert.ok(entry.length > 0);
  const name = `a${'b'.repeat(3900)}`;
  const literal = new Uint8Array(2 + 3 + name.length + 1);
  literal.set([0x40, 0x7f, 0xbe, 0x1d], 0);
  for (let i = 0; i < name.length; i++) literal[4 + i] = name.charCodeAt(i);
  const bomb = new Uint8Array(4 + name.length + 1 + 5000);
  bomb.set(literal.subarray(0, 4 + name.length));
  bomb[4 + name.length] = 0;
  bomb.fill(0xbe, 5 + name.length);
  raw.frame(FrameType.headers, 5, 1, bomb).call(3, ECHO, 'x');
  world.settle();
  assert.equal(raw.resetCode(1), ErrorCode.frameSizeError);
  assert.equal(raw.field(3, 'grpc-status'), '0');
});

test('a flood of resets, and one of provoked resets', () => {
  const world = new RpcWorld();
  const raw = world.raw().open();
  world.methods.stream('/test.Test/Sit', () => undefined);
  const block = raw.block(grpcFields('/test.Test/Sit'));
  let streamId = 1;
  for (let i = 0; i <= HTTP2_RESETS_BURST && raw.goAway() === undefined; i++, streamId += 2) {
    raw.frame(FrameType.headers, 4, streamId, block).reset(streamId, 8);
    if (i % 1000 === 0) world.settle();
  }
  world.settle();
  assert.equal(raw.goAway()?.debug, 'too_many_resets');
  const sly = world.raw().open();
  streamId = 1;
  for (let i = 0; i <= HTTP2_RESETS_BURST && sly.goAway() === undefined; i++, streamId += 2) {
    sly.frame(FrameType.headers, 4, streamId, block).windowUpdate(streamId, 0);
    if (i % 1000 === 0) world.settle();
  }
  world.settle();
  assert.equal(sly.goAway()?.debug, 'too_many_resets');
  assertServes(world);
});

test('a flood of frames that bring nothing on', () => {
  const floods: ((raw: RawHttp2) => void)[] = [
    (raw) => raw.settings([]),
    (raw) => raw.frame(FrameType.priority, 0, 1, 'abcde'),
    (raw) => raw.frame(FrameType.data, 0, 1),
    (raw) => raw.frame(0x99, 0, 0, 'x'),
  ];
  for (const flood of floods) {
    const world = new RpcWorld();
    const raw = world.raw().open().headers(1, grpcFields(CHAT));
    for (let i = 0; i <= HTTP2_IDLE_FRAMES_BURST && !raw.ended; i++) {
      flood(raw);
      if (i % 1000 === 0) world.settle();
    }
    world.settle();
    assert.equal(raw.goAway()?.debug, 'too_many_idle_frames');
    assertServes(world);
  }
});

test('a flood of empty CONTINUATION', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().frame(FrameType.headers, 0, 1, '');
  for (let i = 0; i <= HTTP2_IDLE_FRAMES_BURST && !raw.ended; i++) {
    raw.frame(FrameType.continuation, 0, 1, '');
    if (i % 1000 === 0) world.settle();
  }
  world.settle();
  assert.equal(raw.goAway()?.code, ErrorCode.enhanceYourCalm);
});

test('a client that reads nothing: what it provokes is bounded', () => {
  const world = new RpcWorld({
    grpc: { keepalive: { minTimeMs: 0, intervalMs: 0, timeoutMs: 0 } },
  });
  world.methods.unary('/test.Test/Big', (call) => call.respond(new Uint8Array(1_000_000)));
  const raw = world.raw().open([4, 0x7fffffff]);
  raw.windowUpdate(0, 0x7fff0000 - 65_535);
  world.settle();
  raw.connection.pause();
  const block = raw.block(grpcFields('/test.Test/Big'));
  for (let i = 0; i < 100; i++) {
    raw.frame(FrameType.headers, 4, 1 + 2 * i, block);
    raw.frame(FrameType.data, 1, 1 + 2 * i, grpcMessage(''));
    world.settle();
  }
  assert.ok(raw.connection.bufferedBytes() > 2000, 'the server has stopped reading');
  assertServes(world);
  raw.connection.resume();
  world.settle();
  assert.equal(raw.of(FrameType.headers).filter((each) => (each.flags & 1) === 1).length, 100);
});

test('windows of 0: answers wait up to a bound, then streams are refused', () => {
  const world = new RpcWorld({ grpc: { outputBytesMax: 64 * 1_048_576 } });
  world.methods.unary('/test.Test/Big', (call) => call.respond(new Uint8Array(4_000_000)));
  const raw = world.raw().open([4, 0]);
  for (let i = 0; i < 20; i++) raw.call(1 + 2 * i, '/test.Test/Big', '');
  world.settle();
  const refused = raw.of(FrameType.rstStream).map((each) => each.streamId);
  assert.deepEqual(refused, [35, 37, 39], 'after 64 MiB');
  assert.ok(raw.lines(1).length === 1);
  assertServes(world);
  raw.connection.reset();
  world.settle();
  const again = world.raw().open([4, 0]);
  for (let i = 0; i < 16; i++) again.call(1 + 2 * i, '/test.Test/Big', '');
  world.settle();
  assert.deepEqual(again.of(FrameType.rstStream), [], 'what the lost connection held is free');
});

test('a large answer that waits does not refuse the calls beside it', () => {
  const world = new RpcWorld();
  world.methods.unary('/test.Test/Big', (call) => call.respond(new Uint8Array(100_000_000)));
  const raw = world.raw().open().call(1, '/test.Test/Big', '').call(3, ECHO, 'fine');
  world.settle();
  assert.deepEqual(raw.of(FrameType.rstStream), []);
  raw.windowUpdate(0, 1_000_000);
  world.settle();
  assert.equal(latin1(raw.dataOf(3)), '\0\0\0\0\x04fine');
});

test('unread acknowledgements end in a cut', () => {
  const world = new RpcWorld({
    grpc: { keepalive: { minTimeMs: 0, intervalMs: 0, timeoutMs: 0 } },
  });
  const raw = world.raw().open();
  world.settle();
  raw.connection.pause();
  // The pipe takes 256 KiB, then acknowledgements pile up; slowly, so that nothing else is too
  // much.
  const pings = Math.ceil((HTTP2_CONTROL_BYTES_MAX + 300_000) / 17) + 100;
  for (let i = 0; i < pings && !raw.closed; i++) {
    raw.frame(FrameType.ping, 0, 0, '12345678');
    if (i % 1000 === 999) world.time.advance(1000);
  }
  world.time.advance(5000);
  raw.connection.resume();
  world.settle();
  assert.ok(raw.closed);
  assertServes(world);
});

test('the lines of frames read well', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().reset(1, 8);
  world.settle();
  assert.deepEqual(raw.frames.slice(0, 1).map(describeFrame), ['SETTINGS']);
});
