// Mutated certificates and revocation lists: the parsers never throw, and where OpenSSL accepts the
// same certificate, both read the same serial number, which revocation depends on.

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { decodePem } from '../../../src/base/pem.js';
import { encodeDer, parseDer } from '../../../src/base/der.js';
import {
  nameComplaint,
  parseCertificate,
  parseRevocationList,
} from '../../../src/wire/x509/x509.js';
import { addressPem, caPem, serverPem, twoNamesPem } from '../../harness/certificates.js';
import { revocationListPem } from '../../doubles/revoked-certificate.js';
import { fuzz, joined, pick, shuffle, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const SAMPLES = [addressPem, caPem, serverPem, twoNamesPem, revocationListPem].map((pem) =>
  Uint8Array.from(decodePem(pem)[0].bytes),
);
/** OpenSSL is far slower than the parser under test. */
const COMPARED_ONE_IN = 50;

/** Mutates one nested value and corrects the lengths around it, to reach the inner parsers. */
function mutate(bytes, random) {
  const values = parseDer(bytes) ?? [];
  if (values.length === 0 || random.chance(1, 12)) return wound(bytes, random);
  const chosen = random.chance(1, 2) ? values.reduce(larger) : pick(values, random);
  const parts = values.map((value) =>
    encodeDer(value.tag, value === chosen ? mutate(value.contents, random) : value.contents),
  );
  if (random.chance(1, 12)) shuffle(parts, random);
  return joined(...parts);
}

function larger(a, b) {
  return a.contents.length > b.contents.length ? a : b;
}

function serialByOpenSsl(bytes) {
  try {
    return BigInt(`0x${new X509Certificate(bytes).serialNumber}`);
  } catch {
    // Malformed, or with a negative serial number.
    return undefined;
  }
}

test(`DER certificates and revocation lists (SEED=${SEED})`, () => {
  fuzz('DER', 'are parsed', (random, place) => {
    const bytes = mutate(pick(SAMPLES, random), random);
    const serials = parseRevocationList(bytes);
    for (const serial of serials ?? []) assert.match(serial, /^([0-9a-f]{2})*$/);
    const certificate = parseCertificate(bytes);
    if (certificate === undefined) return serials !== undefined;
    assert.ok(Number.isInteger(certificate.endSeconds));
    assert.match(nameComplaint(certificate, 'not.in.any.sample.invalid'), /^x509: /);
    const serial = place % COMPARED_ONE_IN === 0 ? serialByOpenSsl(bytes) : undefined;
    if (serial !== undefined) assert.equal(BigInt(`0x0${certificate.serial}`), serial);
    return true;
  });
});
