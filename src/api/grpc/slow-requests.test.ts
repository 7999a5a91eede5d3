// What is told of slow requests: whose, and what was asked, but no value and no password.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type LogFields, LogTime, loggerTo } from '../../base/log.js';
import {
  encodeAuthUserAddRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  newAuthUserAddRequest,
  newCompare,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import { logSlowRequest } from './slow-requests.js';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const SECRET = utf8('rosebud');

function told(path: string, request: Uint8Array): LogFields {
  const lines: LogFields[] = [];
  const log = loggerTo((_level, _message, fields) => lines.push(fields));
  const address = { kind: 'tcp', host: '10.0.0.9', port: 4711 } as const;
  const peer = { address, certificate: undefined, secure: false };
  logSlowRequest(
    log,
    { path, peer, request, answerBytes: 30, startWallUs: 0, tookUs: 500_000 },
    'web',
  );
  assert.equal(lines.length, 1);
  return lines[0] ?? {};
}

test('a slow put, and whose it was', () => {
  const request = encodePutRequest(newPutRequest({ key: 'k', value: SECRET }));
  assert.deepEqual(told('/etcdserverpb.KV/Put', request), {
    'start time': new LogTime(0),
    'time spent': '500ms',
    remote: '10.0.0.9:4711',
    user: 'web',
    'response type': '/etcdserverpb.KV/Put',
    'request count': 1,
    'request size': request.length,
    'response count': 0,
    'response size': 30,
    'request content': 'key:"k" value_size:7 ',
  });
});

test('what was asked, without values', () => {
  const put = newRequestOp({ requestPut: newPutRequest({ key: 'k', value: SECRET }) });
  const nested = newRequestOp({ requestTxn: newTxnRequest({ success: [put] }) });
  const compare = [newCompare({ key: 'c', target: 3, value: SECRET })];
  const txn = newTxnRequest({ compare, success: [put, nested], failure: [put] });
  const range = newRangeRequest({ key: 'k'.repeat(2000) });
  const user = newAuthUserAddRequest({ name: 'u', password: 'rosebud' });
  const contentOf = (path: string, request: Uint8Array): string =>
    String(told(path, request)['request content']);
  const words = contentOf('/etcdserverpb.KV/Txn', encodeTxnRequest(txn));
  assert.match(words, /key:"c".*request_txn:<.*request_put:<key:"k"/);
  assert.doesNotMatch(words, /rosebud/);
  assert.equal(contentOf('/etcdserverpb.KV/Range', encodeRangeRequest(range)).length, 1000);
  assert.equal(contentOf('/etcdserverpb.Auth/UserAdd', encodeAuthUserAddRequest(user)), '');
});

test('a slow request that is no message', () => {
  const request = Uint8Array.of(0xff);
  assert.equal(told('/etcdserverpb.KV/Range', request)['request content'], '');
});

test('what was asked is looked at only for a line that is written', () => {
  const request = encodePutRequest(newPutRequest({ key: 'before' }));
  const fields = told('/etcdserverpb.KV/Put', request);
  request.set(encodePutRequest(newPutRequest({ key: 'behind' })));
  assert.equal(fields['request content'], 'key:"behind" ');
});

test('of keys as large as a request may be, only what has room is quoted', (t) => {
  const quoted = t.mock.method(TextDecoder.prototype, 'decode');
  const put = newRequestOp({ requestPut: newPutRequest({ key: 'k'.repeat(10_000) }) });
  const txn = newTxnRequest({ success: new Array(150).fill(put) });
  const content = told('/etcdserverpb.KV/Txn', encodeTxnRequest(txn))['request content'];
  assert.match(String(content), /^compare:<> success:<request_put:<key:"k{962}$/);
  assert.ok(quoted.mock.callCount() <= 1000, `${quoted.mock.callCount()} characters`);
});
