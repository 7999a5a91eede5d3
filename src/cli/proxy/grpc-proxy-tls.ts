// TLS on both sides of the gRPC proxy: what it shows to its clients, and to the cluster. Files may
// be replaced while it runs (rpc/tls-credentials.ts).
//
// The certificate for the cluster must name nobody: with authentication on, the cluster would take
// every client for him.
// Source: etcd server/etcdmain/grpc_proxy.go (newTLS, newProxyTLS).

import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { securePort } from '../../api/secure-port.js';
import type { Logger } from '../../base/log.js';
import type { Endpoint } from '../../client/calls/endpoint.js';
import { parseEndpoint } from '../../client/calls/endpoint.js';
import type { Host, TlsClientOptions, TlsVersion } from '../../host/host.js';
import type { PortTls } from '../../rpc/port-sharing.js';
import type { MonitoredSide } from '../../rpc/tls/expiry-monitor.js';
import { TlsCredentials, type TlsFileOptions } from '../../rpc/tls/tls-credentials.js';
import { isCipherSuite } from '../../rpc/tls/tls-ciphers.js';
import type { FlagValues } from '../command/flag-set.js';
import { quote } from '../command/go-text.js';
import { normalizePem } from '../../base/pem.js';

export interface TlsPorts {
  readonly host: Host;
  readonly log: Logger;
  /** Collects the credentials in use. */
  readonly sides: MonitoredSide[];
}

const VERSIONS: Readonly<Record<string, TlsVersion>> = { 'TLS1.2': 'TLSv1.2', 'TLS1.3': 'TLSv1.3' };

const NOTHING: TlsFileOptions = {
  ...{ certPath: '', keyPath: '', clientCertPath: '', clientKeyPath: '', trustedCaPath: '' },
  ...{ requiresClientCertificate: false, crlPath: '', allowedCommonNames: [] },
  ...{ allowedHostnames: [], selfSigned: undefined, minVersion: 'TLSv1.2', maxVersion: undefined },
  cipherSuites: [],
};

/** What the flags say wrong, before any file is looked at. */
export function tlsFlagsComplaint(flags: FlagValues): string | undefined {
  const least = flags.text('tls-min-version');
  const most = flags.text('tls-max-version');
  for (const [name, version] of [
    ['min', least],
    ['max', most],
  ]) {
    if (version === '' || version === undefined || version in VERSIONS) continue;
    const words = `unexpected TLS version ${quote(version)} (must be one of: TLS1.2, TLS1.3)`;
    return `tls-${name}-version is invalid: ${words}`;
  }
  if (most !== '' && least > most) {
    return `min version (${least}) is greater than max version (${most})`;
  }
  const ciphers = flags.list('listen-cipher-suites');
  if (ciphers.length > 0 && least === 'TLS1.3') {
    return 'cipher suites cannot be configured when only TLS1.3 is enabled';
  }
  const foreign = ciphers.find((suite) => !isCipherSuite(suite));
  if (foreign) return `unexpected TLS cipher suite ${quote(foreign)}`;
  return flags.text('client-crl-file') !== '' && flags.text('trusted-ca-file') === ''
    ? '--client-crl-file cannot keep callers out without --trusted-ca-file; set it to the CA that issues the client certificates, or remove --client-crl-file'
    : undefined;
}

/** The validation error if the files for connections to the members would not be used. */
export function plaintextEndpointsError(
  flags: FlagValues,
  endpoints: readonly Endpoint[],
): string | undefined {
  const ignored = ['cacert', 'cert', 'key'].filter((name) => flags.text(name) !== '');
  if (ignored.length === 0 || endpoints.some(({ tls }) => tls !== undefined)) return undefined;
  const names = ignored.map((name) => `--${name}`).join(', ');
  return `${names} cannot apply, because the endpoints have only http URLs; use https there, or remove ${names}`;
}

export function missingCertificate(place: string): string {
  return `cannot listen on TLS for ${place}: KeyFile and CertFile are not presented`;
}

/** With the same certificate: a port of gRPC and pages, and one of pages alone. */
export interface ServerTls {
  readonly clients: PortTls;
  readonly pages: PortTls;
}

