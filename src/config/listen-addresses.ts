// URLs that are listened on, and those that others are told. Names could resolve to addresses of
// other machines, so etcd binds IPs and `localhost` only; an address without a host leads nowhere.
// Source: etcd server/embed/config.go (checkBindURLs, checkHostURLs).

import type { ListenAddress } from './listen-options.js';
import type { Address } from '../host/host.js';
import { ipAddressText, parseIpAddress, unescapeZone } from '../wire/ip-address.js';

const PORT_MAX = 65_535;

interface UrlParts {
  readonly scheme: string;
  /** Without brackets; of a socket: its path. */
  readonly host: string;
  readonly port: number;
}

function partsOf(url: string): UrlParts {
  const [scheme = '', rest = ''] = url.split('://', 2);
  if (scheme === 'unix' || scheme === 'unixs') return { scheme, host: rest, port: 0 };
  const colon = rest.lastIndexOf(':');
  const host = rest.slice(0, colon).replace(/^\[|\]$/g, '');
  return { scheme, host: unescapeZone(host), port: Number(rest.slice(colon + 1)) };
}

function isSocket({ scheme }: UrlParts): boolean {
  return scheme === 'unix' || scheme === 'unixs';
}

export function bindComplaint(urls: readonly string[]): string | undefined {
  const wrong = urls.find((url) => {
    const parts = partsOf(url);
    return (
      !isSocket(parts) && parts.host !== 'localhost' && parseIpAddress(parts.host) === undefined
    );
  });
  return wrong === undefined ? undefined : `expected IP in URL for binding (${wrong})`;
}

export function hostComplaint(urls: readonly string[]): string | undefined {
  const wrong = urls.find((url) => partsOf(url).host === '');
  return wrong === undefined ? undefined : `unexpected empty host (${wrong})`;
}

/** What only shows when the port is opened. */
export function portComplaint(urls: readonly string[]): string | undefined {
  const wrong = urls.map((url) => partsOf(url).port).find((port) => port > PORT_MAX);
  return wrong === undefined ? undefined : `listen tcp: address ${wrong}: invalid port`;
}

/** The first URL that asks for TLS. */
export function secureUrl(urls: readonly string[]): string | undefined {
  return urls.find((url) => /^(https|unixs):/.test(url));
}

/** Where URLs bind: a plain one and a secure one of the same address share it. */
export function listenAddresses(urls: readonly string[]): readonly ListenAddress[] {
  const places = new Map<string, ListenAddress>();
  for (const url of urls) {
    const address = addressOf(partsOf(url));
    const key = JSON.stringify(address);
    const others = places.get(key);
    const traffic = secureUrl([url]) === undefined ? 'plain' : 'secure';
    const isBoth = others !== undefined && others.traffic !== traffic;
    places.set(key, { ...address, traffic: isBoth ? 'both' : traffic });
  }
  const all = [...places.values()];
  return all.map((one) => (hasIpv6Sibling(one, all) ? { ...one, isIpv4Only: true } : one));
}

/** A dual-stack 0.0.0.0 would conflict with an IPv6 address that is listed for the same port. */
function hasIpv6Sibling(one: Address, all: readonly Address[]): boolean {
  if (one.kind !== 'tcp' || one.host !== '0.0.0.0') return false;
  return all.some(
    (other) => other.kind === 'tcp' && other.port === one.port && other.host.includes(':'),
  );
}

function addressOf(parts: UrlParts): Address {
  if (isSocket(parts)) return { kind: 'unix', path: parts.host };
  return { kind: 'tcp', host: parts.host, port: parts.port };
}

/** Names and addresses of this machine for its own certificate; a socket has none. */
export function listenHosts(urls: readonly string[]): readonly string[] {
  const hosts = urls.map(partsOf).map((parts) => (isSocket(parts) ? 'localhost' : parts.host));
  return [...new Set(hosts)];
}

/** Whether only this machine can connect to it. */
export function isLocalAddress(address: Address): boolean {
  if (address.kind === 'unix' || address.host.toLowerCase() === 'localhost') return true;
  const bytes = parseIpAddress(address.host);
  return bytes !== undefined && /^(127\.|::1$)/.test(ipAddressText(bytes));
}

/** As Go names a listener. */
export function hostAndPort(url: string): string {
  return url.replace(/^[a-z]+:\/\//, '');
}
