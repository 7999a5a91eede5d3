// Where another member is reached: its peer URLs, and which of them is tried next.
//
// A member keeps talking to the URL that answered last. When one fails the next in order is tried,
// for ever around; a change of the list begins at its first. Source: etcd rafthttp/urlpick.go.

import type { Address } from '../host/host.js';
import type { HttpRequest } from '../rpc/http/http-client.js';
import { unescapeZone } from '../wire/ip-address.js';

/** What an HTTP request needs of a peer URL. */
export type Place = Pick<HttpRequest, 'address' | 'serverName'>;

/** `http://host:port` or `unix://path`, both with `s` for TLS; undefined: leads nowhere. */
export function placeOf(url: string): Place | undefined {
  const match = /^(http|unix)(s?):\/\/(.+)$/.exec(url);
  if (match === null) return undefined;
  const rest = withoutLastSlashes(match[3] ?? '');
  const address = match[1] === 'unix' ? unixAddress(rest) : tcpAddress(rest);
  if (address === undefined) return undefined;
  if (match[2] === '') return { address };
  // A socket of this machine has no name of its own.
  return { address, serverName: address.kind === 'tcp' ? address.host : 'localhost' };
}

/** The first character stays. No pattern: it would begin anew at each of a million slashes. */
function withoutLastSlashes(text: string): string {
  let end = text.length;
  while (end > 1 && text[end - 1] === '/') end--;
  return text.slice(0, end);
}

function unixAddress(path: string): Address {
  return { kind: 'unix', path };
}

function tcpAddress(place: string): Address | undefined {
  const match = /^(?:\[([0-9a-fA-F:.]+(?:%[\w.~-]+)?)\]|([^:/\s[\]]+)):(\d{1,5})$/.exec(place);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  return host === undefined || port > 65_535
    ? undefined
    : { kind: 'tcp', host: unescapeZone(host), port };
}

/**
 * The first of a member's own URLs whose host is an address that others can reach (feature gate
 * SetMemberLocalAddr): connections to them are to come from there.
 */
export function localHostOf(urls: readonly string[]): string | undefined {
  const hosts = urls.map((url) => {
    const match = /^https?:\/\/(?:\[([\da-fA-F:.]+)\]|(\d+(?:\.\d+){3})):\d+$/.exec(url);
    return match?.[1] ?? match?.[2];
  });
  return hosts.find((host) => host !== undefined && !/^(127\.|0\.0\.0\.0$|::1?$)/.test(host));
}

/** Whether other members take it for a peer URL, be it reachable from here or not. */
export function isPeerUrl(url: string): boolean {
  return /^(https?:\/\/[^/]+:\d{1,5}|unixs?:\/\/.+)$/.test(url);
}

/**
 * Adds the https form of each http URL. A member that listens only with TLS dials these too, because
 * its peers may have made the same change without `member update`. The reverse never happens.
 */
export function withTlsForms(urls: readonly string[]): string[] {
  return [...new Set(urls.flatMap((url) => [url, url.replace(/^http:/, 'https:')]))];
}

export class UrlPicker {
  private urls: readonly string[];
  private at = 0;

  constructor(urls: readonly string[]) {
    this.urls = [...urls].sort();
  }

  current(): string {
    return this.urls[this.at] ?? '';
  }

  includes(url: string): boolean {
    return this.urls.includes(url);
  }

  /** True: they are others than before. */
  update(urls: readonly string[]): boolean {
    const sorted = [...urls].sort();
    if (sorted.join() === this.urls.join()) return false;
    this.urls = sorted;
    this.at = 0;
    return true;
  }

  /** Nobody answered there. Of several requests that fail together only the first moves on. */
  failed(url: string): void {
    if (url === this.current()) this.at = (this.at + 1) % Math.max(1, this.urls.length);
  }
}
