// The CA file of one side. In a --certs-dir, a reload must not join the CAs of clients and peers.

import { SHARED_CA } from '../../base/certs-dir.js';
import type { Logger } from '../../base/log.js';
import { certificatesIn } from '../../base/pem.js';
import type { Host } from '../../host/host.js';
import { type FileText, readAuthorities } from './tls-files.js';

export interface OtherSide {
  readonly side: 'client' | 'peer';
  readonly caPath: string;
  /** Of both sides. Their intermediates may link the CAs. */
  readonly certPaths: readonly string[];
}

interface CaPorts {
  readonly host: Pick<Host, 'disk' | 'crypto'>;
  readonly log: Logger;
}

export class CaFile {
  private readonly ports: CaPorts;
  private readonly path: string;
  private other: OtherSide | undefined;
  /** The last that could be read. */
  private otherPem: string | undefined;
  private accepted: FileText | undefined;
  /** Both CA files, while they overlap. */
  private rejected: string | undefined;

  constructor(ports: CaPorts, path: string, other: OtherSide | undefined) {
    this.ports = ports;
    this.path = path;
    this.other = other;
  }

  /** A string is the error. Undefined if no file is set. */
  read(): FileText | string | undefined {
    const { path } = this;
    if (path === '') return undefined;
    const file = readAuthorities(this.ports.host.disk, path, this.accepted);
    if (typeof file === 'string') return file;
    if (this.other && file.text !== this.accepted?.text && this.rejects(file, this.other))
      return this.accepted;
    this.rejected = undefined;
    this.accepted = file;
    return file;
  }

  /** From the last version that could be used. */
  certificates(): Uint8Array[] {
    this.read();
    return certificatesIn(this.accepted?.text);
  }

  hasError(): boolean {
    return typeof this.read() === 'string' || this.rejected !== undefined;
  }

  private rejects({ text }: FileText, { side, caPath, certPaths }: OtherSide): boolean {
    const { host, log } = this.ports;
    this.otherPem = this.textOf(caPath) ?? this.otherPem;
    if (this.rejected === text + this.otherPem) return true;
    const [own, theirs] = [certificatesIn(text), certificatesIn(this.otherPem)];
    const [trusted, others] = side === 'client' ? [own, theirs] : [theirs, own];
    const intermediates = certPaths.flatMap((path) => certificatesIn(this.textOf(path)));
    if (!host.crypto.trustsOthers({ trusted, others, intermediates })) return false;
    if (this.accepted === undefined) {
      // The start allows this only if the individual flags name the files.
      this.other = undefined;
      return false;
    }
    this.rejected = text + this.otherPem;
    log.warn('failed to reload the CA file; keeping the previous CAs', {
      path: this.path,
      error: SHARED_CA,
    });
    return true;
  }

  private textOf(path: string): string | undefined {
    const file = readAuthorities(this.ports.host.disk, path);
    return typeof file === 'string' ? undefined : file.text;
  }
}
