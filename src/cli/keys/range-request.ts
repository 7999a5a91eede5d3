// Turns the operands and flags of `get` into a Range request.

import {
  newRangeRequest,
  type RangeRequest,
  SortOrder,
  SortTarget,
} from '../../wire/gen/etcdserverpb.js';
import { badArguments, ExitCode, Failure } from '../command/failure.js';
import type { FlagValues } from '../command/flag-set.js';
import { keyRangeOf, refuseBothRanges } from './key-range.js';

const ORDERS: Readonly<Record<string, number>> = {
  '': SortOrder.none,
  ASCEND: SortOrder.ascend,
  DESCEND: SortOrder.descend,
};

const TARGETS: Readonly<Record<string, number>> = {
  '': SortTarget.key,
  CREATE: SortTarget.create,
  KEY: SortTarget.key,
  MODIFY: SortTarget.mod,
  VALUE: SortTarget.value,
  VERSION: SortTarget.version,
};

/** `operands` are bytes, one a character. */
export function rangeRequestOf(operands: readonly string[], flags: FlagValues): RangeRequest {
  if (operands.length === 0) {
    throw badArguments(
      'get command needs one argument as key and an optional argument as range_end',
    );
  }
  refuseBothRanges(flags);
  if (flags.boolean('keys-only') && flags.boolean('count-only')) {
    throw badArguments(
      '`--keys-only` and `--count-only` cannot be set at the same time, choose one',
    );
  }
  const serializable = flags.isDeclared('consistency') && isSerializable(flags);
  const range = keyRangeOf(operands, flags);
  return newRangeRequest({
    ...range,
    ...sortOf(flags),
    ...revisionsOf(flags),
    serializable,
    limit: flags.integer('limit'),
    revision: Math.max(0, flags.integer('rev')),
    keysOnly: flags.boolean('keys-only'),
    countOnly: flags.boolean('count-only'),
  });
}

/** Rejects the flags of `get` that its output format cannot honor. */
export function checkGetFormat(flags: FlagValues): void {
  const format = flags.text('write-out');
  if (flags.boolean('count-only') && format !== 'fields') {
    throw badArguments('--count-only is only for `--write-out=fields`');
  }
  if (flags.boolean('print-value-only') && format !== 'simple' && format !== 'yaml') {
    throw badArguments('print-value-only is only for `--write-out=simple`');
  }
}

export function isSerializable(flags: FlagValues): boolean {
  const consistency = flags.text('consistency');
  if (consistency !== 's' && consistency !== 'l') {
    throw new Failure(ExitCode.badFeature, `unknown consistency flag "${consistency}"`);
  }
  return consistency === 's';
}

function sortOf(flags: FlagValues): Pick<RangeRequest, 'sortOrder' | 'sortTarget'> {
  const sortOrder = ORDERS[flags.text('order').toUpperCase()];
  if (sortOrder === undefined) {
    throw new Failure(ExitCode.badFeature, `bad sort order ${flags.text('order')}`);
  }
  const sortTarget = TARGETS[flags.text('sort-by').toUpperCase()];
  if (sortTarget === undefined) {
    throw new Failure(ExitCode.badFeature, `bad sort target ${flags.text('sort-by')}`);
  }
  // Keys come in this order anyway; said aloud it would cost the server a sort.
  const isNatural = sortTarget === SortTarget.key && sortOrder === SortOrder.ascend;
  return { sortTarget, sortOrder: isNatural ? SortOrder.none : sortOrder };
}

type RevisionBounds = Pick<
  RangeRequest,
  'minCreateRevision' | 'maxCreateRevision' | 'minModRevision' | 'maxModRevision'
>;

function revisionsOf(flags: FlagValues): RevisionBounds {
  const bounds = {
    minCreateRevision: Math.max(0, flags.integer('min-create-rev')),
    maxCreateRevision: Math.max(0, flags.integer('max-create-rev')),
    minModRevision: Math.max(0, flags.integer('min-mod-rev')),
    maxModRevision: Math.max(0, flags.integer('max-mod-rev')),
  };
  refuseEmpty('Create', bounds.minCreateRevision, bounds.maxCreateRevision);
  refuseEmpty('Mod', bounds.minModRevision, bounds.maxModRevision);
  return bounds;
}

function refuseEmpty(which: string, least: number, most: number): void {
  if (most > 0 && least > most) {
    const words = `getMin${which}Rev(=${least}) > getMax${which}Rev(=${most})`;
    throw new Failure(ExitCode.badFeature, words);
  }
}
