// `put`: a key and its value, which may come from the standard input.

import { fromLatin1 } from '../../../../base/bytes.js';
import { newPutRequest, type PutRequest } from '../../../../wire/gen/etcdserverpb.js';
import { badArguments } from '../../../command/failure.js';
import type { FlagValues } from '../../../command/flag-set.js';
import { parseInteger } from '../../../command/go-text.js';
import type { Invocation } from '../../invocation.js';

export async function put(call: Invocation): Promise<void> {
  const { input } = call.surroundings;
  const request = await putRequestOf(call.byteOperands, call.flags, () => input.whole());
  const client = await call.connect('put');
  call.print('put', { response: await client.rpc.kv.put(request, call.limit) });
}

/** `operands` are bytes, one a character; `rest` is asked for a value that is not among them. */
export async function putRequestOf(
  operands: readonly string[],
  flags: FlagValues,
  rest: () => Promise<Uint8Array>,
): Promise<PutRequest> {
  const [key, given] = operands;
  const ignoreValue = flags.boolean('ignore-value');
  if (key === undefined) throw missingValue();
  if (ignoreValue && given !== undefined) {
    throw badArguments("put command needs only 1 argument when 'ignore-value' is set");
  }
  let value: Uint8Array | undefined = ignoreValue ? new Uint8Array(0) : undefined;
  if (given !== undefined) value = fromLatin1(given);
  if (value === undefined) {
    value = await rest();
    if (value.length === 0) throw missingValue();
  }
  const lease = parseInteger(flags.text('lease'), { base: 16 });
  if (typeof lease === 'string') {
    const hint =
      flags.text('lease') === ''
        ? '\nHint: --lease is empty; give it the ID that "etcdctl lease grant TTL" prints, or leave it out'
        : '';
    throw badArguments(`bad lease ID (${lease}), expecting ID in Hex${hint}`);
  }
  return newPutRequest({
    key,
    value,
    lease,
    prevKv: flags.boolean('prev-kv'),
    ignoreValue,
    ignoreLease: flags.boolean('ignore-lease'),
  });
}

function missingValue(): Error {
  return badArguments('put command needs 1 argument and input from stdin or 2 arguments');
}
