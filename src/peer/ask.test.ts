// When a request to a peer is repeated with TLS.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '../base/bytes.js';
import { tryingTls } from './ask.js';

const NEEDS_TLS = utf8('Client sent an HTTP request to an HTTPS server.');
const OK = { status: 200, body: NEEDS_TLS };

/** Ends the first attempt with `first` after `tookMs`, and any second one with OK. */
function run(url, first, tookMs) {
  let nowUs = 5_000_000;
  const attempts = [];
  const results = [];
  const ask = (question, done) => {
    attempts.push({ question, done });
    return { cancel: () => undefined };
  };
  tryingTls(ask, { monotonicUs: () => nowUs })({ url, timeoutMs: 100 }, (response, reason) => {
    results.push(response ?? reason);
  });
  nowUs += tookMs * 1000;
  attempts[0].done(first, 'reset');
  attempts[1]?.done(OK);
  return { retries: attempts.slice(1).map(({ question }) => question), results };
}

test('a plaintext request to a TLS port is repeated with TLS in the remaining time', () => {
  for (const first of [undefined, { status: 400, body: NEEDS_TLS }]) {
    assert.deepEqual(run('http://a:1', first, 99), {
      retries: [{ url: 'https://a:1', timeoutMs: 1 }],
      results: [OK],
    });
  }
});

test('any other response is final', () => {
  for (const first of [OK, { status: 400, body: utf8('bad request') }]) {
    assert.deepEqual(run('http://a:1', first, 1), { retries: [], results: [first] });
  }
});

test('a failure is final if it used TLS, or if no time remains', () => {
  const failed = { retries: [], results: ['reset'] };
  assert.deepEqual(run('https://a:1', undefined, 1), failed);
  assert.deepEqual(run('http://a:1', undefined, 100), failed);
});
