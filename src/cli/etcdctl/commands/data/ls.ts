// `ls`: lists the keys of a cluster.

import { listedPrefixOf, printListing } from '../../../keys/listing.js';
import type { Invocation } from '../../invocation.js';
import { requireTextOrJson } from '../text-output.js';

export async function ls(call: Invocation): Promise<void> {
  const prefix = listedPrefixOf(call.byteOperands);
  await requireTextOrJson(call);
  const client = await call.connect(undefined);
  await printListing(call, (request) => client.rpc.kv.range(request, call.limit), prefix);
}
