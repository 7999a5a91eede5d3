// What one side of a member (towards clients, or towards the other members) shows for TLS, and whom
// it trusts: from files that may be replaced while the member runs.
//
// Each handshake checks the files. While their bytes are the same the same object is answered,
// and what it comes to is made once. Files that do not fit together are being replaced just now, or
// by mistake: until they do, the former ones serve on, and the log says so once. Only at the start
// there are no former ones: then `complaint` keeps the member from starting.
// Source: etcd client/pkg/transport/listener.go (TLSInfo).

import type { LogFields, Logger } from '../../base/log.js';
import { certificatesIn, hasDamagedPemBlock } from '../../base/pem.js';
import type {
  Host,
  PeerCertificate,
  TlsClientOptions,
  TlsServerOptions,
  TlsVersion,
} from '../../host/host.js';
import { parseIpAddress } from '../../wire/ip-address.js';
import { nameComplaint } from '../../wire/x509/x509.js';
import { CertificateAge, type CertificateExpiry, type UsedCertificate } from './certificate-age.js';
import { CertificatesInUse } from './certificates-in-use.js';
import { CaFile, type OtherSide } from './ca-file.js';
import { CrlFile, type CrlState } from './crl-file.js';
import { revocationError, subjectsOf } from './revocation.js';
import { SessionReview, type Trust } from './session-review.js';
import { judgeClientAddress } from './client-address.js';
import { SelfSigned, type SelfSignedOptions } from './self-signed.js';
import type { Peer } from '../server-call.js';
import { namesOf, serverComplaint } from './server-name.js';
import { opensslCiphers } from './tls-ciphers.js';
import { namingPair, type PairPaths, type PemPair, WatchedPair } from './tls-files.js';
import { VolumeProbe } from './volume-probe.js';

/** What the flags of one side say; an empty text is none. */
export interface TlsFileOptions {
  readonly certPath: string;
  readonly keyPath: string;
  /** What we show when we call others; empty: the same as above. */
  readonly clientCertPath: string;
  readonly clientKeyPath: string;
  /** Whose certificates are trusted; with it, whoever calls must have one. */
  readonly trustedCaPath: string;
  /** A reload must not make the two sides share a CA. */
  readonly separateFrom?: OtherSide;
  /** Whoever calls must have one in any case. */
  readonly requiresClientCertificate: boolean;
  readonly crlPath: string;
  /** The CRL is that of a --certs-dir: it need not exist, and an older one takes no revocation back. */
  readonly isCrlOptional?: boolean;
  /** Its connections outlive the removal of their CA. */
  readonly isPeerSide?: boolean;
  /** Whose certificates are let in, if any are listed; on both sides of a call. */
  readonly allowedCommonNames: readonly string[];
  readonly allowedHostnames: readonly string[];
  /** Instead of the files above we make a certificate ourselves; whom we call is not verified. */
  readonly selfSigned: SelfSignedOptions | undefined;
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion | undefined;
  /** Go's names. */
  readonly cipherSuites: readonly string[];
}

/** The check that rejected a certificate. */
export type CertificateCheck = 'chain' | 'commonName' | 'hostname' | 'revocation' | 'address';
export type Verdict = (refusal: string | undefined, check?: CertificateCheck) => void;

export interface TlsPorts {
  readonly host: Pick<Host, 'disk' | 'network' | 'crypto' | 'clock' | 'timers'>;
  readonly log: Logger;
}

/** Of Go, for certificates that no list allows. */
const NOT_ALLOWED = 'client certificate authentication failed';
const NOT_PRESENTED = 'KeyFile and CertFile are not presented';

export class TlsCredentials {
  readonly volume: VolumeProbe;
  private readonly ports: TlsPorts;
  private readonly options: TlsFileOptions;
  private readonly selfSigned: SelfSigned | undefined;
  private readonly serverPair: WatchedPair;
  private readonly clientPair: WatchedPair | undefined;
  private readonly cas: CaFile;
  private readonly crl: CrlFile | undefined;
  /** By protocols, and by whom we call: as many as there are listeners and members. */
  private readonly servers = new Map<string, TlsServerOptions>();
  private readonly clients = new Map<string, TlsClientOptions>();
  /** The newest files that could be loaded. An entry above is only as new as its last handshake. */
  private readonly usable: { server?: LoadedFiles; client?: LoadedFiles } = {};
  private readonly age: CertificateAge;
  private readonly inUse: CertificatesInUse;
  private readonly sessions: SessionReview;
  /** Said last about files that do not fit. */
  private warned: string | undefined = undefined;
  private checkedCaPem: string | undefined = undefined;

