// Protobuf's JSON both ways: values out of a body that comes in pieces, messages out of values, and
// text out of messages. test/interop/clients/json.test.ts asks Go's own decoder and encoder the same.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JSON_DEPTH_MAX, JSON_VALUES_MAX, PROTOBUF_DEPTH_MAX } from '../../base/limits.js';
import {
  type Compare,
  CompareDescription,
  decodeLeaseGrantRequest,
  decodePutRequest,
  decodeRangeRequest,
  decodeTxnRequest,
  encodeCompare,
  encodeRangeResponse,
  encodeWatchCreateRequest,
  encodeWatchResponse,
  LeaseGrantRequestDescription,
  newCompare,
  newRangeResponse,
  newWatchCreateRequest,
  newWatchResponse,
  PutRequestDescription,
  RangeRequestDescription,
  RangeResponseDescription,
  TxnRequestDescription,
  WatchCreateRequestDescription,
  WatchResponseDescription,
} from '../gen/etcdserverpb.js';
import { newKeyValue } from '../gen/mvccpb.js';
import { parseJson } from './json-read.js';
import { JsonValues } from './json-values.js';
import { JsonWriter, quotedForPages } from './json-write.js';

const BODY_BYTES_MAX = 2 * JSON_VALUES_MAX + 1;

/** The values of a body that comes in pieces of this size, and how it ends. */
function valuesOf(body: string, pieceBytes: number): string[] {
  const bytes = Buffer.from(body);
  const values = new JsonValues(BODY_BYTES_MAX);
  const found: string[] = [];
  for (let at = 0; at < bytes.length; at += pieceBytes) {
    // A socket's buffer, which is written over once it was looked at.
    const piece = Buffer.from(bytes.subarray(at, at + pieceBytes));
    values.add(piece);
    for (let value = values.next(); value !== undefined; value = values.next()) {
      found.push(Buffer.from(value).toString());
    }
    values.keep();
    piece.fill(0);
  }
  if (values.complaint !== '') return [...found, values.complaint];
  const end = values.end();
  return [...found, typeof end === 'string' ? end : Buffer.from(end).toString()];
}

test('a body is parted into its values, however it is cut', () => {
  const rows: [body: string, ...values: string[]][] = [
    ['', 'nothing'],
    [' \n\t', 'nothing'],
    ['{}', '{}', 'nothing'],
    [' {"a":"}"}\n[1, 2]"x"', '{"a":"}"}', '[1, 2]', '"x"', 'nothing'],
    ['{"a":"\\"\\\\"}{}', '{"a":"\\"\\\\"}', '{}', 'nothing'],
    ['12 -0.5e+1 7', '12', '-0.5e+1', '7'],
    ['nulltrue', 'null', 'true', 'nothing'],
    ['{"a":', 'cut'],
    ['1.', 'cut'],
    ['{}}', '{}', "invalid character '}' looking for beginning of value"],
    ['{b}', "invalid character 'b' looking for beginning of object key string"],
    ['{"a" 1}', "invalid character '1' after object key"],
    ['{"a":1 "b"}', `invalid character '"' after object key:value pair`],
    ['[1 2]', "invalid character '2' after array element"],
    ['[01]', "invalid character '1' after array element"],
    ['[-]', "invalid character ']' in numeric literal"],
    ['[1.]', "invalid character ']' after decimal point in numeric literal"],
    ['[1e]', "invalid character ']' in exponent of numeric literal"],
    ['trux', "invalid character 'x' in literal true (expecting 'e')"],
    ['"\n"', "invalid character '\\n' in string literal"],
    ['"\\x"', "invalid character 'x' in string escape code"],
    ['"\\u00g0"', "invalid character 'g' in \\u hexadecimal character escape"],
    ["'", "invalid character '\\'' looking for beginning of value"],
    ['ä', "invalid character 'Ã' looking for beginning of value"],
  ];
  for (const [body, ...values] of rows) {
    for (const pieceBytes of [1, 2, 3, 1000]) {
      assert.deepEqual(valuesOf(body, pieceBytes), values, `${body} by ${pieceBytes}`);
    }
  }
});

test('depth costs nothing up to a bound, and a value too large is not kept', () => {
  const deep = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);
  assert.equal(valuesOf(deep(JSON_DEPTH_MAX), 500).length, 2);
  const words = "invalid character '[' exceeded max depth";
  assert.deepEqual(valuesOf(deep(JSON_DEPTH_MAX + 1), 500), [words]);

  const values = new JsonValues(1000);
  for (let i = 0; i < 50; i++) {
    values.add(Buffer.from(i === 0 ? '{"key":"' : 'x'.repeat(100)));
    assert.equal(values.next(), undefined);
  }
  assert.ok(values.isTooLarge());
});

