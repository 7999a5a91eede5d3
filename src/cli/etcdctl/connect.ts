// From the global flags to a client: endpoints, TLS, and who is asking.

import { readFileSync, statSync } from 'node:fs';
import { rethrow } from '../../base/assert.js';
import { encryptedKeyError } from '../../base/pem.js';
import { createNodeHost } from '../../host/node/node-host.js';
import { TlsContexts } from '../../host/node/tls/tls-contexts.js';
import { pairComplaint } from '../../rpc/tls/tls-files.js';
import { Client } from '../../client/client.js';
import type { Account, TlsOptions } from '../../client/client.js';
import { parseEndpoint } from '../../client/calls/endpoint.js';
import { readClientTls } from '../../client/transport/certs-directory.js';
import { badArguments, ExitCode, Failure } from '../command/failure.js';
import type { FlagValues } from '../command/flag-set.js';
import { quote, systemWords } from '../command/go-text.js';
import type { FlagSide, CommandContext } from './command-context.js';
import { askPassword } from './password.js';
import { proxyTunnels } from '../../host/node/http/proxy-tunnels.js';
import { SHARES_BYTES } from '../../client/calls/ownership.js';

/** As etcd's client: a little more than the server takes by default. */
const SEND_BYTES_MAX = 2_097_152;
/** A command that connects to several members prompts once. */
const TYPED_PASSWORDS = new WeakMap<CommandContext, Promise<string>>();
/** A pipe, as in `--cacert <(…)`, can be read only once. */
const PIPED_FILES = new Map<string, string>();

export async function createClient(
  call: CommandContext,
  endpoints: readonly string[],
  side: FlagSide,
): Promise<Client> {
  const { flags } = call;
  if (endpoints.length === 0) {
    throw new Failure(ExitCode.badConnection, 'etcdclient: no available endpoints');
  }
  const certsDir = certsDirOf(flags, side);
  // The client reads the directory itself, so that a long command picks up renewed files.
  const tls = explicitTlsOf(flags, side);
  if (certsDir !== undefined) requireTls(flags, side, endpoints);
  const account = withMechanism(await accountOf(call, side), flags, side);
  const openTunnel = proxyTunnels(call.surroundings.environment);
  return new Client({
    ...{ [SHARES_BYTES]: true },
    endpoints,
    host: openTunnel && createNodeHost({ onFatal: rethrow, openTunnel }),
    ...(tls === undefined ? {} : { tls }),
    ...(certsDir === undefined ? {} : { certsDir }),
    ...(account === undefined ? {} : { account }),
    connectTimeoutMs: flags.durationMs('dial-timeout'),
    keepalive: {
      intervalMs: flags.durationMs('keepalive-time'),
      timeoutMs: flags.durationMs('keepalive-timeout'),
    },
    sendBytesMax: Math.max(0, flags.integer('max-request-bytes')) || SEND_BYTES_MAX,
    ...(flags.integer('max-recv-bytes') > 0
      ? { receiveBytesMax: flags.integer('max-recv-bytes') }
      : {}),
  });
}

/** undefined: TLS only where an endpoint says `https://`. */
export function tlsOf(flags: FlagValues, side: FlagSide): TlsOptions | undefined {
  const certsDir = certsDirOf(flags, side);
  const explicit = explicitTlsOf(flags, side);
  const tls = certsDir === undefined ? explicit : readClientTls(certsDir, explicit);
  if (typeof tls === 'string') throw badArguments(`--${side}certs-dir: ${tls}`);
  return tls;
}

function certsDirOf(flags: FlagValues, side: FlagSide): string | undefined {
  const name = `${side}certs-dir`;
  if (!flags.isDeclared(name) || !flags.isGiven(name)) return undefined;
  if (flags.text(name) === '') throw badArguments(`empty string is passed to --${name} option`);
  return flags.text(name);
}

function requireTls(flags: FlagValues, side: FlagSide, endpoints: readonly string[]): void {
  const tls = tlsOf(flags, side);
  for (const text of endpoints) {
    const endpoint = parseEndpoint(text, tls);
    if (endpoint !== undefined && endpoint.tls === undefined)
      throw badArguments(`--${side}certs-dir requires TLS, but ${text} is plaintext; use https://`);
  }
}

