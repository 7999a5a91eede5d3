// Keys as programs write them, and the ranges of keys that etcd knows.
//
// A key is text (sent as UTF-8) or bytes. Inside, keys are latin1 strings: one character a byte. A
// key space is all keys behind a prefix, as if there were no others: a program that works in one
// cannot touch what lies outside.

import { fromLatin1, fromUtf8, latin1, utf8 } from '../base/bytes.js';
import { invalidArgument } from './etcd-error.js';

export type Key = string | Uint8Array;

/**
 * Several keys: those that begin with `prefix` (all with an empty one), or from one key on, up to
 * another that is not among them.
 */
export type Keys = Key | { readonly prefix: Key } | { readonly from: Key; readonly to?: Key };

/** As in etcd's requests: an empty `rangeEnd` means the key alone, `\0` no end. */
export interface KeyRange {
  readonly key: string;
  readonly rangeEnd: string;
}

const NOT_ASCII = /[^\0-\x7f]/;
/** As a key: the first of all. As the end of a range: none. */
const FIRST = '\0';

function byteKey(key: Key): string {
  if (typeof key !== 'string') return latin1(key);
  return NOT_ASCII.test(key) ? latin1(utf8(key)) : key;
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
    return new KeySpace(this.prefix + byteKey(prefix));
  }

  key(key: Key): string {
    const bytes = byteKey(key);
    if (bytes === '') throw invalidArgument('the key is empty');
    return this.prefix + bytes;
  }

  range(keys: Keys): KeyRange {
    if (typeof keys === 'string' || keys instanceof Uint8Array) {
      return { key: this.key(keys), rangeEnd: '' };
    }
    if ('prefix' in keys) {
      const prefix = this.prefix + byteKey(keys.prefix);
      return { key: prefix === '' ? FIRST : prefix, rangeEnd: prefixEnd(prefix) };
    }
    const from = this.prefix + byteKey(keys.from);
    const key = from === '' ? FIRST : from;
    if (keys.to === undefined) return { key, rangeEnd: prefixEnd(this.prefix) };
    const rangeEnd = this.prefix + byteKey(keys.to);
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
