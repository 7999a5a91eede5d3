// What we want to know of certificates and of revocation lists. Whether a certificate is genuine
// was asked by TLS before; here it is told whom it names.
//
// Names are compared as Go does: the common name is none for servers, a star stands for the whole
// first part of a name, addresses match addresses only.
// Source: RFC 5280; Go crypto/x509 (VerifyHostname).

import { fromUtf8, latin1 } from '../../base/bytes.js';
import {
  DerTag,
  type DerValue,
  encodeDer,
  encodeObjectId,
  parseDer,
  parseDerTime,
  withoutZeros,
} from '../../base/der.js';
import { ipAddressText, parseIpAddress } from '../ip-address.js';

export interface CertificateNames {
  /** In hexadecimal digits, without zeros in front. */
  readonly serial: string;
  /** As `comparableName` writes them. */
  readonly issuer: string;
  readonly subject: string;
  /** Since 1970: from then on it is out of date. */
  readonly endSeconds: number;
  readonly dnsNames: readonly string[];
  /** As `ipAddressText` writes them. */
  readonly ipAddresses: readonly string[];
}

const VERSION = 0xa0;
const EXTENSIONS = 0xa3;
const CRL_EXTENSIONS = 0xa0;
const INDIRECT_CRL = 0x84;
const DNS_NAME = 0x82;
const IP_ADDRESS = 0x87;
const ALTERNATIVE_NAMES = latin1(encodeObjectId('2.5.29.17').subarray(2));
const UTF8_STRING = 0x0c;
const BMP_STRING = 0x1e;
/** CN, serialNumber, C, L, ST, street, O, OU and postalCode. */
const NAME_ATTRIBUTES = [3, 5, 6, 7, 8, 9, 10, 11, 17].map((arc) =>
  latin1(encodeObjectId(`2.5.4.${arc}`).subarray(2)),
);
/** Its index above. */
const ORGANIZATION = 6;
const TIMES: readonly number[] = [DerTag.utcTime, DerTag.generalizedTime];

/** undefined: this is no certificate. */
export function parseCertificate(bytes: Uint8Array): CertificateNames | undefined {
  const fields = fieldsOfSigned(bytes);
  if (fields === undefined) return undefined;
  // Behind the serial: how it is signed, by whom, and for which time.
  const [serial, , issuer, validity, subject] = fields.filter((field) => field.tag !== VERSION);
  if (serial?.tag !== DerTag.integer) return undefined;
  const endSeconds = parseDerTime(itemsOf(validity)?.[1]);
  if (endSeconds === undefined) return undefined;
  const names = alternativeNames(fields.at(-1));
  return {
    serial: serialText(serial),
    issuer: comparableName(issuer),
    subject: comparableName(subject),
    endSeconds,
    dnsNames: names.filter(({ tag }) => tag === DNS_NAME).map(({ contents }) => latin1(contents)),
    ipAddresses: names
      .filter(({ tag }) => tag === IP_ADDRESS)
      .map(({ contents }) => ipAddressText(contents)),
  };
}

/** What a renewal keeps besides the names. `publicKey` is a SubjectPublicKeyInfo. */
export function parseKeyAndStart(
  bytes: Uint8Array,
): { readonly publicKey: Uint8Array; readonly startSeconds: number } | undefined {
  const [, , , validity, , key] = fieldsOfSigned(bytes)?.filter(({ tag }) => tag !== VERSION) ?? [];
  const startSeconds = parseDerTime(itemsOf(validity)?.[0]);
  if (key === undefined || startSeconds === undefined) return undefined;
  return { publicKey: encodeDer(key.tag, key.contents), startSeconds };
}

/** Whether subject and issuer are `O=etcd`, as with `--auto-tls`. */
export function isAutoTls({ subject, issuer }: CertificateNames): boolean {
  return subject === issuer && subject === JSON.stringify([`${ORGANIZATION}=etcd`]);
}

/** Serials, as `CertificateNames` has them; undefined: this is no revocation list. */
export function parseRevocationList(bytes: Uint8Array): ReadonlySet<string> | undefined {
  const fields = fieldsOfSigned(bytes);
  const timesEnd = fields?.findLastIndex(({ tag }) => TIMES.includes(tag)) ?? -1;
  if (fields === undefined || timesEnd < 0) return undefined;
  const revoked = fields[timesEnd + 1];
  // Where nothing is revoked the list is left out.
  if (revoked?.tag !== DerTag.sequence) return new Set();
  const serials = itemsOf(revoked)?.map((entry) => itemsOf(entry)?.[0]);
  if (serials === undefined) return undefined;
  const known = serials.filter((serial) => serial?.tag === DerTag.integer) as readonly DerValue[];
  return known.length === serials.length ? new Set(known.map(serialText)) : undefined;
}

export interface RevocationListHeader {
  /** As `CertificateNames` has it. */
  readonly issuer: string;
  readonly issuedSeconds: number;
  readonly number: bigint | undefined;
  /** It has only the changes since a complete list. */
  readonly isDelta: boolean;
  /** Its entries may belong to other CAs. */
  readonly isIndirect: boolean;
}

