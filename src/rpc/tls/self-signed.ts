// The certificate of a member that was given none (`--auto-tls`, `--peer-auto-tls`).
//
// It is made at the first start and serves from memory until the data directory is known to be this
// member's; then it is kept there, and later starts find it. Clients may have been given the file to
// trust, so it is renewed only when it has expired. A renewal keeps the key, which makes it one rename,
// and the previous certificate, which serves again if the clock turns out to have been wrong.
// Source: etcd client/pkg/transport/listener.go (SelfCert).

import { assert } from '../../base/assert.js';
import { fromLatin1, utf8 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { certificatesIn, encodePem } from '../../base/pem.js';
import { DiskError, type Host } from '../../host/host.js';
import { jsonTime } from '../../wire/http-text.js';
import {
  encodeOwnCertificate,
  type OwnCertificate,
  signCertificate,
} from '../../wire/x509/own-certificate.js';
import { isAutoTls, parseCertificate, parseKeyAndStart } from '../../wire/x509/x509.js';
import { type PairPaths, type PemPair, WatchedPair } from './tls-files.js';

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
  private readonly options: SelfSignedOptions;
  readonly paths: PairPaths;
  private readonly files: WatchedPair;
  /** Not in files yet. */
  private made: PemPair | undefined = undefined;
  /** Serves in place of the file's text, until that changes. */
  private renewal: { readonly replaces: string; readonly pem: string } | undefined;
  private mayWrite = false;

  constructor(ports: SelfSignedPorts, options: SelfSignedOptions) {
    const { folder } = options;
    const { disk } = ports.host;
    this.ports = ports;
    this.options = options;
    this.paths = { certPath: `${folder}/cert.pem`, keyPath: `${folder}/key.pem` };
    this.files = new WatchedPair(ports.host, this.paths);
    const { certPath, keyPath } = this.paths;
    const isKept = disk.stat(certPath) !== undefined && disk.stat(keyPath) !== undefined;
    if (!isKept) this.made = this.make();
  }

  read(): PemPair | string {
    if (this.made !== undefined) return this.made;
    const pair = this.files.read();
    if (typeof pair === 'string') return pair;
    if (this.renewal?.replaces !== pair.certificatePem) this.renewal = undefined;
    const current = { ...pair, certificatePem: this.renewal?.pem ?? pair.certificatePem };
    const pem = this.successorOf(current);
    if (pem === undefined) return served(current);
    this.renewal = { replaces: pair.certificatePem, pem };
    if (this.mayWrite) this.storeRenewal();
    return served({ ...pair, certificatePem: pem });
  }

  /** False for a certificate that an operator has put in the folder. */
  isRenewable(): boolean {
    const pair = this.read();
    return typeof pair !== 'string' && generatedIn(pair)[0] !== undefined;
  }

  /** The data directory is ours: from now on the files count. */
  keep(): void {
    this.mayWrite = true;
    this.storeRenewal();
    if (this.made === undefined) return;
    const { certificatePem, keyPem } = this.made;
    const { certPath, keyPath } = this.paths;
    this.ports.host.disk.makeDirectory(this.options.folder);
    // After a crash, a leftover key would pass for that of the new certificate.
    if (this.ports.host.disk.stat(keyPath) !== undefined) this.ports.host.disk.removeNow(keyPath);
    this.write(certPath, certificatePem, CERTIFICATE_PERMISSIONS);
    this.ports.log.info('created cert file', { path: certPath });
    this.write(keyPath, keyPem, KEY_PERMISSIONS);
    this.ports.log.info('created key file', { path: keyPath });
    this.made = undefined;
  }

  /** The new text of the certificate file, if it needs one. */
  private successorOf(pair: PemPair): string | undefined {
    const [current, previous] = generatedIn(pair);
    if (current === undefined) return undefined;
    const nowSeconds = this.ports.host.clock.wallUs() / 1_000_000;
    if (previous && previous.fromSeconds <= nowSeconds && nowSeconds < previous.untilSeconds)
      return previous.pem;
    if (nowSeconds < current.untilSeconds) return undefined;
    const hosts = [...new Set([...current.hosts, ...this.options.hosts])];
    const pem = this.sign({ ...current, hosts }, pair.keyPem);
    return pem && pem + current.pem;
  }

  private storeRenewal(): void {
    if (this.renewal === undefined) return;
    const { log } = this.ports;
    const path = this.paths.certPath;
    try {
      this.write(path, this.renewal.pem, CERTIFICATE_PERMISSIONS);
      log.warn('replaced the self-signed certificate; copy it to clients that verify it', { path });
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      log.warn('failed to store the renewed self-signed certificate; serving it from memory', {
        path,
        error: error.message,
      });
    }
  }

  private write(path: string, text: string, permissions: number): void {
    const { disk } = this.ports.host;
    const file = disk.open(`${path}.tmp`, { mode: 'create', permissions });
    try {
      file.truncateNow(0);
      file.writeNow(fromLatin1(text), 0);
      file.syncNow();
    } finally {
      file.close();
    }
    disk.renameNow(`${path}.tmp`, path);
    disk.syncDirectoryNow(this.options.folder);
  }

  private make(): PemPair {
    const { clock, crypto } = this.ports.host;
    const { privateKeyPem: keyPem, publicKey } = crypto.newKeyPair();
    const fromSeconds = Math.floor(clock.wallUs() / 1_000_000);
    const certificatePem = this.sign({ fromSeconds, hosts: this.options.hosts, publicKey }, keyPem);
    assert(certificatePem !== undefined, 'a new key can sign');
    return { certificatePem, keyPem };
  }

  private sign(
    contents: Omit<OwnCertificate, 'serial' | 'untilSeconds'>,
    keyPem: string,
  ): string | undefined {
    const { clock, crypto } = this.ports.host;
    const signer = crypto.signer('ES512', { privateKey: utf8(keyPem), publicKey: undefined });
    if (typeof signer === 'string' || signer.sign === undefined) return undefined;
    const serial = new Uint8Array(SERIAL_BYTES);
    crypto.secureRandom(serial);
    const nowSeconds = Math.floor(clock.wallUs() / 1_000_000);
    const untilSeconds = nowSeconds + this.options.validityYears * YEAR_SECONDS;
    this.ports.log.warn('automatically generate certificates', {
      'certificate-validity-bound-not-after': jsonTime(untilSeconds * 1_000_000),
    });
    const unsigned = encodeOwnCertificate({ ...contents, serial, untilSeconds });
    const bytes = signCertificate(unsigned, signer.sign(unsigned));
    return encodePem({ label: 'CERTIFICATE', bytes });
  }
}

/** OpenSSL clients would take the previous certificate for an expired issuer. */
function served(pair: PemPair): PemPair {
  return { ...pair, certificatePem: generatedIn(pair)[0]?.pem ?? pair.certificatePem };
}

interface Generated extends Omit<OwnCertificate, 'serial'> {
  readonly pem: string;
}

/** Undefined stands for a certificate that etcd has not generated. */
function generatedIn({ certificatePem }: PemPair): (Generated | undefined)[] {
  return certificatesIn(certificatePem).map((bytes) => {
    const [names, kept] = [parseCertificate(bytes), parseKeyAndStart(bytes)];
    if (names === undefined || kept === undefined || !isAutoTls(names)) return undefined;
    return {
      pem: encodePem({ label: 'CERTIFICATE', bytes }),
      publicKey: kept.publicKey,
      hosts: [...names.ipAddresses, ...names.dnsNames],
      fromSeconds: kept.startSeconds,
      untilSeconds: names.endSeconds,
    };
  });
}
