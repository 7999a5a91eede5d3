// The certificates on which a certificate depends. Members, `certs list`, `doctor` and the client's
// hints all report expiry from this chain, so other certificates in the same files raise no alarm.
//
// Of several paths it is the one that lasts longest, as TrustStore falls back to that. It checks only
// signatures, so that an expired chain is found too. It never admits a connection.

import type { ChainLink, ChainSources } from '../../host.js';
import type { Certificate } from './certificate.js';
import { parseDistinct, TLS_SIGNATURE_CHECKS_MAX } from './trust-store.js';

interface Step {
  readonly certificate: Certificate;
  readonly link: ChainLink;
}

/** Empty if the leaf cannot be parsed. */
export function effectiveChain({ presented, trusted }: ChainSources): ChainLink[] {
  const cas = parse(trusted);
  const stepOf = (certificate: Certificate, kind: ChainLink['kind']): Step => {
    const { der, notBeforeSeconds: startSeconds, notAfterSeconds: endSeconds } = certificate;
    const isTrusted = kind === 'ca' || cas.some((ca) => ca.der.equals(der));
    return { certificate, link: { der, kind, isTrusted, startSeconds, endSeconds } };
  };
  const [leaf] = parse(presented.slice(0, 1));
  if (leaf === undefined) return [];
  const sent = parse(presented.slice(1)).map((one) => stepOf(one, 'intermediate'));
  const pool = [...cas.map((one) => stepOf(one, 'ca')), ...sent];
  const chains = pathsFrom(stepOf(leaf, 'leaf'), pool).map((path) => path.map(({ link }) => link));
  const anchored = chains.filter((chain) => chain.some(({ isTrusted }) => isTrusted));
  return (anchored.length > 0 ? anchored : chains).sort(byDuration)[0];
}

/** Ends at a root, or where no issuer is known. Past a trusted CA, only the CA file counts. */
function pathsFrom(leaf: Step, pool: readonly Step[]): Step[][] {
  const paths = [[leaf]];
  const complete: Step[][] = [];
  let checksLeft = TLS_SIGNATURE_CHECKS_MAX;
  for (const path of paths) {
    const { certificate: last, link } = path[path.length - 1];
    const candidates = pool
      .filter(({ certificate }) => certificate.subject === last.issuer)
      .filter((one) => !link.isTrusted || one.link.kind === 'ca')
      .filter((one) => path.every((own) => own.certificate.identity !== one.certificate.identity))
      .slice(0, checksLeft);
    checksLeft -= candidates.length;
    const issuers = candidates.filter(({ certificate }) => last.isSignedBy(certificate));
    if (issuers.length === 0) complete.push(path);
    paths.push(...issuers.map((issuer) => [...path, issuer]));
  }
  return complete;
}

/** The leaf is left out, because it would hide the difference between two CAs that outlast it. */
function byDuration(a: readonly ChainLink[], b: readonly ChainLink[]): number {
  const endOf = (chain: readonly ChainLink[]): number =>
    Math.min(...chain.slice(1).map(({ endSeconds }) => endSeconds));
  return endOf(b) - endOf(a);
}

function parse(ders: readonly Uint8Array[]): Certificate[] {
  return parseDistinct(ders).filter((one) => typeof one !== 'string');
}
