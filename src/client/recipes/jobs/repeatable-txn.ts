// Sends transactions whose conditions make a second copy harmless, so that they outlast a member.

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

/** How long a stop waits for its last writes. With the revocation, a stop in an outage takes under 10 s. */
export const LAST_WRITES_MS = 3000;

export interface Store {
  readonly caller: Caller;
  readonly space: KeySpace;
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
  let attempts = 0;
  const responseTxn = await persistently(caller, limits, () => {
    const timeoutMs = Math.min(FIRST_TIMEOUT_MS + 1000 * attempts++, TIMEOUT_MS_MAX);
    return caller.unary(REPEATABLE_TXN, request, { ...limits, timeoutMs });
  });
  return operation.resultOf({ responseTxn }, space);
}
