// A text in quotes, as Go's %q writes it: what complaints of etcd say about what they were given.

import { quoteGo } from './grpc.js';

/** Of blanks only U+0020 is printed as it is; of letters, marks, numbers and signs all are. */
const UNPRINTABLE = /[^\p{L}\p{M}\p{N}\p{P}\p{S}]/u;

const NOT_PLAIN_ASCII = /[^ !#-[\]-~]/gu;

export function quote(text: string): string {
  const escaped = text.replace(NOT_PLAIN_ASCII, (character) => {
    const code = character.codePointAt(0) ?? 0;
    if (code < 0x80) return quoteGo(character).slice(1, -1);
    return UNPRINTABLE.test(character) ? escapeOf(code) : character;
  });
  return `"${escaped}"`;
}

function escapeOf(code: number): string {
  const hex = code.toString(16);
  return code > 0xffff ? `\\U${hex.padStart(8, '0')}` : `\\u${hex.padStart(4, '0')}`;
}
