// The URLs by which members are reached, as etcd takes them: with a host and a port and without a
// path, or the path of a socket.
//
// What enters the log has passed here: a real member panics at an entry with a URL that it cannot
// read, and at each start again. Source: etcd client/pkg/types/urls.go.

const SCHEMES = ['http', 'https', 'unix', 'unixs'];

/** Why a list of URLs is none, in etcd's words. */
export function urlsComplaint(urls: readonly string[]): string | undefined {
  for (const url of urls) {
    const complaint = urlComplaint(url.trim());
    if (complaint !== undefined) return complaint;
  }
  return undefined;
}

/** Trimmed, sorted, schemes in small letters, as they go into the log. undefined: no good list. */
export function canonicalUrls(urls: readonly string[]): string[] | undefined {
  const canonical = urls.map((url) =>
    url.trim().replace(/^[a-z]+(?=:)/i, (scheme) => scheme.toLowerCase()),
  );
  if (urls.length === 0 || urlsComplaint(canonical) !== undefined) return undefined;
  return canonical.sort();
}

/** Go etcd cannot parse an IPv6 zone whose `%` is not written as `%25`. */
export function hasUnescapedZone(url: string): boolean {
  return /^\s*https?:\/\/\[[^\]%]*%(?!25)/i.test(url);
}

function urlComplaint(url: string): string | undefined {
  const match = /^([a-zA-Z][a-zA-Z0-9+.-]*):\/\/([^/?#]*)(\/[^?#]*)?/.exec(url);
  const scheme = match?.[1] ?? '';
  if (!SCHEMES.includes(scheme)) {
    return `URL scheme must be http, https, unix, or unixs: ${url}`;
  }
  if (scheme === 'unix' || scheme === 'unixs') return undefined;
  const hostPort = match?.[2] ?? '';
  // Go's URL parser complains of the port before etcd looks at the form.
  const port = /:[^:\]]*$/.exec(hostPort)?.[0] ?? '';
  if (/[^:\d]/.test(port)) {
    return `parse ${JSON.stringify(url)}: invalid port ${JSON.stringify(port)} after host`;
  }
  if (!/^(\[[^\]]*\]|[^:]*):\d+$/.test(hostPort)) {
    return `URL address does not have the form "host:port": ${url}`;
  }
  return match?.[3] === undefined ? undefined : `URL must not contain a path: ${url}`;
}
