// Parses certificate revocation lists (CRLs), and checks a verified chain against them.

import { bytesEqual, fromLatin1 } from '../../base/bytes.js';
import { decodePem, isCutPem } from '../../base/pem.js';
import {
  type CertificateNames,
  parseCertificate,
  parseRevocationList,
  parseRevocationListHeader,
} from '../../wire/x509/x509.js';
import { MALFORMED } from './server-name.js';

/** All lists of one CA in a file. The number and the time are those of the newest. */
export interface CaRevocations {
  readonly serials: ReadonlySet<string>;
  readonly number: bigint | undefined;
  readonly issuedSeconds: number;
  /** One is an indirect CRL, or all are delta CRLs. */
  readonly isPartial: boolean;
}

/** By issuer. A serial is unique only within its CA. */
export type Revoked = ReadonlyMap<string, CaRevocations>;

/** `text` is DER, which is all that Go etcd reads, or PEM, one character a byte. Undefined if any part is damaged. */
export function parseRevoked(text: string): Revoked | undefined {
  // A PEM file may have one list per CA, and certificates between them.
  const blocks = decodePem(text).filter(({ label }) => label.endsWith('CRL'));
  if (blocks.length > 0 && hidesList(text, blocks.length)) return undefined;
  const lists = [];
  for (const bytes of blocks.length > 0 ? blocks.map((one) => one.bytes) : [fromLatin1(text)]) {
    const serials = parseRevocationList(bytes);
    if (serials === undefined) return undefined;
    lists.push({ ...parseRevocationListHeader(bytes), serials });
  }
  lists.sort((a, b) => a.issuedSeconds - b.issuedSeconds);
  const revoked = new Map<string, CaRevocations>();
  for (const { issuer, number, issuedSeconds, serials } of lists) {
    const own = lists.filter((one) => one.issuer === issuer);
    const isPartial = own.some((one) => one.isIndirect) || own.every((one) => one.isDelta);
    const earlier = revoked.get(issuer)?.serials;
    const all = earlier === undefined ? serials : new Set([...earlier, ...serials]);
    revoked.set(issuer, { serials: all, number, issuedSeconds, isPartial });
  }
  return revoked;
}

/** Whether PEM text has a list beside the decoded ones: a damaged block, or DER, whose tags are control characters. */
function hidesList(text: string, decodedCount: number): boolean {
  const ascii = text.replaceAll('\0', '');
  const count = (pattern: RegExp): number => ascii.match(pattern)?.length ?? 0;
  const expected = decodedCount + count(/#.{0,80}-BEGIN [A-Z0-9 ]*CRL/g);
  const linesCount = Math.max(count(/BEGIN [A-Z0-9 ]*CRL/g), count(/END [A-Z0-9 ]*CRL/g));
  return linesCount > expected || isCutPem(ascii) || ascii.includes('\x06');
}

export function revocationError(
  chain: readonly Uint8Array[],
  revoked: Revoked,
): string | undefined {
  const parsed = chain.flatMap((certificate) => parseCertificate(certificate) ?? []);
  if (parsed.length < chain.length) return MALFORMED;
  // A CRL cannot revoke its own root, whose serial may equal that of a certificate it issued.
  const isRoot = ({ subject, issuer }: CertificateNames, index: number): boolean => {
    if (index === 0 || subject !== issuer) return false;
    // The chain ends with the trusted CAs. An earlier namesake is an intermediate.
    const [der, last] = [
      chain[index],
      chain[parsed.findLastIndex((each) => each.subject === subject)],
    ];
    return der !== undefined && last !== undefined && bytesEqual(der, last);
  };
  const found = parsed.find(
    (each, index) => revoked.get(each.issuer)?.serials.has(each.serial) && !isRoot(each, index),
  );
  return found && `transport: certificate serial ${found.serial} revoked`;
}

export function subjectsOf(certificates: readonly Uint8Array[]): Set<string> {
  return new Set(certificates.flatMap((der) => parseCertificate(der)?.subject ?? []));
}

/** Whether none of its lists is from one of these subjects. */
export function isForeignCrl(revoked: Revoked, cas: ReadonlySet<string>): boolean {
  return revoked.size > 0 && cas.size > 0 && ![...cas].some((ca) => revoked.has(ca));
}
