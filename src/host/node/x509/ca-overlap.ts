// Whether trusting one set of CAs also trusts the certificates of another.

import { X509Certificate } from 'node:crypto';
import type { CaSets } from '../../host.js';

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
