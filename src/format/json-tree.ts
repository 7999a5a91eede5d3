// Reads JSON into a tree without changing what it says: numbers keep their digits, which JavaScript
// would round, and names keep their order.

import { Plain, type Tree } from './yaml-writer.js';

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},:]|[^\s[\]{},:"]+/g;
/** The YAML writer recurses. */
const DEPTH_MAX = 200;

/** Returns undefined unless the text is a JSON object or array. */
export function jsonTokens(text: string): string[] | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  return text.match(TOKEN) ?? [];
}

/** Also returns undefined for a repeated name, which YAML cannot have, and for very deep nesting. */
export function jsonTree(text: string): Tree | undefined {
  const tokens = jsonTokens(text)?.filter((token) => token !== ',' && token !== ':');
  // Reversed, so that `pop` returns the next token.
  return tokens && takeValue(tokens.reverse(), 0);
}

function takeValue(tokens: string[], depth: number): Tree | undefined {
  const token = tokens.pop() ?? '';
  if (token.startsWith('"')) return String(JSON.parse(token));
  if (token !== '[' && token !== '{') return new Plain(withYamlExponent(token));
  if (depth === DEPTH_MAX) return undefined;
  const items: Tree[] = [];
  while (tokens.at(-1) !== ']' && tokens.at(-1) !== '}') {
    const item = takeValue(tokens, depth + 1);
    if (item === undefined) return undefined;
    items.push(item);
  }
  return tokens.pop() === ']' ? items : mapOf(items);
}

function mapOf(namesAndValues: readonly Tree[]): Tree | undefined {
  const map = new Map<string, Tree>();
  for (let i = 0; i < namesAndValues.length; i += 2)
    map.set(String(namesAndValues[i]), namesAndValues[i + 1]);
  return 2 * map.size === namesAndValues.length ? map : undefined;
}

/** YAML 1.1 reads an exponent as part of a number only after a fraction, and with a sign. */
function withYamlExponent(token: string): string {
  const [, whole, fraction = '.0', sign, digits] =
    /^(-?\d+)(\.\d+)?e([-+]?)(\d+)$/i.exec(token) ?? [];
  return whole === undefined ? token : `${whole}${fraction}e${sign || '+'}${digits}`;
}
