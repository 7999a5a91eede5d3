// Short ways to write operations and compares in the tables of transactions.

import type { Literal } from '../literal.js';

export const EQUAL = 0;
export const GREATER = 1;
export const LESS = 2;
export const NOT_EQUAL = 3;
export const VERSION = 0;
export const CREATE = 1;
export const MOD = 2;
export const VALUE = 3;
export const LEASE = 4;
/** --max-txn-ops of etcd. */
export const OPS_MAX = 128;

export function put(key: string, value: string, more: Literal = {}): Literal {
  return { request_put: { key, value, ...more } };
}

export function get(key: string, more: Literal = {}): Literal {
  return { request_range: { key, ...more } };
}

export function del(key: string, more: Literal = {}): Literal {
  return { request_delete_range: { key, ...more } };
}

export function nested(txn: Literal): Literal {
  return { request_txn: txn };
}

/** The field of a compare that holds the operand, by target. */
const OPERANDS = ['version', 'create_revision', 'mod_revision', 'value', 'lease'];

export function is(key: string, target: number, result: number, operand: string | number): Literal {
  return { key, target, result, [OPERANDS[target]]: operand };
}

/** A transaction that only tells whether one compare holds. */
export function whether(compare: Literal): Literal {
  return {
    compare: [compare],
    success: [get('t/a', { count_only: true })],
    failure: [get('t/b', { count_only: true })],
  };
}
