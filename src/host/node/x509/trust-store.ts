// A set of trusted CAs, and certificate path validation against it by the rules of Go.
//
// OpenSSL performs the handshake, in which the peer proves that it has the leaf's key, and checks
// each signature here. Its verdict on the chain is not used: it rejects key usages that Go accepts,
// it reports only its last error, so that waiving one could hide another, and Node has no public
// API for it on a server-side TLSSocket. Host names and CRLs are checked in rpc/tls.
// Source: RFC 5280 §6; Go crypto/x509 (Certificate.Verify).

import { decodePem } from '../../../base/pem.js';
import { Certificate, Extension, idOf, itemsOf, oid } from './certificate.js';
import { permitsNames } from './name-constraints.js';
import { wallMs } from '../real-timers.js';

const USAGES = { serverAuth: oid('1.3.6.1.5.5.7.3.1'), clientAuth: oid('1.3.6.1.5.5.7.3.2') };
export type Usage = keyof typeof USAGES;

const ANY_USAGE = oid('2.5.29.37.0');
const ANY_POLICY = oid('2.5.29.32.0');
const REQUIRE_EXPLICIT_POLICY = 0x80;
/** RSA and ECDSA with SHA-256, SHA-384 or SHA-512; Ed25519 and Ed448. */
const SIGNATURE_ALGORITHMS = [
  ...[11, 12, 13].map((arc) => oid(`1.2.840.113549.1.1.${arc}`)),
  ...[2, 3, 4].map((arc) => oid(`1.2.840.10045.4.3.${arc}`)),
  ...[112, 113].map((arc) => oid(`1.3.101.${arc}`)),
];
const RSA_PSS = oid('1.2.840.113549.1.1.10');
const PSS_HASH = 0xa0;
const PSS_HASHES = [1, 2, 3].map((arc) => oid(`2.16.840.1.101.3.4.2.${arc}`));
const RSA_BITS_MIN = 1024;
/** Bounds the work that one peer's chain can cause, as in Go. */
const SIGNATURE_CHECKS_MAX = 100;

const UNKNOWN_AUTHORITY = 'x509: certificate signed by unknown authority';

interface Search {
  readonly intermediates: readonly Certificate[];
  readonly usage: Usage;
  checksLeft: number;
}

export class TrustStore {
  private readonly roots: Certificate[] = [];

  constructor(pem: string) {
    for (const { label, bytes } of decodePem(pem)) {
      try {
        if (label === 'CERTIFICATE') this.roots.push(new Certificate(bytes));
      } catch {
        // A malformed CA is not trusted; the others in the bundle still are.
      }
    }
  }

  get isEmpty(): boolean {
    return this.roots.length === 0;
  }

  /** Why a chain (DER, leaf first) is rejected; undefined if it is valid. */
  verify(chain: readonly Uint8Array[], usage: Usage): string | undefined {
    try {
      const [leaf, ...intermediates] = chain.map((der) => new Certificate(der));
      if (leaf === undefined) return 'x509: the peer presented no certificate';
      return this.extend([], leaf, { intermediates, usage, checksLeft: SIGNATURE_CHECKS_MAX });
    } catch {
      return 'x509: malformed certificate';
    }
  }

  /** Searches depth-first for a valid path from `last`, which signed the end of `below`. */
  private extend(
    below: readonly Certificate[],
    last: Certificate,
    search: Search,
  ): string | undefined {
    const invalid = certificateError(last);
    if (invalid !== undefined) return invalid;
    const path = [...below, last];
    if (includes(this.roots, last)) return pathError(path, search.usage);
    if (!hasSecureSignature(last)) {
      return `${UNKNOWN_AUTHORITY} (insecure signature algorithm; reissue it with SHA-256)`;
    }
    let firstError: string | undefined;
    for (const issuer of [...this.roots, ...search.intermediates]) {
      if (issuer.subject !== last.issuer || includes(path, issuer)) continue;
      // Version 1 has no extensions, so only the operator can declare such a certificate a CA.
      if (!(issuer.isVersion1 ? this.roots.includes(issuer) : issuer.isCa)) continue;
      search.checksLeft -= 1;
      if (search.checksLeft < 0) break;
      if (!last.x509.verify(issuer.x509.publicKey)) continue;
      const error = this.extend(path, issuer, search);
      if (error === undefined) return undefined;
      firstError ??= error;
    }
    return firstError ?? UNKNOWN_AUTHORITY;
  }
}

