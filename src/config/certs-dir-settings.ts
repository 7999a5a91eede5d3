// Expands --certs-dir, --advertise-address and --join-certs-dir into the flags that they stand for,
// so that no later code knows them, except for the optional CRLs and for reloads of the CA files.
// A flag with a value of its own wins. Without --certs-dir, a certificate makes the default URLs https.
//
// An empty value does not win: an empty CA file would mean the system's CAs, and empty URLs http.

import { CERTS_DIR_FILES, SHARED_CA } from '../base/certs-dir.js';
import { certificatesIn } from '../base/pem.js';
import { quote } from '../base/quote.js';
import { readCertsDirFile } from '../host/node/tls/certs-dir-file.js';
import { trustsOthers } from '../host/node/x509/ca-overlap.js';
import { nameComplaint, parseCertificate } from '../wire/x509/x509.js';
import { type MemberAddress, parseMemberAddress, urlsAt } from './member-address.js';
import type { OptionReader } from './option-reader.js';
import type { OptionName } from './options.js';
import { secureUrlDefaults } from './tls-coverage.js';

type Default = readonly [OptionName, string];

const { server, peer, client } = CERTS_DIR_FILES;
const FILES: readonly Default[] = [
  ['cert-file', server.cert],
  ['key-file', server.key],
  ['trusted-ca-file', server.ca],
  ['peer-cert-file', peer.cert],
  ['peer-key-file', peer.key],
  ['peer-trusted-ca-file', peer.ca],
];

/** The flags to add. A string is the error. */
export function certsDirDefaults(read: OptionReader): readonly Default[] | string {
  const error = flagsError(read);
  if (error !== undefined) return error;
  const own = read.isSet('certs-dir') ? memberDefaults(read) : secureUrlDefaults(read);
  if (typeof own === 'string') return own;
  const isOpen = (name: OptionName): boolean => !read.isGiven(name) || read.text(name) === '';
  return [...own, ...joinDefaults(read)].filter(([name]) => isOpen(name));
}

function flagsError(read: OptionReader): string | undefined {
  const has = (name: OptionName): boolean => read.isSet(name);
  const isPlain = (name: OptionName): boolean => has(name) && /\bhttp:/i.test(read.text(name));
  // An unset shell variable must not start a member without TLS.
  for (const name of ['certs-dir', 'advertise-address'] as const)
    if (read.isGiven(name) && !has(name)) return `--${name} must not be empty`;
  if (has('join') && read.isGiven('join-certs-dir') && !has('join-certs-dir') && !has('certs-dir'))
    return '--join-certs-dir must not be empty';
  if ((has('certs-dir') || has('join-certs-dir')) && isPlain('join'))
    return '--join has an http:// URL, but a certificate directory requires TLS; use https://';
  if (!has('certs-dir'))
    return has('advertise-address') ? '--advertise-address requires --certs-dir' : undefined;
  if (isPlain('initial-cluster') && !has('initial-advertise-peer-urls'))
    return '--initial-cluster has an http:// URL, but --certs-dir requires TLS; use https://';
  const isUnreachable =
    ((has('join') || has('listen-peer-urls')) && !has('initial-advertise-peer-urls')) ||
    (has('listen-client-urls') && !has('advertise-client-urls'));
  return isUnreachable && !has('advertise-address')
    ? 'set --advertise-address to the host at which clients and peers reach this member'
    : undefined;
}

function memberDefaults(read: OptionReader): Default[] | string {
  const text = read.text('advertise-address');
  const address = parseMemberAddress(text || 'localhost');
  if (address === undefined)
    return `invalid --advertise-address ${quote(text)}; give the IP address or DNS name at which this member is reached, as in 10.0.0.1 or 10.0.0.1:2379`;
  const defaults: Default[] = [];
  const certificates = new Map<OptionName, Uint8Array[]>();
  for (const [flag, name] of FILES.filter(([one]) => !read.isSet(one))) {
    const file = readCertsDirFile(read.text('certs-dir'), name);
    if (typeof file === 'string') return `--certs-dir: ${file}`;
    defaults.push([flag, file.path]);
    certificates.set(flag, certificatesIn(file.text));
  }
  const error = hostError(read, certificates, address) ?? sharedCaError(read, certificates);
  if (error !== undefined) return error;
  const [clients, peers] = [urlsAt(address), urlsAt({ ...address, port: address.port + 1 })];
  return [
    ...defaults,
    ['client-cert-auth', 'true'],
    ['peer-client-cert-auth', 'true'],
    ['listen-client-urls', clients.listen],
    ['advertise-client-urls', clients.advertise],
    ['listen-peer-urls', peers.listen],
    ['initial-advertise-peer-urls', peers.advertise],
  ];
}

/** Detects the directory of another member, before this one is added to a cluster. */
function hostError(
  read: OptionReader,
  certificates: ReadonlyMap<OptionName, readonly Uint8Array[]>,
  { host }: MemberAddress,
): string | undefined {
  for (const [flag, urls, file] of [
    ['cert-file', 'advertise-client-urls', server.cert],
    ['peer-cert-file', 'initial-advertise-peer-urls', peer.cert],
  ] as const) {
    const leaf = read.isSet(urls) ? undefined : certificates.get(flag)?.[0];
    const names = leaf && parseCertificate(leaf);
    const error = names && nameComplaint(names, host);
    if (error !== undefined)
      return `${file} in --certs-dir ${read.text('certs-dir')} does not match --advertise-address: ${error}`;
  }
  return undefined;
}

/** For directories that were filled from the operator's own CA. */
function sharedCaError(
  read: OptionReader,
  certificates: ReadonlyMap<OptionName, readonly Uint8Array[]>,
): string | undefined {
  if (read.isSet('peer-cert-allowed-cn') || read.isSet('peer-cert-allowed-hostname'))
    return undefined;
  const isShared = trustsOthers({
    trusted: certificates.get('peer-trusted-ca-file') ?? [],
    others: certificates.get('trusted-ca-file') ?? [],
    intermediates: [...certificates.values()].flat(),
  });
  return isShared ? SHARED_CA : undefined;
}

/** These files are read only while the member joins, so root's key can be removed afterwards. */
function joinDefaults(read: OptionReader): Default[] {
  const directory = read.text('join-certs-dir') || read.text('certs-dir');
  if (!read.isSet('join') || directory === '') return [];
  const isOwn = !read.isSet('join-certs-dir');
  const files = isOwn ? server : client;
  const path = (flag: OptionName, name: string): string =>
    (isOwn && read.text(flag)) || `${directory}/${name}`;
  const ca: Default = ['join-cacert', path('trusted-ca-file', files.ca)];
  if (read.isSet('join-cert') || read.isSet('join-key')) return [ca];
  return [
    ca,
    ['join-cert', path('cert-file', files.cert)],
    ['join-key', path('key-file', files.key)],
  ];
}
