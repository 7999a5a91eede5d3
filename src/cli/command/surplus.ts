// Rejects operands that a command would not use, or would misread. With Go's etcdctl,
// `put motd back at noon` stores `back`, and `defrag HOST` defragments the default endpoint.

import type { AnyRow } from './command-row.js';
import { badArguments } from './failure.js';

/**
 * Empty operands carry no input. Neither does the `true` of `--cluster true`, because the flag alone
 * has that effect. The error does not repeat the operands, which may be part of a secret.
 */
export function refuseSurplus(
  { name, operandLimit }: Pick<AnyRow, 'name' | 'operandLimit'>,
  operands: readonly string[],
  args: readonly string[] = [],
): void {
  if (operandLimit === undefined) return;
  const surplus = operands.slice(operandLimit.count).filter((operand) => operand !== '');
  const echoes = args.filter((arg, at) => arg === 'true' && /^-[^=]+$/.test(args[at - 1] ?? ''));
  if (surplus.length <= echoes.length && surplus.every((operand) => operand === 'true')) return;
  const count = `${surplus.length} argument${surplus.length > 1 ? 's' : ''}`;
  const advice = surplus.includes('false') ? 'write a boolean flag as --flag=false, or ' : '';
  throw badArguments(`${name} has ${count} too many; ${advice}${operandLimit.advice}`);
}

const TRUE = /^(1|t|true|yes)$/i;
const FALSE = /^(0|f|false|no)$/i;

/** In `del KEY --prev-kv true`, the flag's value would become the end of a range. */
export function refuseFlagValueAsRangeEnd(
  { operands: usage = '' }: Pick<AnyRow, 'operands'>,
  operands: readonly string[],
  args: readonly string[],
): void {
  const end = operands.slice(1).find((operand) => TRUE.test(operand) || FALSE.test(operand));
  if (!usage.includes('range_end') || end === undefined) return;
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  // In `get 0 1 --limit 1`, the range has its own `1`.
  const flags = own.filter((arg, at) => /^-[^=]+$/.test(arg) && own[at + 1] === end);
  const count = args.filter((arg) => arg === end).length - Number(operands[0] === end);
  if (flags.length === 0 || flags.length < count) return;
  const [flag] = flags;
  throw badArguments(
    `${end} after ${flag} would be the end of a range; write ${flag}=${TRUE.test(end)}, or put the range before the flag`,
  );
}
