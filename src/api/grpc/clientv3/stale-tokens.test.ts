// Which calls get a status after which clientv3 logs in again, and for how long.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StaleTokens } from './stale-tokens.js';

const CLIENTV3 = { 'user-agent': 'my-program grpc-go/1.83.2', 'client-api-version': '3.7.5' };
const OTHER_CLIENTS = [
  {},
  { 'user-agent': 'grpc-go/1.83.2' },
  { 'client-api-version': '3.7' },
  { 'user-agent': 'grpc-etcd-ts/0.1', 'client-api-version': '3.7' },
];

function oneConnection() {
  const clock = { nowUs: 5_000_000, monotonicUs: () => clock.nowUs };
  const tokens = new StaleTokens(clock);
  const peer = {};
  const expectsLogin = (token, headers = CLIENTV3) =>
    tokens.expectsLogin({ peer, metadata: (name) => ({ ...headers, token })[name] });
  return { clock, expectsLogin };
}

test('only clientv3 with a token is expected to log in again', () => {
  const { expectsLogin } = oneConnection();
  for (const headers of OTHER_CLIENTS) assert.equal(expectsLogin('a', headers), false);
  assert.equal(expectsLogin(undefined), false);
  assert.equal(expectsLogin('a'), true);
});

test('each token of a connection gets one second, and is forgotten after ten', () => {
  const { clock, expectsLogin } = oneConnection();
  assert.equal(expectsLogin('a'), true);
  clock.nowUs += 999_999;
  assert.deepEqual([expectsLogin('a'), expectsLogin('b')], [true, true]);
  clock.nowUs += 1;
  assert.deepEqual([expectsLogin('a'), expectsLogin('b')], [false, true]);
  clock.nowUs += 8_999_999;
  assert.equal(expectsLogin('a'), false);
  clock.nowUs += 1;
  assert.equal(expectsLogin('a'), true);
});

test('a connection is remembered with at most 1,024 tokens', () => {
  const { expectsLogin } = oneConnection();
  for (let i = 0; i < 1024; i++) assert.equal(expectsLogin(`token.${i}`), true);
  assert.equal(expectsLogin('one more'), false);
});
