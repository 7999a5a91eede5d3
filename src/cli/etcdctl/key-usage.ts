// Measures the space that keys use. An etcd-ts member computes it; from Go etcd they are downloaded.

import { Code } from '../../base/errors.js';
import { type UsageQuery, UsageTally } from '../../base/usage-tally.js';
import { type Client, EtcdError } from '../../client/client.js';
import type { Invocation } from './invocation.js';
import { prefixRange } from '../keys/key-range.js';
import type { Report } from '../keys/usage-report.js';
import { type ReadRange, scanKeys } from '../../transfer/key-scan.js';

export async function measure(
  call: Invocation,
  client: Client,
  read: ReadRange,
  query: UsageQuery,
): Promise<Report> {
  // The scan has no time limit by default, so an unreachable endpoint must fail before it.
  await client.rpc.cluster.memberList({}, call.limit);
  try {
    return { ...(await client.rpc.usage.keyUsage(query, call.givenLimit)), hasHistory: true };
  } catch (error) {
    if (!(error instanceof EtcdError) || error.code !== Code.unimplemented) throw error;
  }
  call.warn('Warning: this endpoint cannot compute usage; downloading the keys, without history');
  const tally = new UsageTally(query);
  const range = { ...prefixRange(query.prefix), serializable: true };
  for await (const { key, value } of scanKeys(read, range)) {
    tally.add(key, value.length, true);
  }
  return { ...tally.summary(), hasHistory: false };
}
