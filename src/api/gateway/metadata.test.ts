// What of a request's headers goes along with its call.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DirectExchange } from '../../sim/world/direct-exchange.js';
import { parseCallHead } from './metadata.js';

type Header = readonly [name: string, value: string];

function headOf(headers: readonly Header[], token?: string): ReturnType<typeof parseCallHead> {
  const url = 'http://a:1';
  const question = { url, method: 'POST', path: '/v3/kv/range', headers, timeoutMs: 0 } as const;
  return parseCallHead(new DirectExchange(question, () => undefined), token);
}

test('known headers go under a prefix, those for the call as they are, others not at all', () => {
  const headers: Header[] = [
    ['Accept', 'x'],
    ['Authorization', 'other'],
    ['Grpc-Metadata-Hasleader', 'true'],
    ['Grpc-Metadata-A-Bin', 'YQ'],
    ['X-Mine', 'y'],
    ['Accept', 'z'],
    ['Grpc-Timeout', '2S'],
  ];
  const metadata = [
    ['grpcgateway-accept', 'x'],
    ['hasleader', 'true'],
    ['a-bin', 'a'],
    ['grpcgateway-accept', 'z'],
    ['authorization', 'mine'],
    ['x-forwarded-host', 'a:1'],
  ];
  assert.deepEqual(headOf(headers, 'mine'), { metadata, timeoutMs: 2000 });
  const words = 'invalid binary header Grpc-Metadata-A-Bin: illegal base64 data at input byte 1';
  assert.equal(headOf([['Grpc-Metadata-A-Bin', 'Y*']]), words);
});

test('a hundred thousand names are read in one pass', () => {
  const headers = Array.from({ length: 1e5 }, (_each, at): Header => [`grpc-metadata-${at}`, '']);
  const head = headOf(headers);
  assert.ok(typeof head === 'object');
  // With the mark of the gateway, and the host.
  assert.equal(head.metadata.length, 1e5 + 2);
});
