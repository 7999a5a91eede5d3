// The certificates of one version of a CA file, indexed by subject. Finding a chain then parses only the
// CAs that can be part of it, however many the file has.

import { certificatesIn } from '../../base/pem.js';
import type { ChainLink, Crypto } from '../../host/host.js';
import { parseCertificate } from '../../wire/x509/x509.js';

export class CaSet {
  readonly certificates: readonly Uint8Array[];
  private readonly crypto: Pick<Crypto, 'effectiveChain'>;
  private readonly bySubject = new Map<string, { der: Uint8Array; issuer: string }[]>();

  constructor(crypto: Pick<Crypto, 'effectiveChain'>, pem: string | undefined) {
    this.crypto = crypto;
    this.certificates = certificatesIn(pem);
    for (const der of this.certificates) {
      const { subject = '', issuer = '' } = parseCertificate(der) ?? {};
      this.bySubject.set(subject, [...(this.bySubject.get(subject) ?? []), { der, issuer }]);
    }
  }

  chainOf(presented: readonly Uint8Array[]): ChainLink[] {
    const parsed = presented.flatMap((der) => parseCertificate(der) ?? []);
    // A certificate may be in the file itself.
    const names = new Set(parsed.flatMap(({ subject, issuer }) => [subject, issuer]));
    const trusted: Uint8Array[] = [];
    for (const name of names) {
      for (const { der, issuer } of this.bySubject.get(name) ?? []) {
        trusted.push(der);
        names.add(issuer);
      }
    }
    return this.crypto.effectiveChain({ presented, trusted });
  }

  verifies(presented: readonly Uint8Array[]): boolean {
    return this.chainOf(presented).some(({ isTrusted }) => isTrusted);
  }
}
