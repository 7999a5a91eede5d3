// The transaction that stores a counter. It uses only operations that Go etcd applies.

import { fromLatin1 } from '../base/bytes.js';
import type { Revision } from '../base/units.js';
import {
  CompareTarget,
  newCompare,
  newPutRequest,
  newRequestOp,
  newTxnRequest,
  type TxnRequest,
} from './gen/etcdserverpb.js';

/** Writes `value` if the key is still at `modRevision` (0: missing), and keeps its lease. */
export function counterSwap(key: string, modRevision: Revision, value: bigint): TxnRequest {
  const put = { key, value: fromLatin1(String(value)), ignoreLease: modRevision !== 0 };
  return newTxnRequest({
    compare: [newCompare({ key, target: CompareTarget.mod, modRevision })],
    success: [newRequestOp({ requestPut: newPutRequest(put) })],
  });
}

/** The key of a transaction that has the shape of a counter swap. */
export function swappedKey({ compare, success }: TxnRequest): string | undefined {
  if (compare.length !== 1 || success.length !== 1) return undefined;
  const [{ key, target }] = compare;
  return target === CompareTarget.mod && success[0].requestPut?.key === key ? key : undefined;
}
