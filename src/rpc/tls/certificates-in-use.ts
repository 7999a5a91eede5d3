// The certificates of a certificate file and a CA file whose expiry would stop new connections.

import { certificatesIn } from '../../base/pem.js';
import type { ChainLink, Crypto } from '../../host/host.js';
import { CaSet } from './ca-set.js';

type Chains = readonly (readonly Uint8Array[])[];

interface TlsTexts {
  readonly certificatePem?: string | undefined;
  readonly caPem?: string | undefined;
}

/**
 * The first to expire of each kind. A CA counts if it has issued the own chain or one of
 * `remoteChains`. If none has, the last to expire counts, because a rotation leaves retired ones.
 */
export function certificatesInUse(
  crypto: Pick<Crypto, 'effectiveChain'>,
  { certificatePem, caPem }: TlsTexts,
  remoteChains: Chains,
): ChainLink[] {
  const cas = new CaSet(crypto, caPem);
  const chainOf = (presented: readonly Uint8Array[]): ChainLink[] => cas.chainOf(presented);
  const own = chainOf(certificatesIn(certificatePem)).sort(byEnd);
  const [used] = [...own, ...remoteChains.flatMap(chainOf)]
    .filter(({ isTrusted }) => isTrusted)
    .sort(byEnd);
  const alone = (der: Uint8Array): ChainLink[] =>
    crypto.effectiveChain({ presented: [der], trusted: [der] });
  const ca = used ?? cas.certificates.flatMap(alone).sort(byEnd).at(-1);
  const first = (kind: string): ChainLink | undefined => own.find((link) => link.kind === kind);
  const links = [first('leaf'), first('intermediate'), ca && { ...ca, kind: 'ca' as const }];
  return links.filter((link) => link !== undefined);
}

/** Caches the result while the arguments are the same objects, so that a scrape checks no signature. */
export class CertificatesInUse {
  private readonly crypto: Crypto;
  private readonly known = new WeakMap<TlsTexts, { chains: Chains; links: ChainLink[] }>();

  constructor(crypto: Crypto) {
    this.crypto = crypto;
  }

  of(texts: TlsTexts, chains: Chains): ChainLink[] {
    const known = this.known.get(texts);
    if (known?.chains.length === chains.length && chains.every((one) => known.chains.includes(one)))
      return known.links;
    const links = certificatesInUse(this.crypto, texts, chains);
    this.known.set(texts, { chains, links });
    return links;
  }
}

function byEnd(a: ChainLink, b: ChainLink): number {
  return a.endSeconds - b.endSeconds;
}
