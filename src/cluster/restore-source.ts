// What the check at a single member's first start knows of its source: the position of a recovery's, and
// the peer URLs of a restore's.
//
// Unlike predecessors, those members are not listed as removed: a restore can reuse their IDs, and stops
// none of them. Go etcd reads only its own keys of the `cluster` bucket.

import { EMPTY_BYTES, fromUtf8, utf8 } from '../base/bytes.js';
import { parseJson } from '../base/loose-json.js';
import type { Backend } from '../storage/backend/backend.js';
import type { MemberRecord } from './member-record.js';

const KEY = 'restoredFromPeerURLs';
const RECOVERY_KEY = 'recoveredFrom';

/** The last log entry and the revision. `clusterId` is empty for a snapshot file. */
export interface DataPosition {
  readonly clusterId: string;
  readonly term: number;
  readonly index: number;
  readonly revision: number;
  /** The part of `revision` that recoveries, restores and forced starts have added. Releases up to 1.0.0 omit it. */
  readonly raisedBy?: number;
}

export type RecoverySource = DataPosition & { readonly startRevision: number };

export function storeRecoverySource(store: Backend, source: RecoverySource): void {
  const earlier = recoverySourceOf(store);
  // The compaction after an earlier recovery has dropped the newest changes if they were deletions.
  const revision = Math.max(source.revision, earlier?.revision ?? 0);
  const raisedBy = raiseIn(revision, earlier);
  store.put('cluster', RECOVERY_KEY, utf8(JSON.stringify({ ...source, revision, raisedBy })));
}

/** The `raisedBy` of a revision in a database whose latest recovery was from `source`. */
export function raiseIn(revision: number, source: RecoverySource | undefined): number {
  if (source === undefined || revision < source.revision) return 0;
  const latest = revision >= source.startRevision ? source.startRevision - source.revision : 0;
  return (source.raisedBy ?? 0) + latest;
}

/** The revision that the writes alone would have reached. */
export function unraisedRevision({ revision, raisedBy = 0 }: DataPosition): number {
  return revision - raisedBy;
}

export function recoverySourceOf(store: Pick<Backend, 'get'>): RecoverySource | undefined {
  return parseRecoverySource(fromUtf8(store.get('cluster', RECOVERY_KEY) ?? EMPTY_BYTES));
}

export function parseRecoverySource(text = ''): RecoverySource | undefined {
  const source: Partial<RecoverySource> = parseJson(text);
  // A wrong field makes each comparison with it false.
  return typeof source.startRevision === 'number' ? (source as RecoverySource) : undefined;
}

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
