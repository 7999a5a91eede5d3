// Bytes as the gateway has them (base64), as the page has them (keys: strings of latin1, whose
// order is that of etcd; values: arrays), and as people read them.
//
// A key may be any bytes. What would not be seen, or would change what is seen (control characters,
// marks that turn the direction of writing), is shown as `\x1b` or `\u{202e}`.

import { bytesOf, decodeText, latin1Of } from '../../format/byte-text.js';

const utf8 = new TextEncoder();
/** What a font has no sign for, or a sign that lies about what follows. */
const UNSEEN = /[\p{Cc}\p{Cf}\p{Co}\p{Cn}\p{Zl}\p{Zp}\u00a0]/gu;

export function fromBase64(text: string | undefined): Uint8Array<ArrayBuffer> {
  return bytesOf(atob(text ?? ''));
}

/** What somebody typed. */
export function keyOfText(text: string): string {
  return latin1Of(utf8.encode(text));
}

export function encodeText(text: string): Uint8Array {
  return utf8.encode(text);
}

/** A key, or a part of one, as it is shown: nothing in it is invisible. */
export function keyText(key: string): string {
  const text = /^[ -~]*$/.test(key) ? key : decodeText(bytesOf(key));
  if (text !== undefined) return visible(text);
  return key.replace(/[^ -~]/g, hexEscape);
}

/** A key for the clipboard or a field: without escapes, unless it is not UTF-8. */
export function literalKey(key: string): string {
  return decodeText(bytesOf(key)) ?? keyText(key);
}

export function visible(text: string): string {
  return text.replace(UNSEEN, (character) => {
    const code = character.codePointAt(0) ?? 0;
    return code < 256 ? hexEscape(character) : `\\u{${code.toString(16)}}`;
  });
}

/** A text of many lines, with its control and format characters escaped except for white space. */
export function inOrder(text: string): string {
  return text.replace(/(?![\t\n\r])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, visible);
}

function hexEscape(character: string): string {
  return `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
}

/** The first key behind all that begin with `prefix`, as etcd wants it; '\0': there is none. */
export function endOfPrefix(prefix: string): string {
  const head = prefix.replace(/\xff+$/, '');
  if (head === '') return '\0';
  return head.slice(0, -1) + String.fromCharCode(head.charCodeAt(head.length - 1) + 1);
}
