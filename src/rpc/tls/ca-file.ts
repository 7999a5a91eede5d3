// The CA file of one side. In a --certs-dir, a reload must not join the CAs of clients and peers.

import { SHARED_CA } from '../../base/certs-dir.js';
import type { Logger } from '../../base/log.js';
import { certificatesIn, hasDamagedPemBlock } from '../../base/pem.js';
import type { Host } from '../../host/host.js';
import { subjectsOf } from './revocation.js';
import { type FileText, parseAuthorities, readAuthorities, WatchedFile } from './tls-files.js';

export interface OtherSide {
  readonly side: 'client' | 'peer';
  readonly caPath: string;
  /** Of both sides. Their intermediates may link the CAs. */
  readonly certPaths: readonly string[];
}

interface CaText extends FileText {
  readonly subjects: ReadonlySet<string>;
  readonly hasDamagedBlock: boolean;
}

interface CaPorts {
  readonly host: Pick<Host, 'disk' | 'crypto' | 'clock'>;
  readonly log: Logger;
}

export class CaFile {
  private readonly ports: CaPorts;
  private readonly path: string;
  private readonly file: WatchedFile<CaText>;
  private other: OtherSide | undefined;
  /** The last that could be read. */
  private otherPem: string | undefined;
  private accepted: CaText | undefined;
  /** Both CA files, while they overlap. */
  private rejected: string | undefined;

  constructor(ports: CaPorts, path: string, other: OtherSide | undefined) {
    this.ports = ports;
    this.path = path;
    this.other = other;
    this.file = new WatchedFile(ports.host, path, (text) => {
      const file = parseAuthorities(text, path);
      if (typeof file === 'string') return file;
      const subjects = subjectsOf(certificatesIn(text));
      return { text, subjects, hasDamagedBlock: hasDamagedPemBlock(text) };
    });
  }

  /** A string is the error. Undefined if no file is set. */
  read(): FileText | string | undefined {
    if (this.path === '') return undefined;
    const file = this.file.read();
    if (typeof file === 'string') return file;
    if (this.other && file.text !== this.accepted?.text && this.rejects(file, this.other))
      return this.accepted;
    this.rejected = undefined;
    this.accepted = file;
    return file;
  }

  /** From the last version that could be used. */
  subjects(): ReadonlySet<string> {
    this.read();
    return this.accepted?.subjects ?? new Set();
  }

  hasError(): boolean {
    if (typeof this.read() === 'string' || this.rejected !== undefined) return true;
    return this.accepted?.hasDamagedBlock ?? false;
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
