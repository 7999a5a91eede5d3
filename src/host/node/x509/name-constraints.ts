// Checks the names in a certificate against a CA's name constraints. A name that cannot be compared
// with a constraint of its type violates that constraint. Source: RFC 5280 §4.2.1.10.

import { latin1 } from '../../../base/bytes.js';
import { DerTag, type DerValue, encodeDer } from '../../../base/der.js';
import { type Certificate, Extension, hex, itemsOf, malformed } from './certificate.js';

const PERMITTED = 0xa0;
const EXCLUDED = 0xa1;
const NameTag = { email: 0x81, dns: 0x82, directory: 0xa4, uri: 0x86, ip: 0x87 } as const;
const DOMAIN = /^[\w*-]+(\.[\w*-]+)*$/;
const URI_HOST = /^[a-z][a-z\d+.-]*:\/\/([\w.-]*[a-z][\w-]*)(?::\d*)?(?:[/?#]|$)/i;

export function permitsNames(ca: Certificate, certificate: Certificate): boolean {
  return (ca.list(Extension.nameConstraints) ?? []).every((subtrees) => {
    const isExcluded = subtrees.tag === EXCLUDED;
    const bases = itemsOf(subtrees, isExcluded ? EXCLUDED : PERMITTED).map(
      (subtree) => itemsOf(subtree)[0] ?? malformed(),
    );
    return namesOf(certificate).every((name) => {
      const results = bases.filter(({ tag }) => tag === name.tag).map((base) => match(name, base));
      if (isExcluded) return results.every((result) => result === false);
      return results.length === 0 || results.includes(true);
    });
  });
}

function namesOf(certificate: Certificate): readonly DerValue[] {
  const names = certificate.list(Extension.subjectAltName) ?? [];
  if (certificate.subject === '') return names;
  const contents = encodeDer(DerTag.sequence, Buffer.from(certificate.subject, 'hex'));
  return [...names, { tag: NameTag.directory, contents }];
}

/** undefined: the name is neither certainly inside the subtree nor certainly outside it. */
function match(name: DerValue, base: DerValue): boolean | undefined {
  const [text, baseText] = [latin1(name.contents), latin1(base.contents)];
  switch (name.tag) {
    case NameTag.ip:
      return matchAddress(name.contents, base.contents);
    case NameTag.dns:
      return matchDomain(text, baseText);
    case NameTag.uri:
      return matchDomain(URI_HOST.exec(text)?.[1] ?? '', baseText);
    case NameTag.email:
      return matchMailbox(text, baseText);
    case NameTag.directory:
      // Different bytes may still be another spelling of the same name.
      return directoryOf(name).startsWith(directoryOf(base)) || undefined;
    default:
      return undefined;
  }
}

function directoryOf(name: DerValue): string {
  return hex(itemsOf(name, NameTag.directory)[0]?.contents ?? malformed());
}

/** `range` is an address followed by its mask. */
function matchAddress(address: Uint8Array, range: Uint8Array): boolean | undefined {
  if (![4, 16].includes(address.length) || ![8, 32].includes(range.length)) return undefined;
  // An IPv4-mapped address must not evade an excluded IPv4 range.
  if (/^0{20}f{4}/.test(hex(address))) return undefined;
  if (range.length !== 2 * address.length) return false;
  const mask = range.subarray(address.length);
  return address.every((byte, i) => ((byte ^ (range[i] ?? 0)) & (mask[i] ?? 0)) === 0);
}

function matchDomain(text: string, baseText: string): boolean | undefined {
  if (!DOMAIN.test(text)) return undefined;
  const [name, base] = [text.toLowerCase(), baseText.toLowerCase()];
  if (base === '' || name === base) return true;
  if (name.endsWith(base.startsWith('.') ? base : `.${base}`)) return true;
  // *.example.com covers db.example.com, among others.
  return name === base.replace(/^[^.]+/, '*') ? undefined : false;
}

function matchMailbox(text: string, base: string): boolean | undefined {
  const [, user, domain] = /^([^"\\@]+@)([^@]+)$/.exec(text) ?? [];
  if (user === undefined || domain === undefined) return undefined;
  if (!base.includes('@')) return matchDomain(domain, base);
  return base.startsWith(user) && base.toLowerCase() === text.toLowerCase();
}
