// The gRPC server as a raw client sees it, on virtual time: framing, deadlines, metadata, pings,
// the stop. Refusals have their own file, and so have streams and windows.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes, fromLatin1, latin1 } from '../../base/bytes.js';
import { Code, Errors } from '../../base/errors.js';
import { ErrorCode, FrameType } from '../../wire/http2/frames.js';
import { nodeCompression } from '../../host/node/node-compression.js';
import { grpcFields, grpcFieldsWithout, grpcMessage } from '../../../test/doubles/raw-http2.js';
import { observerTo, RpcWorld } from '../../../test/doubles/rpc-world.js';
import type { CancelReason, ServerCall } from '../server-call.js';
import type { SlowCall } from './slow-calls.js';

const ECHO = '/test.Test/Echo';
const CHAT = '/test.Test/Chat';

test('the settings of etcd, once the client has spoken', () => {
  const world = new RpcWorld();
  const raw = world.raw();
  world.settle();
  assert.equal(raw.frames.length, 0, 'which protocol it is comes first');
  raw.open();
  world.settle();
  const [settings, window, ack] = raw.frames;
  assert.equal(settings?.type, FrameType.settings);
  assert.deepEqual(
    [...(settings?.payload ?? [])],
    [0, 5, 0, 0, 0x40, 0, 0, 3, 0xff, 0xff, 0xff, 0xff, 0, 4, 0, 0, 0xff, 0xff],
  );
  assert.equal(window?.type, FrameType.windowUpdate);
  assert.equal(ack?.flags, 1);
});

test('an answer is headers, data, trailers', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().call(1, ECHO, 'hello');
  world.settle();
  assert.deepEqual(raw.lines(1), [
    'HEADERS :status=200 content-type=application/grpc',
    'DATA \0\0\0\0\x05hello',
    'HEADERS end grpc-status=0 grpc-message=',
  ]);
  raw.call(3, ECHO, '');
  world.settle();
  assert.equal(raw.lines(3)[1], 'DATA \0\0\0\0\0');
});

test('padding counts for the windows and nothing else', () => {
  const world = new RpcWorld();
  const raw = world.raw().open();
  const block = raw.block(grpcFields(ECHO));
  const padded = concatBytes([new Uint8Array([3]), block, new Uint8Array(3)]);
  raw.frame(FrameType.headers, 4 + 8, 1, padded);
  const body = concatBytes([new Uint8Array([200]), grpcMessage('hello'), new Uint8Array(200)]);
  raw.frame(FrameType.data, 1 + 8, 1, body);
  world.settle();
  assert.equal(latin1(raw.dataOf(1)), '\0\0\0\0\x05hello');
});

test('the subtype is echoed, and gzip is answered with gzip', () => {
  const world = new RpcWorld();
  const raw = world.raw().open();
  raw.headers(1, [
    ...grpcFieldsWithout(ECHO, 'content-type'),
    'content-type',
    'application/grpc+proto',
  ]);
  raw.frame(FrameType.data, 1, 1, grpcMessage('a'));
  const packed = latin1(nodeCompression.gzip(fromLatin1('hello')));
  raw.headers(3, [...grpcFields(ECHO), 'grpc-encoding', 'gzip']);
  raw.frame(FrameType.data, 1, 3, grpcMessage(packed, 1));
  raw.headers(5, [...grpcFields(ECHO), 'grpc-encoding', 'gzip']);
  raw.frame(FrameType.data, 1, 5, grpcMessage('plain'));
  world.settle();
  assert.equal(raw.field(1, 'content-type'), 'application/grpc+proto');
  for (const [id, text] of [
    [3, 'hello'],
    [5, 'plain'],
  ] as const) {
    assert.equal(raw.field(id, 'grpc-encoding'), 'gzip');
    const data = raw.dataOf(id);
    assert.equal(data[0], 1);
    const unpacked = nodeCompression.gunzip(data.subarray(5), 100);
    assert.ok(unpacked instanceof Uint8Array);
    assert.equal(latin1(unpacked), text);
  }
});

