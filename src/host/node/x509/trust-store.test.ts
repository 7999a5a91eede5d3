// Damaged certificates fail closed. Whole chains are compared with Go etcd in test/interop.

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Authority } from '../../../../test/harness/authority.js';
import { temporaryFolder } from '../../../../test/harness/folders.js';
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

test('an accepted certificate is validated again, except for its signature', (t) => {
  const [ca, namesake] = ['ca', 'namesake'].map((name) => new Authority(temporaryFolder(t, name)));
  const store = new TrustStore(readFileSync(ca.cert, 'utf8'));
  const subject = { subject: '/CN=a', extensions: ['extendedKeyUsage=clientAuth'] };
  const [own, forged] = [ca, namesake].map(
    (issuer) => new X509Certificate(readFileSync(issuer.issue('a', subject).cert)).raw,
  );
  const root = new X509Certificate(readFileSync(ca.cert)).raw;
  const verify = t.mock.method(X509Certificate.prototype, 'verify');
  assert.deepEqual(store.verify([own], 'clientAuth'), [root]);
  assert.deepEqual(store.verify([own], 'clientAuth'), [root]);
  assert.match(store.verify([own], 'serverAuth'), /incompatible key usage/);
  assert.equal(verify.mock.callCount(), 1);
  // An accepted chain can carry any certificate, which must not gain trust from that.
  assert.deepEqual(store.verify([own, forged], 'clientAuth'), [root]);
  assert.match(store.verify([forged], 'clientAuth'), /unknown authority/);
  assert.match(store.verify([forged], 'clientAuth'), /unknown authority/);
});

test('a certificate outside its validity period is rejected with both times', (t) => {
  const ca = new Authority(temporaryFolder(t, 'ca'));
  const store = new TrustStore(readFileSync(ca.cert, 'utf8'));
  const { cert } = ca.issue('old', { subject: '/CN=a', extensions: [], hasExpired: true });
  const { raw } = new X509Certificate(readFileSync(cert));
  const error = () => String(store.verify([raw], 'clientAuth'));
  assert.match(error(), /valid: current time [-\d]{10}T[:\d]{8}Z is after 2020-01-02T00:00:00Z$/);
  // The dates are checked before the signature.
  raw.write('48', raw.indexOf('200101000000Z'));
  assert.match(error(), /valid: current time [-\d]{10}T[:\d]{8}Z is before 2048-01-01T00:00:00Z$/);
});