  constructor(ports: TlsPorts, options: TlsFileOptions) {
    const { selfSigned, crlPath } = options;
    this.ports = ports;
    this.options = options;
    this.age = new CertificateAge({ clock: ports.host.clock, log: ports.log });
    this.selfSigned = selfSigned && new SelfSigned(ports, selfSigned);
    const { host, log } = ports;
    const clientPaths = this.clientPaths();
    this.serverPair = new WatchedPair(host, options);
    this.clientPair = clientPaths && new WatchedPair(host, clientPaths);
    this.cas = new CaFile(ports, options.trustedCaPath, options.separateFrom);
    const readOwnChain = (): Uint8Array[] => this.readOwnChain();
    const readCas = (): Set<string> =>
      new Set([...this.cas.subjects(), ...subjectsOf(readOwnChain().slice(1))]);
    this.crl =
      crlPath === ''
        ? undefined
        : new CrlFile({ host, log, readCas }, crlPath, options.isCrlOptional);
    this.inUse = new CertificatesInUse(host.crypto);
    const { certPath, keyPath } = this.selfSigned?.paths ?? options;
    this.volume = new VolumeProbe(host.disk, [
      certPath,
      keyPath,
      options.clientCertPath,
      options.clientKeyPath,
      options.trustedCaPath,
      crlPath,
    ]);
    this.sessions = new SessionReview({
      volume: this.volume,
      host,
      log,
      caPath: options.trustedCaPath,
      isPeerSide: options.isPeerSide ?? false,
      readOwnChain,
      readTrust: () => this.readTrust(),
    });
  }

  /** For the log, in the form that etcd gives it. */
  describe(): LogFields {
    const { clientCertPath, clientKeyPath, trustedCaPath, crlPath, cipherSuites } = this.options;
    const { certPath, keyPath } = this.selfSigned?.paths ?? this.options;
    const isAsked = this.options.requiresClientCertificate;
    return {
      'tls-info': `cert = ${certPath}, key = ${keyPath}, client-cert=${clientCertPath}, client-key=${clientKeyPath}, trusted-ca = ${trustedCaPath}, client-cert-auth = ${isAsked}, crl-file = ${crlPath}`,
      'cipher-suites': cipherSuites,
    };
  }

  /** What cannot be used of all that was given; asked once, before anything begins. */
  complaint(): string | undefined {
    const { certPath, keyPath, clientCertPath, clientKeyPath, selfSigned } = this.options;
    if (selfSigned?.validityYears === 0) {
      return 'selfSignedCertValidity is invalid,it should be greater than 0';
    }
    const isGiven = selfSigned !== undefined || certPath !== '' || keyPath !== '';
    const server = isGiven ? this.server([]) : undefined;
    if (typeof server === 'string') return server;
    // Go passes over half a pair where there is nothing else.
    if (isGiven && (clientCertPath === '') !== (clientKeyPath === '')) {
      return `ClientKeyFile and ClientCertFile must both be present or both absent: key: ${clientKeyPath}, cert: ${clientCertPath}]`;
    }
    const client = this.client([], []);
    if (typeof client === 'string') return client;
    // Who has no certificate answers nobody who could be on the list.
    const revoked = isGiven ? this.crl?.read() : undefined;
    return typeof revoked === 'string' ? revoked : undefined;
  }

  /** For a handshake that begins now; a text says why there can be none. */
  server(alpn: readonly string[]): TlsServerOptions | string {
    const { trustedCaPath, requiresClientCertificate } = this.options;
    return this.latest(this.servers, alpn.join(), this.readServerPair(), (files) => ({
      ...{ certificatePem: '', keyPem: '', ...files },
      ...this.shared(alpn),
      requireClientCertificate: requiresClientCertificate || trustedCaPath !== '',
    }));
  }

  /**
   * For a call to a server that must have a certificate for one of `hosts`, names or addresses; the
   * first is where it is called. Who made his own certificate verifies nothing.
   */
  client(hosts: readonly string[], alpn: readonly string[]): TlsClientOptions | string {
    const key = `${hosts.join()} ${alpn.join()}`;
    const [host = ''] = hosts;
    return this.latest(this.clients, key, this.readClientPair(), (files) => ({
      ...files,
      ...this.shared(alpn),
      serverName: parseIpAddress(host) === undefined ? host : '',
      skipVerification: this.selfSigned !== undefined,
      judgeServer: (certificate) =>
        serverComplaint(certificate, hosts) ??
        this.listRefusal(certificate) ??
        this.revokedServerError(certificate),
    }));
  }

