// Node's names for what goes wrong with TLS, in Go's words. They differ between versions of Node.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tlsErrorOf } from './tls-words.js';

const WORDS = [
  ['ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE', 'remote error: tls: bad certificate'],
  ['ERR_SSL_SSL/TLS_ALERT_BAD_CERTIFICATE', 'remote error: tls: bad certificate'],
  ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', 'remote error: tls: unknown certificate authority'],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'tls: first record does not look like a TLS handshake'],
  ['ECONNRESET', undefined],
] as const;

test('errors of TLS', () => {
  for (const [code, words] of WORDS) {
    assert.equal(tlsErrorOf(Object.assign(new Error('x'), { code }))?.message, words, code);
  }
});
