// Rejects operands that a command would not use, or would misread. With Go's etcdctl,
// `put motd back at noon` stores `back`, and `defrag HOST` defragments the default endpoint.

import type { AnyRow } from './command-row.js';
import { badArguments } from './failure.js';
import type { ParsedFlags } from './flag-set.js';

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

const TRUE = /^(1|t|y|true|yes|on)$/i;
const FALSE = /^(0|f|n|false|no|off)$/i;

/**
 * In `del KEY --prev-kv true`, the flag's value would become the end of a range, and in
 * `del --prev-kv True KEY` its start. A single character is a common start, as in `get --keys-only 0 z`.
 */
export function refuseFlagValueInRange(
  { operands: usage = '' }: Pick<AnyRow, 'operands'>,
  { operands, bareFlags }: ParsedFlags,
): void {
  if (!usage.includes('range_end') || operands.length < 2) return;
  for (const [index, flag] of bareFlags) {
    const word = (operands[index] ?? '').trim();
    const isBoolean = TRUE.test(word) || FALSE.test(word);
    if (!isBoolean || (index === 0 && word.length === 1)) continue;
    throw badArguments(
      `${word} after ${flag} would be part of a range; write ${flag}=${TRUE.test(word)}, or put the range before the flag`,
    );
  }
}
