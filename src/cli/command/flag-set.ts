// Flags in the manner of GNU, as Go's pflag reads them: `--name value`, `--name=value`, `-n value`,
// `-nvalue`, `-n=value`, letters joined; mixed with operands; `--` ends them. A boolean takes a
// value only behind `=`. The last of repeated flags wins, except for SINGLE_VALUES; lists go on.
//
// Complaints are Go's words: people search for them. Source: spf13/pflag flag.go.

import { fail } from '../../base/assert.js';
import { parseBoolean, parseDurationMs, parseInteger } from '../../config/flag-values.js';
import type { FlagRow } from './flag-row.js';
import { quote } from './go-text.js';
import { maskUnknownFlag } from './secrets.js';

const HELP_FLAG = 'help';
/** A command that has one of these flags accepts the other name, too. */
const SYNONYMS = new Map([
  ['rev', 'revision'],
  ['revision', 'rev'],
]);
/** These look like lists, and a command would silently drop all values but the last. */
const SINGLE_VALUES = new Map([
  ['prefix', 'run the command once for each prefix'],
  ['peer-urls', 'give it once, with commas between the URLs'],
]);
/** Integers of flags are Go's int64. */
const INT64_END = 2n ** 63n;
const UINT64_END = 2n ** 64n;
const UINT32_END = 2n ** 32n;
const QUOTED_FIELD = /(?<=^|,)"((?:[^"]|"")*)"(?=,|$)/g;

/** Values by flag name; an omitted flag has its default. An undeclared name is a bug. */
export class FlagValues {
  private readonly rows: ReadonlyMap<string, FlagRow>;
  private readonly given: Map<string, string>;

  constructor(rows: readonly FlagRow[], given: ReadonlyMap<string, string>) {
    this.rows = new Map(rows.map((row) => [row.name, row]));
    this.given = new Map(given);
  }

  /** For code that several commands share, where only some of them have the flag. */
  isDeclared(name: string): boolean {
    return this.rows.has(name);
  }

  isGiven(name: string): boolean {
    return this.given.has(this.row(name).name);
  }

  text(name: string): string {
    return this.given.get(name) ?? this.row(name).standard;
  }

  boolean(name: string): boolean {
    return parseBoolean(this.text(name));
  }

  /** Values beyond 2^53 are rounded: revisions and limits never come near. */
  integer(name: string): number {
    return Number(parseInteger(this.text(name)) ?? 0n);
  }

  durationMs(name: string): number {
    return parseDurationMs(this.text(name)) ?? 0;
  }

  /** Go reads a list as a line of CSV. No item of ours contains a comma, so a quoted one separates too. */
  list(name: string): string[] {
    const text = this.text(name)
      .replace(/\r?\n?$/, '')
      .replace(QUOTED_FIELD, (_, field: string) => field.replaceAll('""', '"'));
    return text === '' ? [] : text.split(',');
  }

  /** From the environment; a value on the command line is never replaced. */
  set(name: string, value: string): void {
    this.given.set(this.row(name).name, value);
  }

  private row(name: string): FlagRow {
    return this.rows.get(name) ?? fail(`the command has no flag --${name}`);
  }
}

export interface ParsedFlags {
  readonly given: ReadonlyMap<string, string>;
  readonly operands: readonly string[];
  /** By operand index, the boolean flag without a value that directly precedes the operand. */
  readonly bareFlags: ReadonlyMap<number, string>;
  readonly wantsHelp: boolean;
}

/** A text says what is wrong. */
export function parseFlags(
  rows: readonly FlagRow[],
  args: readonly string[],
  takesNegativeNumbers = false,
): ParsedFlags | string {
  const reader = new FlagReader(rows, args);
  const complaint = reader.read(takesNegativeNumbers);
  const { given, operands, bareFlags } = reader;
  return complaint ?? { given, operands, bareFlags, wantsHelp: reader.help };
}

class FlagReader {
  readonly given = new Map<string, string>();
  readonly operands: string[] = [];
  readonly bareFlags = new Map<number, string>();
  help = false;
  private readonly rows: readonly FlagRow[];
  private readonly args: readonly string[];
  private at = 0;

  constructor(rows: readonly FlagRow[], args: readonly string[]) {
    this.rows = rows;
    this.args = args;
  }

  read(takesNegativeNumbers: boolean): string | undefined {
    while (this.at < this.args.length) {
      const arg = this.args[this.at++] ?? '';
      if (arg === '--') {
        this.operands.push(...this.args.slice(this.at));
        return undefined;
      }
      let complaint: string | undefined;
      const isNumber = takesNegativeNumbers && /^-\d/.test(arg);
      if (isNumber || arg.length < 2 || !arg.startsWith('-')) this.operands.push(arg);
      else complaint = arg.startsWith('--') ? this.readLong(arg) : this.readLetters(arg);
      if (complaint !== undefined) return complaint;
    }
    return undefined;
  }

