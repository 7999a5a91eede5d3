// The options of TLS: how they must fit together, and what they come to for each side. Files are
// looked at when the member starts (rpc/tls-credentials.ts).
// Source: etcd client/pkg/tlsutil, client/pkg/transport/listener.go, server/embed/etcd.go; Go
// crypto/tls.

import { CERTS_DIR_CRLS } from '../base/certs-dir.js';
import type { Logger } from '../base/log.js';
import { quote } from '../base/quote.js';
import type { TlsVersion } from '../host/host.js';
import { certsDirPath } from '../host/node/tls/certs-dir-file.js';
import type { TlsFileOptions } from '../rpc/tls/tls-credentials.js';
import { isCipherSuite } from '../rpc/tls/tls-ciphers.js';
import { listenHosts, secureUrl } from './listen-addresses.js';
import type { OptionReader } from './option-reader.js';
import type { OptionName } from './options.js';

const VERSIONS = ['', 'TLS1.2', 'TLS1.3'];
const ONLY_NEWEST = 'TLS1.3';

export function tlsComplaint(read: OptionReader): string | undefined {
  const least = read.text('tls-min-version');
  const most = read.text('tls-max-version');
  for (const version of [least, most]) {
    if (VERSIONS.includes(version)) continue;
    return `unexpected TLS version ${quote(version)} (must be one of: TLS1.2, TLS1.3)`;
  }
  if (most !== '' && VERSIONS.indexOf(least) > VERSIONS.indexOf(most)) {
    return `min version (${least}) is greater than max version (${most})`;
  }
  const hasCiphers = read.list('cipher-suites').length > 0;
  return hasCiphers && least === ONLY_NEWEST
    ? 'cipher suites cannot be configured when only TLS1.3 is enabled'
    : undefined;
}

/** What is looked at when ports are opened. */
export function certificateComplaint(read: OptionReader): string | undefined {
  const foreign = read.list('cipher-suites').find((suite) => !isCipherSuite(suite));
  if (foreign !== undefined) return `unexpected TLS cipher suite ${quote(foreign)}`;
  const names = read.list('peer-cert-allowed-cn');
  const hosts = read.list('peer-cert-allowed-hostname');
  if (names.length === 0 || hosts.length === 0) return undefined;
  const shown = (list: readonly string[]): string => `[${list.map(quote).join(' ')}]`;
  return `AllowedCNs and AllowedHostnames are mutually exclusive (cns=${shown(names)}, hostnames=${shown(hosts)})`;
}

/** What listeners of clients cannot do without, and what they do not use. */
export function clientTlsComplaint(read: OptionReader, log: Logger): string | undefined {
  const isGiven = hasFiles(read, '');
  if (isGiven && read.boolean('auto-tls')) log.warn('ignoring client auto TLS since certs given');
  const urls = clientUrls(read);
  const hasTls = isGiven || read.boolean('auto-tls');
  const bare = hasTls ? undefined : secureUrl(urls);
  if (bare !== undefined) {
    return `TLS key/cert (--cert-file, --key-file) must be provided for client url ${bare} with HTTPS scheme`;
  }
  if (!hasTls && secureUrl(read.urls('listen-metrics-urls')) !== undefined) {
    return 'client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url';
  }
  const isPlain = (url: string): boolean => secureUrl([url]) === undefined;
  for (const url of urls.filter(isPlain)) {
    const warn = (words: string): void => log.warn(words, { 'client-url': url });
    if (hasTls) {
      warn(
        'scheme is http or unix while key and cert files are present; ignoring key and cert files',
      );
    }
    if (read.boolean('client-cert-auth')) {
      warn(
        'scheme is http or unix while --client-cert-auth is enabled; ignoring client cert auth for this URL',
      );
    }
  }
  return undefined;
}

function clientUrls(read: OptionReader): readonly string[] {
  return [...read.urls('listen-client-urls'), ...read.urls('listen-client-http-urls')];
}