/** A text says what is wrong with the files. */
export function serverTls(
  flags: FlagValues,
  ports: TlsPorts,
  listenHost: string,
): ServerTls | string | undefined {
  const [certPath, keyPath] = [flags.text('cert-file'), flags.text('key-file')];
  const trustedCaPath = flags.text('trusted-ca-file');
  const isGiven = certPath !== '' || keyPath !== '' || trustedCaPath !== '';
  if (!isGiven && !flags.boolean('auto-tls')) return undefined;
  if (isGiven && certPath === '' && keyPath === '') {
    return missingCertificate(flags.text('listen-addr'));
  }
  const folder = `${flags.text('data-dir')}/fixtures/proxy`;
  const validityYears = flags.integer('self-signed-cert-validity');
  const credentials = new TlsCredentials(ports, {
    ...{ ...NOTHING, certPath, keyPath, trustedCaPath, crlPath: flags.text('client-crl-file') },
    selfSigned: isGiven ? undefined : { folder, hosts: [listenHost], validityYears },
    minVersion: VERSIONS[flags.text('tls-min-version')] ?? 'TLSv1.2',
    maxVersion: VERSIONS[flags.text('tls-max-version')],
    cipherSuites: flags.list('listen-cipher-suites'),
  });
  const complaint = credentials.complaint();
  if (complaint !== undefined) return complaint;
  // Nobody else lives in this directory.
  credentials.keepFiles();
  ports.sides.push({ prefix: '', credentials });
  const { log, host } = ports;
  const server = { clock: host.clock, log, credentials, checksAddress: false };
  const speaking = (alpn: readonly string[]): PortTls =>
    securePort({ ...server, alpn, endpoint: 'client' });
  return { clients: speaking(['h2', 'http/1.1']), pages: speaking(['http/1.1']) };
}

/** How endpoints of the cluster are called; a text says what is wrong with the files. */
export function endpointReader(
  flags: FlagValues,
  ports: TlsPorts,
): ((text: string) => Endpoint | undefined) | string {
  const [certPath, keyPath] = [flags.text('cert'), flags.text('key')];
  const trustedCaPath = flags.text('cacert');
  const isUnverified = flags.boolean('insecure-skip-tls-verify');
  const isSecure = [certPath, keyPath, trustedCaPath].some((path) => path !== '') || isUnverified;
  const credentials = new TlsCredentials(ports, { ...NOTHING, certPath, keyPath, trustedCaPath });
  const complaint = credentials.complaint() ?? (certPath && nameComplaint(certPath));
  if (complaint) return complaint;
  ports.sides.push({ prefix: '', credentials });
  return (text) => {
    const endpoint = parseEndpoint(text, isSecure ? {} : undefined);
    if (endpoint?.tls === undefined) return endpoint;
    const host = endpoint.address.kind === 'tcp' ? endpoint.address.host : 'localhost';
    return new SecureEndpoint(endpoint, () => {
      const options = credentials.client([host], ['h2']);
      if (typeof options === 'string' || !isUnverified) return options;
      return { ...options, skipVerification: true, judgeServer: () => undefined };
    });
  };
}

/** Reads its files for each connection. */
class SecureEndpoint implements Endpoint {
  readonly text: string;
  readonly address: Endpoint['address'];
  readonly authority: string;
  private readonly read: () => TlsClientOptions | string;
  private latest: TlsClientOptions | undefined;

  constructor(endpoint: Endpoint, read: () => TlsClientOptions | string) {
    this.text = endpoint.text;
    this.address = endpoint.address;
    this.authority = endpoint.authority;
    this.latest = endpoint.tls;
    this.read = read;
  }

  get tls(): TlsClientOptions | undefined {
    const options = this.read();
    if (typeof options !== 'string') this.latest = options;
    return this.latest;
  }
}

function nameComplaint(certPath: string): string | undefined {
  const { subject } = new X509Certificate(normalizePem(readFileSync(certPath, 'latin1')));
  const name = /^CN=(.+)$/m.exec(subject ?? '')?.[1];
  return name && `cert has non empty Common Name (${name}): ${certPath}`;
}