function explicitTlsOf(flags: FlagValues, side: FlagSide): TlsOptions | undefined {
  for (const name of ['cert', 'key', 'cacert']) {
    if (flags.isGiven(side + name) && flags.text(side + name) === '') {
      throw badArguments(`empty string is passed to --${side}${name} option`);
    }
  }
  const [cert, key, cacert] = ['cert', 'key', 'cacert'].map((name) => flags.text(side + name));
  if ((cert === '') !== (key === '')) {
    throw badArguments(`KeyFile and CertFile must both be present[key: ${key}, cert: ${cert}]`);
  }
  const skipVerification = side === '' && flags.boolean('insecure-skip-tls-verify');
  const isPlain = flags.boolean(`${side}insecure-transport`) && !skipVerification;
  const serverName =
    side === '' && !flags.boolean('insecure-discovery') ? flags.text('discovery-srv') : '';
  if (cert === '' && cacert === '' && isPlain && !certsDirOf(flags, side)) return undefined;
  return {
    ...(cacert === '' ? {} : { caPem: readPem(cacert) }),
    ...(cert === '' ? {} : readPair(cert, key)),
    skipVerification,
    // Members found in DNS prove that they belong to the domain that was asked about.
    ...(serverName === '' ? {} : { serverName }),
  };
}

function readPair(certPath = '', keyPath = ''): { certificatePem: string; keyPem: string } {
  const [certificatePem, keyPem] = [readPem(certPath), readPem(keyPath)];
  const encrypted = encryptedKeyError(keyPem, keyPath);
  if (encrypted !== undefined) throw badArguments(`tls: ${encrypted}`);
  const pair = { certificatePem, keyPem };
  const context = new TlsContexts().of({
    ...pair,
    alpn: [],
    serverName: '',
    skipVerification: false,
  });
  const error =
    pairComplaint(certificatePem, keyPem) ?? ('message' in context ? context.message : undefined);
  if (error !== undefined) throw badArguments(`${error} (certificate ${certPath}, key ${keyPath})`);
  return pair;
}

function readPem(path = ''): string {
  try {
    const text = PIPED_FILES.get(path) ?? readFileSync(path, 'utf8');
    if (!PIPED_FILES.has(path) && !statSync(path).isFile()) PIPED_FILES.set(path, text);
    return text;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw badArguments(`open ${path}: ${systemWords(code, message)}`);
  }
}

function withMechanism(
  account: Account | undefined,
  flags: FlagValues,
  side: FlagSide,
): Account | undefined {
  const name = `${side}sasl-mechanism`;
  // make-mirror has no --dest-sasl-mechanism.
  const saslMechanism = flags.isDeclared(name) ? flags.text(name).toUpperCase() : '';
  if (saslMechanism === '') return account;
  if (saslMechanism === 'SCRAM-SHA-256' || saslMechanism === 'PLAIN') {
    if (account !== undefined && 'user' in account) return { ...account, saslMechanism };
    throw badArguments(`--${name} ${saslMechanism} requires --${side}user, and no token`);
  }
  if (saslMechanism === 'OAUTHBEARER' && side === '') {
    if (account !== undefined && 'token' in account) return { ...account, saslMechanism };
    throw badArguments(`--${name} ${saslMechanism} requires an ID token in --auth-jwt-token`);
  }
  const choices = `SCRAM-SHA-256${side === '' ? ', OAUTHBEARER' : ''} or PLAIN`;
  throw badArguments(`unsupported --${name} ${quote(flags.text(name))}; use ${choices}`);
}

/** A token made elsewhere wins over a user; a password of its own leaves the name whole. */
async function accountOf(call: CommandContext, side: FlagSide): Promise<Account | undefined> {
  const { flags } = call;
  const token = side === '' ? flags.text('auth-jwt-token') : '';
  if (token !== '') return { token };
  const user = flags.text(`${side}user`);
  if (user === '') return undefined;
  const password = flags.text(`${side}password`);
  if (password !== '') return { user, password };
  const colon = user.indexOf(':');
  if (colon >= 0) return { user: user.slice(0, colon), password: user.slice(colon + 1) };
  if (side !== '') return { user, password: await askPassword(call, 'Destination Password: ') };
  const typed = TYPED_PASSWORDS.get(call) ?? askPassword(call, 'Password: ');
  TYPED_PASSWORDS.set(call, typed);
  return { user, password: await typed };
}
