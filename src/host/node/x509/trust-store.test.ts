// Damaged certificates fail closed. Whole chains are compared with Go etcd in test/interop.

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { caPem, clientPem } from '../../../../test/harness/certificates.js';
import { TrustStore } from './trust-store.js';

test('a certificate that is changed or truncated at any byte is rejected', () => {
  const store = new TrustStore(caPem);
  const { raw } = new X509Certificate(clientPem);
  assert.deepEqual(store.verify([raw], 'clientAuth'), [new X509Certificate(caPem).raw]);
  assert.match(String(store.verify([], 'clientAuth')), /no certificate/);
  for (let at = 0; at < raw.length; at++) {
    const changed = raw.map((byte, i) => (i === at ? byte ^ (1 << (at % 8)) : byte));
    for (const der of [changed, raw.subarray(0, at)]) {
      assert.match(String(store.verify([der], 'clientAuth')), /^x509: /, `byte ${at}`);
    }
  }
});
