// Resolves host names so that an unanswered lookup can be abandoned.
//
// getaddrinfo cannot be canceled. While it waits for a DNS server it occupies one of the few threads
// that all lookups share, and the process cannot exit. So, as Go's own resolver does, this reads
// /etc/hosts and queries DNS itself. getaddrinfo gets only the names that those do not know, for which
// it may have other sources, and one call serves all who wait for a name.

import { type LookupAddress, lookup, Resolver } from 'node:dns';
import { readFileSync } from 'node:fs';
import { isIP, type LookupFunction } from 'node:net';
import { clearTimeout, setImmediate, setTimeout } from './real-timers.js';
import { resolverSettings, searchNames } from './srv-lookup.js';

/** For each server. The resolver doubles it for the second try. */
const QUERY_TIMEOUT_MS = 2000;
/** How long one address family waits for the other, which some servers never answer (RFC 8305). */
const OTHER_FAMILY_MS = 50;

type LookupDone = (error: NodeJS.ErrnoException | null, found: LookupAddress[]) => void;

/** Shared by all hosts of the process, like the threads that they occupy. */
const systemLookups = new Map<string, Set<LookupDone>>();

/** `done` is called later, unless the returned function is called first. IPv4 addresses come first. */
export function lookupHost(name: string, done: LookupDone): () => void {
  const query = new HostQuery(name, done);
  return () => query.cancel();
}

/** For the `lookup` option of sockets and agents. `onStart` receives the function that cancels. */
export function socketLookup(onStart?: (cancel: () => void) => void): LookupFunction {
  return (name, { all }, done) => {
    const cancel = lookupHost(name, (error, found) => {
      if (error !== null || all) done(error, found);
      else done(null, found[0].address, found[0].family);
    });
    onStart?.(cancel);
  };
}

/** The addresses of a name in the text of a hosts file. */
export function hostsAddresses(text: string, name: string): LookupAddress[] {
  const wanted = name.toLowerCase().replace(/\.$/, '');
  const addresses = text.split('\n').flatMap((line) => {
    const [address, ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    const isNamed = names.some((each) => each.replace(/\.$/, '') === wanted);
    return isNamed && isIP(address) !== 0 ? [address] : [];
  });
  return [...new Set(addresses)].map(withFamily);
}

class HostQuery {
  private readonly name: string;
  private done: LookupDone | undefined;
  private resolver: Resolver | undefined;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(name: string, done: LookupDone) {
    this.name = name;
    this.done = done;
    const known = isIP(name) === 0 ? hostsAddresses(readHosts(), name) : [withFamily(name)];
    if (known.length > 0) setImmediate(() => this.finish(null, known));
    else {
      const settings = resolverSettings();
      // Elsewhere, resolv.conf does not describe the system's resolver.
      const usesDns = process.platform === 'linux' && !/(^|\.)localhost\.?$/i.test(name);
      this.ask(usesDns && name !== settings.hostname ? searchNames(name, settings) : []);
    }
  }

  cancel(): void {
    this.done = undefined;
    clearTimeout(this.timer);
    this.resolver?.cancel();
    systemLookups.get(this.name)?.delete(this.finish);
  }

  private readonly finish: LookupDone = (error, found) => {
    const { done } = this;
    this.cancel();
    done?.(
      error,
      found.toSorted((a, b) => a.family - b.family),
    );
  };

  private ask([candidate, ...others]: readonly string[], isUnanswered = false): void {
    if (candidate === undefined) {
      if (isUnanswered) this.finish(timeoutOf(this.name), []);
      else askSystem(this.name, this.finish);
      return;
    }
    const found: LookupAddress[] = [];
    let [pending, hasTimedOut] = [2, false];
    const take = (error: NodeJS.ErrnoException | null, addresses: string[] = []): void => {
      if (this.done === undefined) return;
      found.push(...addresses.map(withFamily));
      hasTimedOut ||= error?.code === 'ETIMEOUT';
      if (--pending === 0 && found.length === 0) this.ask(others, isUnanswered || hasTimedOut);
      else if (pending === 0) this.finish(null, found);
      else if (found.length > 0)
        this.timer = setTimeout(() => this.finish(null, found), OTHER_FAMILY_MS);
    };
    this.resolver ??= new Resolver({ timeout: QUERY_TIMEOUT_MS, tries: 2 });
    this.resolver.resolve4(candidate, take);
    this.resolver.resolve6(candidate, take);
  }
}

function askSystem(name: string, done: LookupDone): void {
  const waiting = systemLookups.get(name) ?? new Set();
  waiting.add(done);
  if (systemLookups.has(name)) return;
  systemLookups.set(name, waiting);
  lookup(name, { all: true }, (error, found) => {
    systemLookups.delete(name);
    for (const each of waiting) each(error, error === null ? found : []);
  });
}

function withFamily(address: string): LookupAddress {
  return { address, family: isIP(address) };
}

function timeoutOf(name: string): NodeJS.ErrnoException {
  const error = new Error(`lookup ${name}: no DNS server responded`);
  return Object.assign(error, { code: 'EAI_AGAIN' });
}

function readHosts(): string {
  try {
    return process.platform === 'linux' ? readFileSync('/etc/hosts', 'utf8') : '';
  } catch {
    return '';
  }
}