  /** Of the certificates that a handshake would use now. Logs those that need attention. */
  checkExpiry(): CertificateExpiry[] {
    const { trustedCaPath, clientCertPath } = this.options;
    const { certPath } = this.selfSigned?.paths ?? this.options;
    const used = (
      tls: TlsServerOptions | TlsClientOptions | string,
      file: Pick<UsedCertificate, 'flag' | 'path'>,
    ): UsedCertificate[] => {
      if (typeof tls === 'string') return [];
      const ca = { flag: 'trusted-ca-file', path: trustedCaPath } as const;
      const links = this.inUse.of(tls, this.sessions.recentChains());
      return links.map((link) => ({ ...link, ...(link.kind === 'ca' ? ca : file) }));
    };
    const flag = this.selfSigned?.isRenewable() ? 'auto-tls' : 'cert-file';
    // A side without a certificate only connects to others, but its CA expires too.
    const tls = certPath === '' && !this.clientPaths() ? this.client([], []) : this.server([]);
    const serving = used(tls, { flag, path: certPath });
    const calling = this.clientPaths()
      ? used(this.client([], []), { flag: 'client-cert-file', path: clientCertPath })
      : [];
    const all = [...serving, ...calling.filter(({ kind }) => kind !== 'ca')];
    return all.map((certificate) => this.age.check(certificate));
  }

  /** Of the CA file and the CRL as they are now. Logs what is wrong with them. */
  checkTrust(): CrlState & { readonly hasCaError: boolean } {
    const crl = this.crl?.check() ?? { revokedCount: 0, issuedSeconds: 0, hasCrlError: false };
    return { ...crl, hasCaError: this.cas.hasError() || this.sessions.doubtsCaFile() };
  }

  /** Files of our own making are written: the data directory is this member's. */
  keepFiles(): void {
    this.selfSigned?.keep();
  }

  /**
   * Whether somebody may stay whose certificate is genuine: is it on the lists, and not revoked?
   * May answer within the call.
   */
  judge(peer: Peer, done: Verdict): void {
    const { certificate } = peer;
    const unlisted = certificate && this.listRefusal(certificate);
    if (unlisted === undefined)
      done(certificate && this.revocationRefusal(certificate), 'revocation');
    else done(unlisted, this.options.allowedCommonNames.length > 0 ? 'commonName' : 'hostname');
  }

  /** The same, and he must come from an address that his certificate names. */
  judgeWithAddress(peer: Peer, done: Verdict): void {
    const { certificate, address } = peer;
    const names = namesOf(certificate);
    // Whoever opens a socket in a file is on this machine.
    if (names === undefined || address.kind !== 'tcp') return this.judge(peer, done);
    judgeClientAddress(this.ports.host.network, { names, host: address.host }, (refusal) => {
      if (refusal === undefined) this.judge(peer, done);
      else done(refusal, 'address');
    });
  }

  private readServerPair(): PemPair | string {
    const { certPath, keyPath } = this.options;
    if (this.selfSigned !== undefined) return this.selfSigned.read();
    if (certPath === '' && keyPath === '') return NOT_PRESENTED;
    if (certPath === '' || keyPath === '') {
      return `KeyFile and CertFile must both be present[key: ${keyPath}, cert: ${certPath}]`;
    }
    return this.serverPair.read();
  }

  /** undefined: we show none. */
  private readClientPair(): PemPair | string | undefined {
    if (this.selfSigned !== undefined) return this.selfSigned.read();
    if (this.clientPair !== undefined) return this.clientPair.read();
    return this.options.certPath === '' ? undefined : this.serverPair.read();
  }

  private shared(
    alpn: readonly string[],
  ): Pick<TlsServerOptions, 'alpn' | 'minVersion' | 'maxVersion' | 'cipherSuites' | 'sessions'> {
    const { minVersion, maxVersion } = this.options;
    const cipherSuites = opensslCiphers(this.options.cipherSuites);
    return {
      alpn,
      minVersion,
      ...(maxVersion !== undefined && { maxVersion }),
      ...(cipherSuites !== undefined && { cipherSuites }),
      ...(this.selfSigned === undefined && { sessions: this.sessions }),
    };
  }

