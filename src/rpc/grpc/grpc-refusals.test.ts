// Requests that the gRPC server refuses, by their head or their message: code, words and framing as
// seen on the wire of etcd 3.7.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes, fromLatin1, latin1 } from '../../base/bytes.js';
import { ErrorCode, FrameType } from '../../wire/http2/frames.js';
import { grpcFields, grpcFieldsWithout, grpcMessage } from '../../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';

const ECHO = '/test.Test/Echo';
const CHAT = '/test.Test/Chat';

/** Header fields behind those of a proper request, or instead of them; what comes back. */
interface RefusedRow {
  readonly what: string;
  readonly fields: readonly string[];
  readonly http?: string;
  readonly code: number;
  readonly message: string;
}

function withPath(path: string): string[] {
  return [...grpcFieldsWithout(ECHO, ':path')].flatMap((each, at) =>
    at === 0 ? [':path', path, each] : [each],
  );
}

const REFUSED: readonly RefusedRow[] = [
  {
    what: 'unknown method',
    fields: withPath('/test.Test/Nope'),
    code: 12,
    message: 'unknown method Nope for service test.Test',
  },
  {
    what: 'unknown service',
    fields: withPath('/nope.Svc/Get'),
    code: 12,
    message: 'unknown service nope.Svc',
  },
  {
    what: 'path without a second slash',
    fields: withPath('/nope'),
    code: 12,
    message: 'malformed method name: "/nope"',
  },
  {
    what: 'path without any slash',
    fields: withPath('nope'),
    code: 12,
    message: 'malformed method name: "nope"',
  },
  {
    what: 'content-type of a text',
    fields: [...grpcFieldsWithout(ECHO, 'content-type'), 'content-type', 'text/plain'],
    http: '415',
    code: 3,
    message: 'invalid gRPC request content-type "text/plain"',
  },
  {
    what: 'content-type missing',
    fields: grpcFieldsWithout(ECHO, 'content-type'),
    http: '415',
    code: 3,
    message: 'invalid gRPC request content-type ""',
  },
  {
    what: 'content-type that only begins alike',
    fields: [...grpcFieldsWithout(ECHO, 'content-type'), 'content-type', 'application/grpc-web'],
    http: '415',
    code: 3,
    message: 'invalid gRPC request content-type "application/grpc-web"',
  },
  {
    what: 'GET',
    fields: [':method', 'GET', ...grpcFieldsWithout(ECHO, ':method')],
    http: '405',
    code: 13,
    message: 'Received a HEADERS frame with :method "GET" which should be POST',
  },
  {
    what: 'no authority',
    fields: grpcFieldsWithout(ECHO, ':authority'),
    http: '400',
    code: 13,
    message: 'no host or :authority header present',
  },
  {
    what: 'two hosts',
    fields: [...grpcFields(ECHO), 'host', 'a', 'host', 'b'],
    http: '400',
    code: 13,
    message:
      'num values of :authority: 1, num values of host: 2, both must only have 1 value as per HTTP/2 spec',
  },
  {
    what: 'timeout without a unit that is known',
    fields: [...grpcFields(ECHO), 'grpc-timeout', 'zz'],
    http: '400',
    code: 13,
    message: 'malformed grpc-timeout: transport: timeout unit is not recognized: "zz"',
  },
  {
    what: 'timeout of one character',
    fields: [...grpcFields(ECHO), 'grpc-timeout', 'S'],
    http: '400',
    code: 13,
    message: 'malformed grpc-timeout: transport: timeout string is too short: "S"',
  },
  {
    what: 'timeout of ten characters',
    fields: [...grpcFields(ECHO), 'grpc-timeout', '1234567890S'],
    http: '400',
    code: 13,
    message: 'malformed grpc-timeout: transport: timeout string is too long: "1234567890S"',
  },
  {
    what: 'timeout that is no number',
    fields: [...grpcFields(ECHO), 'grpc-timeout', '-1S'],
    http: '400',
    code: 13,
    message: 'malformed grpc-timeout: strconv.ParseUint: parsing "-1": invalid syntax',
  },
  {
    what: 'timeout of nothing',
    fields: [...grpcFields(ECHO), 'grpc-timeout', '0m'],
    code: 4,
    message: 'context deadline exceeded',
  },
  {
    what: 'timeout that is over at once',
    fields: [...grpcFields(ECHO), 'grpc-timeout', '1n'],
    code: 4,
    message: 'context deadline exceeded',
  },
  {
    what: 'binary metadata that is none',
    fields: [...grpcFields(ECHO), 'foo-bin', '!!'],
    http: '400',
    code: 13,
    message:
      'malformed binary metadata "!!" in header "foo-bin": illegal base64 data at input byte 0',
  },
  {
    what: 'unknown encoding',
    fields: [...grpcFields(ECHO), 'grpc-encoding', 'zstd'],
    code: 12,
    message: 'grpc: Decompressor is not installed for grpc-encoding "zstd"',
  },
];