test('gzip that is none, or grows too large', () => {
  const world = new RpcWorld({ grpc: { receiveBytesMax: 1000 } });
  const raw = world.raw().open();
  const bomb = latin1(nodeCompression.gzip(new Uint8Array(100_000)));
  raw.headers(1, [...grpcFields(ECHO), 'grpc-encoding', 'gzip']);
  raw.frame(FrameType.data, 1, 1, grpcMessage(bomb, 1));
  raw.headers(3, [...grpcFields(ECHO), 'grpc-encoding', 'gzip']);
  raw.frame(FrameType.data, 1, 3, grpcMessage('nonsense', 1));
  world.settle();
  const words = 'grpc: received message after decompression larger than max 1000';
  assert.equal(raw.field(1, 'grpc-message'), words);
  assert.equal(raw.field(1, 'grpc-status'), '8');
  assert.equal(raw.field(3, 'grpc-status'), '13');
});

test('gzip that is damaged, in the words of Go', () => {
  const packed = nodeCompression.gzip(fromLatin1('hello'));
  const flipped = packed.slice();
  flipped[packed.length - 6] = (flipped[packed.length - 6] ?? 0) ^ 1;
  const start = 'grpc: failed to decompress the message';
  const later = 'grpc: failed to read decompressed data';
  const rows: [Uint8Array, string][] = [
    [new Uint8Array(0), `${start}: EOF`],
    [packed.subarray(0, 9), `${start}: unexpected EOF`],
    [new Uint8Array(3).fill(1), `${start}: unexpected EOF`],
    [new Uint8Array(20).fill(1), `${start}: gzip: invalid header`],
    [packed.subarray(0, 10), `${later}: unexpected EOF`],
    [packed.subarray(0, packed.length - 3), `${later}: unexpected EOF`],
    [flipped, `${later}: gzip: invalid checksum`],
    [concatBytes([packed, new Uint8Array(12).fill(7)]), `${later}: gzip: invalid header`],
  ];
  for (const [bytes, words] of rows) {
    const world = new RpcWorld();
    const raw = world.raw().open();
    raw.headers(1, [...grpcFields(ECHO), 'grpc-encoding', 'gzip']);
    raw.frame(FrameType.data, 1, 1, grpcMessage(latin1(bytes), 1));
    world.settle();
    assert.equal(raw.field(1, 'grpc-message'), words);
    assert.equal(raw.field(1, 'grpc-status'), '13');
  }
});

test('words of a status are percent-encoded', () => {
  const world = new RpcWorld();
  world.methods.unary('/test.Test/Fail', (call) =>
    call.finish(Code.internal, '50% \u00a0 \u00fc\n'),
  );
  const raw = world.raw().open().call(1, '/test.Test/Fail', '');
  world.settle();
  assert.equal(raw.field(1, 'grpc-message'), '50%25 %C2%A0 %C3%BC%0A');
});

test('metadata, authority and deadline as the handler sees them', () => {
  const world = new RpcWorld();
  const calls: ServerCall[] = [];
  world.methods.unary('/test.Test/Look', (call) => {
    calls.push(call);
    call.respond(new Uint8Array(0));
  });
  world.time.advance(1000);
  const more = ['token', 'a', 'token', 'b', 'x-bin', 'AQI=', 'grpc-timeout', '3S'];
  world.raw().open().call(1, '/test.Test/Look', '', more);
  world.settle();
  const [call] = calls;
  assert.equal(call?.metadata('token'), 'a');
  assert.deepEqual(call?.metadataAll('token'), ['a', 'b']);
  assert.equal(call?.metadata('x-bin'), '\x01\x02');
  assert.equal(call?.metadata('nope'), undefined);
  assert.equal(call?.authority, 'test');
  assert.equal(call?.deadlineUs, 4_000_000);
  assert.equal(call?.peer.secure, false);
});

