// `--force-new-cluster`: one member that is left goes on alone, with all that it has.
//
// Its whole log counts as committed, and behind it come changes that remove everybody else, so
// that what follows is an ordinary start of an only voter. Cluster and member keep their ids.
// Removals come after our own change, if we are no voter: there must always be one. The new entries
// and a state that commits them go down in one write; a crash before it leaves the old cluster,
// after it the new one. A member that may lack writes applies them offline instead (forced-snapshot.ts).
//
// etcd drops entries that the member does not know to be committed. But the leader answers a client
// before it tells its followers, and a commit is written with the next entries only: there may be
// acknowledged writes among them, and nobody else has them any more. One that was never
// acknowledged may take effect late, as always.
// Source: etcd server/etcdserver/bootstrap.go (bootstrapWALFromSnapshot), server/storage/util.go.

import { utf8 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import { membershipChangeOf } from '../../cluster/conf-change.js';
import { compareIds } from '../../cluster/identity.js';
import { type MemberRecord, memberJson, promotionJson } from '../../cluster/member-record.js';
import { storedMembers } from '../../cluster/membership.js';
import type { Backend } from '../../storage/backend/backend.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import {
  type ConfChange,
  ConfChangeType,
  decodeConfChange,
  encodeConfChange,
  type Entry,
  EntryType,
  type HardState,
  newConfChange,
  newEntry,
} from '../../wire/gen/raftpb.js';

export interface ForcedLog {
  /** All that the log holds from now on, behind the snapshot. */
  readonly entries: Entry[];
  /** The last of them, which are to be written. */
  readonly added: readonly Entry[];
  readonly hardState: HardState;
}

/** Where etcd lets a member be reached that the configuration does not know. */
const UNKNOWN_PEER_URLS = ['http://localhost:2380'];

/** A text says why it cannot be. */
export function forceNewCluster(
  backend: Backend,
  replay: WalReplay,
  log: Logger,
): ForcedLog | string {
  const consistentIndex = backend.consistentIndex();
  const { hardState, entries, nodeId, lastIndex } = replay;
  const first = entries[0]?.index ?? lastIndex + 1;
  if (first > consistentIndex + 1 || lastIndex < consistentIndex) {
    if (lastIndex < consistentIndex) {
      log.error('adjusted commit index is ahead of the last WAL entry', {
        'adjusted-commit-index': consistentIndex,
        'last-wal-entry-index': lastIndex,
      });
    }
    return (
      `--force-new-cluster requires log entries from index ${consistentIndex + 1}; the WAL ` +
      `contains ${first} to ${lastIndex}. To keep the database alone, pass member/snap/db to ` +
      'etcdutl snapshot restore --skip-hash-check'
    );
  }
  const added = changesTo(nodeId, membersAfter(backend, replay)).map((change, at) =>
    newEntry({
      type: EntryType.confChange,
      term: hardState.term,
      index: lastIndex + 1 + at,
      data: encodeConfChange(change),
    }),
  );
  const state = { ...hardState, commit: lastIndex + added.length };
  if (added.length > 0)
    log.warn('--force-new-cluster makes this the only member; remove the flag after this start');
  log.info('forcing restart member', {
    'cluster-id': hex(replay.clusterId),
    'local-member-id': hex(nodeId),
    'wal-commit-index': hardState.commit,
    'commit-index': state.commit,
  });
  return { entries: [...entries, ...added], added, hardState: state };
}

/** Everybody, once the entries that the database does not show yet are applied. */
export function membersAfter(backend: Backend, { entries }: WalReplay): MemberRecord[] {
  const members = new Map(storedMembers(backend).map((member) => [member.id, member]));
  const consistentIndex = backend.consistentIndex();
  for (const { index, type, data } of entries) {
    if (index <= consistentIndex || type !== EntryType.confChange || data === undefined) continue;
    const change = decodeConfChange(data);
    const { nodeId: id } = change;
    const wanted = membershipChangeOf(change);
    const known = members.get(id);
    const record = (wanted && 'member' in wanted && wanted.member) || known || unknownMember(id);
    if (change.type === ConfChangeType.removeNode) members.delete(id);
    else if (change.type !== ConfChangeType.updateNode)
      members.set(id, { ...record, id, isLearner: change.type === ConfChangeType.addLearnerNode });
    else if (known !== undefined) members.set(id, { ...known, peerUrls: record.peerUrls });
  }
  return [...members.values()];
}

function changesTo(localId: MemberId, members: readonly MemberRecord[]): ConfChange[] {
  const others = members.flatMap(({ id }) => (id === localId ? [] : id)).sort(compareIds);
  const removals = others.map((nodeId) => {
    return newConfChange({ type: ConfChangeType.removeNode, nodeId });
  });
  const own = members.find(({ id }) => id === localId);
  if (own?.isLearner === false) return removals;
  // The real server leaves a learner as it is, and can never start again.
  const context = own ? promotionJson(localId) : memberJson(unknownMember(localId));
  const first = { type: ConfChangeType.addNode, nodeId: localId, context: utf8(context) };
  return [newConfChange(first), ...removals];
}

function unknownMember(id: MemberId): MemberRecord {
  return { id, peerUrls: UNKNOWN_PEER_URLS, isLearner: false, name: '', clientUrls: [] };
}
