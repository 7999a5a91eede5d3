// The names of the files in a --certs-dir. `etcdutl certs` writes them; members and clients read them.
//
// Peers have a CA of their own, so no client certificate is valid on a peer port, and no peer
// certificate on a client port. That needs no list of names, and Go etcd enforces it too.

import { CERTIFICATE_WARNING_DAYS } from './limits.js';

export const CERTS_DIR_FILES = {
  server: { ca: 'ca.crt', cert: 'server.crt', key: 'server.key' },
  peer: { ca: 'peer-ca.crt', cert: 'peer.crt', key: 'peer.key' },
  client: { ca: 'ca.crt', cert: 'client.crt', key: 'client.key' },
} as const;

/** Optional. Each has the name of the CA that signs it. */
export const CERTS_DIR_CRLS = { 'ca.crt': 'ca.crl', 'peer-ca.crt': 'peer-ca.crl' } as const;

export const SHARED_CA =
  'ca.crt and peer-ca.crt in --certs-dir share a CA, or the second has issued the first, so any client could act as a peer; use a separate CA for peers, or set --peer-cert-allowed-cn';

export type CertificateRole = keyof typeof CERTS_DIR_FILES;

/** For how long a certificate's renewal is due before it expires. Most tools renew when a half or a third is left. */
export function renewalNoticeSeconds(lifetimeSeconds: number): number {
  return Math.min(CERTIFICATE_WARNING_DAYS * 86_400, Math.floor(lifetimeSeconds / 4));
}

/** The organizational unit of the CAs that `etcdutl certs` creates. */
export const CA_UNIT = 'etcdutl certs';
