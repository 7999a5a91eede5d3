// Certificates and revocation lists read and written: OpenSSL and Node's own reader are the judges.

import assert from 'node:assert/strict';
import { createPrivateKey, createPublicKey, sign, X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { clientPem, serverPem } from '../../../test/harness/certificates.js';
import { revocationListPem, revokedPem } from '../../../test/doubles/revoked-certificate.js';
import { fromLatin1 } from '../../base/bytes.js';
import { decodePem, encodePem } from '../../base/pem.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import { encodeDer, encodeDerInteger, parseDer } from '../../base/der.js';
import { ipAddressText, parseIpAddress } from '../ip-address.js';
import { encodeOwnCertificate, signCertificate } from './own-certificate.js';
import { nameComplaint, parseCertificate, parseRevocationList } from './x509.js';

function derOf(pem: string): Uint8Array {
  return decodePem(pem)[0]?.bytes ?? assert.fail('no PEM');
}

test('names and serials are those that Node reads', () => {
  for (const pem of [serverPem, clientPem, revokedPem]) {
    const names = parseCertificate(derOf(pem));
    const { serialNumber, subjectAltName, validTo } = new X509Certificate(pem);
    assert.equal(names?.serial, serialNumber.toLowerCase().replace(/^0+/, ''));
    assert.equal(names?.endSeconds, Date.parse(validTo) / 1000);
    const known = [
      ...(names?.dnsNames ?? []).map((name) => `DNS:${name}`),
      ...(names?.ipAddresses ?? []).map((address) => `IP Address:${address}`),
    ];
    assert.equal(known.join(', '), subjectAltName ?? '');
  }
});

test('a revocation list names the serials of its certificates', () => {
  const revoked = parseRevocationList(derOf(revocationListPem));
  assert.deepEqual([...(revoked ?? [])], [parseCertificate(derOf(revokedPem))?.serial]);
});

test('other bytes are neither, and never a reason to fall', () => {
  const certificate = derOf(serverPem);
  const list = derOf(revocationListPem);
  assert.equal(parseRevocationList(certificate)?.size, undefined);
  for (const whole of [certificate, list]) {
    for (let length = 0; length < whole.length; length++) {
      assert.equal(parseCertificate(whole.subarray(0, length)), undefined);
      assert.equal(parseRevocationList(whole.subarray(0, length)), undefined);
    }
    for (let at = 0; at < whole.length; at++) {
      const damaged = Uint8Array.from(whole);
      damaged[at] = (damaged[at] ?? 0) ^ 0xff;
      parseCertificate(damaged);
      parseRevocationList(damaged);
    }
  }
});

test('a certificate of our own is one for OpenSSL, as far as its dates reach', () => {
  const { privateKeyPem, publicKey } = createNodeCrypto().newKeyPair();
  const fromSeconds = Date.UTC(2026, 10, 21, 9, 10, 58) / 1000;
  for (const untilSeconds of [fromSeconds + 365 * 86_400, Date.UTC(2126, 0, 2) / 1000]) {
    const unsigned = encodeOwnCertificate({
      serial: Uint8Array.of(0xac, 1, 2),
      fromSeconds,
      untilSeconds,
      hosts: ['localhost', '127.0.0.1', '::1'],
      publicKey,
    });
    const key = { key: createPrivateKey(privateKeyPem), dsaEncoding: 'ieee-p1363' } as const;
    const certificate = new X509Certificate(
      signCertificate(unsigned, sign('sha512', unsigned, key)),
    );
    assert.ok(certificate.verify(createPublicKey(privateKeyPem)));
    assert.ok(certificate.ca);
    assert.equal(certificate.subject, 'O=etcd');
    assert.equal(certificate.serialNumber, 'AC0102');
    assert.deepEqual(certificate.keyUsage, ['1.3.6.1.5.5.7.3.1']);
    assert.equal(Date.parse(certificate.validFrom), fromSeconds * 1000);
    assert.equal(Date.parse(certificate.validTo), untilSeconds * 1000);
    assert.equal(
      certificate.subjectAltName,
      'DNS:localhost, IP Address:127.0.0.1, IP Address:0:0:0:0:0:0:0:1',
    );
  }
});

test('whom a certificate is for, as Go says it', () => {
  const names = { dnsNames: ['*.example.org', 'Host.example'], ipAddresses: ['10.0.0.1', '::1'] };
  const rows: [string, string | undefined][] = [
    ['a.example.org', undefined],
    ['A.EXAMPLE.ORG.', undefined],
    ['host.example', undefined],
    ['10.0.0.1', undefined],
    ['::ffff:10.0.0.1', undefined],
    ['[::1]', undefined],
    ['example.org', 'x509: certificate is valid for *.example.org, Host.example, not example.org'],
    [
      'a.b.example.org',
      'x509: certificate is valid for *.example.org, Host.example, not a.b.example.org',
    ],
    [
      '.example.org',
      'x509: certificate is valid for *.example.org, Host.example, not .example.org',
    ],
    ['10.0.0.2', 'x509: certificate is valid for 10.0.0.1, ::1, not 10.0.0.2'],
  ];
  for (const [name, complaint] of rows) assert.equal(nameComplaint(names, name), complaint, name);
  const none = { dnsNames: [], ipAddresses: [] };
  assert.equal(
    nameComplaint(none, 'a'),
    'x509: certificate is not valid for any names, but wanted to match a',
  );
  assert.equal(
    nameComplaint(none, '1.2.3.4'),
    "x509: cannot validate certificate for 1.2.3.4 because it doesn't contain any IP SANs",
  );
});

test('addresses as text', () => {
  const rows: [string, string | undefined][] = [
    ['127.0.0.1', '127.0.0.1'],
    ['::ffff:1.2.3.4', '1.2.3.4'],
    ['::', '::'],
    ['1:0:0:2:0:0:0:3', '1:0:0:2::3'],
    ['1:0:2:3:4:5:6:7', '1:0:2:3:4:5:6:7'],
    ['2001:DB8::1', '2001:db8::1'],
    ['fe80::1%eth0', 'fe80::1'],
    ['64:ff9b::1.2.3.4', '64:ff9b::102:304'],
    ['1.2.3', undefined],
    ['1.2.3.256', undefined],
    ['01.2.3.4', undefined],
    ['1::2::3', undefined],
    ['1:2:3:4:5:6:7', undefined],
    ['1:2:3:4:5:6:7:8:9', undefined],
    ['::12345', undefined],
    ['::1.2.3', undefined],
    ['localhost', undefined],
    ['', undefined],
  ];
  for (const [text, shown] of rows) {
    const bytes = parseIpAddress(text);
    assert.equal(bytes && ipAddressText(bytes), shown, text);
  }
});

test('lengths of all sizes', () => {
  for (const sizeBytes of [0, 1, 127, 128, 255, 256, 65_536]) {
    const values = parseDer(encodeDer(4, new Uint8Array(sizeBytes)));
    assert.equal(values?.[0]?.contents.length, sizeBytes);
  }
  assert.deepEqual(encodeDerInteger(Uint8Array.of(0, 0)), Uint8Array.of(2, 1, 0));
  assert.deepEqual(encodeDerInteger(Uint8Array.of(0, 0x80)), Uint8Array.of(2, 2, 0, 0x80));
});

test('PEM: text around blocks, broken ones, and back', () => {
  const block = { label: 'CERTIFICATE', bytes: fromLatin1('x'.repeat(100)) };
  const pem = encodePem(block);
  assert.match(pem, /^-----BEGIN CERTIFICATE-----\n([\w+/]{64}\n){2}[\w+/=]{8}\n-----END/);
  const encrypted = '-----BEGIN KEY-----\nDEK-Info: x\n\nAAAA\n-----END KEY-----\n';
  assert.deepEqual(decodePem(`CN=a\n${pem}${encrypted}\r\n${pem}`), [block, block]);
  assert.deepEqual(decodePem('-----BEGIN A-----\nAAAA\n-----END B-----'), []);
});
