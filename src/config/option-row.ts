// One flag of the server as a row of the option table (options.ts): what it is called, what values
// it takes, what it is when nobody says anything, and whether this version acts on it.

/**
 * 'list' keeps its order, 'set' has none. 'urls' and 'origins' (which may be `*`) are sets of URLs,
 * 'choice' is one of `choices` and 'choices' are some of them.
 */
export type OptionType =
  | 'string'
  | 'bool'
  | 'int'
  | 'uint'
  | 'uint32'
  | 'uint64'
  | 'int64'
  | 'ratio'
  | 'duration'
  | 'urls'
  | 'origins'
  | 'list'
  | 'set'
  | 'gates'
  | 'choice'
  | 'choices';

export interface OptionRow<Name extends string = string> {
  readonly name: Name;
  readonly type: OptionType;
  /** As it would be given on the command line. */
  readonly standard: string;
  /** Its place in a configuration file if that is not its name: `a.b` is b in a; empty: none. */
  readonly inFile?: string;
  /** Has no effect in this version. */
  readonly isUnsupported?: boolean;
  readonly help: string;
  /** Go etcd lacks the flag, so its errors need not match Go's. */
  readonly isExtension?: boolean;
  /** For 'choice' and 'choices'. */
  readonly choices?: readonly string[];
}

export interface OptionGroup {
  readonly title: string;
  readonly rows: readonly OptionRow[];
}

/** Keeps the names in the type of a table, so that the compiler rejects a misspelt one. */
export function optionRows<const Name extends string>(
  rows: readonly OptionRow<Name>[],
): readonly OptionRow<Name>[] {
  return rows;
}

/** The row of a flag that Go etcd lacks. */
export function extension<const Name extends string>(
  name: Name,
  type: OptionType,
  standard: string,
  help: string,
): OptionRow<Name> {
  return { name, type, standard, isExtension: true, help };
}

/** Whether two option names differ at most in case, dashes and plurals. */
export function isNearName(a: string, b: string): boolean {
  const bare = (name: string): string => name.toLowerCase().replace(/[-s]/g, '');
  return bare(a) === bare(b);
}
