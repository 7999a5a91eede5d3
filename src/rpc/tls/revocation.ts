// Checks a verified chain against certificate revocation lists (CRLs).

import { bytesEqual } from '../../base/bytes.js';
import { type CertificateNames, parseCertificate } from '../../wire/x509/x509.js';
import { MALFORMED } from './server-name.js';
import type { Revoked } from './tls-files.js';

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
    (each, index) => revoked.get(each.issuer)?.has(each.serial) && !isRoot(each, index),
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
