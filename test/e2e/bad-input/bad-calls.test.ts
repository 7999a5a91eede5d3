// Calls that are not what gRPC or etcd asks for, on the plain client port: the status and the words
// are the real server's, and the same process answers a put after each.
//
// The first table is about framing, metadata and encodings, the second about fields of requests.
// Source of the words: grpc-go, etcd server/etcdserver/api/v3rpc; seen on etcd 3.7.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import {
  encodeAlarmRequest,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodeHashKVRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  newAlarmRequest,
  newCompactionRequest,
  newCompare,
  newDeleteRangeRequest,
  newHashKVRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
  type RequestOp,
  type TxnRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { assertServes, put, startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import {
  type CallOptions,
  type CallResult,
  framed,
  GrpcConnection,
} from '../../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../../harness/member-process.js';

const PUT = '/etcdserverpb.KV/Put';
const RANGE = '/etcdserverpb.KV/Range';
const RANGE_STREAM = '/etcdserverpb.KV/RangeStream';
const TXN = '/etcdserverpb.KV/Txn';
const COMPACT = '/etcdserverpb.KV/Compact';
const DELETE = '/etcdserverpb.KV/DeleteRange';
const HEALTH = '/grpc.health.v1.Health/Check';
const RECEIVE_BYTES_MAX = 2_097_152;

const GOOD = framed(encodePutRequest(newPutRequest({ key: 'k', value: Buffer.from('v') })));

interface Row {
  readonly name: string;
  readonly call: CallOptions;
  readonly httpStatus?: number;
  readonly code: number;
  /** A RegExp only where the words hold something that differs from build to build. */
  readonly words: string | RegExp;
}

function bytes(...values: number[]): Uint8Array {
  return Uint8Array.from(values);
}

function assertAnswer(row: Row, answer: CallResult): void {
  const seen = `${row.name}: HTTP ${answer.httpStatus}, ${answer.code} ${answer.message}`;
  assert.equal(answer.code, row.code, seen);
  assert.equal(answer.httpStatus, row.httpStatus ?? 200, seen);
  if (typeof row.words === 'string') assert.equal(answer.message, row.words, seen);
  else assert.match(answer.message, row.words, seen);
}

/** Between `proto:` and its complaint stands a blank or U+00A0, as the Go build happened to be. */
const NOT_PROTO =
  /^grpc: error unmarshalling request: proto:[ \u00a0]cannot parse invalid wire-format data$/;
const NOT_PROTO_STREAM =
  /^grpc: failed to unmarshal the received message: proto:[ \u00a0]cannot parse invalid wire-format data$/;

const WIRE_ROWS: readonly Row[] = [
  {
    name: 'unknown method of a known service',
    call: { path: '/etcdserverpb.KV/Nope', body: GOOD },
    code: 12,
    words: 'unknown method Nope for service etcdserverpb.KV',
  },
  {
    name: 'unknown service',
    call: { path: '/nope.Svc/Do', body: GOOD },
    code: 12,
    words: 'unknown service nope.Svc',
  },
  {
    name: 'path without a second slash',
    call: { path: '/nope', body: GOOD },
    code: 12,
    words: 'malformed method name: "/nope"',
  },
  {
    name: 'path without any slash',
    call: { path: 'nope', body: GOOD },
    code: 12,
    words: 'malformed method name: "nope"',
  },
  {
    name: 'declared length over the limit, payload never sent',
    call: { path: PUT, body: framed(bytes(), 0, RECEIVE_BYTES_MAX + 8), holdsOpen: true },
    code: 8,
    words: 'grpc: received message larger than max (2097160 vs. 2097152)',
  },
  {
    name: 'declared length of four gibibytes',
    call: { path: PUT, body: framed(bytes(1, 2, 3), 0, 0xffff_ffff), holdsOpen: true },
    code: 8,
    words: 'grpc: received message larger than max (4294967295 vs. 2097152)',
  },
  {
    name: 'gzip bomb',
    call: {
      path: PUT,
      headers: { 'grpc-encoding': 'gzip' },
      body: framed(gzipSync(Buffer.alloc(256 * 1024 * 1024)), 1),
    },
    code: 8,
    words: 'grpc: received message after decompression larger than max 2097152',
  },
  {
    name: 'gzip message that is none',
    call: { path: PUT, headers: { 'grpc-encoding': 'gzip' }, body: framed(bytes(1, 2, 3, 4), 1) },
    code: 13,
    words: /^grpc: failed to (decompress the message|read decompressed data): /,
  },
  {
    name: 'gzip message cut short',
    call: {
      path: PUT,
      headers: { 'grpc-encoding': 'gzip' },
      body: framed(gzipSync(Buffer.alloc(10_000, 1)).subarray(0, 20), 1),
    },
    code: 13,
    words: /^grpc: failed to (decompress the message|read decompressed data): /,
  },
  {
    name: 'bad protobuf, unary',
    call: { path: PUT, body: framed(bytes(0xff)) },
    code: 13,
    words: NOT_PROTO,
  },
  {
    name: 'bad protobuf, a length that leads out of the message',
    call: { path: PUT, body: framed(bytes(0x0a, 0x7f, 1)) },
    code: 13,
    words: NOT_PROTO,
  },
  {
    name: 'bad protobuf, group without its end',
    call: { path: PUT, body: framed(bytes(0x63)) },
    code: 13,
    words: NOT_PROTO,
  },
  {
    name: 'bad protobuf, stream',
    call: { path: RANGE_STREAM, body: framed(bytes(0xff)) },
    code: 13,
    words: NOT_PROTO_STREAM,
  },
  {
    name: 'invalid UTF-8 in a string field',
    call: { path: HEALTH, body: framed(bytes(0x0a, 2, 0xc3, 0x28)) },
    code: 13,
    words: 'grpc: error unmarshalling request: string field contains invalid UTF-8',
  },
  { name: 'no message at all', call: { path: PUT }, code: 2, words: 'EOF' },
  {
    name: 'no message at all, server stream',
    call: { path: RANGE_STREAM },
    code: 13,
    words: 'cardinality violation: received no request message from non-client-streaming RPC',
  },
  {
    name: 'truncated message',
    call: { path: PUT, body: framed(bytes(1, 2), 0, 10) },
    code: 2,
    words: 'unexpected EOF',
  },
  {
    name: 'truncated prefix',
    call: { path: PUT, body: bytes(0, 0, 0) },
    code: 2,
    words: 'EOF',
  },
  {
    name: 'compressed flag without an encoding',
    call: { path: PUT, body: framed(gzipSync('x'), 1) },
    code: 13,
    words: 'grpc: compressed flag set with identity or empty encoding',
  },
  {
    name: 'compressed flag with identity',
    call: { path: PUT, headers: { 'grpc-encoding': 'identity' }, body: framed(bytes(1), 1) },
    code: 13,
    words: 'grpc: compressed flag set with identity or empty encoding',
  },
  {
    name: 'unknown encoding',
    call: { path: PUT, headers: { 'grpc-encoding': 'zstd' }, body: GOOD },
    code: 12,
    words: 'grpc: Decompressor is not installed for grpc-encoding "zstd"',
  },
  {
    name: 'flag byte that is neither 0 nor 1',
    call: { path: PUT, body: framed(bytes(1), 3) },
    code: 13,
    words: 'grpc: received unexpected payload format 3',
  },
  {
    name: 'grpc-timeout with a unit that is none',
    call: { path: PUT, headers: { 'grpc-timeout': '1zz' }, body: GOOD },
    httpStatus: 400,
    code: 13,
    words: /^malformed grpc-timeout: transport: timeout unit is not recognized: "1zz"$/,
  },
  {
    name: 'grpc-timeout too long',
    call: { path: PUT, headers: { 'grpc-timeout': '123456789S' }, body: GOOD },
    httpStatus: 400,
    code: 13,
    words: /^malformed grpc-timeout: transport: timeout string is too long: "123456789S"$/,
  },
  {
    name: 'grpc-timeout too short',
    call: { path: PUT, headers: { 'grpc-timeout': 'S' }, body: GOOD },
    httpStatus: 400,
    code: 13,
    words: /^malformed grpc-timeout: transport: timeout string is too short: "S"$/,
  },
  {
    name: 'deadline passed on arrival',
    call: { path: PUT, headers: { 'grpc-timeout': '0n' }, body: GOOD },
    code: 4,
    words: 'context deadline exceeded',
  },
  {
    name: 'content-type of something else',
    call: { path: PUT, headers: { 'content-type': 'text/plain' }, body: GOOD },
    httpStatus: 415,
    code: 3,
    words: 'invalid gRPC request content-type "text/plain"',
  },
  {
    name: 'content-type that only begins like gRPC',
    call: { path: PUT, headers: { 'content-type': 'application/grpcx' }, body: GOOD },
    httpStatus: 415,
    code: 3,
    words: 'invalid gRPC request content-type "application/grpcx"',
  },
  {
    name: 'no content-type',
    call: { path: PUT, headers: { 'content-type': undefined }, body: GOOD },
    httpStatus: 415,
    code: 3,
    words: 'invalid gRPC request content-type ""',
  },
  {
    name: 'method GET',
    call: { path: PUT, headers: { ':method': 'GET' } },
    httpStatus: 405,
    code: 13,
    words: 'Received a HEADERS frame with :method "GET" which should be POST',
  },
  {
    name: 'binary metadata that is not base64',
    call: { path: PUT, headers: { 'x-bin': '***' }, body: GOOD },
    httpStatus: 400,
    code: 13,
    words: /^malformed binary metadata "\*\*\*" in header "x-bin": /,
  },
  {
    name: 'client-api-version that is not UTF-8',
    call: { path: PUT, headers: { 'client-api-version': '3\xff' }, body: GOOD },
    code: 3,
    words: 'etcdserver: invalid client api version',
  },
];

test('bad calls: status, words, and the server goes on', async (t) => {
  const server = await startServer(t);
  await t.test('calls that are not gRPC', () => callsThatAreNotGrpc(server));
  await t.test('of two messages of a unary call the second is ignored', () => twoMessages(server));
  await t.test('bad fields', () => badFields(server));
  await t.test('over the default limits', () => overTheLimits(server));
});

async function callsThatAreNotGrpc(server: MemberProcess): Promise<void> {
  for (const row of WIRE_ROWS) {
    const connection = new GrpcConnection(server.clientUrl);
    assertAnswer(row, await connection.call(row.call));
    // A fault of one call concerns that call: its connection goes on.
    await put(connection, 'k', row.name);
    connection.close();
    await assertServes(server, row.name);
  }
}

async function twoMessages(server: MemberProcess): Promise<void> {
  const connection = new GrpcConnection(server.clientUrl);
  const answer = await connection.call({ path: PUT, body: Buffer.concat([GOOD, GOOD]) });
  assert.equal(answer.code, 0);
  assert.equal(answer.messages.length, 1);
  connection.close();
  await assertServes(server, 'two messages');
}

function latin1(words: string): Uint8Array {
  return Buffer.from(words, 'latin1');
}

function putOp(key: string, value = ''): RequestOp {
  return newRequestOp({ requestPut: newPutRequest({ key, value: latin1(value) }) });
}

function rangeOp(key: string): RequestOp {
  return newRequestOp({ requestRange: newRangeRequest({ key }) });
}

function txn(request: Partial<TxnRequest>): CallOptions {
  return { path: TXN, body: framed(encodeTxnRequest(newTxnRequest(request))) };
}

function putOf(request: Parameters<typeof newPutRequest>[0]): CallOptions {
  return { path: PUT, body: framed(encodePutRequest(newPutRequest(request))) };
}

function rangeOf(request: Parameters<typeof newRangeRequest>[0], path = RANGE): CallOptions {
  return { path, body: framed(encodeRangeRequest(newRangeRequest(request))) };
}

function compactOf(revision: number): CallOptions {
  return {
    path: COMPACT,
    body: framed(encodeCompactionRequest(newCompactionRequest({ revision }))),
  };
}

function nested(levels: number): TxnRequest {
  let inner = newTxnRequest({ success: [putOp('deep')] });
  for (let level = 0; level < levels; level += 1) {
    inner = newTxnRequest({ success: [newRequestOp({ requestTxn: inner })] });
  }
  return inner;
}

/** Deeper than an encoder recurses: each level is a RequestOp in `success` with a txn in it. */
function deepTxn(levels: number): CallOptions {
  let lengthBytes = 0;
  const heads: Buffer[] = [];
  for (let level = 0; level < levels; level += 1) {
    for (const tag of [0x22, 0x12]) {
      const head = Buffer.from([tag, ...varint(lengthBytes)]);
      heads.push(head);
      lengthBytes += head.length;
    }
  }
  return { path: TXN, body: framed(Buffer.concat(heads.reverse())) };
}

function varint(value: number): number[] {
  const found: number[] = [];
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) found.push((rest % 128) | 128);
  return [...found, rest];
}

