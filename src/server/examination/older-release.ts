// The guards for a data directory that etcd 3.6 or older may have written. They only read.

import { MIN_PEER_VERSION, minorText } from '../../base/version.js';
import { membershipChangeOf } from '../../cluster/conf-change.js';
import { configurationOf } from '../../cluster/membership.js';
import { isDecided, isTooOld, UPGRADE_PATH } from '../../cluster/version-rules.js';
import type { Host } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import { type DataDirPaths, snapFileName } from '../../storage/datadir.js';
import { readSnapshotFile } from '../../storage/snapshot-file.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import { decodeConfChange, type Entry, EntryType } from '../../wire/gen/raftpb.js';
import type { Opened } from '../state/open-database.js';
import { checkDatabasePosition, roleDifference, v2StoreOf } from '../v2-store/membership-repair.js';
import { type CopyContext, checkV2Copy } from '../v2-store/v2-copy.js';
import { V2Store } from '../v2-store/v2-store.js';

export interface CheckContext {
  readonly host: Pick<Host, 'disk' | 'clock'>;
  readonly paths: DataDirPaths;
  readonly member: CopyContext['member'];
}

/**
 * Returns the v2 store at the position of the database, or the reason for refusing the start.
 * `entries` are all that can change it.
 */
export function checkEtcd35(
  context: CheckContext,
  opened: Opened | undefined,
  replay: WalReplay,
  entries: readonly Entry[],
): V2Store | string {
  const backend = opened?.backend;
  const storeAt = (index: number): V2Store | string => {
    const store = loadV2Store(context, replay);
    if (typeof store === 'string') return store;
    for (const entry of entries) if (entry.index <= index) store.apply(entry, backend);
    store.appliedIndex = index;
    return store;
  };
  // Entries that are not known to be committed may have been acknowledged, too.
  const newest = storeAt(replay.lastIndex);
  if (typeof newest === 'string') return newest;
  const refusal = checkVersion(newest, backend) ?? checkFirstStart(context, newest, opened);
  if (refusal !== undefined) return refusal;
  const consistentIndex = backend?.consistentIndex() ?? 0;
  if (consistentIndex < replay.lastIndex) return storeAt(consistentIndex);
  const unknown = backend && checkDatabasePosition(newest, backend);
  return unknown === undefined
    ? newest
    : `${unknown}; run Go etcd on this directory until the member has caught up, and stop it cleanly`;
}

/** etcd 3.6 inherits a drifted membership, but its Raft follows the log and does not notice. */
export function checkEtcd36(
  context: CheckContext,
  backend: Backend,
  replay: WalReplay,
  entries: readonly Entry[],
): string | undefined {
  const { snapshot, lastIndex } = replay;
  // A WAL record of etcd 3.4 has no ConfState.
  const start = snapshot.confState ?? loadV2Store(context, replay);
  if (typeof start === 'string') return start;
  const initial = start instanceof V2Store ? start.membership.configuration() : start;
  const stored = configurationOf(backend);
  const voters = new Set(initial.voters);
  const learners = new Set(initial.learners);
  for (const { index, type, data } of entries) {
    if (type !== EntryType.confChange || data === undefined) continue;
    if (index > backend.consistentIndex()) break;
    const change = membershipChangeOf(decodeConfChange(data));
    if (change?.kind === 'add') {
      const { id, isLearner } = change.member;
      // A rejected addition is in the log, too.
      const isStored = stored.voters.includes(id) || stored.learners.includes(id);
      if (isStored && !voters.has(id) && !learners.has(id)) (isLearner ? learners : voters).add(id);
    } else if (change?.kind === 'promote' && learners.delete(change.id)) voters.add(change.id);
    else if (change?.kind === 'remove') for (const ids of [voters, learners]) ids.delete(change.id);
  }
  const recorded = { voters: [...voters], learners: [...learners] };
  const difference = roleDifference(stored, 'the database', recorded);
  if (difference === undefined) return undefined;
  if (isUnusedRestoreBy34(backend, replay))
    return `${difference}; etcdctl 3.4 restored this directory and left the old members in its database, so move it aside and restore the snapshot again with \`etcdutl snapshot restore\``;
  const remedy =
    backend.consistentIndex() > lastIndex
      ? 'until the member has caught up'
      : 'and correct `etcdctl member list` with `member remove` or `member promote`';
  return `${difference}; run the latest etcd 3.6 patch release on this directory ${remedy}`;
}

/** Only a restore takes a snapshot in term 1, and since 3.5 its WAL record has a ConfState. */
export function isUnusedRestoreBy34(backend: Backend, { snapshot }: WalReplay): boolean {
  const { term, index, confState } = snapshot;
  return term === 1 && confState === undefined && backend.consistentIndex() === index;
}

function loadV2Store(
  { host, paths }: CheckContext,
  { snapshot, nodeId }: WalReplay,
): V2Store | string {
  if (snapshot.index === 0) return new V2Store(nodeId);
  const path = `${paths.snapDir}/${snapFileName(snapshot)}`;
  const file = host.disk.stat(path) && readSnapshotFile(host.disk, path);
  let store: V2Store | string = 'the file is missing';
  if (file !== undefined) store = 'kind' in file ? file.message : v2StoreOf(file, nodeId);
  if (typeof store !== 'string') return store;
  return (
    `cannot verify the membership and the v2 keys without the v2 store in ${path}: ${store}; ` +
    'run Go etcd on this directory with --snapshot-count=1 until it saves a snapshot, or replace this member'
  );
}

/** etcd 3.4 panics on the first entry that etcd-ts proposes, and again at every restart. */
function checkVersion(store: V2Store, backend: Backend | undefined): string | undefined {
  if (!store.isInUse && !store.wasRunByGo) return undefined;
  const version = store.membership.clusterVersion();
  const isAlone = store.membership.members().length === 1;
  if (version !== undefined && isTooOld(version)) {
    if (isAlone && version.minor === MIN_PEER_VERSION.minor - 1) return undefined;
    return `the cluster version is ${minorText(version)}, and ${UPGRADE_PATH}`;
  }
  // Since 3.5, the database has the term. A restored directory has no version and has never run.
  const mayBe34 = version !== undefined && store.wasRunByGo && !backend?.consistentTerm();
  if (isAlone || isDecided(version) || !mayBe34) return undefined;
  return `the cluster version is not decided, the database is not one of etcd 3.5, and ${UPGRADE_PATH}`;
}

/** A later restart is no switch, and must not cost the cluster a member: `V2Handover` takes over. */
function checkFirstStart(
  { host, member }: CheckContext,
  store: V2Store,
  opened: Opened | undefined,
): string | undefined {
  if (!store.wasRunByGo) return undefined;
  opened?.records.finish();
  const database = opened && { backend: opened.backend, index: opened.records.index };
  return checkV2Copy(store, { database, member, nowMs: host.clock.wallUs() / 1000 });
}