/** undefined: there are no certificates for clients. */
export function clientTls(read: OptionReader, dataDir: string): TlsFileOptions | undefined {
  if (!hasFiles(read, '') && !read.boolean('auto-tls')) return undefined;
  const folder = `${dataDir}/fixtures/client`;
  return {
    ...sideTls(read, { prefix: '', revoked: 'client-crl-file', urls: clientUrls(read), folder }),
    allowedCommonNames: [],
    allowedHostnames: namesIn(read, 'client-cert-allowed-hostname'),
  };
}

/** A member has two sides, with flags of their own: towards clients, and towards other members. */
interface Side {
  readonly prefix: '' | 'peer-';
  readonly revoked: 'client-crl-file' | 'peer-crl-file';
  /** Where it listens. */
  readonly urls: readonly string[];
  /** Of certificates that the member makes itself. */
  readonly folder: string;
}

export function hasFiles(read: OptionReader, prefix: Side['prefix']): boolean {
  return read.text(`${prefix}cert-file`) !== '' || read.text(`${prefix}key-file`) !== '';
}

export function sideTls(
  read: OptionReader,
  { prefix, revoked, urls, folder }: Side,
): Omit<TlsFileOptions, 'allowedCommonNames' | 'allowedHostnames'> {
  const makesOwn = read.boolean(`${prefix}auto-tls`) && !hasFiles(read, prefix);
  const certsDir = read.text('certs-dir');
  // A file that says 0 means the default, for Go cannot tell the two apart.
  const validityYears = read.integer('self-signed-cert-validity') || (read.isFile ? 1 : 0);
  return {
    certPath: read.text(`${prefix}cert-file`),
    keyPath: read.text(`${prefix}key-file`),
    clientCertPath: read.text(`${prefix}client-cert-file`),
    clientKeyPath: read.text(`${prefix}client-key-file`),
    trustedCaPath: read.text(`${prefix}trusted-ca-file`),
    requiresClientCertificate: read.boolean(`${prefix}client-cert-auth`),
    crlPath: read.text(revoked),
    ...(certsDir !== '' &&
      read.text(revoked) === '' && {
        crlPath: `${certsDir}/${CERTS_DIR_CRLS[`${prefix}ca.crt`]}`,
        isCrlOptional: true,
      }),
    ...(certsDir !== '' && caSeparation(read, prefix)),
    selfSigned: makesOwn ? { folder, hosts: listenHosts(urls), validityYears } : undefined,
    minVersion: versionOf(read.text('tls-min-version')) ?? 'TLSv1.2',
    maxVersion: versionOf(read.text('tls-max-version')),
    cipherSuites: read.list('cipher-suites'),
  };
}

/** Like the check at the start, it applies to the directory's own CA files, without a list of peers. */
function caSeparation(
  read: OptionReader,
  prefix: Side['prefix'],
): Pick<TlsFileOptions, 'separateFrom'> {
  const isOwn = (one: Side['prefix']): boolean =>
    read.text(`${one}trusted-ca-file`) === certsDirPath(read.text('certs-dir'), `${one}ca.crt`);
  const allowed = read.text('peer-cert-allowed-cn') || read.text('peer-cert-allowed-hostname');
  if (allowed !== '' || !isOwn('') || !isOwn('peer-')) return {};
  const caPath = read.text(prefix === '' ? 'peer-trusted-ca-file' : 'trusted-ca-file');
  const certPaths = [read.text('cert-file'), read.text('peer-cert-file')];
  return { separateFrom: { side: prefix === '' ? 'peer' : 'client', caPath, certPaths } };
}

/** An empty text allows nobody; Go passes over it, too. */
export function namesIn(read: OptionReader, name: OptionName): readonly string[] {
  return read.list(name).filter((item) => item !== '');
}

function versionOf(text: string): TlsVersion | undefined {
  if (text === '') return undefined;
  return text === ONLY_NEWEST ? 'TLSv1.3' : 'TLSv1.2';
}
