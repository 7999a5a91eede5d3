// Files of certificates, keys and revocation lists: read as they lie there now, and looked at
// before OpenSSL takes them in, which passes over what it does not understand. What is wrong is
// said in the words of Go. Source: Go crypto/tls (X509KeyPair).

import { latin1 } from '../../base/bytes.js';
import { TLS_FILE_BYTES_MAX } from '../../base/limits.js';
import { decodePem, encryptedKeyError } from '../../base/pem.js';
import { systemWords } from '../../base/system-words.js';
import { type Disk, DiskError, type Host } from '../../host/host.js';
import { parseCertificate } from '../../wire/x509/x509.js';

/** Two writes within this time can leave a file with the same metadata. */
const FILE_TIME_STEP_US = 2_000_000;

/** What a file holds, one character a byte. */
export interface FileText {
  readonly text: string;
}

export interface PairPaths {
  readonly certPath: string;
  readonly keyPath: string;
}

export interface PemPair {
  readonly certificatePem: string;
  readonly keyPem: string;
}

/** A text says why it cannot be read. */
function readText(disk: Disk, path: string): FileText | string {
  try {
    // A pipe would never end, or hold the whole member up until somebody writes to it.
    const stat = disk.stat(path);
    if (stat?.kind === 'other') return `read ${path}: not a regular file`;
    if ((stat?.sizeBytes ?? 0) > TLS_FILE_BYTES_MAX) return `read ${path}: file too large`;
    const file = disk.open(path, { mode: 'read' });
    try {
      const bytes = new Uint8Array(file.sizeBytes());
      return { text: latin1(bytes, 0, file.readAt(bytes, 0)) };
    } finally {
      file.close();
    }
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    const call = error.code === 'EISDIR' ? 'read' : 'open';
    return `${call} ${path}: ${systemWords(error.code, error.code)}`;
  }
}

/** A certificate file and its key file, which each handshake checks for changes. */
export class WatchedPair {
  private readonly paths: PairPaths;
  private readonly certificate: WatchedFile<FileText>;
  private readonly key: WatchedFile<FileText>;
  private valid: PemPair | undefined;

  constructor(host: Pick<Host, 'disk' | 'clock'>, paths: PairPaths) {
    this.paths = paths;
    this.certificate = new WatchedFile(host, paths.certPath, (text) => ({ text }));
    this.key = new WatchedFile(host, paths.keyPath, (text) => ({ text }));
  }

  /** A string is the error. */
  read(): PemPair | string {
    const { certPath, keyPath } = this.paths;
    const certificate = this.certificate.read();
    if (typeof certificate === 'string') return certificate;
    const key = this.key.read();
    if (typeof key === 'string') return key;
    const { valid } = this;
    if (valid?.certificatePem === certificate.text && valid.keyPem === key.text) return valid;
    const encrypted = encryptedKeyError(key.text, keyPath);
    if (encrypted !== undefined) return `tls: ${encrypted}`;
    const complaint = pairComplaint(certificate.text, key.text);
    if (complaint !== undefined) return `${complaint} (certificate ${certPath}, key ${keyPath})`;
    this.valid = { certificatePem: certificate.text, keyPem: key.text };
    return this.valid;
  }
}

/** Adds the file names to an error of `Network.tlsComplaint` that concerns the pair. */
export function namingPair(error: string, { certPath, keyPath }: PairPaths): string {
  const isOfPair = /private key|^x509: malformed certificate$/.test(error);
  return isOfPair ? `${error} (certificate ${certPath}, key ${keyPath})` : error;
}

export function pairComplaint(certificatePem: string, keyPem: string): string | undefined {
  const isKey = (label: string): boolean => label.endsWith('PRIVATE KEY');
  const certificates = decodePem(certificatePem);
  if (certificates.length === 0) {
    return 'tls: failed to find any PEM data in certificate input';
  }
  const labels = certificates.map(({ label }) => label);
  if (!labels.includes('CERTIFICATE')) {
    return labels.length === 1 && isKey(labels[0] ?? '')
      ? 'tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched'
      : `tls: failed to find "CERTIFICATE" PEM block in certificate input after skipping PEM blocks of the following types: [${labels.join(' ')}]`;
  }
  const keys = decodePem(keyPem).map(({ label }) => label);
  if (keys.length === 0) return 'tls: failed to find any PEM data in key input';
  if (keys.some(isKey)) return undefined;
  return keys.length === 1 && keys[0] === 'CERTIFICATE'
    ? 'tls: found a certificate rather than a key in the PEM for the private key'
    : `tls: failed to find PEM block with type ending in "PRIVATE KEY" in key input after skipping PEM blocks of the following types: [${keys.join(' ')}]`;
}

/** Of a file without any certificate nobody could ever be trusted. */
export function parseAuthorities(text: string, path: string): FileText | string {
  const certificates = decodePem(text).filter(({ label }) => label === 'CERTIFICATE');
  if (certificates.length === 0) return `${path} contains no certificate`;
  const isSound = certificates.every(({ bytes }) => parseCertificate(bytes) !== undefined);
  return isSound ? { text } : `x509: malformed certificate in ${path}`;
}

export function readAuthorities(disk: Disk, path: string): FileText | string {
  const file = readText(disk, path);
  return typeof file === 'string' ? file : parseAuthorities(file.text, path);
}

/** A file that is read only when its metadata has changed, and parsed only when its text has. */
export class WatchedFile<Parsed extends object> {
  /** Whether the last `read` found no such file. */
  isAbsent = false;
  private readonly host: Pick<Host, 'disk' | 'clock'>;
  private readonly path: string;
  private readonly parse: (text: string) => Parsed | string;
  private known: { readonly text: string; readonly parsed: Parsed | string } | undefined;
  private seen: { readonly version: string; readonly atUs: number; isSettled: boolean } | undefined;

  constructor(
    host: Pick<Host, 'disk' | 'clock'>,
    path: string,
    parse: (text: string) => Parsed | string,
  ) {
    this.host = host;
    this.path = path;
    this.parse = parse;
  }

  /** The same object while the text is unchanged. A string is the error. */
  read(): Parsed | string {
    const version = this.version();
    const nowUs = this.host.clock.monotonicUs();
    if (version !== this.seen?.version)
      this.seen = version === undefined ? undefined : { version, atUs: nowUs, isSettled: false };
    if (this.seen?.isSettled && this.known !== undefined) return this.known.parsed;
    const file = readText(this.host.disk, this.path);
    if (typeof file === 'string') return file;
    if (this.known?.text !== file.text) this.known = { ...file, parsed: this.parse(file.text) };
    if (this.seen !== undefined) this.seen.isSettled = nowUs - this.seen.atUs >= FILE_TIME_STEP_US;
    return this.known.parsed;
  }

  private version(): string | undefined {
    this.isAbsent = false;
    try {
      const stat = this.host.disk.stat(this.path);
      this.isAbsent = stat === undefined;
      return stat?.version;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return undefined;
    }
  }
}
