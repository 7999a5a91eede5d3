// `certs init`, `add-member` and `add-client`. They validate everything before the first write, and
// replace no file except an outdated CRL.

import type { KeyObject } from 'node:crypto';
import { join } from 'node:path';
import { CERTS_DIR_CRLS, CERTS_DIR_FILES } from '../../../base/certs-dir.js';
import { quote } from '../../../base/quote.js';
import { isMemberHost } from '../../../config/member-address.js';
import type { CallParts } from '../../command/execution.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import type { Outputs } from '../../command/output.js';
import {
  type Authority,
  authorityFor,
  CA_FILES,
  checkAuthority,
  issue,
  keyFileOf,
  newAuthority,
  newKeyPair,
  readAuthority,
} from './authority.js';
import { crlForNewMember, refreshCrls } from './crl-files.js';
import { createDirectory, type Holder, holderOf, namesIn, rootOf } from './files.js';
import { Ledger, newRecord } from './ledger.js';
import { isRevoked } from './renewal.js';
import { newValidity, type Validity } from './validity.js';

type Call = CallParts & Outputs;

interface Request extends Holder {
  readonly hosts: readonly string[];
  /** The user that its certificate for the client port identifies. A member has none. */
  readonly user: string | undefined;
}

/** For local clients, and because a connection between loopback addresses comes from these. */
const LOOPBACK = ['127.0.0.1', '::1', 'localhost'];
/** A name is also a directory name, and RFC 5280 limits it to 64 characters. */
const NAME = /^[\p{L}\p{N}_][\p{L}\p{M}\p{N}_.@:+-]{0,63}$/u;

export async function init(call: Call): Promise<void> {
  const root = rootOf(call.flags);
  const directory = join(root, 'ca');
  const requests = [...memberRequests(call), clientRequest(root, 'root')];
  const validity = newValidity(call.flags, 'days');
  if (namesIn(directory).length > 0) {
    const fix = 'use "certs add-member", "certs add-client" or "certs renew", or another --dir';
    throw new Failure(ExitCode.error, `${directory} already exists; ${fix}`);
  }
  requireNew(rootOf(call.flags), requests);
  const cas = CA_FILES.map((file) => newAuthority(file, newValidity(call.flags, 'ca-days')));
  const files = new Map<string, string>();
  for (const { file, certificate, privateKey } of cas)
    files.set(file, certificate.toString()).set(keyFileOf(file), keyPem(privateKey));
  createDirectory(directory, files);
  for (const { certificate } of cas)
    new Ledger(root).add(newRecord(certificate, 'ca', call.flags.integer('ca-days')));
  call.out.line(`Created ${directory} (keep it private; members and clients do not need it)`);
  create(call, cas, requests, validity);
}

export async function addMember(call: Call): Promise<void> {
  add(call, memberRequests(call));
}

export async function addClient(call: Call): Promise<void> {
  const requests = call.operands.map((name) => clientRequest(rootOf(call.flags), name));
  const hasUser = !call.flags.boolean('no-user');
  add(call, hasUser ? requests : requests.map((one) => ({ ...one, user: undefined })));
}

function add(call: Call, requests: readonly Request[]): void {
  if (requests.length === 0)
    throw badArguments(`a name is required, as in "${call.command.examples?.trim()}"`);
  requireNew(rootOf(call.flags), requests);
  const cas = CA_FILES.map((file) => readAuthority(rootOf(call.flags), file));
  create(call, cas, requests, newValidity(call.flags, 'days'));
}

function create(
  call: Call,
  cas: readonly Authority[],
  requests: readonly Request[],
  validity: Validity,
): void {
  const root = rootOf(call.flags);
  for (const ca of cas) checkAuthority(ca, validity, call.errors);
  refreshCrls(root, cas, call.errors);
  for (const { name, directory, roles, hosts, user } of requests) {
    const files = new Map<string, string | Uint8Array>();
    for (const role of roles) {
      const ca = authorityFor(cas, role);
      const { publicKey, privateKey } = newKeyPair();
      const subject = { unit: name, commonName: role === 'peer' ? name : user };
      const usage = role === 'client' ? 'client' : 'member';
      const certificate = issue(ca, { usage, subject, hosts, publicKey }, validity);
      new Ledger(root).add(newRecord(certificate, role, call.flags.integer('days')));
      const crl = role === 'client' ? undefined : crlForNewMember(root, cas, ca);
      if (crl !== undefined) files.set(CERTS_DIR_CRLS[ca.file], crl);
      files.set(ca.file, ca.certificate.toString());
      files.set(CERTS_DIR_FILES[role].cert, certificate.toString());
      files.set(CERTS_DIR_FILES[role].key, keyPem(privateKey));
    }
    createDirectory(directory, files);
    call.out.line(`Created ${directory}`);
  }
}

function memberRequests({ operands, flags }: Call): Request[] {
  return operands.map((operand) => {
    const [name, list, ...more] = operand.split('=');
    if (list === undefined || more.length > 0) {
      throw badArguments(
        `invalid member ${quote(operand)}; write NAME=HOST and separate members with spaces, as in m1=10.0.0.1 m2=10.0.0.2`,
      );
    }
    const hosts = [...new Set([...list.split(',').map(parseHost), ...LOOPBACK])];
    return { ...holderOf(rootOf(flags), 'members', parseName(name)), hosts, user: undefined };
  });
}

function clientRequest(root: string, name: string): Request {
  return { ...holderOf(root, 'clients', parseName(name)), hosts: [], user: name };
}

function parseName(name: string): string {
  if (NAME.test(name)) return name;
  throw badArguments(
    `invalid name ${quote(name)}; use up to 64 letters, digits and _.@:+-, and start with a letter or digit`,
  );
}

function parseHost(text: string): string {
  const host = text
    .trim()
    .toLowerCase()
    .replace(/^\[(.*)\]$|\.$/, '$1');
  if (isMemberHost(host.replace(/^\*\./, 'any.'))) return host;
  throw badArguments(
    `invalid host ${quote(text)}; give an IP address or DNS name at which the member is reached, without a scheme or port`,
  );
}

function requireNew(root: string, requests: readonly Request[]): void {
  for (const [index, { name, directory }] of requests.entries()) {
    if (requests.findIndex((one) => one.directory === directory) < index)
      throw badArguments(`${quote(name)} is given twice`);
    if (namesIn(directory).length === 0) continue;
    const fix = isKnownRevoked(root, requests[index])
      ? 'it is revoked, so move it away to issue new keys'
      : 'extend it with "certs renew", or move it away to issue new keys';
    throw new Failure(ExitCode.error, `${directory} already exists; ${fix}`);
  }
}

/** The directory may hold anything. */
function isKnownRevoked(root: string, holder: Holder): boolean {
  try {
    return isRevoked(root, holder);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return false;
  }
}

function keyPem(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' }).toString();
}
