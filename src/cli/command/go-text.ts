// Go's ways of writing and reading texts, where output and complaints must be etcd's to the byte:
// quoted strings (%q), integers (strconv), errors of the system. Durations
// and sizes are in base/quantities.

import { isUtf8 } from 'node:buffer';
import { characterBytes, quote, quoteBytes } from '../../base/quote.js';
import { hasUnprintable } from '../../base/unprintable.js';

export { quote, quoteBytes };

export { systemWords } from '../../base/system-words.js';

const INT64_END = 2n ** 63n;
const UINT64_END = 2n ** 64n;

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

const NAMED_ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  '"': '"',
};

/** Plain text as it is, and anything that a terminal would hide or act on as a quoted string. */
export function plainOrQuoted(bytes: Uint8Array): string {
  if (!isUtf8(bytes)) return quoteBytes(bytes);
  const text = utf8.decode(bytes);
  return /^"|\ufffd/.test(text) || hasUnprintable(text) ? quoteBytes(bytes) : text;
}

export interface Unquoted {
  /** One character a byte: escapes may name bytes that are no text. */
  readonly latin1: string;
  readonly rest: string;
}

/** Reads a Go string literal, `"…"` or `` `…` ``, from the start of `text`. */
export function unquote(text: string): Unquoted | undefined {
  const raw = /^`([^`]*)`/.exec(text);
  if (raw !== null) return { latin1: bytesOf(raw[1] ?? ''), rest: text.slice(raw[0].length) };
  const literal = /^"((?:[^"\\\n]|\\.)*)"/.exec(text);
  if (literal === null) return undefined;
  const latin1 = unescape(literal[1] ?? '');
  return latin1 === undefined ? undefined : { latin1, rest: text.slice(literal[0].length) };
}

const ESCAPE = /\\(?:x([0-9a-fA-F]{2})|([0-7]{3})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([\s\S]))/g;

function unescape(body: string): string | undefined {
  let latin1 = '';
  let end = 0;
  for (const match of body.matchAll(ESCAPE)) {
    latin1 += bytesOf(body.slice(end, match.index));
    end = match.index + match[0].length;
    const [, hex, octal, short, long, letter] = match;
    const unicode = short ?? long;
    const named = letter === undefined ? undefined : NAMED_ESCAPES[letter];
    if (hex !== undefined) latin1 += String.fromCharCode(Number.parseInt(hex, 16));
    else if (octal !== undefined) latin1 += String.fromCharCode(Number.parseInt(octal, 8) & 0xff);
    else if (unicode !== undefined && Number.parseInt(unicode, 16) <= 0x10ffff) {
      latin1 += bytesOf(String.fromCodePoint(Number.parseInt(unicode, 16)));
    } else if (named !== undefined) latin1 += named;
    else return undefined;
  }
  return latin1 + bytesOf(body.slice(end));
}

/** An invalid byte becomes this plus its value: a lone surrogate, which UTF-8 never decodes to. */
const BYTE_ESCAPE = 0xdc00;

/** Decodes UTF-8 so that `bytesOf` restores every byte, as a Go string would keep it. */
export function losslessText(bytes: Uint8Array): string {
  if (isUtf8(bytes)) return utf8.decode(bytes);
  let text = '';
  for (let at = 0; at < bytes.length; ) {
    const sizeBytes = characterBytes(bytes, at);
    if (sizeBytes === 0) text += String.fromCharCode(BYTE_ESCAPE + (bytes[at] ?? 0));
    else text += utf8.decode(bytes.subarray(at, at + sizeBytes));
    at += sizeBytes || 1;
  }
  return text;
}

/** The UTF-8 bytes of a text, one character a byte. */
export function bytesOf(text: string): string {
  return text
    .split(/([\udc80-\udcff])/u)
    .map((part, i) =>
      i % 2 === 0
        ? Buffer.from(part).toString('latin1')
        : String.fromCharCode(part.charCodeAt(0) - BYTE_ESCAPE),
    )
    .join('');
}

/** strconv.ParseInt and ParseUint: a text says what is wrong, with the function's name. */
export function parseInteger(
  text: string,
  options: { readonly base: 10 | 16; readonly unsigned?: boolean },
): bigint | string {
  const unsigned = options.unsigned === true;
  const complain = (words: string): string =>
    `strconv.${unsigned ? 'ParseUint' : 'ParseInt'}: parsing ${quote(text)}: ${words}`;
  const pattern = options.base === 16 ? /^([+-]?)([0-9a-fA-F]+)$/ : /^([+-]?)(\d+)$/;
  const match = pattern.exec(text);
  if (match === null || (unsigned && match[1] !== '')) return complain('invalid syntax');
  const size = BigInt(`${options.base === 16 ? '0x' : ''}${match[2]}`);
  const value = match[1] === '-' ? -size : size;
  const isInside = unsigned ? value < UINT64_END : value >= -INT64_END && value < INT64_END;
  return isInside ? value : complain('value out of range');
}