test('a deadline that passes: the handler hears of it, and may choose the words', () => {
  const world = new RpcWorld();
  const reasons: CancelReason[] = [];
  world.methods.unary('/test.Test/Wait', (call) => call.onCancel((why) => reasons.push(why)));
  world.methods.unary('/test.Test/Words', (call) =>
    call.onCancel(() => call.finish(Code.unavailable, 'etcdserver: request timed out')),
  );
  const raw = world.raw().open();
  raw.call(1, '/test.Test/Wait', '', ['grpc-timeout', '100m']);
  raw.call(3, '/test.Test/Words', '', ['grpc-timeout', '100m']);
  raw.headers(5, [...grpcFields(ECHO), 'grpc-timeout', '100m']);
  world.time.advance(99);
  assert.equal(raw.lines(1).length, 0);
  world.time.advance(30);
  assert.equal(raw.field(1, 'grpc-message'), 'context deadline exceeded');
  assert.equal(raw.field(1, 'grpc-status'), '4');
  assert.equal(raw.field(3, 'grpc-message'), 'etcdserver: request timed out');
  assert.equal(raw.field(5, 'grpc-status'), '4', 'the message never came');
  assert.deepEqual(reasons, ['deadline']);
});

test('a reset or a lost connection cancels, once; later answers are ignored', () => {
  const world = new RpcWorld();
  const heard: string[] = [];
  const open: ServerCall[] = [];
  world.methods.unary('/test.Test/Wait', (call) => {
    open.push(call);
    call.onCancel((why) => heard.push(`${call.metadata('n')} ${why}`));
  });
  const raw = world.raw().open();
  raw.call(1, '/test.Test/Wait', '', ['n', 'one']).call(3, '/test.Test/Wait', '', ['n', 'two']);
  world.settle();
  raw.reset(1, ErrorCode.cancel);
  world.settle();
  assert.deepEqual(heard, ['one canceled']);
  raw.connection.reset();
  world.settle();
  assert.deepEqual(heard, ['one canceled', 'two canceled']);
  for (const call of open) {
    assert.ok(call.isOver());
    call.respond(new Uint8Array(1));
    call.finish(Code.ok, '');
  }
  world.settle();
  assert.equal(world.grpc.connectionsCount(), 0);
});

test('interceptor and observer', () => {
  const log: string[] = [];
  const world = new RpcWorld({
    grpc: {
      intercept: (call, kind) =>
        call.metadata('refuse') === undefined
          ? undefined
          : { kind: 'etcd-error', code: Code.unavailable, message: `no ${kind}` },
      observer: observerTo(log),
    },
  });
  const raw = world.raw().open().call(1, ECHO, 'abc').call(3, CHAT, 'x', ['refuse', '1']);
  world.settle();
  assert.equal(raw.field(3, 'grpc-message'), 'no stream');
  assert.deepEqual(log, [
    `started ${ECHO} unary`,
    'received 3',
    'sent 3',
    'finished 0',
    `started ${CHAT} stream`,
    'refused 14',
  ]);
});

test('a unary call that takes too long is told of, from its request on', () => {
  const told: SlowCall[] = [];
  const slowCalls = { limitMs: 300, tell: (call: SlowCall) => told.push(call) };
  const world = new RpcWorld({ grpc: { slowCalls } });
  world.methods.unary('/test.Test/Wait', (call, request) => {
    world.time.after(Number(latin1(request)), () => call.respond(request));
  });
  const raw = world.raw().open();
  for (const [id, delayMs] of [
    [1, '300'],
    [3, '301'],
  ] as const) {
    raw.headers(id, grpcFields('/test.Test/Wait'));
    world.time.advance(5000);
    raw.frame(FrameType.data, 1, id, grpcMessage(delayMs));
    world.time.advance(1000);
  }
  const seen = told.map(({ path, tookUs, answerBytes }) => [path, tookUs, answerBytes]);
  assert.deepEqual(seen, [['/test.Test/Wait', 301_000, 3]]);
});

