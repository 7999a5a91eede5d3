// Builds certificates and CRLs field by field, including ones that OpenSSL refuses to issue.

import { constants, generateKeyPairSync, type KeyPairKeyObjectResult, sign } from 'node:crypto';
import { DerTag, encodeDer, encodeObjectId } from '../../src/base/der.js';
import { encodePem } from '../../src/base/pem.js';

export type KeyKind = 'rsa' | 'rsa-pss' | 'ed25519' | 'ed448' | 'P-256' | (string & {});

/** A subject and its key. */
export interface Party {
  readonly name: Uint8Array;
  readonly keys: KeyPairKeyObjectResult;
}

export interface Fields {
  readonly serial?: readonly number[];
  readonly version?: number;
  /** A UTCTime or GeneralizedTime, by its length. */
  readonly notBefore?: string;
  readonly notAfter?: string;
  readonly hash?: 'sha1' | 'sha256' | 'sha384';
  /** With an RSA issuer, signs with PSS and SHA-256. */
  readonly pssSaltBytes?: number;
  readonly extensions?: readonly Uint8Array[];
}

export const sequence = (...items: Uint8Array[]) => encodeDer(DerTag.sequence, ...items);
export const text = (tag: number, value: string) => encodeDer(tag, Buffer.from(value));
export const bytes = (tag: number, ...values: number[]) => encodeDer(tag, Uint8Array.from(values));
export const TRUE = bytes(DerTag.boolean, 0xff);

export function extension(id: string, value: Uint8Array, isCritical = false): Uint8Array {
  const critical = isCritical ? [TRUE] : [];
  return sequence(encodeObjectId(id), ...critical, encodeDer(DerTag.octetString, value));
}

export const CA = extension('2.5.29.19', sequence(TRUE), true);
export const LOCALHOST = extension(
  '2.5.29.17',
  sequence(text(0x82, 'localhost'), bytes(0x87, 127, 0, 0, 1)),
);

export function newKeys(kind: KeyKind = 'P-256'): KeyPairKeyObjectResult {
  if (kind === 'rsa') return generateKeyPairSync('rsa', { modulusLength: 2048 });
  if (kind === 'rsa-pss') return generateKeyPairSync('rsa-pss', { modulusLength: 2048 });
  if (kind === 'ed25519') return generateKeyPairSync('ed25519');
  if (kind === 'ed448') return generateKeyPairSync('ed448');
  return generateKeyPairSync('ec', { namedCurve: kind });
}

export function party(commonName: string, keys = newKeys(), stringTag = 0x0c): Party {
  const attribute = sequence(encodeObjectId('2.5.4.3'), text(stringTag, commonName));
  return { name: sequence(encodeDer(DerTag.set, attribute)), keys };
}

export function issue(subject: Party, issuer: Party, fields: Fields = {}): Uint8Array {
  const { serial = [1], version = 3, extensions = [] } = fields;
  const { notBefore = '200101000000Z', notAfter = '21000101000000Z' } = fields;
  return signed(issuer, fields, (algorithm) => [
    ...(version === 1 ? [] : [encodeDer(0xa0, bytes(DerTag.integer, version - 1))]),
    bytes(DerTag.integer, ...serial),
    algorithm,
    issuer.name,
    sequence(time(notBefore), time(notAfter)),
    subject.name,
    subject.keys.publicKey.export({ type: 'spki', format: 'der' }),
    ...(extensions.length === 0 ? [] : [encodeDer(0xa3, sequence(...extensions))]),
  ]);
}

export function revoke(
  issuer: Party,
  serials: readonly number[],
  { issued = '200101000000Z', extensions = [] as Uint8Array[] } = {},
): Uint8Array {
  const date = time(issued);
  return signed(issuer, {}, (algorithm) => [
    ...[bytes(DerTag.integer, 1), algorithm, issuer.name, date],
    sequence(...serials.map((serial) => sequence(bytes(DerTag.integer, serial), date))),
    ...(extensions.length === 0 ? [] : [encodeDer(0xa0, sequence(...extensions))]),
  ]);
}

/** For `notBefore` and `notAfter`. */
export function inDays(days: number, nowMs = Date.now()): string {
  return new Date(nowMs + days * 86_400_000).toISOString().replace(/^\d\d|[-:T]|\.\d+/g, '');
}

export function pemOf(ders: readonly Uint8Array[], label = 'CERTIFICATE'): string {
  return ders.map((der) => encodePem({ label, bytes: der })).join('');
}

export function keyPemOf({ keys }: Party): string {
  return String(keys.privateKey.export({ type: 'pkcs8', format: 'pem' }));
}

function time(value: string): Uint8Array {
  return text(/^\d{14}/.test(value) ? DerTag.generalizedTime : DerTag.utcTime, value);
}

function signed(
  { keys: { privateKey: key } }: Party,
  { hash = 'sha256', pssSaltBytes }: Fields,
  fieldsWith: (algorithm: Uint8Array) => Uint8Array[],
): Uint8Array {
  const type = key.asymmetricKeyType ?? '';
  const saltLength = type === 'rsa-pss' ? 32 : type === 'rsa' ? pssSaltBytes : undefined;
  const ids: Record<string, string> = {
    rsa: `1.2.840.113549.1.1.${{ sha1: 5, sha256: 11, sha384: 12 }[hash]}`,
    ec: `1.2.840.10045.4.${{ sha1: '1', sha256: '3.2', sha384: '3.3' }[hash]}`,
    ed25519: '1.3.101.112',
    ed448: '1.3.101.113',
  };
  const algorithm = saltLength ? pss(saltLength) : sequence(encodeObjectId(ids[type] ?? ''));
  const body = sequence(...fieldsWith(algorithm));
  const signature = saltLength
    ? sign('sha256', body, { key, saltLength, padding: constants.RSA_PKCS1_PSS_PADDING })
    : sign(type.startsWith('ed') ? null : hash, body, key);
  return sequence(body, algorithm, bytes(DerTag.bitString, 0, ...signature));
}

function pss(saltBytes: number): Uint8Array {
  const sha256 = sequence(encodeObjectId('2.16.840.1.101.3.4.2.1'), bytes(0x05));
  const parameters = sequence(
    encodeDer(0xa0, sha256),
    encodeDer(0xa1, sequence(encodeObjectId('1.2.840.113549.1.1.8'), sha256)),
    encodeDer(0xa2, bytes(DerTag.integer, saltBytes)),
  );
  return sequence(encodeObjectId('1.2.840.113549.1.1.10'), parameters);
}
