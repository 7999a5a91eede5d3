// Reads HTTPS_PROXY, HTTP_PROXY and NO_PROXY. The lowercase name takes precedence, as in curl.

import { BlockList, isIP } from 'node:net';

export type Scheme = 'http' | 'https';

/** The error does not quote the value, because it may contain a password. */
export function proxyOf(scheme: Scheme, env: NodeJS.ProcessEnv): URL | Error | undefined {
  const name = nameIn(env, `${scheme}_proxy`);
  const value = env[name];
  if (!value) return undefined;
  const text = value.includes('://') ? value : `http://${value}`;
  if (/^https?:\/\//i.test(text) && URL.canParse(text)) return new URL(text);
  return new Error(`${name} is invalid; expected http://host:port or https://host:port`);
}

/** `host` is a name, or an IP address without brackets. */
export function bypassesProxy(host: string, port: number, env: NodeJS.ProcessEnv): boolean {
  const entries = (env[nameIn(env, 'no_proxy')] ?? '').toLowerCase().split(/[\s,]+/);
  return entries.some((entry) => {
    const [, pattern = entry, onlyPort] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
    if (onlyPort !== undefined && Number(onlyPort) !== port) return false;
    if (pattern === '*') return true;
    if (isIP(host)) return isInSubnet(host, pattern.replace(/^\[(.*)\]$/, '$1'));
    const domain = pattern.replace(/^\*?\./, '');
    return domain !== '' && `.${host.toLowerCase()}`.endsWith(`.${domain}`);
  });
}

function nameIn(env: NodeJS.ProcessEnv, lowercase: string): string {
  return env[lowercase] ? lowercase : lowercase.toUpperCase();
}

/** `subnet` is an address or a CIDR range. Any other text matches nothing. */
function isInSubnet(address: string, subnet: string): boolean {
  const [family, bitsMax] =
    isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, network = '', bits = bitsMax] = /^([\da-f.:]+)(?:\/(\d+))?$/.exec(subnet) ?? [];
  if (isIP(network) !== isIP(address) || Number(bits) > bitsMax) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family);
  return list.check(address, family);
}
