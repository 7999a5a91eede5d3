// What changes in a snapshot's database when a new cluster begins with it.
//
// Members, applied position and configuration are those of the new cluster; keys, leases, users,
// roles and alarms stay. The revision may be raised, so that clients which have seen later ones are
// not shown smaller ones: an empty record stands at the new revision, and a compaction up to it is
// scheduled, which the first start runs. Then watches from before are told that they are compacted.
// Source: etcd etcdutl/snapshot/v3_snapshot.go.

import { EMPTY_BYTES, u64BigEndian, utf8 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { COUNTER_END, hex, type Index, type Revision, type Term } from '../../base/units.js';
import { type MemberRecord, memberJson } from '../../cluster/member-record.js';
import type { Backend, BucketName } from '../../storage/backend/backend.js';
import { encodeRevision } from '../../storage/revision-key.js';
import { encodeConfState } from '../../storage/schema.js';
import type { Opened } from '../state/open-database.js';
import { type Predecessor, storePredecessors } from '../../cluster/predecessors.js';
import { storedMembers } from '../../cluster/membership.js';
import { storeRestoreSource } from '../../cluster/restore-source.js';

export interface DatabaseRenewal {
  readonly members: readonly MemberRecord[];
  /** Of the last entry that the new log begins with. */
  readonly position: { readonly index: Index; readonly term: Term };
  /** 0: the revision stays. */
  readonly bumpRevision: number;
  readonly predecessors: readonly Predecessor[];
}

/** Nothing is durable yet; a text says why it cannot be. */
export function renewDatabase(
  { backend, records }: Opened,
  renewal: DatabaseRenewal,
  log: Logger,
): string | undefined {
  const { members, position, bumpRevision } = renewal;
  if (members.length === 1 && renewal.predecessors.length === 0)
    storeRestoreSource(backend, storedMembers(backend));
  log.info('Trimming membership information from the backend...');
  for (const bucket of ['members', 'members_removed'] as const) clearBucket(backend, bucket);
  storePredecessors(backend, renewal.predecessors);
  if (bumpRevision > 0) {
    const latest = latestRevision(records);
    if (latest + bumpRevision >= COUNTER_END) return '--bump-revision is too large';
    raiseRevision(backend, { latest, by: bumpRevision }, log);
  }
  for (const member of members) backend.put('members', hex(member.id), utf8(memberJson(member)));
  backend.put('meta', 'confState', encodeConfState({ ...ONLY_VOTERS, voters: idsOf(members) }));
  backend.put('meta', 'consistent_index', u64BigEndian(position.index));
  backend.put('meta', 'term', u64BigEndian(position.term));
  backend.beginHistory(undefined);
  return undefined;
}

export function latestRevision(records: Opened['records']): Revision {
  // Without any record etcd counts from 0; the members of a cluster must agree, whoever restores.
  return records.newestMain === 1 ? 0 : records.newestMain;
}

const ONLY_VOTERS = { learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };

function idsOf(members: readonly MemberRecord[]): bigint[] {
  return members.map((member) => member.id);
}

function clearBucket(backend: Backend, bucket: BucketName): void {
  const keys: string[] = [];
  backend.scan(bucket, '', undefined, (key) => keys.push(key) > 0);
  for (const key of keys) backend.delete(bucket, key);
}

export function raiseRevision(
  backend: Backend,
  { latest, by }: { readonly latest: Revision; readonly by: number },
  log: Logger,
): void {
  const raised = latest + by;
  log.info('bumping latest revision', {
    'latest-revision': latest,
    'bump-amount': by,
    'new-latest-revision': raised,
  });
  backend.putRevision(raised, 0, false, EMPTY_BYTES);
  log.info('marking revision compacted', { revision: raised });
  backend.put('meta', 'scheduledCompactRev', encodeRevision(raised));
}
