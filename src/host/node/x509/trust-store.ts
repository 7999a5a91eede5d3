// A set of trusted CAs, and certificate path validation against it by the rules of Go.
//
// OpenSSL performs the handshake, in which the peer proves that it has the leaf's key, and checks
// each signature here. Its verdict on the chain is not used: it rejects key usages that Go accepts,
// it reports only its last error, so that waiving one could hide another, and Node has no public
// API for it on a server-side TLSSocket. Host names and CRLs are checked in rpc/tls.
// Source: RFC 5280 §6; Go crypto/x509 (Certificate.Verify).

import { latin1 } from '../../../base/bytes.js';
import { decodePem } from '../../../base/pem.js';
import { RecentMap } from '../../../base/recent-map.js';
import { wallMs } from '../real-timers.js';
import { Certificate } from './certificate.js';
import { CertificateError, oid } from './der-fields.js';
import { hasValidPolicies } from './policies.js';

/** Candidate issuers that the validation of one chain may try, as in Go. */
export const TLS_SIGNATURE_CHECKS_MAX = 100;
/** The largest RSA key that a peer may present, as in Go. */
const TLS_RSA_BITS_MAX = 8192;
/** Comparisons of a name with a name constraint in the validation of one chain. */
const TLS_NAME_COMPARISONS_MAX = 250_000;
/** The DER bytes of about a hundred certificates, which take a megabyte when parsed. */
const PARSED_BYTES_MAX = 65_536;

const USAGES = { serverAuth: oid('1.3.6.1.5.5.7.3.1'), clientAuth: oid('1.3.6.1.5.5.7.3.2') };
export type Usage = keyof typeof USAGES;

const ANY_USAGE = oid('2.5.29.37.0');
const UNKNOWN_AUTHORITY = 'x509: certificate signed by unknown authority';
const UNSUPPORTED_KEY = 'insecure or unsupported public key; reissue with RSA-2048 or P-256';

/** The state of one validation. Validations share only parsed certificates, never a verdict. */
interface Search {
  readonly intermediates: readonly Certificate[];
  readonly usage: Usage;
  checksLeft: number;
  comparisonsLeft: number;
}

export class TrustStore {
  /** Why the first unusable certificate is not trusted. The others in the bundle still are. */
  readonly firstError: string | undefined;
  private readonly roots: readonly Certificate[];
  /** The certificates of recently accepted chains, by DER. Parsing one costs more than validating it. */
  private readonly recent = new RecentMap<Certificate>(PARSED_BYTES_MAX, (der) => der.length);

  constructor(pem: string) {
    const blocks = decodePem(pem).filter(({ label }) => label === 'CERTIFICATE');
    const parsed = parseDistinct(blocks.map(({ bytes }) => bytes));
    this.firstError = parsed.find((each) => typeof each === 'string');
    // A root comes before its cross-signed copies, so revoking one of those does not affect it.
    this.roots = parsed
      .filter((each) => typeof each !== 'string')
      .sort((a, b) => Number(b.isSelfIssued) - Number(a.isSelfIssued));
  }

  get isEmpty(): boolean {
    return this.roots.length === 0;
  }

  /**
   * For a valid chain (DER, leaf first), returns the trusted CA that it leads to, followed by that
   * CA's issuers in this store. Otherwise returns why the chain is rejected.
   */
  verify(chain: readonly Uint8Array[], usage: Usage): readonly Uint8Array[] | string {
    const parsed = parseDistinct(chain, this.recent);
    const unparsed = parsed.find((each) => typeof each === 'string');
    if (unparsed !== undefined) return unparsed;
    const presented = parsed.filter((each) => typeof each !== 'string');
    const [leaf, ...intermediates] = presented;
    if (leaf === undefined) return 'x509: the peer presented no certificate';
    if (presented.some(({ key }) => (key.rsaBits ?? 0) > TLS_RSA_BITS_MAX)) {
      return `x509: certificate contains an RSA key larger than ${TLS_RSA_BITS_MAX} bits`;
    }
    const invalid = leaf.key.isSupported ? certificateError(leaf) : `x509: ${UNSUPPORTED_KEY}`;
    if (invalid !== undefined) return invalid;
    const search: Search = {
      intermediates,
      usage,
      checksLeft: TLS_SIGNATURE_CHECKS_MAX,
      comparisonsLeft: TLS_NAME_COMPARISONS_MAX,
    };
    const root = this.roots.some(({ der }) => der.equals(leaf.der))
      ? (pathError([leaf], search) ?? leaf)
      : this.findRoot([leaf], leaf, search);
    if (typeof root === 'string') return root;
    for (const each of presented) this.recent.set(latin1(each.der), each);
    return [...(root === leaf ? [] : [root]), ...this.issuersOf(root)].map(({ der }) => der);
  }

  /** The intermediate CAs in this store that lead from a certificate towards its root. */
  intermediatesOf(der: Uint8Array): readonly Uint8Array[] {
    const [leaf] = parseDistinct([der]);
    const issuers = leaf instanceof Certificate ? this.issuersOf(leaf) : [];
    return issuers.filter((each) => !each.isSelfIssued).map((each) => each.der);
  }

