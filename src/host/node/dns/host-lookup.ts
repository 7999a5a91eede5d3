// Forward and reverse lookups with the system's resolver. The programs try getent first, so that an
// unanswered lookup holds no thread and delays no exit. The libraries, and the fallback, use node:dns.

import { lookup, lookupService, Resolver } from 'node:dns';
import { readFileSync } from 'node:fs';
import { isIP, type LookupFunction, SocketAddress } from 'node:net';
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from '../real-timers.js';
import { Getent, QUERY_TIMEOUT_MS } from './getent.js';
import { type LookupDone, PATIENCE_MS, SharedLookups } from './shared-lookups.js';

// Shared by all hosts of the process.
const getent = new Getent();
const addresses = shared(resolveAddresses);
const names = shared(resolveNames);
const ipv4Addresses = shared((name, done) =>
  getent.query('ahostsv4', name, (rows = []) =>
    done(rows.length > 0 ? null : lookupError(name, 0), addressesIn(rows)),
  ),
);

/** `done` is called later, unless the returned function is called first. IPv4 addresses come first. */
export function lookupHost(name: string, done: LookupDone): () => void {
  if (isIP(name) === 0) return addresses.lookUp(asListed(name), done);
  const immediate = setImmediate(() => done(null, [name]));
  return () => clearImmediate(immediate);
}

/** Like `lookupHost`, for all names of an IP address. */
export function lookupNames(address: string, done: LookupDone): () => void {
  return names.lookUp(address, done);
}

/** For the `lookup` option of sockets and agents. `onStart` receives the function that cancels. */
export function socketLookup(onStart?: (cancel: () => void) => void): LookupFunction {
  return (name, { all }, done) => {
    const cancel = (): void => {
      clearTimeout(timer);
      for (const each of lookups) each();
    };
    const finish: LookupDone = (error, ips) => {
      cancel();
      const found = ips.map((address) => ({ address, family: isIP(address) }));
      // Sockets and their users add fields to an error, and this one is shared.
      if (error !== null) done(Object.assign(new Error(error.message), error), found);
      else if (all) done(null, found);
      else done(null, found[0].address, found[0].family);
    };
    const lookups = [lookupHost(name, finish)];
    // Some name servers never answer AAAA queries. A later dial gets the complete result.
    const timer = setTimeout(() => {
      lookups.push(ipv4Addresses.lookUp(name, (error, ips) => error ?? finish(null, ips)));
    }, PATIENCE_MS);
    onStart?.(cancel);
  };
}

/** The names on every line of a hosts file that has this address. */
export function hostsNames(text: string, address: string): string[] {
  const wanted = canonical(address);
  return text.split('\n').flatMap((line) => {
    const [first, ...rest] = line.replace(/#.*/, '').trim().split(/\s+/);
    const isMatch = (isIP(first) === 6 ? canonical(first) : first) === wanted;
    return isMatch ? rest : [];
  });
}

/** glibc does not find a name of the hosts file if it is given with a final dot. Go does. */
function asListed(name: string): string {
  if (!name.endsWith('.')) return name;
  const bare = name.slice(0, -1).toLowerCase();
  return readHosts().toLowerCase().replace(/#.*/g, '').split(/\s+/).includes(bare) ? bare : name;
}

function resolveAddresses(name: string, done: LookupDone): void {
  const startMs = nowMs();
  const finish = (rows: string[][] | undefined): void => {
    if (rows === undefined) {
      lookup(name, { all: true }, (error, found) =>
        done(error, error ? [] : addressesIn(found.map(({ address }) => [address]))),
      );
      return;
    }
    const found = addressesIn(rows);
    // Without a routable IPv6 address, glibc reports the hosts file's ::1 as 127.0.0.1.
    if (found.join() === '127.0.0.1' && hostsNames(readHosts(), '::1').includes(name))
      found.push('::1');
    done(found.length > 0 ? null : lookupError(name, nowMs() - startMs), found);
  };
  // The default URLs need no name server, and so no child process.
  if (name === 'localhost') finish(undefined);
  else getent.query('ahosts', name, finish);
}

/** The system returns only the first hosts line or PTR record, so its source is read for the rest. */
function resolveNames(address: string, done: LookupDone): void {
  const startMs = nowMs();
  const complete = (first: readonly string[]): void => {
    const listed = hostsNames(readHosts(), address);
    const finish = (rest: readonly string[]): void => done(null, [...new Set([...first, ...rest])]);
    if (first.length === 0) done(lookupError(address, nowMs() - startMs), []);
    else if (listed.includes(first[0])) finish(listed);
    else {
      const resolver = new Resolver({ timeout: QUERY_TIMEOUT_MS, tries: 1 });
      resolver.reverse(canonical(address), (error, found) => finish(error ? [] : found));
    }
  };
  getent.query('hosts', canonical(address), (rows) => {
    if (rows !== undefined) complete(rows.flatMap((row) => row.slice(1)));
    else lookupService(address, 0, (error, name) => complete(error ? [] : [name]));
  });
}

function shared(resolve: (key: string, done: LookupDone) => void): SharedLookups {
  const after = (delayMs: number, run: () => void): { cancel(): void } => {
    const timer = setTimeout(run, delayMs);
    return { cancel: () => clearTimeout(timer) };
  };
  return new SharedLookups({ nowMs, after, resolve });
}

function nowMs(): number {
  return process.uptime() * 1000;
}

function addressesIn(rows: readonly string[][]): string[] {
  const found = rows.map(([address]) => unmapped(address)).filter(isIP);
  return [...new Set(found)].sort((a, b) => isIP(a) - isIP(b));
}

function canonical(address: string): string {
  if (isIP(address) === 4) return address;
  return unmapped(new SocketAddress({ address: address.split('%')[0], family: 'ipv6' }).address);
}

function unmapped(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}

/** getent does not say why it found nothing. */
function lookupError(hostname: string, tookMs: number): NodeJS.ErrnoException {
  const [code, message] =
    tookMs < QUERY_TIMEOUT_MS
      ? ['ENOTFOUND', `getaddrinfo ENOTFOUND ${hostname}`]
      : ['EAI_AGAIN', `lookup ${hostname}: no such host, or no DNS server responded`];
  return Object.assign(new Error(message), { code, syscall: 'getaddrinfo', hostname });
}

function readHosts(): string {
  try {
    return process.platform === 'win32' ? '' : readFileSync('/etc/hosts', 'utf8');
  } catch {
    return '';
  }
}
