// The revocations in force on one side. While the CRL cannot be used, the previous one counts.
//
// In a --certs-dir they only grow until a restart, so a wrong file admits no revoked certificate.
// A CRL that a flag names replaces the previous one, as in Go etcd.

import type { Logger } from '../../base/log.js';
import type { Disk } from '../../host/host.js';
import { isForeignCrl, subjectsOf } from './revocation.js';
import { RevocationList, type Revoked } from './tls-files.js';

export interface CrlState {
  /** Of the CAs that are trusted now. */
  readonly revokedCount: number;
  readonly hasCrlError: boolean;
}

interface CrlPorts {
  readonly disk: Disk;
  readonly log: Logger;
  /** The trusted CAs, and the known intermediates. */
  readonly readCas: () => readonly Uint8Array[];
}

const UNUSABLE = 'failed to reload the certificate revocation list; keeping the previous one';
const FOREIGN =
  'the certificate revocation list is from no CA in the CA file; check that it is the current CRL';
const SHRUNK =
  'the certificate revocation list lacks earlier revocations; check that it is the current CRL';

export class CrlFile {
  private readonly ports: CrlPorts;
  private readonly path: string;
  private readonly isInCertsDir: boolean;
  private readonly file: RevocationList;
  private listed: Revoked | string | undefined;
  private inForce: Revoked | undefined;
  private warned: string | undefined;

  constructor(ports: CrlPorts, path: string, isInCertsDir = false) {
    this.ports = ports;
    this.path = path;
    this.isInCertsDir = isInCertsDir;
    this.file = new RevocationList(ports.disk, path, isInCertsDir);
  }

  /** The same object while the file is unchanged. A string is the error of the first version. */
  read(): Revoked | string {
    const listed = this.file.read();
    if (listed !== this.listed) {
      this.listed = listed;
      this.warned = undefined;
      this.report(subjectsOf(this.ports.readCas()));
      if (typeof listed !== 'string')
        this.inForce = this.isInCertsDir ? union(listed, this.inForce) : listed;
    }
    if (this.inForce !== undefined) return this.inForce;
    return this.isInCertsDir ? `${listed}; copy it again from the CA's directory` : listed;
  }

  /** Also notices a change of the CAs. */
  check(): CrlState {
    this.read();
    const cas = subjectsOf(this.ports.readCas());
    this.report(cas);
    return {
      revokedCount: [...cas].reduce((sum, ca) => sum + (this.inForce?.get(ca)?.size ?? 0), 0),
      hasCrlError: this.isInCertsDir ? this.warned !== undefined : this.warned === UNUSABLE,
    };
  }

  private report(cas: ReadonlySet<string>): void {
    const { listed, warned } = this;
    this.warned = this.warningOf(cas);
    if (this.warned === undefined || this.warned === warned) return;
    const earlier = this.isInCertsDir ? 'kept until a restart' : 'replaced';
    const fields =
      typeof listed === 'string'
        ? { error: listed }
        : { path: this.path, ...(this.inForce && { 'earlier-revocations': earlier }) };
    this.ports.log.warn(this.warned, fields);
  }

  private warningOf(cas: ReadonlySet<string>): string | undefined {
    const { listed, inForce } = this;
    if (typeof listed !== 'object') return inForce && UNUSABLE;
    if (isForeignCrl(listed, cas)) return FOREIGN;
    const lacks = (ca: string): boolean =>
      [...(inForce?.get(ca) ?? [])].some((serial) => !listed.get(ca)?.has(serial));
    return [...cas, ...listed.keys()].some(lacks) ? SHRUNK : undefined;
  }
}

function union(listed: Revoked, earlier: Revoked | undefined): Revoked {
  const all = new Map(earlier);
  for (const [ca, serials] of listed) all.set(ca, new Set([...(all.get(ca) ?? []), ...serials]));
  return all;
}
