// What a flag is, as data: its names, the type of its value, and its words in the help.

export interface FlagRow {
  readonly name: string;
  /** One letter, for `-w`. */
  readonly short?: string;
  readonly type: 'bool' | 'string' | 'strings' | 'int' | 'uint' | 'uint32' | 'duration';
  /** The value when nobody gives one, as help shows it; empty: the type's zero. */
  readonly standard: string;
  readonly help: string;
  /** Nothing runs without it. */
  readonly isRequired?: boolean;
  /** Added to a command of Go etcd. Help lists it in a separate section. */
  readonly isExtension?: boolean;
  /** What etcd-ts adds to a flag of Go etcd. Help lists it in that section too. */
  readonly extensionHelp?: string;
  /** A number of seconds, which may also be written as a duration. */
  readonly isSeconds?: boolean;
}

export function flag(
  name: string,
  type: FlagRow['type'],
  help: string,
  more: Partial<
    Pick<
      FlagRow,
      'standard' | 'short' | 'isRequired' | 'isExtension' | 'extensionHelp' | 'isSeconds'
    >
  > = {},
): FlagRow {
  return { name, type, help, standard: '', ...more };
}
