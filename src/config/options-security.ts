// Flags about who may connect and who may do what.
// Rows of the table in options.ts, where the rules for them stand; in the order of `etcd --help`.

import { MEMBER_DEFAULTS } from './member-options.js';
import { extension, optionRows } from './option-row.js';

export const SECURITY_OPTIONS = optionRows([
  extension(
    'certs-dir',
    'string',
    '',
    "This member's directory from 'etcdutl certs'. Turns on mutual TLS for clients and peers.",
  ),
  extension(
    'advertise-address',
    'string',
    '',
    'With --certs-dir: host[:client port] that sets the listen and advertise URLs. Peers use the next port.',
  ),
  {
    name: 'cert-file',
    type: 'string',
    standard: '',
    inFile: 'client-transport-security.cert-file',
    help: 'Path to the client server TLS cert file.',
  },
  {
    name: 'key-file',
    type: 'string',
    standard: '',
    inFile: 'client-transport-security.key-file',
    help: 'Path to the client server TLS key file.',
  },
  {
    name: 'client-cert-file',
    type: 'string',
    standard: '',
    inFile: 'client-transport-security.client-cert-file',
    help: 'Path to the cert file used for outgoing client TLS connections.',
  },
  {
    name: 'client-key-file',
    type: 'string',
    standard: '',
    inFile: 'client-transport-security.client-key-file',
    help: 'Path to the key file used for outgoing client TLS connections.',
  },
  {
    name: 'trusted-ca-file',
    type: 'string',
    standard: '',
    inFile: 'client-transport-security.trusted-ca-file',
    help: 'Path to the client server TLS trusted CA cert file.',
  },
  {
    name: 'client-cert-auth',
    type: 'bool',
    standard: String(MEMBER_DEFAULTS.clientCertAuth),
    inFile: 'client-transport-security.client-cert-auth',
    help: 'Enable client cert authentication.',
  },
  {
    name: 'client-crl-file',
    type: 'string',
    standard: '',
    help: 'Path to the client certificate revocation list file.',
  },
  {
    name: 'client-cert-allowed-hostname',
    type: 'list',
    standard: '',
    inFile: 'client-transport-security.allowed-hostname',
    help: 'Comma-separated list of SAN hostnames for client cert authentication.',
  },
  {
    name: 'auto-tls',
    type: 'bool',
    standard: 'false',
    inFile: 'client-transport-security.auto-tls',
    help: 'Client TLS using generated certificates.',
  },
  {
    name: 'peer-cert-file',
    type: 'string',
    standard: '',
    inFile: 'peer-transport-security.cert-file',
    help: 'Path to the peer server TLS cert file.',
  },
  {
    name: 'peer-key-file',
    type: 'string',
    standard: '',
    inFile: 'peer-transport-security.key-file',
    help: 'Path to the peer server TLS key file.',
  },
  {
    name: 'peer-client-cert-file',
    type: 'string',
    standard: '',
    inFile: 'peer-transport-security.client-cert-file',
    help: 'Path to the cert file used for outgoing peer TLS connections.',
  },
  {
    name: 'peer-client-key-file',
    type: 'string',
    standard: '',
    inFile: 'peer-transport-security.client-key-file',
    help: 'Path to the key file used for outgoing peer TLS connections.',
  },
  {
    name: 'peer-trusted-ca-file',
    type: 'string',
    standard: '',
    inFile: 'peer-transport-security.trusted-ca-file',
    help: 'Path to the peer server TLS trusted CA file.',
  },
  {
    name: 'peer-client-cert-auth',
    type: 'bool',
    standard: 'false',
    inFile: 'peer-transport-security.client-cert-auth',
    help: 'Enable peer client cert authentication.',
  },
  {
    name: 'peer-auto-tls',
    type: 'bool',
    standard: 'false',
    inFile: 'peer-transport-security.auto-tls',
    help: 'Peer TLS using self-generated certificates.',
  },
  {
    name: 'self-signed-cert-validity',
    type: 'uint',
    standard: '1',
    help: 'The validity period of self-signed certificates, in years.',
  },
  {
    name: 'peer-crl-file',
    type: 'string',
    standard: '',
    help: 'Path to the peer certificate revocation list file.',
  },
  {
    name: 'peer-cert-allowed-cn',
    type: 'list',
    standard: '',
    inFile: 'peer-transport-security.allowed-cn',
    help: 'Comma-separated list of allowed CNs for inter-peer TLS.',
  },
  {
    name: 'peer-cert-allowed-hostname',
    type: 'list',
    standard: '',
    inFile: 'peer-transport-security.allowed-hostname',
    help: 'Comma-separated list of allowed SAN hostnames for inter-peer TLS.',
  },
  {
    name: 'cipher-suites',
    type: 'list',
    standard: '',
    help: 'Comma-separated list of supported TLS cipher suites.',
  },
  {
    name: 'tls-min-version',
    type: 'string',
    standard: 'TLS1.2',
    help: 'Minimum TLS version supported by etcd.',
  },
  {
    name: 'tls-max-version',
    type: 'string',
    standard: '',
    help: 'Maximum TLS version supported by etcd.',
  },
  {
    name: 'cors',
    type: 'origins',
    standard: '',
    help: 'Comma-separated whitelist of origins for CORS (empty: localhost and the loopback addresses).',
  },
  {
    name: 'host-whitelist',
    type: 'set',
    standard: '',
    help: 'Acceptable hostnames from HTTP client requests (empty: any, but a browser without TLS or a login needs localhost, an address or an advertised name).',
  },
]);

export const AUTH_OPTIONS = optionRows([
  {
    name: 'auth-token',
    type: 'string',
    standard: MEMBER_DEFAULTS.tokens.kind,
    help: 'Specify a v3 authentication token type and its options.',
  },
  {
    name: 'bcrypt-cost',
    type: 'uint',
    standard: String(MEMBER_DEFAULTS.bcryptCost),
    help: 'Cost of the bcrypt algorithm for hashing auth passwords.',
  },
  {
    name: 'auth-token-ttl',
    type: 'uint',
    standard: String(MEMBER_DEFAULTS.tokens.ttlSeconds),
    help: 'Time (in seconds) of the auth-token-ttl.',
  },
]);