  private readLong(arg: string): string | undefined {
    const body = arg.slice(2);
    if (/^[-=]/.test(body)) return `bad flag syntax: ${maskUnknownFlag(arg)}`;
    const equals = body.indexOf('=');
    const name = equals < 0 ? body : body.slice(0, equals);
    const row =
      this.rowOf((each) => each.name === name) ??
      this.rowOf((each) => each.name === SYNONYMS.get(name));
    if (row === undefined) return `unknown flag: --${maskUnknownFlag(name)}`;
    if (equals >= 0) return this.take(row, body.slice(equals + 1));
    if (row.type === 'bool') return this.takeBare(row);
    if (this.at >= this.args.length) return `flag needs an argument: ${arg}`;
    return this.take(row, this.args[this.at++] ?? '');
  }

  /** Letters joined behind one dash: booleans, then at most one with a value. */
  private readLetters(arg: string): string | undefined {
    let letters = arg.slice(1);
    while (letters !== '') {
      const letter = String.fromCodePoint(letters.codePointAt(0) ?? 0);
      const rest = letters.slice(letter.length);
      const row = this.rowOf((each) => each.short === letter);
      if (row === undefined)
        return `unknown shorthand flag: '${letter}' in -${maskUnknownFlag(letters)}`;
      if (rest.length > 1 && rest.startsWith('=')) return this.take(row, rest.slice(1));
      if (row.type !== 'bool') {
        if (rest !== '') return this.take(row, rest);
        if (this.at < this.args.length) return this.take(row, this.args[this.at++] ?? '');
        return `flag needs an argument: '${letter}' in -${letters}`;
      }
      const complaint = this.takeBare(row);
      if (complaint !== undefined) return complaint;
      letters = rest;
    }
    return undefined;
  }

  private rowOf(matches: (row: FlagRow) => boolean): FlagRow | undefined {
    return this.rows.find(matches);
  }

  private takeBare(row: FlagRow): string | undefined {
    const isBeforeOperand = this.args[this.at]?.startsWith('-') === false;
    if (isBeforeOperand) this.bareFlags.set(this.operands.length, `--${row.name}`);
    return this.take(row, 'true');
  }

  private take(row: FlagRow, text: string): string | undefined {
    const value = row.isSeconds ? secondsText(text) : text;
    const complaint = valueComplaint(row.type, value);
    if (complaint !== undefined) {
      const name = row.short === undefined ? `--${row.name}` : `-${row.short}, --${row.name}`;
      return `invalid argument ${quote(value)} for ${quote(name)} flag: ${complaint}`;
    }
    if (row.name === HELP_FLAG) this.help = parseBoolean(value);
    const advice = row.type === 'string' ? SINGLE_VALUES.get(row.name) : undefined;
    if (advice !== undefined && (this.given.get(row.name) ?? value) !== value)
      return `flag --${row.name} has several values; ${advice}`;
    const before = row.type === 'strings' ? this.given.get(row.name) : undefined;
    this.given.set(row.name, before === undefined ? value : `${before},${value}`);
    return undefined;
  }
}

/** Converts a positive duration to whole seconds, rounding up. Returns other text unchanged. */
export function secondsText(text: string): string {
  const durationMs = parseDurationMs(text) ?? 0;
  return durationMs > 0 ? String(Math.ceil(durationMs / 1000)) : text;
}

/** Why a text is not a value of its type, in the words of Go's strconv and time. */
export function valueComplaint(type: FlagRow['type'], text: string): string | undefined {
  switch (type) {
    case 'bool':
      if (/^(1|t|T|true|TRUE|True|0|f|F|false|FALSE|False)$/.test(text)) return undefined;
      return `strconv.ParseBool: parsing ${quote(text)}: invalid syntax`;
    case 'int':
      return integerComplaint('ParseInt', text, -INT64_END, INT64_END);
    case 'uint':
      return integerComplaint('ParseUint', text, 0n, UINT64_END);
    case 'uint32':
      return integerComplaint('ParseUint', text, 0n, UINT32_END);
    case 'duration':
      return durationComplaint(text);
    default:
      return undefined;
  }
}

function integerComplaint(
  parser: string,
  text: string,
  least: bigint,
  end: bigint,
): string | undefined {
  const value = parser === 'ParseUint' && /^[+-]/.test(text) ? undefined : parseInteger(text);
  const isInside = value !== undefined && value >= least && value < end;
  if (isInside) return undefined;
  const words = value === undefined ? 'invalid syntax' : 'value out of range';
  return `strconv.${parser}: parsing ${quote(text)}: ${words}`;
}

function durationComplaint(text: string): string | undefined {
  if (parseDurationMs(text) !== undefined) return undefined;
  const parts = /^[+-]?(?:(?:\d+\.?\d*|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))*(.*)$/s.exec(text);
  const [, unit] = /^(?:\d+\.?\d*|\.\d+)([^\d.]*)/.exec(parts?.[1] ?? '') ?? [];
  if (unit === undefined) return `time: invalid duration ${quote(text)}`;
  if (unit === '') return `time: missing unit in duration ${quote(text)}`;
  return `time: unknown unit ${quote(unit)} in duration ${quote(text)}`;
}
