// --advertise-address: one host and an optional client port, from which a member's four URLs follow.

import { hostAndPort, parseIpAddress, unescapeZone } from '../wire/ip-address.js';

export interface MemberAddress {
  readonly host: string;
  /** For clients. Peers use the next one. */
  readonly port: number;
}

const CLIENT_PORT = 2379;
const CLIENT_PORT_MAX = 65_534;
const DNS_NAME = /^(?=.{1,253}$)\w[\w-]{0,62}(\.\w[\w-]{0,62})*$/;

export function parseMemberAddress(text: string): MemberAddress | undefined {
  const match = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(text);
  const host = unescapeZone(match?.[1] ?? match?.[2] ?? text);
  const port = Number(match?.[3] ?? CLIENT_PORT);
  return isMemberHost(host) && port > 0 && port <= CLIENT_PORT_MAX ? { host, port } : undefined;
}

/** A wildcard address reaches no member, and a name that ends in a number is a mistyped address. */
export function isMemberHost(host: string): boolean {
  const address = parseIpAddress(host);
  if (address !== undefined) return address.some((byte) => byte !== 0);
  return DNS_NAME.test(host) && !/(^|\.)\d+$/.test(host);
}

/** etcd binds no DNS name, so a member with one listens on all interfaces. */
export function urlsAt({ host, port }: MemberAddress): { listen: string; advertise: string } {
  const isBindable = host === 'localhost' || parseIpAddress(host) !== undefined;
  const escaped = host.replace('%', '%25');
  return {
    listen: `https://${hostAndPort({ host: isBindable ? escaped : '0.0.0.0', port })}`,
    advertise: `https://${hostAndPort({ host: escaped, port })}`,
  };
}
