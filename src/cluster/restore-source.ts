// The peer URLs of the cluster that a single member was restored from, for the check at its first start.
//
// Unlike predecessors, those members are not listed as removed: a restore can reuse their IDs, and stops
// none of them. Go etcd reads only its own keys of the `cluster` bucket.

import { EMPTY_BYTES, fromUtf8, utf8 } from '../base/bytes.js';
import type { Backend } from '../storage/backend/backend.js';
import type { MemberRecord } from './member-record.js';

const KEY = 'restoredFromPeerURLs';

/** The snapshot of a single member needs no record, but must not pass on an older one. */
export function storeRestoreSource(
  store: Pick<Backend, 'put' | 'delete'>,
  members: readonly MemberRecord[],
): void {
  const urls = members.flatMap(({ peerUrls }) => peerUrls);
  if (members.length > 1) store.put('cluster', KEY, utf8(urls.join()));
  else store.delete('cluster', KEY);
}

export function restoreSourceUrls(store: Pick<Backend, 'get'>): string[] {
  return fromUtf8(store.get('cluster', KEY) ?? EMPTY_BYTES).match(/[^,]+/g) ?? [];
}
