// The certificate of a member that was given none (`--auto-tls`, `--peer-auto-tls`).
//
// It is made at the first start and serves from memory until the data directory is known to be this
// member's; then it is kept there, and later starts find it. It is never made anew: clients may have
// been given the file to trust. Source: etcd client/pkg/transport/listener.go (SelfCert).

import { assert } from '../../base/assert.js';
import { fromLatin1, utf8 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { encodePem } from '../../base/pem.js';
import type { Host } from '../../host/host.js';
import { jsonTime } from '../../wire/http-text.js';
import { encodeOwnCertificate, signCertificate } from '../../wire/x509/own-certificate.js';
import { type PairPaths, type PemPair, readPair } from './tls-files.js';

export interface SelfSignedOptions {
  /** `<data-dir>/fixtures/client`, or `peer`. */
  readonly folder: string;
  /** Where the member listens: names and addresses. */
  readonly hosts: readonly string[];
  readonly validityYears: number;
}

export interface SelfSignedPorts {
  readonly host: Pick<Host, 'disk' | 'crypto' | 'clock'>;
  readonly log: Logger;
}

const SERIAL_BYTES = 16;
const YEAR_SECONDS = 365 * 86_400;
const CERTIFICATE_PERMISSIONS = 0o644;
const KEY_PERMISSIONS = 0o600;

export class SelfSigned {
  private readonly ports: SelfSignedPorts;
  private readonly folder: string;
  readonly paths: PairPaths;
  /** Not in files yet. */
  private made: PemPair | undefined = undefined;

  constructor(ports: SelfSignedPorts, options: SelfSignedOptions) {
    const { folder } = options;
    const { disk } = ports.host;
    this.ports = ports;
    this.folder = folder;
    this.paths = { certPath: `${folder}/cert.pem`, keyPath: `${folder}/key.pem` };
    const { certPath, keyPath } = this.paths;
    const isKept = disk.stat(certPath) !== undefined && disk.stat(keyPath) !== undefined;
    if (!isKept) this.made = this.make(options);
  }

  read(): PemPair | string {
    return this.made ?? readPair(this.ports.host.disk, this.paths);
  }

  /** The data directory is ours: from now on the files count. */
  keep(): void {
    if (this.made === undefined) return;
    const { certificatePem, keyPem } = this.made;
    const { certPath, keyPath } = this.paths;
    this.ports.host.disk.makeDirectory(this.folder);
    this.write(certPath, certificatePem, CERTIFICATE_PERMISSIONS);
    this.ports.log.info('created cert file', { path: certPath });
    this.write(keyPath, keyPem, KEY_PERMISSIONS);
    this.ports.log.info('created key file', { path: keyPath });
    this.ports.host.disk.syncDirectoryNow(this.folder);
    this.made = undefined;
  }

  private write(path: string, text: string, permissions: number): void {
    const file = this.ports.host.disk.open(path, { mode: 'create', permissions });
    file.truncateNow(0);
    file.writeNow(fromLatin1(text), 0);
    file.syncNow();
    file.close();
  }

  private make({ hosts, validityYears }: SelfSignedOptions): PemPair {
    const { clock, crypto } = this.ports.host;
    const { privateKeyPem, publicKey } = crypto.newKeyPair();
    const serial = new Uint8Array(SERIAL_BYTES);
    crypto.secureRandom(serial);
    const fromSeconds = Math.floor(clock.wallUs() / 1_000_000);
    const untilSeconds = fromSeconds + validityYears * YEAR_SECONDS;
    this.ports.log.warn('automatically generate certificates', {
      'certificate-validity-bound-not-after': jsonTime(untilSeconds * 1_000_000),
    });
    const unsigned = encodeOwnCertificate({ serial, fromSeconds, untilSeconds, hosts, publicKey });
    const signer = crypto.signer('ES512', {
      privateKey: utf8(privateKeyPem),
      publicKey: undefined,
    });
    assert(typeof signer !== 'string' && signer.sign !== undefined, 'a new key can sign');
    const bytes = signCertificate(unsigned, signer.sign(unsigned));
    return { certificatePem: encodePem({ label: 'CERTIFICATE', bytes }), keyPem: privateKeyPem };
  }
}