const EMPTY_KEY = 'etcdserver: key is not provided';
const FUTURE = 'etcdserver: mvcc: required revision is a future revision';
const COMPACTED = 'etcdserver: mvcc: required revision has been compacted';
const NOT_FOUND = 'etcdserver: key not found';
const many = Array.from({ length: 129 }, (_, i) => putOp(`m${i}`));

const FIELD_ROWS: readonly Row[] = [
  { name: 'range without a key', call: rangeOf({}), code: 3, words: EMPTY_KEY },
  {
    name: 'range stream without a key',
    call: rangeOf({}, RANGE_STREAM),
    code: 3,
    words: EMPTY_KEY,
  },
  { name: 'put without a key', call: putOf({}), code: 3, words: EMPTY_KEY },
  {
    name: 'delete without a key',
    call: { path: DELETE, body: framed(encodeDeleteRangeRequest(newDeleteRangeRequest())) },
    code: 3,
    words: EMPTY_KEY,
  },
  {
    name: 'txn: put without a key',
    call: txn({ success: [putOp('')] }),
    code: 3,
    words: EMPTY_KEY,
  },
  {
    name: 'txn: range without a key',
    call: txn({ failure: [rangeOp('')] }),
    code: 3,
    words: EMPTY_KEY,
  },
  {
    name: 'txn: compare without a key',
    call: txn({ compare: [newCompare()], success: [putOp('a')] }),
    code: 3,
    words: EMPTY_KEY,
  },
  {
    name: 'txn: an operation that is none',
    call: txn({ success: [newRequestOp()] }),
    code: 3,
    words: NOT_FOUND,
  },
  {
    name: 'txn: 129 operations',
    call: txn({ success: many }),
    code: 3,
    words: 'etcdserver: too many operations in txn request',
  },
  {
    name: 'txn: 200 levels deep',
    call: txn(nested(200)),
    code: 3,
    words: 'etcdserver: too many operations in txn request',
  },
  {
    name: 'txn: 20,000 levels deep',
    call: deepTxn(20_000),
    code: 13,
    words: 'grpc: error unmarshalling request: proto: exceeded maximum recursion depth',
  },
  {
    name: 'txn: one key put twice',
    call: txn({ success: [putOp('twice'), putOp('twice')] }),
    code: 3,
    words: 'etcdserver: duplicate key given in txn request',
  },
  {
    name: 'unknown sort order',
    call: rangeOf({ key: 'a', sortOrder: 7 }),
    code: 3,
    words: 'etcdserver: invalid sort option',
  },
  {
    name: 'unknown sort target',
    call: rangeOf({ key: 'a', sortTarget: -1 }),
    code: 3,
    words: 'etcdserver: invalid sort option',
  },
  {
    name: 'future revision',
    call: rangeOf({ key: 'a', revision: 1_000_000_000 }),
    code: 11,
    words: FUTURE,
  },
  {
    name: 'revision at the end of 64 bits',
    call: { path: RANGE, body: framed(bytes(0x0a, 1, 0x61, 0x20, ...maxInt64())) },
    code: 11,
    words: FUTURE,
  },
  {
    name: 'ignore_value on a missing key',
    call: putOf({ key: 'missing', ignoreValue: true }),
    code: 3,
    words: NOT_FOUND,
  },
  {
    name: 'ignore_lease on a missing key',
    call: putOf({ key: 'missing', ignoreLease: true }),
    code: 3,
    words: NOT_FOUND,
  },
  {
    name: 'ignore_value with a value',
    call: putOf({ key: 'a', value: latin1('v'), ignoreValue: true }),
    code: 3,
    words: 'etcdserver: value is provided',
  },
  {
    name: 'ignore_lease with a lease',
    call: putOf({ key: 'a', lease: 7n, ignoreLease: true }),
    code: 3,
    words: 'etcdserver: lease is provided',
  },
  {
    name: 'put with a lease that is none',
    call: putOf({ key: 'a', lease: 4711n }),
    code: 5,
    words: 'etcdserver: requested lease not found',
  },
  { name: 'compaction of the future', call: compactOf(1_000_000_000), code: 11, words: FUTURE },
  { name: 'compaction of a negative revision', call: compactOf(-5), code: 11, words: COMPACTED },
  {
    name: 'hash of a future revision',
    call: {
      path: '/etcdserverpb.Maintenance/HashKV',
      body: framed(encodeHashKVRequest(newHashKVRequest({ revision: 1_000_000_000 }))),
    },
    code: 11,
    words: FUTURE,
  },
  {
    name: 'hash of a negative revision',
    call: {
      path: '/etcdserverpb.Maintenance/HashKV',
      body: framed(encodeHashKVRequest(newHashKVRequest({ revision: -1 }))),
    },
    code: 3,
    words: 'etcdserver: negative revision',
  },
  {
    name: 'alarm action that is none (the real server dies of it)',
    call: {
      path: '/etcdserverpb.Maintenance/Alarm',
      body: framed(encodeAlarmRequest(newAlarmRequest({ action: 3 }))),
    },
    code: 3,
    words: 'etcdserver: unknown alarm action',
  },
  {
    name: 'health of an unknown service',
    call: { path: HEALTH, body: framed(bytes(0x0a, 1, 0x78)) },
    code: 5,
    words: 'unknown service',
  },
];

