// Certificate chains in real handshakes, whether Node reports them or they come from a recording.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  bytes,
  CA,
  extension,
  type Fields,
  issue,
  keyPemOf,
  newKeys,
  party,
  pemOf,
  sequence,
  text,
} from '../../../../test/doubles/certificate-builder.js';
import { Handshakes, type Outcome } from '../../../../test/doubles/tls-handshakes.js';
import { encodeDer, encodeObjectId } from '../../../base/der.js';
import { nativeReads, TLS_LEAKED_BYTES_MAX } from './tls-intermediates.js';
import { parseCertificates } from './tls-recorder.js';

const [root, middle, leaf] = [party('root'), party('middle'), party('leaf')];
const AS_CA = { extensions: [CA] };
const rootDer = issue(root, root, AS_CA);
const middleDer = issue(middle, root, AS_CA);
const leafDer = issue(leaf, middle);

function handshakesOf(t: TestContext): Handshakes {
  const handshakes = new Handshakes();
  t.after(() => handshakes.close());
  nativeReads.leakedBytes = 0;
  return handshakes;
}

function attempt(presented: readonly Uint8Array[], trusted = [rootDer]) {
  return { caPem: pemOf(trusted), peer: { cert: pemOf(presented), key: keyPemOf(leaf) } };
}

function verdict(outcome: Outcome): string {
  return typeof outcome === 'string' ? outcome : `accepted ${outcome.peerCertificate?.commonName}`;
}

function named(name: Uint8Array): Fields {
  return { extensions: [extension('2.5.29.17', sequence(name))] };
}

function permitting(...bases: Uint8Array[]): Uint8Array {
  const subtrees = encodeDer(0xa0, ...bases.map((base) => sequence(base)));
  return issue(middle, root, {
    extensions: [CA, extension('2.5.29.30', sequence(subtrees), true)],
  });
}

function underCa(kind: string) {
  const ca = party('ca', newKeys(kind));
  return attempt([issue(leaf, ca)], [issue(ca, ca, AS_CA)]);
}

const cycle = [middleDer, issue(root, middle, AS_CA)];
const otherName = encodeDer(0xa0, encodeObjectId('1.2.3'), encodeDer(0xa0, text(0x0c, 'x')));
const forDns = permitting(text(0x82, 'a.test'));
const forUris = permitting(text(0x86, 'a.test'));
const namesake = issue(party('middle'), root, AS_CA);
const manyNames = Array.from({ length: 600 }, (_, i) => text(0x82, `${i}.test`));
const manyCas = Array.from({ length: 101 }, () => issue(party('middle'), root, AS_CA));
const unknown = party('unknown');
const padding = extension('1.2.3', encodeDer(0x04, new Uint8Array(60_000)));
const large = issue(unknown, unknown, { extensions: [CA, padding] });
const ACCEPTED = /^accepted leaf$/;

const CASES = [
  [
    'a cycle in the CA file',
    attempt([leafDer], [...cycle, rootDer, issue(middle, middle, AS_CA)]),
    ACCEPTED,
  ],
  ['a cycle in the chain', attempt([leafDer, ...cycle]), ACCEPTED],
  ['an untrusted cycle', attempt([leafDer, ...cycle], [namesake]), /unknown authority/],
  ['expiry in year 40', attempt([issue(leaf, root, { notAfter: '00400101000000Z' })]), /expired/],
  ['a negative serial', attempt([issue(leaf, root, { serial: [0x80] })]), /negative serial/],
  ['an Ed448 CA', underCa('ed448'), /unknown authority/],
  ['a secp256k1 CA', underCa('secp256k1'), /unsupported elliptic curve/],
  ['a Brainpool CA', underCa('brainpoolP256r1'), /unsupported elliptic curve/],
  ['a critical otherName constraint', attempt([leafDer, permitting(otherName)]), /unhandled crit/],
  [
    'a URN under constraints',
    attempt([issue(leaf, middle, named(text(0x86, 'urn:a:b'))), forDns]),
    /not authorized/,
  ],
  [
    'an empty EKU',
    attempt([issue(leaf, root, { extensions: [extension('2.5.29.37', sequence())] })]),
    ACCEPTED,
  ],
  ['namesakes without key IDs', attempt([leafDer, namesake, middleDer]), ACCEPTED],
  [
    'a constrained URI with a user and port',
    attempt([issue(leaf, middle, named(text(0x86, 'x://u@a.test:1'))), forUris]),
    ACCEPTED,
  ],
  ['too many issuers', attempt([leafDer, ...manyCas, middleDer]), /attempts limit/],
  [
    'too many name comparisons',
    attempt([issue(leaf, middle, named(Buffer.concat(manyNames))), permitting(...manyNames)]),
    /too many name/,
  ],
] as const;

