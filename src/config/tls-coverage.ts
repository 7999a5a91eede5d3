// Makes sure that the TLS settings of the client and the peer port take effect. Go etcd drops them with
// a warning, and then admits every caller.
//
// A port whose URLs are not given follows its certificate to https. Every other setting that could not
// apply fails the start. One https URL is enough, so that a cluster can move to TLS without downtime.
// Cipher suites and protocol versions only restrict the TLS connections that exist: etcd's sample
// configuration sets them beside http URLs.

import { secureUrl } from './listen-addresses.js';
import type { OptionReader } from './option-reader.js';
import type { OptionName } from './options.js';

interface Port {
  readonly prefix: '' | 'peer-';
  readonly listen: 'listen-client-urls' | 'listen-peer-urls';
  readonly advertise: 'advertise-client-urls' | 'initial-advertise-peer-urls';
  /** The other flags with URLs of this port. */
  readonly related: 'listen-client-http-urls' | 'initial-cluster';
  /** The settings that decide which callers are admitted. All of them need the trusted CA. */
  readonly checks: readonly OptionName[];
}

const CLIENT: Port = {
  prefix: '',
  listen: 'listen-client-urls',
  advertise: 'advertise-client-urls',
  related: 'listen-client-http-urls',
  checks: ['client-cert-auth', 'client-crl-file', 'client-cert-allowed-hostname'],
};

const PEER: Port = {
  prefix: 'peer-',
  listen: 'listen-peer-urls',
  advertise: 'initial-advertise-peer-urls',
  related: 'initial-cluster',
  checks: [
    'peer-client-cert-auth',
    'peer-crl-file',
    'peer-cert-allowed-cn',
    'peer-cert-allowed-hostname',
  ],
};

const CLIENT_TLS_LISTENERS: readonly OptionName[] = [
  'listen-client-urls',
  'listen-client-http-urls',
  'listen-metrics-urls',
];

const AUTO_TLS_PEERS_NOTE =
  '. In a running cluster, keep auto TLS: a member that verifies certificates is cut off from those with auto TLS';

/** The https URLs that replace the default ones. */
export function secureUrlDefaults(read: OptionReader): (readonly [OptionName, string])[] {
  return [CLIENT, PEER]
    .filter((port) => followsCertificate(read, port))
    .flatMap(({ listen, advertise }) => [listen, advertise])
    .filter((name) => !read.isSet(name))
    .map((name) => [name, read.urls(name)[0].replace('http:', 'https:')]);
}

/** The validation error for the first TLS setting that would have no effect. */
export function ignoredTlsError(read: OptionReader): string | undefined {
  return portError(read, CLIENT) ?? portError(read, PEER);
}

function followsCertificate(read: OptionReader, port: Port): boolean {
  if (read.isSet(port.listen) || certificateSettings(read, port).length === 0) return false;
  const given = [port.advertise, port.related].filter((name) => read.isSet(name));
  return given.every((name) => /\b(https|unixs):/.test(read.text(name)));
}

function portError(read: OptionReader, port: Port): string | undefined {
  const { prefix } = port;
  const checks = port.checks.filter((name) => read.isSet(name));
  const trust = setAmong(read, [
    `${prefix}trusted-ca-file`,
    `${prefix}client-cert-file`,
    `${prefix}client-key-file`,
  ]);
  const certificate = certificateSettings(read, port);
  const fileSettings = [...checks, ...trust];

  if (!hasSecureUrl(read, port)) {
    const ignored = [...fileSettings, ...certificate];
    return ignored.length === 0 ? undefined : plaintextError(read, port, ignored);
  }
  const isSelfSigned = certificate.every((name) => name === `${prefix}auto-tls`);
  if (isSelfSigned && fileSettings.length > 0) {
    const note = port === PEER ? AUTO_TLS_PEERS_NOTE : '';
    return `${flagList(fileSettings)} cannot apply beside --${prefix}auto-tls, which verifies no certificate; set --${prefix}cert-file and --${prefix}key-file instead of it ("etcdutl certs init" creates them), or remove ${flagList(fileSettings)}${note}`;
  }
  if (checks.length > 0 && !read.isSet(`${prefix}trusted-ca-file`)) {
    return `${flagList(checks)} cannot keep callers out without --${prefix}trusted-ca-file; set it to the CA that issues the ${prefix ? 'peer' : 'client'} certificates, or remove ${flagList(checks)}`;
  }
  return undefined;
}

function hasSecureUrl(read: OptionReader, port: Port): boolean {
  const flags = port === CLIENT ? CLIENT_TLS_LISTENERS : [port.listen];
  return secureUrl(flags.flatMap((name) => read.urls(name))) !== undefined;
}

function plaintextError(read: OptionReader, port: Port, ignored: readonly OptionName[]): string {
  const urls = read.urls(port.listen).join(',');
  const cause = `--${port.listen} (${urls}) has no https URL`;
  if (read.isSet('certs-dir')) {
    return `--certs-dir cannot apply, because ${cause}; remove --${port.listen} and --${port.advertise}, or add an https URL`;
  }
  const certificate =
    certificateSettings(read, port).length > 0
      ? ''
      : `, and set --${port.prefix}cert-file and --${port.prefix}key-file`;
  return `${flagList(ignored)} cannot apply, because ${cause}; use https in --${port.listen} and --${port.advertise}${certificate}; to serve without TLS, remove ${flagList(ignored)}`;
}

/** The settings that give the port a certificate. */
function certificateSettings(read: OptionReader, { prefix }: Port): OptionName[] {
  return setAmong(read, [`${prefix}cert-file`, `${prefix}key-file`, `${prefix}auto-tls`]);
}

function setAmong(read: OptionReader, names: readonly OptionName[]): OptionName[] {
  return names.filter((name) => read.isSet(name));
}

function flagList(names: readonly OptionName[]): string {
  return names.map((name) => `--${name}`).join(', ');
}
