// Go's etcdctl silently ignores the arguments of `put` and `get` after the second.

import type { KeyCall } from './key-call.js';

const ADVICE = {
  put: 'the value; quote a value that contains spaces',
  get: 'the range end; it reads one key or one range',
};

/** The arguments are not repeated, because they may be part of a secret. */
export function warnOfSurplus(
  call: KeyCall,
  command: keyof typeof ADVICE,
  operands: readonly string[],
): void {
  const count = operands.length - 2;
  if (count <= 0) return;
  call.warn(
    `Warning: ${command} ignores ${count} argument${count > 1 ? 's' : ''} after ${ADVICE[command]}`,
  );
}
