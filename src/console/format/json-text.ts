// JSON in lines, without touching what it says: numbers keep all their digits, which JavaScript's
// own writer would round, and the order and doubles of names stay.

import { jsonTokens } from '../../format/json-tree.js';

const INDENT = '  ';
/** Without a bound, the text would grow with the square of the depth. */
const INDENTS_MAX = 40;

/** undefined: it is no JSON, or no object and no list. */
export function indentJson(text: string): string | undefined {
  const tokens = jsonTokens(text);
  if (tokens === undefined) return undefined;
  let depth = 0;
  let lines = '';
  tokens.forEach((token, i) => {
    const isEmpty = /^[[{]$/.test(tokens[i - 1] ?? '');
    if (/^[\]}]$/.test(token)) {
      depth -= 1;
      lines += isEmpty ? token : newLine(depth) + token;
      return;
    }
    if (isEmpty) lines += newLine(depth);
    lines += token;
    if (/^[[{]$/.test(token)) depth += 1;
    else if (token === ',') lines += newLine(depth);
    else if (token === ':') lines += ' ';
  });
  return lines;
}

function newLine(depth: number): string {
  return `\n${INDENT.repeat(Math.min(depth, INDENTS_MAX))}`;
}
