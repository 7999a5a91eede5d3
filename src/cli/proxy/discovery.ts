// Members that DNS tells of (`--discovery-srv`), for both proxies.
//
// Whoever can answer for a name server could name members of his own, so without
// `--insecure-discovery` only those count that speak TLS and prove to belong to the domain. Where
// none is left the proxy does not start: the real one would go on with --endpoints, whose default
// is this machine.
// Source: etcd server/etcdmain/util.go (discoverEndpoints).

import { readFileSync } from 'node:fs';
import type { SrvRecord } from 'node:dns';
import { CLIENT_CONNECT_TIMEOUT_MS } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import type { Host } from '../../host/host.js';
import { findClientRecords } from '../command/client-records.js';
import { systemWords } from '../command/go-text.js';
import { type Call, refuse } from './call.js';

export interface DiscoveredMember extends SrvRecord {
  readonly scheme: 'https' | 'http';
}

interface Ports {
  readonly log: Logger;
  readonly host: Pick<Host, 'network'>;
}

/** undefined: nobody asked for it, and --endpoints count. */
export async function discoverMembers(
  call: Call,
  ports: Ports,
  caPath: string,
): Promise<readonly DiscoveredMember[] | undefined> {
  const { flags } = call;
  const domain = flags.text('discovery-srv');
  if (domain === '') return undefined;
  const records = await findClientRecords(domain, flags.text('discovery-srv-name'));
  if (typeof records === 'string') throw refuse(call.errors, records);
  const secure = records.secure.map((record) => ({ ...record, scheme: 'https' as const }));
  const plain = records.plain.map((record) => ({ ...record, scheme: 'http' as const }));
  const all = [...secure, ...plain];
  ports.log.info('discovered cluster from SRV', { 'srv-server': domain, endpoints: urlsOf(all) });
  if (flags.boolean('insecure-discovery')) return all;
  const caPem = readAuthorities(call, caPath);
  const complaints = plain.map((one) => `${urlOf(one)} is insecure`);
  const proven: DiscoveredMember[] = [];
  for (const member of secure) {
    const complaint = await complaintAbout(member, ports, { domain, caPem });
    if (complaint === undefined) proven.push(member);
    else complaints.push(`${urlOf(member)}: ${complaint}`);
  }
  if (complaints.length > 0) {
    const fields = { 'srv-server': domain, endpoints: urlsOf(proven), error: complaints.join() };
    ports.log.warn('failed to validate discovered endpoints', fields);
  }
  if (proven.length > 0) return proven;
  throw refuse(
    call.errors,
    `no endpoint discovered from ${domain} passed TLS verification for that domain`,
  );
}

function urlOf({ scheme, name, port }: DiscoveredMember): string {
  return `${scheme}://${name}:${port}`;
}

export function urlsOf(members: readonly DiscoveredMember[]): string[] {
  return members.map(urlOf);
}

function readAuthorities(call: Call, path: string): string | undefined {
  if (path === '') return undefined;
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw refuse(call.errors, `open ${path}: ${systemWords(code, message)}`);
  }
}

/** A handshake, and goodbye. */
function complaintAbout(
  { name, port }: DiscoveredMember,
  { host }: Ports,
  { domain, caPem }: { readonly domain: string; readonly caPem: string | undefined },
): Promise<string | undefined> {
  const tls = {
    ...{ serverName: domain, skipVerification: false, alpn: [] },
    ...(caPem === undefined ? {} : { caPem }),
  };
  const options = { timeoutMs: CLIENT_CONNECT_TIMEOUT_MS, tls };
  return new Promise((resolve) => {
    host.network.connect({ kind: 'tcp', host: name, port }, options, (error, connection) => {
      connection?.reset();
      resolve(error?.message);
    });
  });
}
