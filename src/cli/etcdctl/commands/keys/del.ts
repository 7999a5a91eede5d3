// `del`: a key or a range of keys. A range given by its end alone waits two seconds first: an end
// is easily taken for a second key.

import { setTimeout as sleep } from 'node:timers/promises';
import {
  type DeleteRangeRequest,
  newDeleteRangeRequest,
} from '../../../../wire/gen/etcdserverpb.js';
import { badArguments } from '../../../command/failure.js';
import type { FlagValues } from '../../../command/flag-set.js';
import { quote } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';
import { keyRangeOf, refuseBothRanges } from '../../../keys/key-range.js';

const REGRET_MS = 2000;

export async function del(call: Invocation): Promise<void> {
  const request = deleteRequestOf(call.byteOperands, call.flags);
  await leaveTimeToRegret(call, call.operands, call.flags);
  const client = await call.connect('del');
  call.print('del', { response: await client.rpc.kv.deleteRange(request, call.limit) });
}

/** `operands` are bytes, one a character. */
export function deleteRequestOf(
  operands: readonly string[],
  flags: FlagValues,
): DeleteRangeRequest {
  if (operands.length === 0 || operands.length > 2) {
    throw badArguments(
      'del command needs one argument as key and an optional argument as range_end',
    );
  }
  refuseBothRanges(flags);
  const range = keyRangeOf(operands, flags);
  return newDeleteRangeRequest({ ...range, prevKv: flags.boolean('prev-kv') });
}

export async function leaveTimeToRegret(
  call: Invocation,
  operands: readonly string[],
  flags: FlagValues,
): Promise<void> {
  const [key = '', end] = operands;
  if (end === undefined || flags.boolean('range')) return;
  call.warn(
    `Warning: Keys between ${quote(key)} and ${quote(end)} will be deleted. ` +
      'Please interrupt the command within next 2 seconds to cancel. ' +
      'You can provide `--range` flag to avoid the delay.',
  );
  await sleep(REGRET_MS);
}
