// Counter values: decimal int64 text. The server and the client's fallback share these rules.

import { latin1 } from './bytes.js';
import { Code, type EtcdError, etcdError, isEtcdError } from './errors.js';

/** The length of -2^63. */
export const COUNTER_BYTES_MAX = 20;

const NOT_A_COUNTER = etcdError(
  Code.failedPrecondition,
  'etcdserver: cannot increment: the value is not a decimal 64-bit integer',
);
const OVERFLOW = etcdError(
  Code.outOfRange,
  'etcdserver: cannot increment: the result would overflow a 64-bit integer',
);

/** A missing key, passed as undefined, counts as 0. */
export function parseCounter(value: Uint8Array | undefined): bigint | EtcdError {
  if (value === undefined) return 0n;
  const text = value.length <= COUNTER_BYTES_MAX ? latin1(value) : '';
  return /^[+-]?\d+$/.test(text) && isInt64(BigInt(text)) ? BigInt(text) : NOT_A_COUNTER;
}

export function addToCounter(value: bigint | EtcdError, delta: bigint): bigint | EtcdError {
  if (isEtcdError(value)) return value;
  return isInt64(value + delta) ? value + delta : OVERFLOW;
}

export function isInt64(value: bigint): boolean {
  return BigInt.asIntN(64, value) === value;
}
