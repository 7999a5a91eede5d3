// JSON texts for the gateway's reader, chosen by a seed: good ones in all spellings that the mapping
// allows, and broken ones, by tokens (which still are JSON, mostly) or by bytes.

import fc from 'fast-check';
import type { Prng } from '../../../src/host/prng.js';
import type { MessageDescription } from '../../../src/wire/description.js';
import { SERVICES } from '../../../src/wire/gen/services.js';
import { JsonWriter } from '../../../src/wire/json/json-write.js';
import { messageValues } from './protobuf-values.js';

/** What clients send through the gateway, each kind once. */
export const REQUESTS = kindsOf('request');
export const RESPONSES = kindsOf('response');

function kindsOf(side: 'request' | 'response'): readonly MessageDescription[] {
  const served = SERVICES.flatMap((each) => each.methods).filter((each) => each.rest.length > 0);
  return [...new Set(served.map((each) => each[side]))];
}

/** Texts of random messages, as an answer would show them. */
export function goodTexts(description: MessageDescription, count: number, seed: number): string[] {
  const values = fc.sample(messageValues(description), { numRuns: count, seed });
  return values.map((each) => jsonOf(description, description.encode(each)));
}

export function jsonOf(description: MessageDescription, bytes: Uint8Array): string {
  const writer = new JsonWriter(description, [bytes]);
  let text = '';
  while (!writer.isDone()) text += writer.next();
  return text;
}

const TOKENS = /"(?:[^"\\]|\\.)*"|[-+.\w]+|[{}[\],:]/g;
/** What stands where something else belongs. */
const ODD_TOKENS = (
  '{} [] {"a":[{}]} null true false 0 -1 1.0 1e2 -0 01 1.50e1 1e-1 9223372036854775807 ' +
  '-9223372036854775808 9223372036854775808 18446744073709551616 1e999 "1e2" " 1" "1 " "-5" "" ' +
  '"Zg" "Zg==" "Zg=" "_-8" "+/8=" "+_8=" "Z\\ng==" "!!!" "NONE" "none" "EQUAL" "key" "range_end" ' +
  '"rangeEnd" "\\u0041\\ud83d\\ude00" "\\ud83d" "\\ude00\\ud83d" "ä<&>\u2028" nul 1. - "a ] } , :'
).split(' ');

/** One to three tokens left out, doubled, exchanged, or with something odd in their place. */
export function woundTokens(text: string, random: Prng): string {
  const tokens = text.match(TOKENS) ?? [];
  for (let count = 1 + random.below(3); count > 0; count--) {
    const at = random.below(tokens.length + 1);
    const other = tokens[random.below(Math.max(1, tokens.length))] ?? '{}';
    const odd = ODD_TOKENS[random.below(ODD_TOKENS.length)] as string;
    const kind = random.below(8);
    if (kind < 4) tokens[at] = odd;
    else if (kind === 4) tokens.splice(at, 1);
    else if (kind === 5) tokens.splice(at, 0, other);
    else if (kind === 6) tokens[at] = other;
    else tokens.splice(at, 0, '\n \t'.slice(random.below(3)));
  }
  return tokens.join('');
}

/** Both names of a field mean the same. */
export function withCamelNames(text: string): string {
  return text.replace(/"([a-z]+(?:_[a-z]+)+)":/g, (_all, name: string) => {
    return `"${name.replace(/_(.)/g, (_mark, letter: string) => letter.toUpperCase())}":`;
  });
}