function includes(certificates: readonly Certificate[], wanted: Certificate): boolean {
  return certificates.some(({ der }) => der.equals(wanted.der));
}

function certificateError(certificate: Certificate): string | undefined {
  if (certificate.hasUnknownCriticalExtension) return 'x509: unhandled critical extension';
  const { validFrom, validTo, publicKey } = certificate.x509;
  const nowMs = wallMs();
  const isCurrent = Date.parse(validFrom) <= nowMs && nowMs <= Date.parse(validTo);
  if (!isCurrent) return 'x509: certificate has expired or is not yet valid';
  const { modulusLength = RSA_BITS_MIN, namedCurve = '' } = publicKey.asymmetricKeyDetails ?? {};
  const isStrong =
    publicKey.asymmetricKeyType === 'ec'
      ? /224|256|384|512|521/.test(namedCurve)
      : modulusLength >= RSA_BITS_MIN;
  return isStrong ? undefined : 'x509: insecure public key; reissue with RSA-2048 or P-256';
}

function hasSecureSignature({ signatureAlgorithm: [id, parameters] }: Certificate): boolean {
  if (idOf(id) !== RSA_PSS) return SIGNATURE_ALGORITHMS.includes(idOf(id));
  const [hash] = itemsOf(parameters);
  return (
    hash?.tag === PSS_HASH && PSS_HASHES.includes(idOf(itemsOf(itemsOf(hash, PSS_HASH)[0])[0]))
  );
}

/** Checks what each CA allows below it. `path` leads from the leaf to a trusted certificate. */
function pathError(path: readonly Certificate[], usage: Usage): string | undefined {
  for (const [intermediates, ca] of path.slice(1).entries()) {
    if (intermediates > ca.pathLength) {
      return 'x509: too many intermediates for path length constraint';
    }
    if (!path.slice(0, intermediates + 1).every((below) => permitsNames(ca, below))) {
      return 'x509: a root or intermediate certificate is not authorized to sign for this name';
    }
  }
  if (!path.every((certificate) => allowsUsage(certificate, usage))) {
    return 'x509: certificate specifies an incompatible key usage';
  }
  return hasRequiredPolicy(path.slice(0, -1)) ? undefined : 'x509: invalid policies';
}

/** Go checks the extended key usage only, not the leaf's key usage or Netscape type. */
function allowsUsage(certificate: Certificate, usage: Usage): boolean {
  const allowed = certificate.list(Extension.extendedKeyUsage)?.map(idOf) ?? [ANY_USAGE];
  return allowed.includes(ANY_USAGE) || allowed.includes(USAGES[usage]);
}

/** Stricter than RFC 5280: skip counts are taken as zero, and a mapped policy does not count. */
function hasRequiredPolicy(path: readonly Certificate[]): boolean {
  const constraints = path.flatMap((each) => each.list(Extension.policyConstraints) ?? []);
  if (!constraints.some(({ tag }) => tag === REQUIRE_EXPLICIT_POLICY)) return true;
  const idsIn = (extension: string): string[][] =>
    path.map((each) => (each.list(extension) ?? []).map((item) => idOf(itemsOf(item)[0])));
  const policies = idsIn(Extension.certificatePolicies);
  const mapped = idsIn(Extension.policyMappings).flat();
  const allowsAny = !path.some((each) => each.extension(Extension.inhibitAnyPolicy));
  const isCommon = (policy: string): boolean =>
    policies.every((ids) => ids.some((id) => (id === ANY_POLICY ? allowsAny : id === policy)));
  return policies.flat().some((policy) => !mapped.includes(policy) && isCommon(policy));
}
