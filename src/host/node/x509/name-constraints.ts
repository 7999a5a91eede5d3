// Alternative names, and a CA's constraints on them. Under any constraint, a name that cannot be
// compared is a violation. Source: RFC 5280 §4.2.1.6, §4.2.1.10; Go crypto/x509 (constraints.go).

import { isIP } from 'node:net';
import { latin1 } from '../../../base/bytes.js';
import type { DerValue } from '../../../base/der.js';
import { hex, itemsOf, malformed } from './der-fields.js';

const PERMITTED = 0xa0;
const EXCLUDED = 0xa1;
const NameTag = { email: 0x81, dns: 0x82, directory: 0xa4, uri: 0x86, ip: 0x87 } as const;
const TEXT_TAGS: readonly number[] = [NameTag.email, NameTag.dns, NameTag.uri];
const MAILBOX = /^(?:"((?:[^"\\\0\t\n\r]|\\[^\0\n\r])*)"|((?:[\w!#-'*+\-./=?^`{-~]|\\.)+))@(.*)$/s;
/** Scheme, authority and path. */
const URI = /^(?:([a-z][a-z\d+.-]*):)?(?:\/\/([^/?]*))?([^?]*)/i;
const USER = /^[\w\-.:~!$&-,;=%@]*$/;
/** A host with an optional port. */
const HOST = /^((\[[^\]]*\]|[\w\-.:~!$&-,;=<>"\]]*?)(?::\d*)?)$/;

/** A name, or the base of a subtree of names. */
export interface Name {
  readonly tag: number;
  /** In lower case; undefined if it is invalid, or the name is of a type without one. */
  readonly domain?: string | undefined;
  /** The local part of a mailbox. */
  readonly user?: string;
  /** An IP address, followed by its mask in a subtree. */
  readonly address?: Uint8Array;
  /** A distinguished name in hexadecimal. */
  readonly directory?: string;
}

/** Leaves out the types that Go ignores. */
export function parseNames(values: readonly DerValue[]): readonly Name[] {
  return values.flatMap(({ tag, contents }): Name[] => {
    if (tag === NameTag.ip) {
      return [4, 16].includes(contents.length) ? [{ tag, address: contents }] : malformed();
    }
    if (!TEXT_TAGS.includes(tag)) return [];
    const text = asciiOf(contents);
    if (tag === NameTag.email) return [parseMailbox(text)];
    return [{ tag, domain: tag === NameTag.uri ? uriDomain(text) : domainOf(text) }];
  });
}

export class NameConstraints {
  /** Whether it constrains a type of name that Go cannot check. */
  readonly hasOtherTypes: boolean;
  readonly count: number;
  private readonly permitted: readonly Name[];
  private readonly excluded: readonly Name[];

  constructor(extension: DerValue) {
    const lists = [...itemsOf(extension)];
    const take = (tag: number): readonly Name[] =>
      lists[0]?.tag === tag ? itemsOf(lists.shift(), tag).map(parseSubtree) : [];
    this.permitted = take(PERMITTED);
    this.excluded = take(EXCLUDED);
    const all = [...this.permitted, ...this.excluded];
    if (lists.length > 0 || all.length === 0) malformed('x509: invalid NameConstraints extension');
    this.count = all.length;
    this.hasOtherTypes = all.some(({ tag }) => tag !== NameTag.ip && !TEXT_TAGS.includes(tag));
  }

  permits({ names, subject }: { names: readonly Name[]; subject: string }): boolean {
    if (names.some(({ domain, address }) => (domain ?? address) === undefined)) return false;
    const own: Name[] = subject === '' ? [] : [{ tag: NameTag.directory, directory: subject }];
    return [...names, ...own].every((name) => {
      const permitted = this.permitted.filter(({ tag }) => tag === name.tag);
      if (permitted.length > 0 && !permitted.some((base) => isWithin(name, base))) return false;
      return !this.excluded.some((base) => base.tag === name.tag && mayBeWithin(name, base));
    });
  }
}

function isWithin(name: Name, base: Name): boolean {
  if (name.address && base.address) return isInRange(name.address, base.address);
  if (base.directory !== undefined) return name.directory?.startsWith(base.directory) === true;
  if (base.user !== undefined) return name.user === base.user && name.domain === base.domain;
  const { domain = '' } = name;
  const { domain: suffix = '' } = base;
  if (suffix === '' || domain === suffix) return true;
  return domain.endsWith(suffix) && (suffix[0] === '.' || domain.at(-suffix.length - 1) === '.');
}

function mayBeWithin(name: Name, base: Name): boolean {
  // Different bytes may still be another spelling of the same distinguished name.
  if (isWithin(name, base) || name.directory !== undefined) return true;
  if (name.address && base.address) {
    // An IPv4-mapped address must not evade an excluded IPv4 range.
    const isMapped = name.address.length === 16 && /^0{20}f{4}/.test(hex(name.address));
    return isMapped && isInRange(name.address.subarray(12), base.address);
  }
  // *.example.com covers db.example.com, among others.
  if (name.domain?.[0] !== '*' || base.user !== undefined) return false;
  const parentOf = (domain = ''): string => domain.slice(`${domain}.`.indexOf('.'));
  const parent = parentOf(base.domain);
  return parent !== '' && name.domain.endsWith(parent) && parentOf(name.domain) === parent;
}

function isInRange(address: Uint8Array, range: Uint8Array): boolean {
  const size = address.length;
  if (range.length !== 2 * size) return false;
  return address.every((byte, i) => ((byte ^ (range[i] ?? 0)) & (range[size + i] ?? 0)) === 0);
}

function parseSubtree(subtree: DerValue): Name {
  const base = itemsOf(subtree)[0] ?? malformed();
  const { tag, contents } = base;
  if (tag === NameTag.directory) {
    return { tag, directory: hex(itemsOf(base, tag)[0]?.contents ?? malformed()) };
  }
  if (tag === NameTag.ip) {
    const mask = hex(contents.subarray(contents.length / 2));
    const isValid = [8, 32].includes(contents.length) && /^f*[8ce]?0*$/.test(mask);
    return isValid ? { tag, address: contents } : malformed('x509: invalid IP constraint');
  }
  if (!TEXT_TAGS.includes(tag)) return { tag };
  const text = asciiOf(contents);
  const isDomain = domainOf(text.replace(/^\.(?=.)/, '')) !== undefined;
  const name =
    tag === NameTag.email && text.includes('@')
      ? parseMailbox(text)
      : { tag, domain: isDomain ? text.toLowerCase() : undefined };
  const isValid = name.domain !== undefined && !(tag === NameTag.uri && isIP(text) !== 0);
  return isValid ? name : malformed('x509: failed to parse name constraint');
}

function asciiOf(bytes: Uint8Array): string {
  return bytes.every((byte) => byte < 0x80) ? latin1(bytes) : malformed();
}

/** Go accepts any labels of visible characters, and the empty name. */
function domainOf(text: string): string | undefined {
  return /[^!-~]|^\.|\.\.|\.$/.test(text) ? undefined : text.toLowerCase();
}

function parseMailbox(text: string): Name {
  const [, quoted, atoms, domain] = MAILBOX.exec(text) ?? [];
  const user = (quoted ?? atoms ?? '').replace(/\\(.)/gs, '$1');
  const isValid = domain !== undefined && (quoted !== undefined || !/^\.|\.\.|\.$/.test(user));
  return { tag: NameTag.email, user, domain: isValid ? domainOf(domain) : undefined };
}

/** undefined: the URI has no host, or an IP address. */
function uriDomain(text: string): string | undefined {
  const invalid = (): never => malformed('x509: cannot parse URI');
  const [uri = '', ...fragment] = text.split('#');
  const [, scheme, authority, path = ''] = URI.exec(uri) ?? [];
  const isOpaque = scheme !== undefined && authority === undefined && !path.startsWith('/');
  const escaped = [authority, isOpaque ? '' : path, ...fragment].join(' ');
  if (/[^ -~]/.test(uri) || /%(?![\da-f]{2})/i.test(escaped)) invalid();
  if (authority === undefined) {
    return scheme === undefined && /^[^/]*:/.test(path) ? invalid() : undefined;
  }
  const at = authority.lastIndexOf('@') + 1;
  const [, hostAndPort = '', host = ''] = HOST.exec(authority.slice(at)) ?? invalid();
  if (!USER.test(authority.slice(0, at)) || domainOf(hostAndPort) === undefined) invalid();
  if (host.startsWith('[')) return isIP(host.slice(1, -1)) === 6 ? undefined : invalid();
  if (host.includes(':') && (host === hostAndPort || /^https?$/i.test(scheme ?? ''))) invalid();
  return hostAndPort === '' || host.includes(':') || isIP(host) !== 0 ? undefined : domainOf(host);
}
