// SRV lookups with the resolver's search list. Node queries only the name as given, so a short
// domain such as a Kubernetes service name would not resolve.
// Source: resolv.conf(5); the order of the queries is that of Go's package net.

import { resolveSrv, type SrvRecord } from 'node:dns';
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';

const NDOTS_MAX = 15;

export interface ResolverSettings {
  readonly resolvConf: string;
  readonly hostname: string;
  readonly env: NodeJS.ProcessEnv;
}

/** The records of the first name that has any, best first; otherwise the error for `name` itself. */
export function lookupSrv(
  name: string,
  done: (error: NodeJS.ErrnoException | null, records: SrvRecord[]) => void,
): void {
  const candidates = searchNames(name, resolverSettings());
  let failure: NodeJS.ErrnoException | null = null;
  const next = (): void => {
    const candidate = candidates.shift();
    if (candidate === undefined) {
      done(failure, []);
      return;
    }
    resolveSrv(candidate, (error, records) => {
      if (candidate === name) failure = error;
      if (error !== null || records.length === 0) next();
      else done(null, records.sort(byPreference));
    });
  };
  next();
}

function resolverSettings(): ResolverSettings {
  return { resolvConf: readResolvConf(), hostname: hostname(), env: process.env };
}

/** The names to query, in order. */
export function searchNames(name: string, settings: ResolverSettings): string[] {
  if (name.endsWith('.')) return [name];
  const { LOCALDOMAIN, RES_OPTIONS = '' } = settings.env;
  const lines = [...settings.resolvConf.split('\n'), `options ${RES_OPTIONS}`];
  if (LOCALDOMAIN !== undefined) lines.push(`search ${LOCALDOMAIN}`);
  let domains = [settings.hostname.split('.').slice(1).join('.')];
  let ndots = 1;
  for (const line of lines) {
    const [keyword, ...values] = line
      .replace(/[#;].*/, '')
      .trim()
      .split(/\s+/);
    if (keyword === 'search') domains = values;
    else if (keyword === 'domain') domains = values.slice(0, 1);
    else if (keyword === 'options') {
      const option = values.findLast((value) => /^ndots:\d+$/.test(value));
      if (option !== undefined) ndots = Math.min(Number(option.split(':')[1]), NDOTS_MAX);
    }
  }
  const qualified = domains
    .filter((domain) => domain !== '' && domain !== '.')
    .map((domain) => `${name}.${domain}`);
  return name.split('.').length > ndots ? [name, ...qualified] : [...qualified, name];
}

function readResolvConf(): string {
  if (process.platform === 'win32') return '';
  try {
    return readFileSync('/etc/resolv.conf', 'utf8');
  } catch {
    return '';
  }
}

function byPreference(a: SrvRecord, b: SrvRecord): number {
  return a.priority - b.priority || b.weight - a.weight;
}