test('requests refused by their head: one frame, and a reset if the client still sends', () => {
  for (const { what, fields, http = '200', code, message } of REFUSED) {
    const world = new RpcWorld();
    const raw = world.raw().open().headers(1, fields).headers(3, fields, { ends: true });
    world.settle();
    const head = `:status=${http} content-type=application/grpc`;
    const line = `HEADERS end ${head} grpc-status=${code} grpc-message=${message}`;
    assert.deepEqual(raw.lines(1), [line, 'RST_STREAM 0'], what);
    assert.deepEqual(raw.lines(3), [line], what);
  }
});

/** DATA frames of a unary call, the last one with END_STREAM. */
const BAD_MESSAGES: readonly [string, string[], number, string][] = [
  ['none', [''], 2, 'EOF'],
  ['a prefix that is cut', ['\0\0\0'], 2, 'EOF'],
  ['a prefix without its message', ['\0\0\0\0\x05'], 2, 'unexpected EOF'],
  ['a message that is cut', ['\0\0\0\0\x05he'], 2, 'unexpected EOF'],
  [
    'too large by its declaration',
    ['\0\0\x20\0\x08'],
    8,
    'grpc: received message larger than max (2097160 vs. 2097152)',
  ],
  ['unknown flag', ['\x03\0\0\0\x01a'], 13, 'grpc: received unexpected payload format 3'],
  [
    'compressed without saying how',
    ['\x01\0\0\0\x01a'],
    13,
    'grpc: compressed flag set with identity or empty encoding',
  ],
];

test('unary calls refused by their message', () => {
  for (const [what, pieces, code, message] of BAD_MESSAGES) {
    const world = new RpcWorld();
    const raw = world.raw().open().headers(1, grpcFields(ECHO));
    pieces.forEach((piece, at) =>
      raw.frame(FrameType.data, at === pieces.length - 1 ? 1 : 0, 1, piece),
    );
    world.settle();
    assert.equal(raw.field(1, 'grpc-status'), String(code), what);
    assert.equal(raw.field(1, 'grpc-message'), message, what);
  }
});

test('a declared length is judged before its bytes come', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().headers(1, grpcFields(ECHO));
  raw.frame(FrameType.data, 0, 1, '\0\0\x20\0\x01');
  world.settle();
  assert.equal(raw.field(1, 'grpc-status'), '8');
  assert.equal(raw.resetCode(1), ErrorCode.noError);
});

test('a unary call runs with its first message; a second one is ignored', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().headers(1, grpcFields(ECHO));
  raw.frame(FrameType.data, 0, 1, concatBytes([grpcMessage('one'), grpcMessage('two')]));
  world.settle();
  assert.equal(latin1(raw.dataOf(1)), '\0\0\0\0\x03one');
  assert.equal(raw.resetCode(1), ErrorCode.noError);
});

test('what follows the message of a unary call is ignored, rubbish too', () => {
  for (const rubbish of ['\x09\x09', '\0\xff\xff\xff\xff', '\0\0\0\0\x05he']) {
    const world = new RpcWorld();
    let answer: (() => void) | undefined;
    world.methods.unary('/test.Test/Late', (call, request) => {
      answer = () => call.respond(request);
    });
    const raw = world.raw().open().headers(1, grpcFields('/test.Test/Late'));
    raw.frame(FrameType.data, 1, 1, concatBytes([grpcMessage('one'), fromLatin1(rubbish)]));
    world.settle();
    answer?.();
    world.settle();
    assert.equal(raw.field(1, 'grpc-status'), '0');
    assert.equal(latin1(raw.dataOf(1)), '\0\0\0\0\x03one');
  }
});

test('messages are put together from any pieces', () => {
  const world = new RpcWorld();
  const raw = world.raw().open().headers(1, grpcFields(CHAT));
  const messages = ['', 'a', 'x'.repeat(300), 'y'.repeat(20_000), 'z'];
  const all = concatBytes(messages.map((each) => grpcMessage(each)));
  for (let at = 0, step = 1; at < all.length; at += step, step = (step * 7) % 1000) {
    raw.frame(FrameType.data, 0, 1, all.subarray(at, at + step));
  }
  raw.frame(FrameType.data, 1, 1);
  world.settle();
  assert.deepEqual(raw.dataOf(1), all);
  assert.equal(raw.field(1, 'grpc-status'), '0');
});
