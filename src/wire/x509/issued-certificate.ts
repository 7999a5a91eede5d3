// The contents of the certificates and CRLs that `etcdutl certs` issues. own-certificate.ts encodes them.
// Source: RFC 5280.

import { concatBytes, utf8 } from '../../base/bytes.js';
import { DerTag, encodeDer, encodeDerInteger, encodeObjectId } from '../../base/der.js';
import {
  encodeAlternativeNames,
  encodeExtension,
  encodeTime,
  encodeUnsigned,
  type OwnCertificate,
  signCertificate,
  TRUE,
} from './own-certificate.js';

export interface DistinguishedName {
  readonly unit: string;
  /** On a client port, etcd takes it as a user name. */
  readonly commonName: string | undefined;
}

export interface IssuedCertificate extends OwnCertificate {
  readonly usage: 'ca' | 'member' | 'client';
  readonly subject: DistinguishedName;
  readonly subjectKeyId: Uint8Array;
  readonly issuer: DistinguishedName;
  readonly issuerKeyId: Uint8Array;
}

export const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
const ECDSA_SHA256 = sequence(encodeObjectId('1.2.840.10045.4.3.2'));
const CRL_NUMBER_BYTES = 20;
const UTF8_STRING = 0x0c;
/** Bit strings, which start with their number of unused bits. */
const DIGITAL_SIGNATURE = Uint8Array.of(7, 0b1000_0000);
const CERT_AND_CRL_SIGN = Uint8Array.of(1, 0b0000_0110);

/** `sign` returns an ECDSA signature with SHA-256, in IEEE P1363 form. */
export function encodeIssuedCertificate(
  certificate: IssuedCertificate,
  sign: (unsigned: Uint8Array) => Uint8Array,
): Uint8Array {
  const unsigned = encodeUnsigned(certificate, {
    algorithm: ECDSA_SHA256,
    issuer: encodeName(certificate.issuer),
    subject: encodeName(certificate.subject),
    extensions: extensionsOf(certificate),
  });
  return signCertificate(unsigned, sign(unsigned), ECDSA_SHA256);
}

export interface IssuedCrl
  extends Pick<IssuedCertificate, 'issuer' | 'issuerKeyId' | 'fromSeconds' | 'untilSeconds'> {
  readonly entries: readonly { readonly serial: Uint8Array; readonly revokedSeconds: number }[];
  readonly number: bigint;
}

/** Version 2, the only one that Go parses. */
export function encodeCrl(crl: IssuedCrl, sign: (unsigned: Uint8Array) => Uint8Array): Uint8Array {
  const entries = crl.entries.map(({ serial, revokedSeconds }) =>
    sequence(encodeDerInteger(serial), encodeTime(revokedSeconds)),
  );
  const number = Uint8Array.from({ length: CRL_NUMBER_BYTES }, (_, at) =>
    Number(BigInt.asUintN(8, crl.number >> BigInt(8 * (CRL_NUMBER_BYTES - 1 - at)))),
  );
  const extensions = sequence(
    encodeExtension('2.5.29.35', sequence(encodeDer(0x80, crl.issuerKeyId))),
    encodeExtension('2.5.29.20', encodeDerInteger(number)),
  );
  const unsigned = sequence(
    encodeDerInteger(Uint8Array.of(1)),
    ECDSA_SHA256,
    encodeName(crl.issuer),
    encodeTime(crl.fromSeconds),
    encodeTime(crl.untilSeconds),
    ...(entries.length === 0 ? [] : [sequence(concatBytes(entries))]),
    encodeDer(0xa0, extensions),
  );
  return signCertificate(unsigned, sign(unsigned), ECDSA_SHA256);
}

function extensionsOf(certificate: IssuedCertificate): Uint8Array[] {
  const { usage, hosts, subjectKeyId, issuerKeyId } = certificate;
  const isCa = usage === 'ca';
  const keyUsage = encodeDer(DerTag.bitString, isCa ? CERT_AND_CRL_SIGN : DIGITAL_SIGNATURE);
  const constraints = isCa ? sequence(TRUE, encodeDerInteger(Uint8Array.of(0))) : sequence();
  // A member is also a client: of its peers, of the --join endpoints and, in Go's gateway, of itself.
  const purposes = usage === 'member' ? [SERVER_AUTH, CLIENT_AUTH] : [CLIENT_AUTH];
  return [
    encodeExtension('2.5.29.15', TRUE, keyUsage),
    encodeExtension('2.5.29.19', TRUE, constraints),
    encodeExtension('2.5.29.14', encodeDer(DerTag.octetString, subjectKeyId)),
    encodeExtension('2.5.29.35', sequence(encodeDer(0x80, issuerKeyId))),
    ...(isCa ? [] : [encodeExtension('2.5.29.37', sequence(...purposes.map(encodeObjectId)))]),
    ...encodeAlternativeNames(hosts),
  ];
}

function encodeName({ unit, commonName }: DistinguishedName): Uint8Array {
  const attribute = (id: string, text: string): Uint8Array =>
    encodeDer(DerTag.set, sequence(encodeObjectId(id), encodeDer(UTF8_STRING, utf8(text))));
  const common = commonName === undefined ? [] : [attribute('2.5.4.3', commonName)];
  return sequence(attribute('2.5.4.11', unit), ...common);
}

function sequence(...items: readonly Uint8Array[]): Uint8Array {
  return encodeDer(DerTag.sequence, ...items);
}
