// The proxy variables.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { bypassesProxy, proxyOf } from './proxy-settings.js';
import { SEED } from '../../../../test/harness/run-settings.js';

test('a proxy is chosen by scheme, and the lowercase variable wins', () => {
  const env = { HTTP_PROXY: 'a:3128', HTTPS_PROXY: 'http://b', https_proxy: 'https://c' };
  assert.equal(proxyOf('http', env)?.href, 'http://a:3128/');
  assert.equal(proxyOf('https', env)?.href, 'https://c/');
  assert.equal(proxyOf('https', { HTTP_PROXY: 'a', HTTPS_PROXY: '' }), undefined);
  for (const value of ['socks5://user:secret@a', 'http://user:secret@a:port']) {
    assert.equal(
      proxyOf('https', { https_proxy: value })?.message,
      'https_proxy is invalid; expected http://host:port or https://host:port',
    );
  }
});

test('NO_PROXY matches domains, ports, addresses and ranges', () => {
  for (const [list, host, expected] of [
    ['', 's3.example', false],
    ['*', 's3.example', true],
    ['other, S3.Example', 's3.example', true],
    ['example', 'bucket.s3.example', true],
    ['.example', 's3.example', true],
    ['*.example', 's3.example', true],
    ['ample', 's3.example', false],
    ['s3.example:443', 's3.example', true],
    ['s3.example:9000', 's3.example', false],
    ['10.0.0.0/8', '10.1.2.3', true],
    ['10.0.0.0/16', '10.1.2.3', false],
    ['10.0.0.0/99,2.3', '10.1.2.3', false],
    ['10.1.2.3:443', '10.1.2.3', true],
    ['::1', '::1', true],
    ['[::1]:443', '::1', true],
    ['fd00::/8', 'fd12::1', true],
  ] as const) {
    for (const name of ['NO_PROXY', 'no_proxy']) {
      assert.equal(bypassesProxy(host, 443, { [name]: list }), expected, `${list} and ${host}`);
    }
  }
});

test('other entries of NO_PROXY do not hide a matching one', () => {
  const piece = fc.oneof(fc.ipV4(), fc.ipV6(), fc.string(), fc.constantFrom(...'/:[]*,.09'));
  const host = fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain());
  fc.assert(
    fc.property(fc.array(piece), host, (pieces, name) =>
      bypassesProxy(name, 443, { NO_PROXY: `${pieces.join('')},${name}` }),
    ),
    { seed: SEED, numRuns: 500 },
  );
});
