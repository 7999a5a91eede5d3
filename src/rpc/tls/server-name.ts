// Whether the server that answers is the one that was called, as Go tells by its certificate: the
// names in it count, and not its common name.

import type { PeerCertificate } from '../../host/host.js';
import { type CertificateNames, nameComplaint, parseCertificate } from '../../wire/x509/x509.js';

export const MALFORMED = 'x509: malformed certificate';

/** undefined: nobody showed one, or it cannot be read. */
export function namesOf(certificate: PeerCertificate | undefined): CertificateNames | undefined {
  const [own] = certificate?.chain ?? [];
  return own && parseCertificate(own);
}

/** `hosts`: names or addresses of which one is enough; the first is what was called. */
export function serverComplaint(
  certificate: PeerCertificate,
  hosts: readonly string[],
): string | undefined {
  const names = namesOf(certificate);
  const complaints = hosts.map((host) => (names ? nameComplaint(names, host) : MALFORMED));
  if (complaints.includes(undefined)) return undefined;
  return `tls: failed to verify certificate: ${complaints[0]}`;
}
