// Repeats writes whose second copy is harmless, so that they outlast a member.

import { kvMethods } from '../../../wire/gen/methods.js';
import { newTxnRequest } from '../../../wire/gen/etcdserverpb.js';
import type { Caller, RequestOptions } from '../../calls/calls.js';
import type { KeySpace } from '../../calls/keys.js';
import { persistently } from '../../calls/waits.js';
import { type Operations, type TxnResult, type TxnSteps, txn } from '../../keyspace/txn.js';

const REPEATABLE_TXN = { ...kvMethods.txn, isRepeatable: true };
/** Go etcd takes 7 s to report a proposal that was lost with its leader. */
const FIRST_TIMEOUT_MS = 2000;
const TIMEOUT_MS_MAX = 30_000;

/** How long a stopping worker waits for its last writes. */
export const LAST_WRITES_MS = 3000;

export interface Store {
  readonly caller: Caller;
  readonly space: KeySpace;
}

/** Repeats a write while members fail, with a timeout that starts short and grows. */
export function repeatPromptly<Result>(
  caller: Caller,
  limits: RequestOptions,
  send: (timeoutMs: number) => Promise<Result>,
): Promise<Result> {
  let attempts = 0;
  return persistently(caller, limits, () =>
    send(Math.min(FIRST_TIMEOUT_MS + 1000 * attempts++, TIMEOUT_MS_MAX)),
  );
}

/** Repeats the transaction while members fail. The result is that of the last copy. */
export async function repeatTxn<
  const Then extends Operations = [],
  const Else extends Operations = [],
>(
  { caller, space }: Store,
  steps: TxnSteps<Then, Else>,
  limits: RequestOptions,
): Promise<TxnResult<Then, Else>> {
  const operation = txn(steps);
  const request = operation.requestOf(space).requestTxn ?? newTxnRequest();
  const responseTxn = await repeatPromptly(caller, limits, (timeoutMs) =>
    caller.unary(REPEATABLE_TXN, request, { ...limits, timeoutMs }),
  );
  return operation.resultOf({ responseTxn }, space);
}