test('a value holds so many others as anybody needs', () => {
  const list = (count: number): string => `[${Array(count).fill('0').join()}]`;
  for (const pieceBytes of [1000, BODY_BYTES_MAX]) {
    const [value, ...rest] = valuesOf(list(JSON_VALUES_MAX - 1), pieceBytes);
    assert.deepEqual([value?.length, rest], [2 * JSON_VALUES_MAX - 1, ['nothing']]);
    assert.deepEqual(valuesOf(list(JSON_VALUES_MAX), pieceBytes), ['too many values in a request']);
  }
  assert.equal(valuesOf('{}'.repeat(JSON_VALUES_MAX + 1), 1000).length, JSON_VALUES_MAX + 2);
});

test('a value that nobody wants yet waits for its turn', () => {
  const values = new JsonValues(1000);
  values.add(Buffer.from('{"a":1}{"b":2}{"c"'));
  assert.equal(String(values.next()), '{"a":1}');
  values.keep();
  values.add(Buffer.from(':3}'));
  const next = (): string => Buffer.from(values.next() ?? []).toString();
  assert.deepEqual([next(), next(), next()], ['{"b":2}', '{"c":3}', '']);
});

/** The message, which must be one. */
function read<Message>(
  description: Parameters<typeof parseJson>[0],
  decode: (bytes: Uint8Array) => Message,
  json: string,
): Message {
  const message = parseJson(description, Buffer.from(json));
  if (typeof message === 'string') assert.fail(message);
  return decode(message);
}

test('fields come under both names, numbers and bytes in any form', () => {
  const range = (json: string) => read(RangeRequestDescription, decodeRangeRequest, json);
  const plain = range('{"key":"_-8","range_end":"AA==","limit":"1e2","sort_order":"DESCEND"}');
  assert.deepEqual([plain.key, plain.rangeEnd, plain.limit], ['\u00ff\u00ef', '\0', 100]);
  const camel = range('{"key":"_-8","rangeEnd":"AA","limit":100.0,"sortOrder":2,"x":[{"y":"}"}]}');
  assert.deepEqual(camel, plain);
  assert.equal(range('{"sort_order":"SIDEWAYS","key":null}').sortOrder, 0);

  const lease = read(LeaseGrantRequestDescription, decodeLeaseGrantRequest, '{"ID":"-1","TTL":5}');
  assert.deepEqual([lease.id, lease.ttl], [-1n, 5]);
  const value = Buffer.alloc(70_000, 7);
  const put = `{"value":"${value.toString('base64').replaceAll('/', '\\/')}"}`;
  assert.deepEqual(
    Buffer.from(read(PutRequestDescription, decodePutRequest, put).value),
    Buffer.from(value),
  );
});

test('what is refused, is refused with its place', () => {
  const rows: [json: string, complaint: string][] = [
    ['[]', 'syntax error (line 1:1): unexpected token ['],
    ['{"key":"","key":""}', '(line 1:11): duplicate field "key"'],
    ['{"rangeEnd":"",\n "range_end":""}', '(line 2:2): duplicate field "range_end"'],
    ['{"ä":1,"limit":"abc"}', '(line 1:16): invalid value for int64 field limit: "abc"'],
    ['{"limit":1.5}', '(line 1:10): invalid value for int64 field limit: 1.5'],
    ['{"key":"!!!"}', '(line 1:8): invalid value for bytes field key: "!!!"'],
    ['{"countOnly":"true"}', '(line 1:14): invalid value for bool field countOnly: "true"'],
    [
      '{"x":[{"y":"\\ud800 and more"}]}',
      'syntax error (line 1:12): invalid escape code " and m" in string',
    ],
    ['{"x":"\\ud800 and more"}', 'syntax error (line 1:6): invalid escape code " and m" in string'],
  ];
  for (const [json, complaint] of rows) {
    const found = parseJson(RangeRequestDescription, Buffer.from(json));
    assert.equal(found, `proto: ${complaint}`);
  }
  const request = '{"request_put":{},"requestRange":{}}';
  assert.match(
    String(parseJson(TxnRequestDescription, Buffer.from(`{"success":[${request}]}`))),
    /error parsing "requestRange", oneof etcdserverpb.RequestOp.request is already set$/,
  );
  const long = String(
    parseJson(RangeRequestDescription, Buffer.from(`{"key":"${'!'.repeat(1e5)}"}`)),
  );
  assert.ok(long.length < 2000 && long.endsWith('!…'));
});

