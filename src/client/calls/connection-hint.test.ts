// The advice for a connection that ends before the server's first frame.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectionHint, OPTION_NAMES } from './connection-hint.js';

test('a connection that the server closes after the handshake points to the certificate', () => {
  const endpoint = { text: 'a:1', tls: { certificatePem: '' } };
  const hint = (isCut) => connectionHint({ endpoint, isCut }, OPTION_NAMES);
  assert.match(hint(true), /revoked/);
  assert.doesNotMatch(hint(true), /quorum|http:/);
  assert.match(hint(false), /quorum/);
});
