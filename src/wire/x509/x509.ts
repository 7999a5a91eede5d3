// What we want to know of certificates and of revocation lists. Whether a certificate is genuine
// was asked by TLS before; here it is told whom it names.
//
// Names are compared as Go does: the common name is none for servers, a star stands for the whole
// first part of a name, addresses match addresses only.
// Source: RFC 5280; Go crypto/x509 (VerifyHostname).

import { latin1 } from '../../base/bytes.js';
import { DerTag, type DerValue, encodeObjectId, parseDer, withoutZeros } from '../../base/der.js';
import { ipAddressText, parseIpAddress } from '../ip-address.js';

export interface CertificateNames {
  /** In hexadecimal digits, without zeros in front. */
  readonly serial: string;
  /** Since 1970: from then on it is out of date. */
  readonly endSeconds: number;
  readonly dnsNames: readonly string[];
  /** As `ipAddressText` writes them. */
  readonly ipAddresses: readonly string[];
}

const VERSION = 0xa0;
const EXTENSIONS = 0xa3;
const DNS_NAME = 0x82;
const IP_ADDRESS = 0x87;
const ALTERNATIVE_NAMES = latin1(encodeObjectId('2.5.29.17').subarray(2));
const TIMES: readonly number[] = [DerTag.utcTime, DerTag.generalizedTime];

/** undefined: this is no certificate. */
export function parseCertificate(bytes: Uint8Array): CertificateNames | undefined {
  const fields = fieldsOfSigned(bytes);
  if (fields === undefined) return undefined;
  // Behind the serial: how it is signed, by whom, and for which time.
  const [serial, , , validity] = fields.filter((field) => field.tag !== VERSION);
  if (serial?.tag !== DerTag.integer) return undefined;
  const endSeconds = secondsOf(itemsOf(validity)?.[1]);
  if (endSeconds === undefined) return undefined;
  const names = alternativeNames(fields.at(-1));
  return {
    serial: serialText(serial),
    endSeconds,
    dnsNames: names.filter(({ tag }) => tag === DNS_NAME).map(({ contents }) => latin1(contents)),
    ipAddresses: names
      .filter(({ tag }) => tag === IP_ADDRESS)
      .map(({ contents }) => ipAddressText(contents)),
  };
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

/** `YYMMDDhhmmssZ` from 1950 on, or with the whole year. */
function secondsOf(time: DerValue | undefined): number | undefined {
  if (time === undefined || !TIMES.includes(time.tag)) return undefined;
  const text = latin1(time.contents);
  const century = time.tag === DerTag.generalizedTime ? '' : text < '5' ? '20' : '19';
  const match = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/.exec(`${century}${text}`);
  if (match === null) return undefined;
  const [, year, month, day, hour, minute, second] = match;
  const ms = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  return Number.isNaN(ms) ? undefined : ms / 1000;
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
