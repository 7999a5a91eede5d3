// Transactions: conditions, what to do if all of them hold, and what otherwise; one revision for
// all. The results have the types of the operations that were given.

import {
  type Compare,
  newCompare,
  newRequestOp,
  newTxnRequest,
  newTxnResponse,
  type TxnRequest,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import type { Key, Keys, KeySpace } from '../calls/keys.js';
import { kvMethods } from '../../wire/gen/methods.js';
import type { LeaseLike, Operation, Value } from '../calls/operations.js';
import {
  arrayOf,
  asBytes,
  asInteger,
  asIs,
  asReference,
  type Checks,
  checkOptions,
  isRecord,
  objectWith,
  oneOf,
  rejectArgument,
} from '../calls/arguments.js';
import { sendReads } from './reads.js';
import { retained } from '../calls/ownership.js';
import type { Unchecked } from '../calls/unchecked.js';

export type Operations = readonly Operation<unknown>[];
export type Results<Steps extends Operations> = {
  readonly [At in keyof Steps]: Steps[At] extends Operation<infer Result> ? Result : never;
};

export interface TxnSteps<Then extends Operations, Else extends Operations> {
  /** All of them must hold; without any, they do. */
  readonly if?: readonly Condition[] | undefined;
  readonly then?: Then | undefined;
  readonly else?: Else | undefined;
}

export type TxnResult<Then extends Operations, Else extends Operations> =
  | { readonly succeeded: true; readonly revision: number; readonly results: Results<Then> }
  | { readonly succeeded: false; readonly revision: number; readonly results: Results<Else> };

/** About one key; made by `compare`, `exists` and `missing`. */
export type Condition = (space: KeySpace) => Compare;

const RELATIONS = { '=': 0, '>': 1, '<': 2, '!=': 3 } as const;
const TARGETS = { version: 0, createRevision: 1, modRevision: 2, value: 3, lease: 4 } as const;

export interface Operands<LeaseOption = Unchecked> {
  readonly version: number;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly value: Value;
  readonly lease: LeaseOption;
}

/** `compare('a', 'version', '=', 3)`. A key that does not exist has version and revisions 0. */
export function compare<Target extends keyof Operands>(
  keys: Keys,
  target: Target,
  relation: keyof typeof RELATIONS,
  operand: Operands<LeaseLike>[Target],
): Condition {
  const field = asTarget(target, 'target');
  const isEquality = ['==', '==='].includes(relation);
  const fields: Partial<Compare> = {
    result: RELATIONS[isEquality ? '=' : asRelation(relation, 'operator')],
    target: TARGETS[field],
    // `found?.modRevision` of a missing key is undefined, and compares as 0.
    [field]: OPERANDS[field](field === 'value' ? retained(operand) : (operand ?? 0), 'operand'),
  };
  const ownKeys = retained(keys);
  return (space) => newCompare({ ...fields, ...space.range(ownKeys) });
}

const OPERANDS: Checks = {
  version: asInteger,
  createRevision: asInteger,
  modRevision: asInteger,
  value: asBytes,
  lease: asReference,
};
const asTarget = oneOf(Object.keys(TARGETS) as (keyof Operands)[]);
const asRelation = oneOf(Object.keys(RELATIONS) as (keyof typeof RELATIONS)[]);
const CONDITION = 'a condition made by compare(), exists() or missing()';
const asOperations = arrayOf(
  objectWith('requestOf', 'an operation made by get(), list(), put(), del() or txn()'),
);
const STEP_CHECKS: Checks = { if: arrayOf(asIs), then: asOperations, else: asOperations };

export function exists(key: Key): Condition {
  return compare(key, 'createRevision', '!=', 0);
}

export function missing(key: Key): Condition {
  return compare(key, 'createRevision', '=', 0);
}

export function checkSteps<Steps>(steps: Steps): Steps {
  const accepted = 'an object with the arrays if, then and else';
  if (!isRecord(steps)) rejectArgument('steps', accepted, steps);
  // Ignoring a misnamed list of conditions would make the writes unconditional.
  for (const name in steps) {
    if (name in STEP_CHECKS || !(Array.isArray(steps[name]) || typeof steps[name] === 'function'))
      continue;
    rejectArgument('steps', `${accepted}, without ${JSON.stringify(name)}`, steps);
  }
  return checkOptions(steps, STEP_CHECKS, 'steps');
}

function txnRequest(steps: TxnSteps<Operations, Operations>, space: KeySpace): TxnRequest {
  return newTxnRequest({
    compare: (steps.if ?? []).map((condition, at) => {
      const made = typeof condition === 'function' ? condition(space) : undefined;
      return typeof made?.key === 'string'
        ? made
        : rejectArgument(`steps.if[${at}]`, CONDITION, condition);
    }),
    success: (steps.then ?? []).map((operation) => operation.requestOf(space)),
    failure: (steps.else ?? []).map((operation) => operation.requestOf(space)),
  });
}

function txnResult<Then extends Operations, Else extends Operations>(
  steps: TxnSteps<Then, Else>,
  { succeeded, responses, header }: TxnResponse,
  space: KeySpace,
): TxnResult<Then, Else> {
  const operations: Operations = (succeeded ? steps.then : steps.else) ?? [];
  // etcd leaves the header of a nested transaction empty.
  for (const { responseTxn } of responses)
    if (responseTxn !== undefined) responseTxn.header = header;
  const results = operations.map((operation, at) => operation.resultOf(responses[at] ?? {}, space));
  // Each result was made by the operation in its place, whose type it has.
  return { succeeded, revision: header?.revision ?? 0, results } as unknown as TxnResult<
    Then,
    Else
  >;
}

/** A transaction as an operation of another one. */
export function txn<const Then extends Operations = [], const Else extends Operations = []>(
  given: TxnSteps<Then, Else>,
): Operation<TxnResult<Then, Else>> {
  const steps = checkSteps(given);
  return {
    requestOf: (space) => newRequestOp({ requestTxn: txnRequest(steps, space) }),
    resultOf: ({ responseTxn }, space) => txnResult(steps, responseTxn ?? newTxnResponse(), space),
  };
}

export async function runTxn<Then extends Operations, Else extends Operations>(
  caller: Caller,
  space: KeySpace,
  givenSteps: TxnSteps<Then, Else>,
  givenOptions: RequestOptions | undefined,
): Promise<TxnResult<Then, Else>> {
  const steps = checkSteps(givenSteps);
  const options = checkOptions(givenOptions);
  const request = txnRequest(steps, space);
  const send = (limits: RequestOptions): Promise<TxnResponse> =>
    caller.unary(kvMethods.txn, request, limits);
  const ranges = [...request.success, ...request.failure].map(({ requestRange }) => requestRange);
  const response =
    ranges.length > 0 && ranges.every((range) => range !== undefined)
      ? sendReads(caller, ranges, options, send)
      : send(options);
  return txnResult(steps, await response, space);
}
