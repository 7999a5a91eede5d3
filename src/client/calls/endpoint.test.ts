// Endpoints as people write them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEndpoint } from './endpoint.js';

const TLS = { caPem: 'CA' };

/** Text, with TLS options?, address, authority, server name (undefined: no TLS). */
const ENDPOINTS = [
  ['127.0.0.1:2379', false, '127.0.0.1 2379', '127.0.0.1:2379', undefined],
  [' etcd.example:1 ', false, 'etcd.example 1', 'etcd.example:1', undefined],
  ['etcd.example:1', true, 'etcd.example 1', 'etcd.example:1', 'etcd.example'],
  ['http://a:1', true, 'a 1', 'a:1', undefined],
  ['https://a:1/', false, 'a 1', 'a:1', 'a'],
  ['https://10.0.0.1:1', false, '10.0.0.1 1', '10.0.0.1:1', ''],
  ['http://a', false, 'a 2379', 'a:2379', undefined],
  [':2379', true, 'localhost 2379', 'localhost:2379', 'localhost'],
  ['http://:1', false, 'localhost 1', 'localhost:1', undefined],
  ['http://a:1/v3', false, 'a 1', 'a:1', undefined],
  ['HTTPS://a:1?x=y', false, 'a 1', 'a:1', 'a'],
  ['[::1]:5', false, '::1 5', '[::1]:5', undefined],
  ['unix:///run/etcd', false, '/run/etcd', 'etcd', undefined],
  ['unix:///run/etcd', true, '/run/etcd', 'etcd', 'etcd'],
  ['unixs:/run/localhost:2379', false, '/run/localhost:2379', 'localhost:2379', 'localhost'],
  ['unix:localhost:1', false, 'localhost:1', 'localhost:1', undefined],
] as const;

test('endpoints', () => {
  for (const [text, hasTls, place, authority, serverName] of ENDPOINTS) {
    const endpoint = parseEndpoint(text, hasTls ? TLS : undefined) ?? assert.fail(text);
    const { address } = endpoint;
    const found = address.kind === 'tcp' ? `${address.host} ${address.port}` : address.path;
    assert.deepEqual(
      [found, endpoint.authority, endpoint.tls?.serverName],
      [place, authority, serverName],
      text,
    );
  }
});

test('what is none', () => {
  for (const text of [
    '',
    ' ',
    'http://',
    'a:b',
    'a:99999',
    'a b:1',
    '::1:5',
    ':',
    'http:///x',
    'http://a:1/,http://b:1',
  ]) {
    assert.equal(parseEndpoint(text, undefined), undefined, text);
  }
});
