// Keys as programs write them, and the ranges of keys that etcd knows.
//
// A key is text (sent as UTF-8) or bytes. Inside, keys are latin1 strings: one character a byte. A
// key space is all keys behind a prefix, as if there were no others: a program that works in one
// cannot touch what lies outside.

import { fromLatin1, fromUtf8, latin1, utf8 } from '../../base/bytes.js';
import { invalidArgument } from './etcd-error.js';
import { asBytes, isRecord, rejectArgument, warnUnknown } from './arguments.js';

export type Key = string | Uint8Array;

/**
 * Several keys: those that begin with `prefix` (all with an empty one), or from one key on, up to
 * another that is not among them.
 */
export type Keys =
  | Key
  | { readonly prefix: Key }
  | { readonly from: Key; readonly to?: Key | undefined };

/** As in etcd's requests: an empty `rangeEnd` means the key alone, `\0` no end. */
export interface KeyRange {
  readonly key: string;
  readonly rangeEnd: string;
}

const NOT_ASCII = /[^\0-\x7f]/;
/** As a key: the first of all. As the end of a range: none. */
const FIRST = '\0';

const LONE_SURROGATE = /\p{Surrogate}/u;
const RANGE_PROPERTIES = ['prefix', 'from', 'to'];

function byteKey(key: unknown, name: string): string {
  if (!isKey(key)) rejectArgument(name, 'a string or a Uint8Array', key);
  if (typeof key !== 'string') return latin1(asBytes(key, name));
  if (!NOT_ASCII.test(key)) return key;
  // All lone surrogates encode as U+FFFD, so different keys would overwrite each other.
  if (LONE_SURROGATE.test(key)) rejectArgument(name, 'well-formed Unicode', key);
  return latin1(utf8(key));
}

function isKey(keys: unknown): keys is Key {
  return typeof keys === 'string' || ArrayBuffer.isView(keys);
}

/** An ignored bound would widen the range, and a deletion with it. */
function checkRange(keys: unknown): void {
  const accepted = 'a key, { prefix } or { from, to }';
  if (!isRecord(keys) || !('prefix' in keys || 'from' in keys))
    rejectArgument('keys', accepted, keys);
  if ('prefix' in keys && (keys.from ?? keys.to) !== undefined)
    rejectArgument('keys', accepted, keys);
  for (const name in keys) {
    if (RANGE_PROPERTIES.includes(name)) continue;
    if ((keys.prefix ?? keys.to) === undefined && isKey(keys[name])) {
      rejectArgument('keys', `${accepted}, without ${JSON.stringify(name)}`, keys);
    }
    warnUnknown('keys', name, RANGE_PROPERTIES);
  }
}

/** The text of a key; bytes that are no UTF-8 become U+FFFD. */
export function keyText(key: string): string {
  return NOT_ASCII.test(key) ? fromUtf8(fromLatin1(key)) : key;
}

export class KeySpace {
  readonly prefix: string;

  constructor(prefix: string) {
    this.prefix = prefix;
  }

  within(prefix: Key): KeySpace {
    return new KeySpace(this.prefix + byteKey(prefix, 'prefix'));
  }

  key(key: Key, name = 'key'): string {
    const bytes = byteKey(key, name);
    if (bytes === '') throw invalidArgument('the key is empty');
    return this.prefix + bytes;
  }

  range(keys: Keys): KeyRange {
    if (isKey(keys)) {
      return { key: this.key(keys), rangeEnd: '' };
    }
    checkRange(keys);
    if ('prefix' in keys) {
      const prefix = this.prefix + byteKey(keys.prefix, 'keys.prefix');
      return { key: prefix === '' ? FIRST : prefix, rangeEnd: prefixEnd(prefix) };
    }
    const from = this.prefix + byteKey(keys.from, 'keys.from');
    const key = from === '' ? FIRST : from;
    if (keys.to === undefined) return { key, rangeEnd: prefixEnd(this.prefix) };
    const rangeEnd = this.prefix + byteKey(keys.to, 'keys.to');
    // etcd has no words for a range that ends before every key, and would take others.
    if (rangeEnd === '' || rangeEnd === FIRST)
      throw invalidArgument('the range is empty: no key sorts before `to`');
    return { key, rangeEnd };
  }
}

/** The first key behind all that begin with `prefix`; `\0` if there is none. */
export function prefixEnd(prefix: string): string {
  let end = prefix.length;
  while (end > 0 && prefix.charCodeAt(end - 1) === 0xff) end--;
  if (end === 0) return FIRST;
  return prefix.slice(0, end - 1) + String.fromCharCode(prefix.charCodeAt(end - 1) + 1);
}

/** The range of the keys with this prefix, one character per byte. An empty prefix selects all keys. */
export function prefixRange(prefix: string): { readonly key: string; readonly rangeEnd: string } {
  return prefix === ''
    ? { key: '\0', rangeEnd: '\0' }
    : { key: prefix, rangeEnd: prefixEnd(prefix) };
}
