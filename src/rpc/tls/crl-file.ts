// The revocations in force on one side. While the CRL cannot be used, the previous one counts.
//
// In a --certs-dir only a newer list of the same CA takes revocations back, so a wrong file admits no
// revoked certificate until a restart. A CRL that a flag names replaces the previous one, as in Go etcd.

import { CA_UNIT } from '../../base/certs-dir.js';
import type { Logger } from '../../base/log.js';
import type { Host } from '../../host/host.js';
import { type CaRevocations, isForeignCrl, parseRevoked, type Revoked } from './revocation.js';
import { WatchedFile } from './tls-files.js';

export interface CrlState {
  /** Of the CAs that are trusted now. */
  readonly revokedCount: number;
  /** When their newest list was issued; 0 if there is none. */
  readonly issuedSeconds: number;
  readonly hasCrlError: boolean;
}

interface CrlPorts {
  readonly host: Pick<Host, 'disk' | 'clock'>;
  readonly log: Logger;
  /** The subjects of the trusted CAs, and of the known intermediates. */
  readonly readCas: () => ReadonlySet<string>;
}

const NONE: Revoked = new Map();
const UNUSABLE = 'failed to reload the certificate revocation list; keeping the previous one';
const FOREIGN =
  'the certificate revocation list is from no CA in the CA file; check that it is the current CRL';
const SHRUNK =
  'the certificate revocation list lacks earlier revocations; check that it is the current CRL';
const PARTIAL =
  "the certificate revocation list is a delta or an indirect CRL, which applies only in part; use each CA's complete CRL";

export class CrlFile {
  private readonly ports: CrlPorts;
  private readonly path: string;
  private readonly isInCertsDir: boolean;
  private readonly file: WatchedFile<Revoked>;
  private listed: Revoked | string | undefined;
  private inForce: Revoked | undefined;
  /** The CAs of which the file lacks earlier revocations, without being newer. */
  private shrunk: readonly string[] = [];
  private warned: string | undefined;

  constructor(ports: CrlPorts, path: string, isInCertsDir = false) {
    this.ports = ports;
    this.path = path;
    this.isInCertsDir = isInCertsDir;
    const parse = (text: string): Revoked | string =>
      parseRevoked(text) ?? `x509: malformed crl in ${path}`;
    this.file = new WatchedFile(ports.host, path, parse);
  }

  /** The same object while the file is unchanged. A string is the error of the first version. */
  read(): Revoked | string {
    const read = this.file.read();
    const isAbsent = typeof read === 'string' && this.file.isAbsent;
    const listed = this.isInCertsDir && isAbsent ? NONE : read;
    if (this.inForce === undefined && typeof listed !== 'string' && hasPartialList(listed))
      return `${this.path}: ${PARTIAL}`;
    if (listed !== this.listed) {
      this.listed = listed;
      this.warned = undefined;
      const hadRevocations = this.inForce !== undefined;
      if (typeof listed !== 'string') this.accept(listed);
      this.report(this.ports.readCas(), hadRevocations);
      if (!this.isInCertsDir) this.shrunk = [];
    }
    if (this.inForce !== undefined) return this.inForce;
    return this.isInCertsDir ? `${listed}; copy it again from the CA's directory` : listed;
  }

  /** Also notices a change of the CAs. */
  check(): CrlState {
    this.read();
    const cas = this.ports.readCas();
    this.report(cas, true);
    const { inForce = NONE, warned } = this;
    const isWrong = this.isInCertsDir || warned === UNUSABLE || warned === PARTIAL;
    const lists = [...cas].flatMap((ca) => inForce.get(ca) ?? []);
    return {
      revokedCount: lists.reduce((sum, { serials }) => sum + serials.size, 0),
      issuedSeconds: Math.max(0, ...lists.map(({ issuedSeconds }) => issuedSeconds)),
      hasCrlError: warned !== undefined && isWrong,
    };
  }

  private accept(listed: Revoked): void {
    const inForce = new Map(listed);
    const shrunk: string[] = [];
    for (const [ca, before] of this.inForce ?? NONE) {
      const now = listed.get(ca);
      const lacking = [...before.serials].filter((serial) => !now?.serials.has(serial));
      if (lacking.length === 0) continue;
      // `etcdutl certs` drops no entry, so its shorter list comes from a restored directory.
      if (now !== undefined && isNewer(now, before) && !ca.includes(CA_UNIT)) {
        const fields = { path: this.path, count: lacking.length };
        this.ports.log.warn('a newer certificate revocation list has dropped revocations', fields);
        continue;
      }
      shrunk.push(ca);
      const serials = new Set([...before.serials, ...(now?.serials ?? [])]);
      if (this.isInCertsDir) inForce.set(ca, { ...before, serials });
    }
    this.inForce = inForce;
    this.shrunk = shrunk;
  }

  private report(cas: ReadonlySet<string>, hadRevocations: boolean): void {
    const { listed, warned } = this;
    this.warned = this.warningOf(cas);
    if (this.warned === undefined || this.warned === warned) return;
    const earlier = this.isInCertsDir ? 'kept until a restart' : 'replaced';
    const fields =
      typeof listed === 'string'
        ? { error: listed }
        : { path: this.path, ...(hadRevocations && { 'earlier-revocations': earlier }) };
    this.ports.log.warn(this.warned, fields);
  }

  private warningOf(cas: ReadonlySet<string>): string | undefined {
    const { listed, inForce } = this;
    if (typeof listed !== 'object') return inForce && UNUSABLE;
    if (hasPartialList(listed)) return PARTIAL;
    if (isForeignCrl(listed, cas)) return FOREIGN;
    return this.shrunk.some((ca) => cas.has(ca) || listed.has(ca)) ? SHRUNK : undefined;
  }
}

function hasPartialList(listed: Revoked): boolean {
  return [...listed.values()].some(({ isPartial }) => isPartial);
}

/** A CA may drop the entries of expired certificates. Source: RFC 5280 §3.3 and §5.2.3. */
function isNewer(now: CaRevocations, before: CaRevocations): boolean {
  if (now.isPartial) return false;
  if (now.number === undefined || before.number === undefined)
    return now.issuedSeconds > before.issuedSeconds;
  return now.number > before.number;
}