  /** The same object while the files are the same. For a file that cannot be used, its last good version counts. */
  private latest<Options extends TlsServerOptions | TlsClientOptions>(
    known: Map<string, Options>,
    key: string,
    pair: PemPair | string | undefined,
    optionsOf: (files: LoadedFiles) => Options,
  ): Options | string {
    const side = known === this.clients && this.clientPaths() ? 'client' : 'server';
    const load = (files: LoadedFiles): Options | string => {
      const former = known.get(key);
      const options = former !== undefined && isSame(files, former) ? former : optionsOf(files);
      const error = options === former ? undefined : this.loadError(options);
      if (error !== undefined) return error;
      known.set(key, options);
      this.usable[side] = files;
      return options;
    };
    const cas = this.cas.read();
    const ca = typeof cas === 'string' ? cas : cas && { caPem: cas.text };
    const former = known.get(key);
    const read =
      typeof pair === 'string' ? pair : typeof ca === 'string' ? ca : load({ ...pair, ...ca });
    if (typeof read !== 'string') {
      this.checkCaFile(read.caPem);
      if (read !== former) this.warned = undefined;
      return read;
    }
    const usable = this.usable[side];
    if (usable === undefined) return read;
    if (this.warned !== read) {
      this.ports.log.warn('failed to reload the TLS files; keeping the previous certificates', {
        error: read,
      });
      this.warned = read;
    }
    // A broken pair must not keep a removed CA trusted, nor a broken CA file hold back a renewal.
    const part = typeof ca === 'string' ? pair : ca;
    const mixed = typeof part === 'object' ? load({ ...usable, ...part }) : undefined;
    return typeof mixed === 'object' ? mixed : load(usable);
  }

  private loadError(read: TlsServerOptions | TlsClientOptions): string | undefined {
    const error = this.ports.host.network.tlsComplaint(read);
    const own = 'requireClientCertificate' in read ? undefined : this.clientPaths();
    return error && namingPair(error, own ?? this.selfSigned?.paths ?? this.options);
  }

  /** Of the separate pair for outgoing connections, if there is one. */
  private clientPaths(): PairPaths | undefined {
    const { clientCertPath: certPath, clientKeyPath: keyPath } = this.options;
    return certPath === '' || keyPath === '' ? undefined : { certPath, keyPath };
  }

  private readOwnChain(): Uint8Array[] {
    const tls = this.client([], []);
    return typeof tls === 'string' ? [] : certificatesIn(tls.certificatePem);
  }

  private readTrust(): Trust {
    const cas = this.cas.read();
    const revoked = this.crl?.read();
    return {
      caPem: typeof cas === 'string' ? undefined : cas?.text,
      revoked: typeof revoked === 'string' ? undefined : revoked,
    };
  }

  /** A peer also sends Raft messages over the connections that it accepts. */
  private revokedServerError({ chain }: PeerCertificate): string | undefined {
    const revoked = this.crl?.read();
    return typeof revoked === 'object' ? revocationError(chain, revoked) : undefined;
  }

  /** Go etcd starts with such a file, so its complete certificates are used. */
  private checkCaFile(caPem: string | undefined): void {
    if (caPem === undefined || caPem === this.checkedCaPem) return;
    this.checkedCaPem = caPem;
    if (!hasDamagedPemBlock(caPem)) return;
    this.ports.log.warn(
      'the CA file has a truncated or damaged PEM block; trusting only its complete certificates',
      { path: this.options.trustedCaPath },
    );
  }

  private listRefusal(certificate: PeerCertificate): string | undefined {
    const { allowedCommonNames, allowedHostnames } = this.options;
    if (allowedCommonNames.length > 0) {
      return allowedCommonNames.includes(certificate.commonName) ? undefined : NOT_ALLOWED;
    }
    if (allowedHostnames.length === 0) return undefined;
    const names = namesOf(certificate);
    const isAllowed =
      names !== undefined &&
      allowedHostnames.some((host) => nameComplaint(names, host) === undefined);
    return isAllowed ? undefined : NOT_ALLOWED;
  }

  private revocationRefusal({ chain }: PeerCertificate): string | undefined {
    const revoked = this.crl?.read();
    if (revoked === undefined || typeof revoked === 'string') return revoked;
    return revocationError(chain, revoked);
  }
}

type LoadedFiles = Pick<TlsClientOptions, 'certificatePem' | 'keyPem' | 'caPem'>;

function isSame(one: LoadedFiles, other: LoadedFiles): boolean {
  return (
    one.certificatePem === other.certificatePem &&
    one.keyPem === other.keyPem &&
    one.caPem === other.caPem
  );
}
