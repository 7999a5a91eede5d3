// Ranges of keys as people ask for them: one key, a prefix, everything from a key on.
//
// Keys are bytes, held one a character as everywhere in this program. An empty key cannot be asked
// for, so with --prefix or --from-key it stands for the whole key space.

import { prefixRange } from '../../client/calls/keys.js';
import { badArguments } from '../command/failure.js';
import type { FlagValues } from '../command/flag-set.js';

export { prefixRange };

/** The end that means: no end. */
export const OPEN_END = '\0';

export interface KeyRange {
  readonly key: string;
  readonly rangeEnd: string;
}

/** What `get` and `del` make of a key, perhaps an end, and their flags. */
export function keyRangeOf(operands: readonly string[], flags: FlagValues): KeyRange {
  const [key = '', end] = operands;
  const isPrefix = flags.boolean('prefix');
  const isFrom = flags.boolean('from-key');
  if (end !== undefined && (isPrefix || isFrom)) {
    throw badArguments(
      'too many arguments, only accept one argument when `--prefix` or `--from-key` is set',
    );
  }
  if (isPrefix) return prefixRange(key);
  if (isFrom) return { key: key === '' ? OPEN_END : key, rangeEnd: OPEN_END };
  return { key, rangeEnd: end ?? '' };
}

/** Asked for before anything else is looked at. */
export function refuseBothRanges(flags: FlagValues): void {
  if (flags.boolean('prefix') && flags.boolean('from-key')) {
    throw badArguments('`--prefix` and `--from-key` cannot be set at the same time, choose one');
  }
}
