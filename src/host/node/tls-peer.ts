// Reads the certificates that the other side of a TLS socket presented, and verifies their chain.

import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import type { PeerCertificate } from '../host.js';
import type { TlsContext } from './tls-contexts.js';
import { hex } from './x509/certificate.js';
import { readSystemCas } from './x509/system-cas.js';
import type { TrustStore, Usage } from './x509/trust-store.js';

const PRESENTED_BYTES_MAX = 2 * 1024 * 1024;

export class TlsPeers {
  /** Each chain includes every intermediate that validation used, so the CRL check covers them. */
  private readonly peers = new WeakMap<TLSSocket, PeerCertificate>();
  /** By leaf certificate; see `presentedChain`. */
  private readonly presentedChains = new Map<string, readonly Uint8Array[]>();
  private presentedBytesLeft = PRESENTED_BYTES_MAX;
  private systemCas: TrustStore | undefined;

  certificateOf(socket: TLSSocket): PeerCertificate | undefined {
    if (!this.peers.has(socket)) {
      const leaf = socket.getPeerCertificate(true);
      if (leaf?.raw !== undefined) this.peers.set(socket, peerCertificate(leaf));
    }
    return this.peers.get(socket);
  }

  /** Why the peer's certificate chain is rejected; undefined if it is valid. */
  verify(
    socket: TLSSocket,
    { cas = this.defaultCas() }: TlsContext,
    usage: Usage,
  ): string | undefined {
    const peer = this.certificateOf(socket);
    let error = cas.verify(peer?.chain ?? [], usage);
    const leaf = peer?.chain[0];
    if (error !== undefined && peer !== undefined && leaf !== undefined) {
      const chain = [...peer.chain, ...this.presentedChain(socket, leaf).slice(1)];
      this.peers.set(socket, { ...peer, chain });
      error = cas.verify(chain, usage);
    }
    return error && `tls: failed to verify certificate: ${error}`;
  }

  /**
   * getPeerCertificate drops intermediates that are out of order or cross-signed. This finds them,
   * but getPeerX509Certificate leaks the chain in Node 20, so it is called once per leaf and within
   * a budget. After that, a new peer must send its chain in order.
   */
  private presentedChain(socket: TLSSocket, leaf: Uint8Array): readonly Uint8Array[] {
    const known = this.presentedChains.get(hex(leaf));
    if (known !== undefined || this.presentedBytesLeft <= 0) return known ?? [];
    const chain: Uint8Array[] = [];
    this.presentedBytesLeft -= leaf.length;
    let each = socket.getPeerX509Certificate?.();
    while (each !== undefined && this.presentedBytesLeft > 0) {
      chain.push(each.raw);
      this.presentedBytesLeft -= each.raw.length;
      each = each.issuerCertificate;
    }
    this.presentedChains.set(hex(leaf), chain);
    return chain;
  }

  private defaultCas(): TrustStore {
    this.systemCas ??= readSystemCas();
    return this.systemCas;
  }
}

function peerCertificate(leaf: DetailedPeerCertificate): PeerCertificate {
  const chain: Uint8Array[] = [];
  // A self-signed certificate is its own issuer.
  for (let each: DetailedPeerCertificate | undefined = leaf; each?.raw !== undefined; ) {
    chain.push(each.raw);
    each = each.issuerCertificate === each ? undefined : each.issuerCertificate;
  }
  // Of several names Go takes the last, and members must agree on who a client is.
  const commonName: string | string[] | undefined = leaf.subject?.CN;
  return {
    commonName: (Array.isArray(commonName) ? commonName.at(-1) : commonName) ?? '',
    chain,
  };
}
