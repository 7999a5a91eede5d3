// What a planted bug is: a replacement of exact source text, not a patch. It survives moved lines,
// and fails with its name when the text itself has changed. Then plant the same mistake in the new
// text; a bug that cannot be made any more is replaced by one that can.

export interface Edit {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
  /** How often the text stands there; 1 if not given. */
  readonly times?: number;
}

export interface Bug {
  readonly name: string;
  /** How somebody comes to write it. */
  readonly mistake: string;
  readonly simulation:
    | 'keys'
    | 'leases'
    | 'cluster'
    | 'cluster unrest'
    | 'cluster leases'
    | 'disasters'
    | 'damage'
    | 'migration'
    | 'sessions';
  readonly edits: readonly Edit[];
  /**
   * What the judge of that very promise reports: an assertion of the program, or a crash, does not
   * count as caught.
   */
  readonly says: RegExp;
}
