// The CAs that are trusted when no CA file is configured: the system's, found as Go finds them, and
// Node's. Setting SSL_CERT_FILE or SSL_CERT_DIR leaves out Node's bundled CAs, so that the variables
// can narrow trust as well as widen it. Source: Go crypto/x509 (root_unix.go, root_linux.go).

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { builtinModule } from '../builtin-module.js';
import { TrustStore } from './trust-store.js';

const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
const DIRECTORIES = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

export function readSystemCas(): TrustStore {
  return new TrustStore(readCas().join('\n'));
}

/** PEM texts. */
export function readCas(): readonly string[] {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: directories, NODE_EXTRA_CA_CERTS } = process.env;
  // On Windows any user may create \etc.
  const onUnix = (paths: string[]): string[] => (process.platform === 'win32' ? [] : paths);
  const bundle = (file ? [file] : onUnix(BUNDLES)).map(read).find((text) => text !== '') ?? '';
  const files = (directories ? directories.split(delimiter) : onUnix(DIRECTORIES)).flatMap(list);
  const ofNode = file || directories ? [] : nodeCas();
  return [...new Set([bundle, ...files.map(read), read(NODE_EXTRA_CA_CERTS ?? ''), ...ofNode])];
}

/** Node 22.15 and later also read the macOS keychain and the Windows certificate store. */
function nodeCas(): readonly string[] {
  // A default import would load the module for every etcdctl command.
  const tls = builtinModule('node:tls');
  const { getCACertificates: get } = tls as { getCACertificates?: (type: string) => string[] };
  if (get !== undefined) return [...get('default'), ...get('system')];
  const options = [...process.execArgv, process.env.NODE_OPTIONS].join(' ');
  return options.includes('--use-openssl-ca') ? [] : tls.rootCertificates;
}

function read(path: string): string {
  try {
    return statSync(path).isFile() ? readFileSync(path, 'latin1') : '';
  } catch {
    return '';
  }
}

function list(directory: string): readonly string[] {
  try {
    return readdirSync(directory).map((name) => join(directory, name));
  } catch {
    return [];
  }
}
