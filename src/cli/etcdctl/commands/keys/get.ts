// `get`: a key or a range of keys, as one answer or as a stream that is put together.

import type { Client } from '../../../../client/client.js';
import {
  newRangeResponse,
  type RangeRequest,
  type RangeResponse,
} from '../../../../wire/gen/etcdserverpb.js';
import { checkGetFormat, rangeRequestOf } from '../../../keys/range-request.js';
import type { Invocation } from '../../invocation.js';

export async function get(call: Invocation): Promise<void> {
  const { flags } = call;
  const request = rangeRequestOf(call.byteOperands, flags);
  const client = await call.connect('get');
  checkGetFormat(flags);
  const response = flags.boolean('stream')
    ? await streamedRange(client, request, call.limit)
    : await client.rpc.kv.range(request, call.limit);
  call.print('get', {
    response,
    valuesOnly: flags.boolean('print-value-only'),
    keysOnly: request.keysOnly,
  });
}

async function streamedRange(
  client: Client,
  request: RangeRequest,
  limit: { readonly timeoutMs: number },
): Promise<RangeResponse> {
  const whole = newRangeResponse();
  for await (const { rangeResponse } of client.rpc.kv.rangeStream(request, limit)) {
    if (rangeResponse === undefined) continue;
    for (const kv of rangeResponse.kvs) whole.kvs.push(kv);
    whole.header = rangeResponse.header ?? whole.header;
    whole.more = rangeResponse.more || whole.more;
    whole.count = rangeResponse.count || whole.count;
  }
  return whole;
}
