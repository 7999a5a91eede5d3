// The options of a program as texts of flags: so they pass the checks that the command line passes,
// and everything behind those does not care where they came from.

import { quote } from '../base/quote.js';
import { isNearName, type OptionRow } from '../config/option-row.js';
import { FLAGS } from './flag-names.js';
import { valueComplaint } from '../config/option-values.js';

const OPTION_OF_FLAG = new Map([...FLAGS].map(([option, { name }]) => [name, option]));
const FLAG = /--([a-z][a-z\d-]*)/g;

/** What is wrong, in the words of the program `etcd`, but with the names that a program has used. */
export function complaint(words: string): Error {
  return new Error(words.replace(FLAG, (flag, name: string) => OPTION_OF_FLAG.get(name) ?? flag));
}

/** By name of the flag. Throws an Error with one line for what is none. */
export function optionTexts(options: object): Map<string, string> {
  const texts = new Map<string, string>();
  for (const [name, value] of Object.entries(options)) {
    const row = FLAGS.get(name);
    if (row === undefined) throw new Error(`unknown option ${quote(name)}${hint(name)}`);
    if (value === undefined) continue;
    const text = textOf(row, value);
    const words = valueComplaint(row, text);
    if (words !== undefined) {
      throw new Error(`invalid value ${quote(text)} for option ${name}: ${words}`);
    }
    texts.set(row.name, text);
  }
  return texts;
}

/** Who writes the name of the flag, or another case, is told of the option. */
function hint(name: string): string {
  const isNear = (known: string): boolean => isNearName(known, name);
  const near = [...FLAGS].find(([option, row]) => isNear(option) || isNear(row.name));
  return near === undefined ? '' : `; did you mean ${near[0]}?`;
}

function textOf({ type }: OptionRow, value: unknown): string {
  if (Array.isArray(value)) return value.join(',');
  if (type === 'duration' && typeof value === 'number') return `${value}ms`;
  if (type === 'gates' && typeof value === 'object') {
    return Object.entries(value ?? {})
      .filter(([, isOn]) => isOn !== undefined)
      .map(([gate, isOn]) => `${gate}=${isOn}`)
      .join(',');
  }
  return String(value);
}
