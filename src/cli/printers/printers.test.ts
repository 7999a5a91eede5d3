// What the formats make of an answer: bytes that are no text, numbers beyond 2^53, and the quirks
// that programs rely on. The rest is compared with the real etcdctl in test/interop.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decodeRangeResponse,
  newLeaseTimeToLiveResponse,
  newMember,
  newMemberListResponse,
  newPutResponse,
  newRangeResponse,
  newResponseHeader,
  newResponseOp,
  newTxnResponse,
  newWatchResponse,
} from '../../wire/gen/etcdserverpb.js';
import { newKeyValue } from '../../wire/gen/mvccpb.js';
import { Output } from '../command/output.js';
import { fieldsPrinter } from './printer-fields.js';
import { jsonPrinter } from './printer-json.js';
import { protobufPrinter } from './printer-protobuf.js';
import { simplePrinter } from './printer-simple.js';
import { tablePrinter } from './printer-table.js';
import type { Printer, ResultKind, Results } from './results.js';

function bytesOf<K extends ResultKind>(
  printer: Printer,
  kind: K,
  result: Results[K],
  hex = false,
): Buffer {
  const parts: Uint8Array[] = [];
  const out = new Output((bytes) => parts.push(bytes));
  const print = printer[kind];
  assert.ok(print !== undefined, `${kind} is printed`);
  print(result, { out, errors: out, hex });
  out.flush();
  return Buffer.concat(parts);
}

const header = newResponseHeader({
  clusterId: 13_304_265_097_013_532_216n,
  memberId: 4_440_649_807_199_238_032n,
  revision: 7,
  raftTerm: 2,
});

/** A key and a value that are no text. */
const range = newRangeResponse({
  header,
  count: 1,
  kvs: [
    newKeyValue({
      key: 'a\xff\0',
      value: new Uint8Array([0xc3, 0xa9, 0x80, 0x0a]),
      createRevision: 2,
      modRevision: 7,
      version: 5,
      lease: 0x7790_a1fc_a5ba_7445n,
    }),
  ],
});
const get = { response: range, valuesOnly: false };

test('simple: keys and values go out as they are', () => {
  assert.equal(bytesOf(simplePrinter, 'get', get).toString('latin1'), 'a\xff\0\n\xc3\xa9\x80\n\n');
  const hex = bytesOf(simplePrinter, 'get', get, true).toString();
  assert.equal(hex, '\\x61\\xff\\x00\n\\xc3\\xa9\\x80\\x0a\n');
});

test('json: numbers are whole, bytes base64, zeros absent', () => {
  const line = bytesOf(jsonPrinter, 'get', get).toString();
  assert.equal(
    line,
    '{"header":{"cluster_id":13304265097013532216,"member_id":4440649807199238032,"revision":7,' +
      '"raft_term":2},"kvs":[{"key":"Yf8A","create_revision":2,"mod_revision":7,"version":5,' +
      '"value":"w6mACg==","lease":8615564193644049477}],"count":1}\n',
  );
  const nothing = {
    response: newRangeResponse({ header: newResponseHeader() }),
    valuesOnly: false,
  };
  assert.equal(bytesOf(jsonPrinter, 'get', nothing).toString(), '{"header":{}}\n');
});

test('json: the quirks of transactions, leases, events and members', () => {
  const responses = [newResponseOp({ responsePut: newPutResponse() })];
  const txn = { response: newTxnResponse({ succeeded: true, responses }) };
  assert.equal(
    bytesOf(jsonPrinter, 'txn', txn).toString(),
    '{"succeeded":true,"responses":[{"Response":{"response_put":{}}}]}\n',
  );
  const gone = newLeaseTimeToLiveResponse({ header: newResponseHeader(), id: 1n, ttl: -1 });
  assert.equal(
    bytesOf(jsonPrinter, 'leaseTimeToLive', { response: gone, withKeys: false }).toString(),
    '{"id":1,"ttl":-1,"granted-ttl":0,"keys":null}\n',
  );
  assert.equal(
    bytesOf(jsonPrinter, 'watch', { response: newWatchResponse() }).toString(),
    '{"Header":{},"Events":null,"CompactRevision":0,"Canceled":false,"Created":false,' +
      '"CancelReason":""}\n',
  );
  const members = newMemberListResponse({
    members: [newMember({ id: 255n, name: '<a>' }), newMember()],
  });
  const memberList = (response: typeof members, hex: boolean): string =>
    bytesOf(jsonPrinter, 'memberList', { response }, hex).toString();
  assert.equal(
    memberList(members, true),
    '{"header":null,"members":[{"ID":"ff","name":"\\u003ca\\u003e"},{"ID":"0"}]}\n',
  );
  assert.equal(memberList(newMemberListResponse(), true), '{"header":null,"members":[]}\n');
  assert.equal(memberList(newMemberListResponse(), false), '{}\n');
});

test('fields: texts in quotes of Go, ids in digits or with --hex not', () => {
  const lines = bytesOf(fieldsPrinter, 'get', get).toString().split('\n');
  assert.equal(lines[0], '"ClusterID" : 13304265097013532216');
  assert.equal(lines[4], '"Key" : "a\\xff\\x00"');
  assert.equal(lines[8], '"Value" : "é\\x80\\n"');
  const hex = bytesOf(fieldsPrinter, 'get', get, true).toString();
  assert.match(hex, /^"ClusterID" : b8a23e9de11e9638\n/);
  assert.match(hex, /\n"Lease" : 7790a1fca5ba7445\n/);
  assert.equal(fieldsPrinter.userList, undefined);
});

test('protobuf: the message, and no newline', () => {
  assert.deepEqual(decodeRangeResponse(bytesOf(protobufPrinter, 'get', get)), range);
});

test('table: columns are as wide as they look', () => {
  const members = [newMember({ id: 1n, name: '日本', peerUrls: ['a', 'b'] }), newMember()];
  const result = { response: newMemberListResponse({ members }) };
  assert.equal(
    bytesOf(tablePrinter, 'memberList', result).toString(),
    [
      '┌────┬───────────┬──────┬────────────┬──────────────┬────────────┐',
      '│ ID │  STATUS   │ NAME │ PEER ADDRS │ CLIENT ADDRS │ IS LEARNER │',
      '├────┼───────────┼──────┼────────────┼──────────────┼────────────┤',
      '│  1 │   started │ 日本 │        a,b │              │      false │',
      '│  0 │ unstarted │      │            │              │      false │',
      '└────┴───────────┴──────┴────────────┴──────────────┴────────────┘',
      '',
    ].join('\n'),
  );
});

test('json keeps keys and values that JavaScript would convert to zero', () => {
  for (const text of ['\0', '0', ' ', '0.0', '\n']) {
    const kvs = [newKeyValue({ key: text, value: new Uint8Array(Buffer.from(text)) })];
    const result = { response: newRangeResponse({ kvs }), valuesOnly: false };
    const printed = JSON.parse(bytesOf(jsonPrinter, 'get', result).toString());
    assert.deepEqual(printed.kvs, [{ key: btoa(text), value: btoa(text) }]);
  }
});
