// A certificate that its own key has signed, as etcd makes them for `--auto-tls`: it names the
// listen addresses, and whoever trusts it as an authority can check it.
// Source: RFC 5280; etcd client/pkg/transport/listener.go (SelfCert), as made by 3.7.

import { fromLatin1 } from '../../base/bytes.js';
import { DerTag, encodeDer, encodeDerInteger, encodeObjectId } from '../../base/der.js';
import { jsonTime } from '../http-text.js';
import { parseIpAddress } from '../ip-address.js';

export interface OwnCertificate {
  /** Random. */
  readonly serial: Uint8Array;
  /** Seconds since 1970. */
  readonly fromSeconds: number;
  readonly untilSeconds: number;
  /** Names and addresses of this machine. */
  readonly hosts: readonly string[];
  /** As a SubjectPublicKeyInfo. */
  readonly publicKey: Uint8Array;
}

const SIGNED_BY_ECDSA_SHA512 = encodeDer(DerTag.sequence, encodeObjectId('1.2.840.10045.4.3.4'));
export const TRUE = encodeDer(DerTag.boolean, Uint8Array.of(0xff));
/** Years from here on are written with four digits (RFC 5280 §4.1.2.5). */
const FOUR_DIGITS_FROM = '2050';
/** For signatures, encrypted keys and certificates; the last two bits are not used. */
const KEY_USAGE = Uint8Array.of(2, 0b1010_0100);

/** What is to be signed. */
export function encodeOwnCertificate(certificate: OwnCertificate): Uint8Array {
  const organization = encodeDer(
    DerTag.sequence,
    encodeObjectId('2.5.4.10'),
    encodeDer(DerTag.printableString, fromLatin1('etcd')),
  );
  const name = encodeDer(DerTag.sequence, encodeDer(DerTag.set, organization));
  return encodeUnsigned(certificate, {
    algorithm: SIGNED_BY_ECDSA_SHA512,
    issuer: name,
    subject: name,
    extensions: encodeExtensions(certificate.hosts),
  });
}

/** The parts that differ between kinds of certificates, in DER. */
interface Profile {
  readonly algorithm: Uint8Array;
  readonly issuer: Uint8Array;
  readonly subject: Uint8Array;
  readonly extensions: readonly Uint8Array[];
}

export function encodeUnsigned(certificate: OwnCertificate, profile: Profile): Uint8Array {
  const { serial, fromSeconds, untilSeconds, publicKey } = certificate;
  const validity = encodeDer(DerTag.sequence, encodeTime(fromSeconds), encodeTime(untilSeconds));
  const extensions = encodeDer(DerTag.sequence, ...profile.extensions);
  return encodeDer(
    DerTag.sequence,
    encodeDer(0xa0, encodeDerInteger(Uint8Array.of(2))),
    encodeDerInteger(serial),
    profile.algorithm,
    profile.issuer,
    validity,
    profile.subject,
    publicKey,
    encodeDer(0xa3, extensions),
  );
}

/** `signature`: two numbers of the same length, one after the other. */
export function signCertificate(
  unsigned: Uint8Array,
  signature: Uint8Array,
  algorithm: Uint8Array = SIGNED_BY_ECDSA_SHA512,
): Uint8Array {
  const half = signature.length / 2;
  const numbers = [signature.subarray(0, half), signature.subarray(half)].map(encodeDerInteger);
  return encodeDer(
    DerTag.sequence,
    unsigned,
    algorithm,
    encodeDer(DerTag.bitString, Uint8Array.of(0), encodeDer(DerTag.sequence, ...numbers)),
  );
}

/** `rest` is the value, preceded by `TRUE` if the extension is critical. */
export function encodeExtension(id: string, ...rest: readonly Uint8Array[]): Uint8Array {
  const value = encodeDer(DerTag.octetString, rest.at(-1) ?? new Uint8Array(0));
  return encodeDer(DerTag.sequence, encodeObjectId(id), ...rest.slice(0, -1), value);
}

/** One extension, or none without hosts. */
export function encodeAlternativeNames(hosts: readonly string[]): readonly Uint8Array[] {
  if (hosts.length === 0) return [];
  const names = hosts.map((host) => {
    const address = parseIpAddress(host);
    return address === undefined ? encodeDer(0x82, fromLatin1(host)) : encodeDer(0x87, address);
  });
  return [encodeExtension('2.5.29.17', encodeDer(DerTag.sequence, ...names))];
}

function encodeExtensions(hosts: readonly string[]): readonly Uint8Array[] {
  const forServers = encodeDer(DerTag.sequence, encodeObjectId('1.3.6.1.5.5.7.3.1'));
  return [
    encodeExtension('2.5.29.15', TRUE, encodeDer(DerTag.bitString, KEY_USAGE)),
    encodeExtension('2.5.29.37', forServers),
    encodeExtension('2.5.29.19', TRUE, encodeDer(DerTag.sequence, TRUE)),
    ...encodeAlternativeNames(hosts),
  ];
}

export function encodeTime(seconds: number): Uint8Array {
  const digits = jsonTime(seconds * 1_000_000).replace(/\D/g, '');
  const isLong = digits >= FOUR_DIGITS_FROM;
  const text = `${isLong ? digits : digits.slice(2)}Z`;
  return encodeDer(isLong ? DerTag.generalizedTime : DerTag.utcTime, fromLatin1(text));
}
