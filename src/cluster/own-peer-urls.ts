// Compares the peer URLs that the cluster has stored for a member with that member's flags.
//
// Peers dial only the stored URLs, and a restart never changes them. A member that has moved still dials
// its peers, so the cluster looks healthy until a second member moves or a new one is added.

import { areAlike } from './url-match.js';

export interface PeerFlags {
  readonly advertisePeerUrls: readonly string[];
  readonly listenPeerUrls?: readonly string[] | undefined;
}

export interface PeerUrlMismatch {
  /** Where the flags put the member. */
  readonly configured: readonly string[];
  /** It advertises a stored URL but listens elsewhere, as behind a proxy or NAT. */
  readonly isListenerOnly: boolean;
}

/** A member that has data needs no --initial-advertise-peer-urls, so the default says nothing. */
const DEFAULT_URL = 'http://localhost:2380';

interface Parts {
  readonly scheme: string;
  readonly host: string;
  readonly port: string;
}

export function peerUrlMismatch(
  { advertisePeerUrls: advertised, listenPeerUrls: listened }: PeerFlags,
  stored: readonly string[],
): PeerUrlMismatch | undefined {
  const isAdvertised = stored.some((url) => advertised.some((one) => areAlike([one], [url])));
  if (!isAdvertised && advertised.join() !== DEFAULT_URL)
    return { configured: advertised, isListenerOnly: false };
  if (listened === undefined || stored.some((url) => listened.some((one) => accepts(one, url))))
    return undefined;
  const { host } = partsOf(stored[0] ?? '');
  const configured = listened.map((url) => url.replace(/\/\/(0\.0\.0\.0|\[::\])?:/, `//${host}:`));
  return { configured, isListenerOnly: isAdvertised };
}

/** Where the flags put the member, if its directory may be a copy or have moved. A change to TLS is no move. */
export function movedUrls(
  flags: PeerFlags,
  stored: readonly string[],
): readonly string[] | undefined {
  const mismatch = peerUrlMismatch(flags, stored);
  const secure = stored.map((url) => url.replace(/^http:/, 'https:'));
  if (mismatch?.isListenerOnly || !peerUrlMismatch(flags, secure)) return undefined;
  return mismatch?.configured;
}

export function isLoopback(url: string): boolean {
  return /^(localhost$|127\.[\d.]+$|\[::1\]$)/.test(partsOf(url).host);
}

/** A name other than `localhost` may lead to any address. */
function accepts(listenUrl: string, url: string): boolean {
  const [listener, wanted] = [partsOf(listenUrl), partsOf(url)];
  if (listener.scheme !== wanted.scheme || listener.port !== wanted.port) return false;
  if (['', '0.0.0.0', '[::]'].includes(listener.host) || areAlike([listenUrl], [url])) return true;
  if ([listener.host, wanted.host].includes('localhost')) return [listenUrl, url].every(isLoopback);
  return wanted.scheme.startsWith('http') && !/^([\d.]+|\[.*)$/.test(wanted.host);
}

function partsOf(url: string): Parts {
  const [, scheme = '', host = '', port = ''] = /^(\w+):\/\/(.*?)(?::(\d+))?$/.exec(url) ?? [];
  return { scheme, host, port };
}