/** Of a list that `parseRevocationList` accepts. */
export function parseRevocationListHeader(bytes: Uint8Array): RevocationListHeader {
  // The issuer follows the optional version and the signature algorithm.
  const fields = fieldsOfSigned(bytes)?.filter(({ tag }) => tag !== DerTag.integer) ?? [];
  const last = fields.at(-1);
  const extensions = last?.tag === CRL_EXTENSIONS ? itemsOf(parseDer(last.contents)?.[0]) : [];
  const extension = (dotted: string): DerValue | undefined => {
    const id = latin1(encodeObjectId(dotted).subarray(2));
    const parts = extensions
      ?.map(itemsOf)
      .find((one) => one?.[0] && latin1(one[0].contents) === id);
    return parts && parseDer(parts[parts.length - 1].contents)?.[0];
  };
  const number = extension('2.5.29.20');
  const scope = itemsOf(extension('2.5.29.28')) ?? [];
  return {
    issuer: comparableName(fields[1]),
    issuedSeconds: parseDerTime(fields[2]) ?? 0,
    number: number && BigInt(`0x0${serialText(number)}`),
    isDelta: extension('2.5.29.27') !== undefined,
    isIndirect: scope.some(({ tag, contents }) => tag === INDIRECT_CRL && contents[0] !== 0),
  };
}

/** Certificates and revocation lists are a value, how it was signed, and the signature. */
function fieldsOfSigned(bytes: Uint8Array): readonly DerValue[] | undefined {
  const whole = parseDer(bytes);
  const parts = whole?.length === 1 ? itemsOf(whole[0]) : undefined;
  return parts?.length === 3 ? itemsOf(parts[0]) : undefined;
}

function itemsOf(sequence: DerValue | undefined): readonly DerValue[] | undefined {
  return sequence?.tag === DerTag.sequence ? parseDer(sequence.contents) : undefined;
}

function serialText({ contents }: DerValue): string {
  const digits = Array.from(withoutZeros(contents), (byte) => byte.toString(16).padStart(2, '0'));
  return digits.join('');
}

/**
 * Go's CRL tools rebuild the issuer's name: they change string types, sort the attributes and drop
 * unusual ones. This form survives that, so such a CRL still applies to its CA's certificates.
 */
function comparableName(name: DerValue | undefined): string {
  const attributes = (itemsOf(name) ?? []).flatMap((set) => parseDer(set.contents) ?? []);
  const texts = attributes.flatMap((attribute) => {
    const [id, value] = itemsOf(attribute) ?? [];
    const type = id ? NAME_ATTRIBUTES.indexOf(latin1(id.contents)) : -1;
    if (type < 0 || value === undefined) return [];
    const text = textOf(value).trim().replace(/\s+/g, ' ').toLowerCase();
    return [`${type}=${text}`];
  });
  return JSON.stringify(texts.sort());
}

function textOf({ tag, contents }: DerValue): string {
  if (tag === UTF8_STRING) return fromUtf8(contents);
  if (tag !== BMP_STRING) return latin1(contents);
  return latin1(contents).replace(/../gs, (pair) =>
    String.fromCharCode(pair.charCodeAt(0) * 256 + pair.charCodeAt(1)),
  );
}

function alternativeNames(extensions: DerValue | undefined): readonly DerValue[] {
  if (extensions?.tag !== EXTENSIONS) return [];
  for (const extension of itemsOf(parseDer(extensions.contents)?.[0]) ?? []) {
    const parts = itemsOf(extension) ?? [];
    const value = parts.at(-1);
    if (value?.tag !== DerTag.octetString || !isAlternativeNames(parts[0])) continue;
    return itemsOf(parseDer(value.contents)?.[0]) ?? [];
  }
  return [];
}

function isAlternativeNames(id: DerValue | undefined): boolean {
  return id !== undefined && latin1(id.contents) === ALTERNATIVE_NAMES;
}

/** Why a certificate is not one for this name or address. */
export function nameComplaint(
  { dnsNames, ipAddresses }: Pick<CertificateNames, 'dnsNames' | 'ipAddresses'>,
  name: string,
): string | undefined {
  const address = parseIpAddress(name.replace(/^\[(.*)\]$/, '$1'));
  if (address !== undefined) {
    if (ipAddresses.includes(ipAddressText(address))) return undefined;
    if (ipAddresses.length === 0) {
      return `x509: cannot validate certificate for ${name} because it doesn't contain any IP SANs`;
    }
    return `x509: certificate is valid for ${ipAddresses.join(', ')}, not ${name}`;
  }
  if (dnsNames.some((pattern) => isNameLike(name, pattern))) return undefined;
  return dnsNames.length === 0
    ? `x509: certificate is not valid for any names, but wanted to match ${name}`
    : `x509: certificate is valid for ${dnsNames.join(', ')}, not ${name}`;
}

function isNameLike(name: string, pattern: string): boolean {
  const parts = name.toLowerCase().replace(/\.$/, '').split('.');
  const wanted = pattern.toLowerCase().split('.');
  const isSame = (part: string, i: number): boolean =>
    part === wanted[i] || (i === 0 && wanted[0] === '*' && part !== '');
  return parts.length === wanted.length && parts.every(isSame);
}
