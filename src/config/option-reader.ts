// The options of one start by name and type: what was given, or else the default.

import { fail } from '../base/assert.js';
import { type FeatureGates, GATES_STANDARD } from './feature-gates.js';
import { type OptionName, OPTIONS } from './options.js';
import { parseBoolean, parseDurationMs, parseInteger, splitUrls } from './flag-values.js';
import { parseGates } from './gate-values.js';

/** Defaults as texts: an option that was not given is read like one that was. */
const STANDARD = new Map(OPTIONS.map((row) => [row.name, row.standard]));

const TYPES = new Map(OPTIONS.map((row) => [row.name, row.type]));

/** Options by name and type; that each text is a value of its type was checked before. */
export class OptionReader {
  /** They come from a configuration file, not from flags and variables. */
  readonly isFile: boolean;
  private readonly values: ReadonlyMap<string, string>;

  constructor(values: ReadonlyMap<string, string>, isFile = false) {
    this.values = values;
    this.isFile = isFile;
  }

  with(name: OptionName, value: string): OptionReader {
    return new OptionReader(new Map([...this.values, [name, value]]), this.isFile);
  }

  isGiven(name: OptionName): boolean {
    return this.values.has(name);
  }

  /** Whether it is given, and is neither empty nor false. */
  isSet(name: OptionName): boolean {
    return this.isGiven(name) && Boolean(this.meaning(name));
  }

  differsFromDefault(name: OptionName): boolean {
    return this.meaning(name) !== new OptionReader(new Map()).meaning(name);
  }

  /** Equal for two spellings of one boolean or duration. */
  meaning(name: OptionName): boolean | number | string {
    const type = TYPES.get(name);
    if (type === 'bool') return this.boolean(name);
    return type === 'duration' ? this.durationMs(name) : this.text(name);
  }

  text(name: OptionName): string {
    return this.values.get(name) ?? STANDARD.get(name) ?? fail(`there is no option --${name}`);
  }

  boolean(name: OptionName): boolean {
    return parseBoolean(this.text(name));
  }

  /** Values beyond 2^53 mean "very many" and saturate. */
  integer(name: OptionName): number {
    return Number(parseInteger(this.text(name)) ?? 0n);
  }

  /** 0 stands for the default. */
  integerOr(name: OptionName, standard = Number(STANDARD.get(name))): number {
    return this.integer(name) || standard;
  }

  durationMs(name: OptionName): number {
    return parseDurationMs(this.text(name)) ?? 0;
  }

  /** 0 stands for the default. */
  durationMsOrDefault(name: OptionName): number {
    return this.durationMs(name) || new OptionReader(new Map()).durationMs(name);
  }

  gates(): FeatureGates {
    const gates = parseGates(this.text('feature-gates'));
    return typeof gates === 'string' ? GATES_STANDARD : gates;
  }

  /** Empty leaves the default, as with etcd. */
  urls(name: OptionName): string[] {
    const text = this.text(name) || (STANDARD.get(name) ?? '');
    return text === '' ? [] : splitUrls(text);
  }

  /** In the order given. An empty text may be among them. */
  list(name: OptionName): string[] {
    const text = this.text(name);
    return text === '' && !this.isGiven(name) ? [] : text.split(',');
  }

  /** Sorted, without duplicates. */
  set(name: OptionName): string[] {
    return [...new Set(this.list(name))].sort();
  }
}
