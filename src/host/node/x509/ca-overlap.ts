// Whether trusting one set of CAs also trusts the certificates of another.

import { X509Certificate } from 'node:crypto';

/** DER certificates. Those that cannot be parsed are reported when their file is loaded. */
interface CaSets {
  readonly trusted: readonly Uint8Array[];
  readonly others: readonly Uint8Array[];
  /** May link the two. */
  readonly intermediates: readonly Uint8Array[];
}

export const SHARED_CA =
  'ca.crt and peer-ca.crt in --certs-dir share a CA, or the second has issued the first, so any client could act as a peer; use a separate CA for peers, or set --peer-cert-allowed-cn';

export function trustsOthers({ trusted, others, intermediates }: CaSets): boolean {
  const sought = others.flatMap(parse);
  const candidates = [...sought, ...intermediates.flatMap(parse).filter(({ ca }) => ca)];
  const reached = new Set(trusted.flatMap(parse));
  for (const issuer of reached)
    for (const one of candidates) if (vouches(issuer, one)) reached.add(one);
  return sought.some((one) => reached.has(one));
}

function vouches(issuer: X509Certificate, subject: X509Certificate): boolean {
  try {
    const [own, theirs] = [subject, issuer].map(({ publicKey }) =>
      publicKey.export({ type: 'spki', format: 'der' }),
    );
    if (own.equals(theirs)) return true;
    return subject.issuer === issuer.subject && subject.verify(issuer.publicKey);
  } catch {
    // No handshake can use a key that OpenSSL does not support.
    return false;
  }
}

function parse(der: Uint8Array): X509Certificate[] {
  try {
    return [new X509Certificate(der)];
  } catch {
    return [];
  }
}