test('the slow calls of a burst are reported in groups', () => {
  const told = [];
  const tell = ({ count, tookUs }) => told.push(`${count} ${tookUs / 1000}`);
  const world = new RpcWorld({ grpc: { slowCalls: { limitMs: 300, tell } } });
  const waiting = [];
  world.methods.unary('/test.Test/Wait', (call) => waiting.unshift(call));
  world.methods.unary('/test.Test/Other', (call) => waiting.unshift(call));
  const [one, other] = [world.raw().open(), world.raw().open()];
  for (const round of [0, 1000]) {
    world.time.advance(1);
    other.call(round + 1, '/test.Test/Other', '');
    world.time.advance(100);
    one.call(round + 1, '/test.Test/Other', '').call(round + 3, '/test.Test/Wait', '');
    world.time.advance(100);
    for (let i = 0; i < 100; i++) one.call(round + 5 + 2 * i, '/test.Test/Wait', '');
    world.time.advance(400);
    for (const call of waiting.splice(0)) call.respond(new Uint8Array());
    world.settle();
    assert.deepEqual(told.splice(0), [...Array(16).fill('1 400'), '85 500', '1 500', '1 600']);
  }
});

test('a server stream waits for its one request and the half-close', () => {
  const world = new RpcWorld();
  world.methods.serverStream('/test.Test/Count', (call, request) => {
    for (let i = 0; i < (request[0] ?? 0); i++) call.send(new Uint8Array([i]));
    call.finish(Code.ok, '');
  });
  const raw = world.raw().open().call(1, '/test.Test/Count', '\x03');
  raw.headers(3, grpcFields('/test.Test/Count'), { ends: true });
  raw.headers(5, grpcFields('/test.Test/Count'));
  raw.frame(FrameType.data, 1, 5, concatBytes([grpcMessage('a'), grpcMessage('b')]));
  world.settle();
  assert.deepEqual([...raw.dataOf(1)], [0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 1, 1, 0, 0, 0, 0, 1, 2]);
  assert.match(raw.field(3, 'grpc-message') ?? '', /^cardinality violation: received no request/);
  assert.match(raw.field(5, 'grpc-message') ?? '', /^cardinality violation: received multiple/);
});

test('a stream that ends in the midst of a prefix: as if it were not there', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().headers(1, grpcFields(CHAT));
  raw.frame(FrameType.data, 1, 1, concatBytes([grpcMessage('a'), fromLatin1('\0\0')]));
  world.settle();
  assert.equal(raw.field(1, 'grpc-status'), '0');
});

test('a stream that ends in the midst of a message', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().headers(1, grpcFields(CHAT));
  raw.frame(FrameType.data, 1, 1, '\0\0\0\0\x05he');
  world.settle();
  assert.equal(raw.field(1, 'grpc-message'), 'unexpected EOF');
  assert.equal(raw.field(1, 'grpc-status'), '13');
});

test('more streams than announced are refused', () => {
  const world = new RpcWorld({ grpc: { concurrentStreamsMax: 2 } });
  const raw = world.raw().open();
  for (const id of [1, 3, 5]) raw.headers(id, grpcFields(CHAT));
  world.settle();
  assert.equal(raw.resetCode(5), ErrorCode.refusedStream);
  assert.equal(raw.resetCode(1), undefined);
  raw.frame(FrameType.data, 1, 1);
  world.settle();
  raw.headers(7, grpcFields(CHAT));
  world.settle();
  assert.equal(raw.resetCode(7), undefined);
});