/** After a compaction at revision 5. */
const COMPACTED_ROWS: readonly Row[] = [
  {
    name: 'compacted revision',
    call: rangeOf({ key: 'a', revision: 2 }),
    code: 11,
    words: COMPACTED,
  },
  { name: 'compacted twice', call: compactOf(5), code: 11, words: COMPACTED },
  { name: 'compacted at revision 0', call: compactOf(0), code: 11, words: COMPACTED },
];

/** 2^63 - 1 as a varint. */
function maxInt64(): number[] {
  return [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f];
}

async function badFields(server: MemberProcess): Promise<void> {
  const connection = new GrpcConnection(server.clientUrl);
  for (const row of FIELD_ROWS) {
    assertAnswer(row, await connection.call(row.call));
    await assertServes(server, row.name);
  }
  for (let i = 0; i < 5; i += 1) await put(connection, 'history', `${i}`);
  assert.equal((await connection.call(compactOf(5))).code, 0);
  for (const row of COMPACTED_ROWS) assertAnswer(row, await connection.call(row.call));
  connection.close();
  await assertServes(server, 'compaction');
}

const TOO_LARGE = 'etcdserver: request is too large';

async function overTheLimits(server: MemberProcess): Promise<void> {
  const connection = new GrpcConnection(server.clientUrl);
  for (const sizeBytes of [1_572_864, 2_000_000]) {
    const name = `${sizeBytes} bytes of value`;
    const call = putOf({ key: 'a', value: Buffer.alloc(sizeBytes) });
    assertAnswer({ name, call, code: 3, words: TOO_LARGE }, await connection.call(call));
    await assertServes(server, name);
  }
  const answer = await connection.call(putOf({ key: 'a', value: Buffer.alloc(RECEIVE_BYTES_MAX) }));
  assert.equal(answer.code, 8);
  assert.match(answer.message, /^grpc: received message larger than max \(\d+ vs\. 2097152\)$/);
  connection.close();
  await assertServes(server, 'a message over the receive limit');
}

test('--max-request-bytes counts the entry as it goes into the log', async (t) => {
  const server = await startServer(t, { flags: ['--max-request-bytes=1000'] });
  const connection = new GrpcConnection(server.clientUrl);
  t.after(() => connection.close());
  assert.equal((await connection.call(putOf({ key: 'a', value: Buffer.alloc(977) }))).code, 0);
  // 977 or 978, as the id's varint takes nine or ten bytes; 979 is too much in any case.
  const call = putOf({ key: 'a', value: Buffer.alloc(979) });
  const row = { name: '979 bytes of value', call, code: 3, words: TOO_LARGE };
  assertAnswer(row, await connection.call(call));
  await assertServes(server, row.name);
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, WIRE_ROWS, FIELD_ROWS, COMPACTED_ROWS);
});
