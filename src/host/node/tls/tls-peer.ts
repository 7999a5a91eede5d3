// Identifies the other side of a TLS socket, and verifies the certificate chain that it presented.

import type { TLSSocket } from 'node:tls';
import type { PeerCertificate } from '../../host.js';
import type { TlsContext } from './tls-contexts.js';
import type { Handshake } from './tls-intermediates.js';
import { readSystemCas } from '../x509/system-cas.js';
import type { TrustStore, Usage } from '../x509/trust-store.js';

export class TlsPeers {
  /** A verified chain ends with its trusted CAs, so that the CRL check covers them too. */
  private readonly verified = new WeakMap<TLSSocket, PeerCertificate>();
  private systemCas: TrustStore | undefined;

  certificateOf(socket: TLSSocket): PeerCertificate | undefined {
    return this.verified.get(socket) ?? leafOf(socket);
  }

  /** Why the peer's certificate chain is rejected; undefined if it is valid. */
  verify(
    { socket, intermediates }: Handshake,
    context: TlsContext,
    usage: Usage,
  ): string | undefined {
    const leaf = leafOf(socket);
    if (leaf === undefined) return 'tls: the peer presented no certificate';
    const presented = [...leaf.chain, ...intermediates()];
    const cas = (context.cas ?? this.defaultCas()).verify(presented, usage);
    if (typeof cas === 'string') return `tls: failed to verify certificate: ${cas}`;
    this.verified.set(socket, { ...leaf, chain: [...presented, ...cas] });
    return undefined;
  }

  private defaultCas(): TrustStore {
    this.systemCas ??= readSystemCas();
    return this.systemCas;
  }
}

function leafOf(socket: TLSSocket): PeerCertificate | undefined {
  // With `true`, Node follows issuers through the CA file, and never returns from a cycle.
  const leaf = socket.getPeerCertificate(false);
  if (leaf?.raw === undefined) return undefined;
  // Of several names Go takes the last, and members must agree on who a client is.
  return { commonName: [leaf.subject?.CN].flat().at(-1) ?? '', chain: [leaf.raw] };
}