test('pings: ours after the interval, a cut without an answer', () => {
  const world = new RpcWorld();
  const raw = world.raw().open();
  world.settle();
  world.time.advance(7_190_000);
  assert.equal(raw.of(FrameType.ping).length, 0);
  world.time.advance(12_000);
  assert.equal(raw.of(FrameType.ping).length, 1);
  assert.equal(raw.ended || raw.closed, false);
  world.time.advance(25_000);
  assert.ok(raw.closed);
  const answering = world.raw().open();
  world.time.advance(7_202_000);
  const [ping] = answering.of(FrameType.ping);
  assert.ok(ping !== undefined);
  answering.frame(FrameType.ping, 1, 0, ping.payload);
  world.time.advance(60_000);
  assert.equal(answering.closed, false);
});

test('pings: four fast ones of the client are too many', () => {
  const world = new RpcWorld();
  const raw = world.raw().open();
  for (let i = 0; i < 3; i++) raw.frame(FrameType.ping, 0, 0, '12345678');
  world.settle();
  assert.equal(raw.of(FrameType.ping).filter((each) => each.flags === 1).length, 3);
  assert.equal(raw.goAway(), undefined);
  raw.frame(FrameType.ping, 0, 0, '12345678');
  world.settle();
  const { code, debug } = raw.goAway() ?? {};
  assert.deepEqual([code, debug], [ErrorCode.enhanceYourCalm, 'too_many_pings']);
  assert.ok(raw.ended);
});

test('pings: one after a response is acknowledged with the next response, or within 5 ms', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().call(1, ECHO, 'hello');
  const acksAfterPing = () => {
    world.settle();
    raw.frame(FrameType.ping, 0, 0, '12345678');
    world.settle();
    return raw.of(FrameType.ping).length;
  };
  assert.equal(acksAfterPing(), 0);
  raw.call(3, ECHO, 'hello');
  assert.equal(acksAfterPing(), 1);
  world.time.advance(5);
  assert.equal(raw.of(FrameType.ping).length, 2);
  assert.equal(acksAfterPing(), 3, 'a keepalive does not wait');
});

test("pings: grpc-go's bandwidth probe waits for 32 KB of responses, another ping or a second", () => {
  const world = new RpcWorld();
  const raw = world.raw().open();
  let streamId = -1;
  let earlierAcks = 0;
  const acksAfter = (act) => {
    act();
    world.settle();
    return raw.of(FrameType.ping).length - earlierAcks;
  };
  const respond = (sizeBytes) => () => {
    streamId += 2;
    raw.call(streamId, ECHO, 'x'.repeat(sizeBytes));
  };
  const probe = () => raw.frame(FrameType.ping, 0, 0, '\x02\x04\x10\x10\x09\x0e\x07\x07');
  const keepalive = () => raw.frame(FrameType.ping, 0, 0, '\0'.repeat(8));
  const wait = (ms) => () => world.time.advance(ms);
  for (; earlierAcks < 10; earlierAcks++) {
    assert.deepEqual([respond(5), probe, wait(5)].map(acksAfter), [0, 0, 1], 'a first probe');
  }
  assert.deepEqual(
    [respond(5), probe, respond(5), wait(899), wait(1)].map(acksAfter),
    [0, 0, 0, 0, 1],
  );
  assert.deepEqual([respond(5), probe, keepalive].map(acksAfter), [1, 1, 3]);
  const third = respond(11_000);
  assert.deepEqual([third, probe, third, third].map(acksAfter), [3, 3, 3, 4]);
  assert.deepEqual([third, third, probe, wait(5)].map(acksAfter), [4, 4, 4, 5], 'a large sample');
  assert.equal(acksAfter(wait(2000)), 5);
  const later = [respond(5), probe, wait(899), wait(1)];
  assert.deepEqual(later.map(acksAfter), [5, 5, 5, 6], 'each held probe has a timer');
});

test('pings: the acknowledgement does not wait while a response needs a larger window', () => {
  const world = new RpcWorld();
  world.methods.unary('/test.Test/Large', (call) => call.respond(new Uint8Array(200_000)));
  const raw = world.raw().open().call(1, '/test.Test/Large', '');
  world.settle();
  raw.frame(FrameType.ping, 0, 0, '12345678');
  world.settle();
  assert.equal(raw.of(FrameType.ping).length, 1);
});

