// The fields of a certificate that path validation needs and X509Certificate does not expose.
// Malformed input throws, so that an unreadable restriction is never taken for an absent one.
// Source: RFC 5280 §4.

import { X509Certificate } from 'node:crypto';
import { DerTag, type DerValue, encodeObjectId, parseDer } from '../../../base/der.js';
import { encodePem } from '../../../base/pem.js';

export function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}

/** A dotted object identifier, in the form that `idOf` returns. */
export function oid(dotted: string): string {
  return hex(encodeObjectId(dotted).subarray(2));
}

/** The extensions that may be critical. */
export const Extension = {
  keyUsage: oid('2.5.29.15'),
  subjectAltName: oid('2.5.29.17'),
  basicConstraints: oid('2.5.29.19'),
  nameConstraints: oid('2.5.29.30'),
  crlDistributionPoints: oid('2.5.29.31'),
  certificatePolicies: oid('2.5.29.32'),
  policyMappings: oid('2.5.29.33'),
  policyConstraints: oid('2.5.29.36'),
  extendedKeyUsage: oid('2.5.29.37'),
  inhibitAnyPolicy: oid('2.5.29.54'),
} as const;

const VERSION = 0xa0;
const EXTENSIONS = 0xa3;
const KEY_CERT_SIGN = 0x04;

export function malformed(): never {
  throw new Error('x509: malformed certificate');
}

function contentsOf(value: DerValue | undefined, tag: number): Uint8Array {
  return value?.tag === tag ? value.contents : malformed();
}

export function itemsOf(
  value: DerValue | undefined,
  tag: number = DerTag.sequence,
): readonly DerValue[] {
  return parseDer(contentsOf(value, tag)) ?? malformed();
}

export function idOf(value: DerValue | undefined): string {
  return hex(contentsOf(value, DerTag.objectId));
}

function isTrue(value: DerValue | undefined): boolean {
  return value?.tag === DerTag.boolean && value.contents.some((byte) => byte !== 0);
}

export class Certificate {
  readonly der: Buffer;
  /** Distinguished names in hexadecimal: Go compares them byte for byte. */
  readonly subject: string;
  readonly issuer: string;
  readonly signatureAlgorithm: readonly DerValue[];
  readonly isVersion1: boolean;
  readonly hasUnknownCriticalExtension: boolean = false;
  private readonly extensions = new Map<string, DerValue | undefined>();
  private parsed: X509Certificate | undefined;

  constructor(der: Uint8Array) {
    this.der = Buffer.from(der);
    const fields = itemsOf(itemsOf(parseDer(der)?.[0])[0]);
    this.isVersion1 = fields[0]?.tag !== VERSION;
    const [, algorithm, issuer, , subject, , ...optional] = fields.slice(this.isVersion1 ? 0 : 1);
    this.signatureAlgorithm = itemsOf(algorithm);
    this.issuer = hex(contentsOf(issuer, DerTag.sequence));
    this.subject = hex(contentsOf(subject, DerTag.sequence));
    const extensions = optional.find(({ tag }) => tag === EXTENSIONS);
    for (const extension of extensions ? itemsOf(itemsOf(extensions, EXTENSIONS)[0]) : []) {
      const parts = itemsOf(extension);
      const id = idOf(parts[0]);
      if (this.extensions.has(id)) malformed();
      this.extensions.set(id, parts.at(-1));
      if (isTrue(parts[1]) && !Object.values(Extension).includes(id)) {
        this.hasUnknownCriticalExtension = true;
      }
    }
  }

  /** Parsed on first use: a system store has hundreds of CAs, and a chain needs one. */
  get x509(): X509Certificate {
    // The constructor searches its input for PEM first. Given DER, it could find a different
    // certificate embedded in an extension.
    this.parsed ??= new X509Certificate(encodePem({ label: 'CERTIFICATE', bytes: this.der }));
    return this.parsed;
  }

  extension(id: string): DerValue | undefined {
    if (!this.extensions.has(id)) return undefined;
    const values = itemsOf(this.extensions.get(id), DerTag.octetString);
    return values.length === 1 ? values[0] : malformed();
  }

  /** The items of an extension that is a sequence. */
  list(id: string): readonly DerValue[] | undefined {
    const value = this.extension(id);
    return value && itemsOf(value);
  }

  get isCa(): boolean {
    const usage = this.extension(Extension.keyUsage);
    const bits = usage ? (contentsOf(usage, DerTag.bitString)[1] ?? 0) : KEY_CERT_SIGN;
    return isTrue(this.list(Extension.basicConstraints)?.[0]) && (bits & KEY_CERT_SIGN) !== 0;
  }

  /** How many intermediate CAs may follow this CA. */
  get pathLength(): number {
    const limit = this.list(Extension.basicConstraints)?.[1];
    if (limit === undefined) return Number.POSITIVE_INFINITY;
    const digits = hex(contentsOf(limit, DerTag.integer));
    return /^[0-7]/.test(digits) ? Number.parseInt(digits, 16) : malformed();
  }
}