  /** Cross-signed CAs form cycles, so each CA is visited once. */
  private issuersOf(certificate: Certificate): readonly Certificate[] {
    const path = [certificate];
    for (const last of path) {
      if (last.isSelfIssued && last !== certificate) break;
      const issuer = candidates(this.roots, last).find(
        (each) => !includes(path, each) && !certificateError(each) && last.isSignedBy(each),
      );
      if (issuer !== undefined) path.push(issuer);
    }
    return path.slice(1);
  }

  /** Searches depth-first for a valid continuation of `path`, which ends with `last`. */
  private findRoot(
    path: readonly Certificate[],
    last: Certificate,
    search: Search,
  ): Certificate | string {
    if (!last.hasSecureSignature) {
      return `${UNKNOWN_AUTHORITY} (insecure signature algorithm; reissue it with SHA-256)`;
    }
    const roots = candidates(this.roots, last);
    let firstError: string | undefined;
    for (const [i, issuer] of [...roots, ...candidates(search.intermediates, last)].entries()) {
      search.checksLeft -= 1;
      if (search.checksLeft < 0) {
        return 'x509: signature check attempts limit reached while verifying certificate chain';
      }
      const isRoot = i < roots.length;
      // Without extensions, only the operator can declare a certificate a CA.
      if (includes(path, issuer) || !(issuer.isVersion3 ? issuer.isCa : isRoot)) continue;
      if (!issuer.key.isSupported) firstError ??= `${UNKNOWN_AUTHORITY} (${UNSUPPORTED_KEY})`;
      if (!last.isSignedBy(issuer)) continue;
      const longer = [...path, issuer];
      const result =
        issuerError(issuer, path.length - 1) ??
        (isRoot ? (pathError(longer, search) ?? issuer) : this.findRoot(longer, issuer, search));
      if (typeof result !== 'string') return result;
      firstError ??= result;
    }
    return firstError ?? UNKNOWN_AUTHORITY;
  }
}

/** Each distinct certificate, or why it cannot be parsed. */
export function parseDistinct(
  ders: readonly Uint8Array[],
  known?: RecentMap<Certificate>,
): readonly (Certificate | string)[] {
  const distinct = new Map(ders.map((der) => [latin1(der), der]));
  return [...distinct].map(([text, der]) => {
    try {
      return known?.get(text) ?? new Certificate(der);
    } catch (error) {
      if (error instanceof CertificateError) return error.message;
      throw error;
    }
  });
}

/** The possible issuers of `child`. Key IDs only order them: equal, then missing, then different. */
function candidates(pool: readonly Certificate[], child: Certificate): readonly Certificate[] {
  const rank = ({ subjectKeyId }: Certificate): number => {
    if (subjectKeyId === child.authorityKeyId) return 0;
    return subjectKeyId === '' || child.authorityKeyId === '' ? 1 : 2;
  };
  return pool.filter(({ subject }) => subject === child.issuer).sort((a, b) => rank(a) - rank(b));
}

function includes(path: readonly Certificate[], wanted: Certificate): boolean {
  return path.some(({ identity }) => identity === wanted.identity);
}

function certificateError(certificate: Certificate): string | undefined {
  if (certificate.hasUnhandledCriticalExtension) return 'x509: unhandled critical extension';
  const now = wallMs() / 1000;
  const { notBeforeSeconds, notAfterSeconds } = certificate;
  if (notBeforeSeconds <= now && now <= notAfterSeconds) return undefined;
  const text = (seconds: number): string => `${new Date(seconds * 1000).toJSON()?.slice(0, 19)}Z`;
  const bound =
    now < notBeforeSeconds ? `before ${text(notBeforeSeconds)}` : `after ${text(notAfterSeconds)}`;
  return `x509: certificate has expired or is not yet valid: current time ${text(now)} is ${bound}`;
}

function issuerError(issuer: Certificate, intermediatesBelow: number): string | undefined {
  return intermediatesBelow > issuer.pathLength
    ? 'x509: too many intermediates for path length constraint'
    : certificateError(issuer);
}

/** Checks what each CA allows below it. `path` leads from the leaf to a trusted certificate. */
function pathError(path: readonly Certificate[], search: Search): string | undefined {
  for (const [index, { nameConstraints }] of path.entries()) {
    if (nameConstraints === undefined) continue;
    for (const below of path.slice(0, index)) {
      search.comparisonsLeft -= nameConstraints.count * (below.names.length + 1);
      if (search.comparisonsLeft < 0) return 'x509: too many name constraint comparisons';
      if (!nameConstraints.permits(below)) {
        return 'x509: a root or intermediate certificate is not authorized to sign for this name';
      }
    }
  }
  if (!path.every((certificate) => allowsUsage(certificate, search.usage))) {
    return 'x509: certificate specifies an incompatible key usage';
  }
  return hasValidPolicies(path.slice(0, -1)) ? undefined : 'x509: invalid policies';
}

/** Go checks the extended key usage only, not the leaf's key usage or Netscape type. */
function allowsUsage({ usages }: Certificate, usage: Usage): boolean {
  return usages.length === 0 || usages.includes(ANY_USAGE) || usages.includes(USAGES[usage]);
}