test('a request that must be refused anyway is not even read', () => {
  const told: string[] = [];
  const observer = observerTo(told);
  const world = new RpcWorld({ grpc: { observer, intercept: () => assert.fail('it was read') } });
  world.methods.unary('/test.Test/Full', assert.fail, { refuses: () => Errors.tooManyRequests });
  const raw = world.raw().open().call(1, '/test.Test/Full', 'a').call(3, '/test.Test/Full', 'b');
  world.settle();
  const refusal = 'grpc-status=2 grpc-message=etcdserver: too many requests';
  for (const stream of [1, 3]) {
    assert.deepEqual(raw.lines(stream), [
      `HEADERS end :status=200 content-type=application/grpc ${refusal}`,
    ]);
  }
  const refused = ['started /test.Test/Full unary', 'received 1', 'refused 2'];
  assert.deepEqual(told, [...refused, ...refused]);
  raw.headers(5, grpcFields('/test.Test/Full')).frame(FrameType.data, 0, 5, '\0\0\x10\0\0');
  world.settle();
  assert.equal(raw.field(5, 'grpc-status'), '2', 'a large one is refused at its prefix');
});

test('a graceful stop: told, waited for, cut', () => {
  const world = new RpcWorld();
  const open: ServerCall[] = [];
  world.methods.unary('/test.Test/Wait', (call) => open.push(call));
  const idle = world.raw().open();
  const busy = world.raw().open().call(1, '/test.Test/Wait', '');
  const stuck = world.raw().open().call(1, '/test.Test/Wait', '');
  world.settle();
  let stopped = 0;
  world.grpc.stop(10_000, () => stopped++);
  world.settle();
  const { code, debug } = idle.goAway() ?? {};
  assert.deepEqual([code, debug], [ErrorCode.noError, 'graceful_stop']);
  for (const raw of [idle, busy]) {
    raw.frame(FrameType.ping, 1, 0, raw.of(FrameType.ping)[0]?.payload);
  }
  world.settle();
  assert.ok(idle.closed);
  busy.call(3, ECHO, 'late');
  open[0]?.respond(fromLatin1('done'));
  world.settle();
  assert.equal(latin1(busy.dataOf(1)), '\0\0\0\0\x04done');
  assert.ok(busy.closed);
  assert.equal(busy.lines(3).length, 0);
  assert.equal(stopped, 0);
  world.time.advance(10_001);
  assert.equal(stopped, 1);
  assert.ok(stuck.closed);
  assert.deepEqual(stuck.lines(1), [], 'no status for what is cut');
});

test('a stop waits for who reads slowly, and not for who reads nothing', () => {
  const world = new RpcWorld();
  world.methods.unary('/test.Test/Big', (call) => call.respond(new Uint8Array(200_000)));
  const [slow, stuck] = [0, 1].map(() => {
    const raw = world
      .raw()
      .open([4, 0x7fffffff])
      .windowUpdate(0, 0x7fff0000 - 65_535);
    world.settle();
    raw.call(1, '/test.Test/Big', '');
    world.settle();
    return raw;
  });
  assert.ok(slow !== undefined && stuck !== undefined);
  // All of the answer has been written; it is the client that has not taken it.
  for (const raw of [slow, stuck]) {
    raw.connection.pause();
    raw.call(3, '/test.Test/Big', '');
    world.settle();
  }
  world.grpc.stop(60_000, () => undefined);
  world.time.advance(9000);
  slow.connection.resume();
  world.settle();
  assert.equal(slow.dataOf(3).length, 200_005);
  assert.ok(slow.closed);
  world.time.advance(20_000);
  assert.equal(world.grpc.connectionsCount(), 0);
});
