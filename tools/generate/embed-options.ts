// Makes src/embed/flag-options.ts from the option table:   npm run gen
//
// A test makes the same text in memory and compares, so what programs may say never lags behind
// what the command line takes.

import { FLAGS } from '../../src/embed/flag-names.js';
import type { OptionRow, OptionType } from '../../src/config/option-row.js';

const HEAD = `// The options of a member that are flags of the server, too. Made by tools/generate/embed-options.ts from
// the option table: change that.

import type { FeatureGate } from '../config/feature-gates.js';

export interface FlagOptions {
`;
const COLUMNS = 100;
/** Told by hand (etcd-options.ts), for they are something else inside of a program. */
export const BY_HAND = ['dataDir', 'listenClientUrls', 'listenPeerUrls'];
const SEVERAL = 'string | readonly string[]';
const TYPES: Readonly<Record<Exclude<OptionType, 'choice' | 'choices'>, string>> = {
  string: 'string',
  bool: 'boolean',
  int: 'number',
  uint: 'number',
  uint32: 'number',
  uint64: 'number',
  int64: 'number',
  ratio: 'number',
  duration: 'number',
  urls: SEVERAL,
  origins: SEVERAL,
  list: SEVERAL,
  set: SEVERAL,
  gates: 'Readonly<Partial<Record<FeatureGate, boolean | undefined>>>',
};

function typeOf({ type, choices = [] }: OptionRow): string {
  if (type !== 'choice' && type !== 'choices') return TYPES[type];
  return choices.map((choice) => `'${choice}'`).join(' | ');
}

/** The flag's own help, in lines that are not too long. */
function comment({ standard, help }: OptionRow): string {
  const words = `${help}${standard === '' ? '' : ` Default: \`${standard}\`.`}`.split(' ');
  const lines = [''];
  for (const word of words) {
    const line = lines.at(-1) ?? '';
    if (`   * ${line} ${word}`.length > COLUMNS) lines.push(word);
    else lines[lines.length - 1] = line === '' ? word : `${line} ${word}`;
  }
  const [only = '', ...more] = lines;
  if (more.length === 0 && `  /** ${only} */`.length <= COLUMNS) return `  /** ${only} */\n`;
  return `  /**\n${lines.map((line) => `   * ${line}\n`).join('')}   */\n`;
}

export function flagOptions(): string {
  const rows = [...FLAGS].filter(([name]) => !BY_HAND.includes(name));
  const text = rows.map(
    ([name, row]) => `${comment(row)}  readonly ${name}?: ${typeOf(row)} | undefined;\n`,
  );
  return `${HEAD}${text.join('')}}\n`;
}
