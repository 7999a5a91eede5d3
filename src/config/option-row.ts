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

export interface OptionRow {
  readonly name: string;
  readonly type: OptionType;
  /** As it would be given on the command line. */
  readonly standard: string;
  /** Its place in a configuration file if that is not its name: `a.b` is b in a; empty: none. */
  readonly inFile?: string;
  /** Has an effect in this version. */
  readonly served: boolean;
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
