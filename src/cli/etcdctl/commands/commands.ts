// The tree of etcdctl's commands and the flags that all of them take.
//
// The order is etcd's order of registration: it decides in which order suggestions are made.

import { ALARM, DEFRAG, DOWNGRADE, ELECT, ENDPOINT } from './cluster/commands-cluster.js';
import { LOCK, MEMBER, MOVE_LEADER } from './cluster/commands-cluster.js';
import { COMMAND_HINTS, DATA_COMMANDS } from './data/commands-data.js';
import { AUTH, ROLE, USER } from './access/commands-access.js';
import { COMPACTION, DEL, GET, LEASE, PUT, TXN, WATCH } from './keys/commands-keys.js';
import { CHECK, COMPLETION, HELP, MAKE_MIRROR, OPTIONS } from './tools/commands-tools.js';
import { SNAPSHOT, VERSION } from './tools/commands-tools.js';
import { INCR, TENANT } from './tenants/commands-tenants.js';
import { TOPIC } from './topics/commands-topics.js';
import type { CommandRow } from './command-row.js';
import { flag } from '../../command/flag-row.js';
import { HEX } from '../../keys/key-flags.js';

/** Accepted before and after the command's name; the help of commands does not show them. */
const GLOBAL_FLAGS = [
  flag('endpoints', 'strings', 'gRPC endpoints', { standard: '127.0.0.1:2379' }),
  flag('debug', 'bool', 'enable client-side debug logging'),
  flag('write-out', 'string', 'set the output format (fields, json, protobuf, simple, table)', {
    standard: 'simple',
    short: 'w',
    extensionHelp: 'get, watch and history also have yaml, which decodes Kubernetes objects',
  }),
  HEX,
  flag('dial-timeout', 'duration', 'dial timeout for client connections', { standard: '2s' }),
  flag(
    'command-timeout',
    'duration',
    'timeout for short running command (excluding dial timeout)',
    { standard: '5s' },
  ),
  flag('keepalive-time', 'duration', 'keepalive time for client connections', {
    standard: '2s',
  }),
  flag('keepalive-timeout', 'duration', 'keepalive timeout for client connections', {
    standard: '6s',
  }),
  flag(
    'max-request-bytes',
    'int',
    'client-side request send limit in bytes (if 0, it defaults to 2.0 MiB (2 * 1024 * 1024).)',
  ),
  flag(
    'max-recv-bytes',
    'int',
    'client-side response receive limit in bytes (if 0, it defaults to "math.MaxInt32")',
  ),
  flag('insecure-transport', 'bool', 'disable transport security for client connections', {
    standard: 'true',
  }),
  flag('insecure-discovery', 'bool', 'accept insecure SRV records describing cluster endpoints', {
    standard: 'true',
  }),
  flag(
    'insecure-skip-tls-verify',
    'bool',
    'skip server certificate verification (CAUTION: this option should be enabled only for testing purposes)',
  ),
  flag('cert', 'string', 'identify secure client using this TLS certificate file'),
  flag('key', 'string', 'identify secure client using this TLS key file'),
  flag(
    'cacert',
    'string',
    'verify certificates of TLS-enabled secure servers using this CA bundle',
  ),
  flag(
    'auth-jwt-token',
    'string',
    'JWT token used for authentication (if this option is used, --user and --password should not be set)',
  ),
  flag(
    'user',
    'string',
    'username[:password] for authentication (prompt if password is not supplied)',
  ),
  flag(
    'password',
    'string',
    "password for authentication (if this option is used, --user option shouldn't include password)",
  ),
  flag(
    'discovery-srv',
    'string',
    'domain name to query for SRV records describing cluster endpoints',
    { short: 'd' },
  ),
  flag('discovery-srv-name', 'string', 'service name to query when using DNS discovery'),
  flag('certs-dir', 'string', "use mutual TLS with a client's directory from 'etcdutl certs'", {
    isExtension: true,
  }),
  flag(
    'sasl-mechanism',
    'string',
    'log in with SCRAM-SHA-256 or PLAIN (--user), or OAUTHBEARER (--auth-jwt-token)',
    { isExtension: true },
  ),
];

export const ROOT: CommandRow = {
  name: 'etcdctl',
  summary: 'A simple command line client for etcd3.',
  sharedFlags: GLOBAL_FLAGS,
  describesCommands: true,
  hasOptionsCommand: true,
  hints: COMMAND_HINTS,
  commands: [
    GET,
    PUT,
    DEL,
    TXN,
    COMPACTION,
    ALARM,
    DEFRAG,
    ENDPOINT,
    MOVE_LEADER,
    WATCH,
    VERSION,
    LEASE,
    MEMBER,
    SNAPSHOT,
    MAKE_MIRROR,
    LOCK,
    ELECT,
    AUTH,
    USER,
    ROLE,
    TENANT,
    INCR,
    TOPIC,
    CHECK,
    COMPLETION,
    DOWNGRADE,
    ...DATA_COMMANDS,
    OPTIONS,
    HELP,
  ],
};