for (const [name, given, expected] of CASES) {
  test(name, async (t) => {
    const handshakes = handshakesOf(t);
    for (const leakedBytes of [0, TLS_LEAKED_BYTES_MAX]) {
      nativeReads.leakedBytes = leakedBytes;
      assert.match(verdict(await handshakes.accept(given)), expected);
      assert.match(verdict(await handshakes.dial(given)), expected);
    }
  });
}

test('rejected handshakes change no later verdict, and leak a bounded amount', async (t) => {
  const handshakes = handshakesOf(t);
  // The first of these has the leaf of the valid client, without its chain.
  for (let i = 0; i < 60; i++) {
    const own = i === 0 ? leafDer : issue(leaf, unknown);
    assert.match(verdict(await handshakes.accept(attempt([own, large]))), /unknown authority/);
  }
  const crossSigned = attempt([leafDer, issue(middle, unknown, AS_CA), middleDer]);
  assert.match(verdict(await handshakes.accept(crossSigned)), ACCEPTED);
  assert.ok(nativeReads.leakedBytes < TLS_LEAKED_BYTES_MAX + 4 * large.length);
  assert.equal(nativeReads.inFlight, 0);
});

test('a recorded connection has its addresses and carries data, with every cipher', async (t) => {
  const handshakes = handshakesOf(t);
  nativeReads.leakedBytes = TLS_LEAKED_BYTES_MAX;
  const suites = ['AES_128_GCM_SHA256', 'AES_256_GCM_SHA384', 'CHACHA20_POLY1305_SHA256'];
  const { caPem, peer } = attempt([leafDer, middleDer]);
  for (const settings of [
    ...suites.map((suite) => ({ ciphers: `TLS_${suite}` })),
    { maxVersion: 'TLSv1.2' as const },
    // The first key share is for another group, which costs a HelloRetryRequest.
    { ecdhCurve: 'P-384:P-256' },
  ]) {
    const given = { caPem, peer: { ...peer, ...settings }, message: 'x'.repeat(2_000_000) };
    for (const outcome of [await handshakes.accept(given), await handshakes.dial(given)]) {
      if (typeof outcome === 'string') assert.fail(outcome);
      assert.equal(
        pemOf(outcome.peerCertificate?.chain ?? []),
        pemOf([leafDer, middleDer, rootDer]),
      );
      assert.match(JSON.stringify(outcome.remote), /"127\.0\.0\.1","port":[1-9]/);
    }
  }
});

test('a recording may be split anywhere, and damage to it never throws', () => {
  const sized = (size: number, body: Uint8Array): Buffer => {
    const length = Buffer.alloc(size);
    length.writeUIntBE(body.length, 0, size);
    return Buffer.concat([length, body]);
  };
  const chain = [leafDer, bytes(0x05)];
  const list = sized(3, Buffer.concat(chain.map((der) => sized(3, der))));
  const message = Buffer.concat([Buffer.of(11), sized(3, list)]);
  const record = (part: Buffer) => Buffer.concat([Buffer.of(22, 3, 3), sized(2, part)]);
  for (let at = 0; at < message.length; at++) {
    const received = Buffer.concat([message.subarray(0, at), message.subarray(at)].map(record));
    assert.equal(pemOf(parseCertificates({ received, suite: '', keyLog: '' })), pemOf(chain));
    received[at] = 23;
    const keyLog = 'SERVER_HANDSHAKE_TRAFFIC_SECRET 00 00\n';
    parseCertificates({ received, suite: 'TLS_AES_128_GCM_SHA256', keyLog });
  }
});
