// SASL messages against the examples of their RFCs, and seeded properties.

import assert from 'node:assert/strict';
import { pbkdf2Sync } from 'node:crypto';
import { test } from 'node:test';
import fc from 'fast-check';
import { createNodeCrypto } from '../host/node/node-crypto.js';
import {
  clientFinal,
  clientFirst,
  parseBearer,
  parseClientFirst,
  parsePlain,
  parseServerFirst,
  preparePassword,
  scramKeys,
  serverFinal,
  serverFirst,
} from './sasl.js';
import { SEED } from '../../test/harness/run-settings.js';

const SETTINGS = { seed: SEED, numRuns: 300 };
const crypto = createNodeCrypto();
const CLIENT_NONCE = 'rOprNGfwEbeRWgbNEkqO';
const NONCE = `${CLIENT_NONCE}%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0`;
const FIRST = `n,,n=user,r=${CLIENT_NONCE}`;
const CHALLENGE = `r=${NONCE},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`;
const FINAL = `c=biws,r=${NONCE},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`;
const SIGNATURE = 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=';
const parameters = parseServerFirst(CHALLENGE, CLIENT_NONCE) ?? assert.fail();
const key = pbkdf2Sync('pencil', parameters.salt, parameters.iterations, 32, 'sha256');

function verify(message: string, final: string): string | undefined {
  const first = parseClientFirst(message);
  return (
    first && serverFinal(crypto, scramKeys(crypto, key), { first, challenge: CHALLENGE, final })
  );
}

test('both sides produce the exchange of RFC 7677', () => {
  assert.equal(clientFirst('user', CLIENT_NONCE), FIRST);
  assert.equal(serverFirst(NONCE, parameters), CHALLENGE);
  assert.deepEqual(clientFinal(crypto, key, FIRST, CHALLENGE), {
    message: FINAL,
    expected: SIGNATURE,
  });
  assert.equal(verify(FIRST, FINAL), SIGNATURE);
});

test('an altered SCRAM message proves nothing', () => {
  fc.assert(
    fc.property(fc.nat(), fc.string({ minLength: 1 }), (position, text) => {
      const alter = (message: string): string =>
        message.slice(0, position % message.length) +
        text +
        message.slice(position % message.length);
      return verify(alter(FIRST), FINAL) === undefined && verify(FIRST, alter(FINAL)) === undefined;
    }),
    SETTINGS,
  );
  assert.equal(verify(`y${FIRST.slice(1)}`, FINAL), undefined);
  assert.equal(parseClientFirst('p=tls-unique,,n=user,r=a'), undefined);
  assert.equal(parseServerFirst(CHALLENGE, 'other'), undefined);
  for (const count of ['4095', '10000001'])
    assert.equal(parseServerFirst(CHALLENGE.replace('4096', count), CLIENT_NONCE), undefined);
});

test('user names survive escaping', () => {
  const names = fc.string({ minLength: 1, unit: fc.constantFrom(',', '=', '2C', '3D', 'é', '\n') });
  fc.assert(
    fc.property(names, (name) => parseClientFirst(clientFirst(name, 'r'))?.user === name),
    SETTINGS,
  );
});

test('SASLprep, PLAIN and OAUTHBEARER follow their RFCs', () => {
  assert.deepEqual(['I\u00adX', 'USER', '\u00aa', '\u2168'].map(preparePassword), [
    'IX',
    'USER',
    'a',
    'IX',
  ]);
  assert.deepEqual(parsePlain('Ursel\0Kurt\0xipj3plmq'), {
    authzid: 'Ursel',
    user: 'Kurt',
    password: 'xipj3plmq',
  });
  assert.equal(parsePlain('Kurt\0xipj3plmq'), undefined);
  const token = 'vF9dft4qmTc2Nvb3RlckBhbHRhdmlzdGEuY29tCg==';
  const message = `n,a=user@example.com,\x01host=server.example.com\x01port=143\x01auth=Bearer ${token}\x01\x01`;
  assert.deepEqual(parseBearer(message), { authzid: 'user@example.com', token });
  assert.equal(parseBearer(message.slice(0, -1)), undefined);
});