test('a number of a million digits is looked at once', () => {
  const zeros = '0'.repeat(1e6);
  const limitOf = (number: string): string | number => {
    const message = parseJson(RangeRequestDescription, Buffer.from(`{"limit":${number}}`));
    return typeof message === 'string' ? message : decodeRangeRequest(message).limit;
  };
  assert.equal(limitOf(`5.${zeros}`), 5);
  assert.equal(limitOf(`0.${zeros}7e1000001`), 7);
  for (const number of [`5.${zeros}1`, `5${zeros}`, `5${zeros}e-1`]) {
    assert.match(String(limitOf(number)), /^proto: \(line 1:10\): invalid value for int64 field/);
  }
});

test('messages are followed as deep as their bytes', () => {
  const nested = (levels: number): string =>
    '{"success":[{"request_txn":'.repeat(levels) + '{}' + '}]}'.repeat(levels);
  const levels = PROTOBUF_DEPTH_MAX / 2 - 1;
  let txn = read(TxnRequestDescription, decodeTxnRequest, nested(levels));
  for (let i = 0; i < levels; i++) txn = txn.success[0]?.requestTxn ?? assert.fail(`level ${i}`);
  const tooDeep = parseJson(TxnRequestDescription, Buffer.from(nested(levels + 1)));
  assert.equal(tooDeep, 'proto: exceeded max recursion depth');
});

function written(
  description: ConstructorParameters<typeof JsonWriter>[0],
  chunks: readonly Uint8Array[],
  quote?: (text: string) => string,
): string[] {
  const writer = new JsonWriter(description, chunks, quote);
  const pieces: string[] = [];
  while (!writer.isDone()) pieces.push(writer.next());
  assert.equal(writer.leftBytes, 0);
  const meter = new JsonWriter(description, chunks, quote);
  let measuredBytes = 0;
  while (!meter.isDone()) measuredBytes += meter.measureNext();
  assert.equal(measuredBytes, Buffer.byteLength(pieces.join('')));
  return pieces;
}

test('a large answer is written in pieces, wherever its chunks end', () => {
  const value = new Uint8Array(3000).fill(7);
  const kvs = Array.from({ length: 100 }, (_, i) => newKeyValue({ key: `k${i}`, value }));
  const bytes = encodeRangeResponse(newRangeResponse({ kvs, count: 100 }));
  const [whole, ...more] = written(RangeResponseDescription, [bytes]);
  assert.ok(whole !== undefined && more.length > 4);
  const text = [whole, ...more].join('');
  const answer = JSON.parse(text) as { kvs: unknown[]; count: string };
  assert.deepEqual([answer.kvs.length, answer.count], [100, '100']);

  const chunks: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += 1021) chunks.push(bytes.subarray(at, at + 1021));
  assert.equal(written(RangeResponseDescription, chunks).join(''), text);
});

test('of a choice also a zero is said', () => {
  const text = (fields: Partial<Compare>): string =>
    written(CompareDescription, [encodeCompare(newCompare(fields))]).join('');
  assert.equal(text({ version: 0 }), '{"version":"0"}');
  assert.equal(text({ value: new Uint8Array(0) }), '{"value":""}');
});

test('numbers of a list come one by one', () => {
  const request = newWatchCreateRequest({ filters: [0, 1], watchId: 7n });
  const texts = written(WatchCreateRequestDescription, [encodeWatchCreateRequest(request)]);
  assert.deepEqual(texts, ['{"filters":["NOPUT","NODELETE"],"watch_id":"7"}']);
});

test('a string may begin with a byte order mark', () => {
  const bytes = encodeWatchResponse(newWatchResponse({ cancelReason: '\ufeffa' }));
  assert.deepEqual(written(WatchResponseDescription, [bytes]), ['{"cancel_reason":"\ufeffa"}']);
});

test('strings of a stream are safe inside of a page', () => {
  const cancelReason = '<script>&\u2028"';
  const bytes = encodeWatchResponse(newWatchResponse({ watchId: -1n, cancelReason }));
  assert.deepEqual(written(WatchResponseDescription, [bytes]), [
    '{"watch_id":"-1","cancel_reason":"<script>&\u2028\\""}',
  ]);
  assert.deepEqual(written(WatchResponseDescription, [bytes], quotedForPages), [
    '{"watch_id":"-1","cancel_reason":"\\u003cscript\\u003e\\u0026\\u2028\\""}',
  ]);
});
