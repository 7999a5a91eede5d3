// Every guard of a start, for boot and for `etcdutl check`. Nothing here writes.

import { configurationOf, storedClusterVersion } from '../../cluster/membership.js';
import { isAtLeast36 } from '../../cluster/version-rules.js';
import type { Disk } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import { savedLoggedIndex } from '../../storage/backend/checksum-file.js';
import type { DamagedPart } from '../../storage/data-damage.js';
import type { DataDirFacts, DataDirPaths } from '../../storage/datadir.js';
import { checkVerdict } from '../../storage/verdict-file.js';
import { checkLogEnd, selectEntries, type WalReplay } from '../../storage/wal/wal-replay.js';
import type { Entry } from '../../wire/gen/raftpb.js';
import type { Opened } from '../state/open-database.js';
import { changesV2Store, type V2Store } from '../v2-store/v2-store.js';
import {
  checkBackend,
  checkEntries,
  checkEntry,
  checkRecords,
  checkRevisions,
} from './boot-checks.js';
import { type CheckContext, checkEtcd35, checkEtcd36 } from './older-release.js';

export interface Restartable {
  /** Set below cluster version 3.6, at the position of the database. */
  readonly v2Store: V2Store | undefined;
  /** Below cluster version 3.7, they include every membership change in the log. */
  readonly entries: readonly Entry[];
}

export const MISSING_SNAPSHOT_DATABASE =
  "failed to recover v3 backend from snapshot: failed to find database snapshot file (snap: snapshot file doesn't exist)";

/** Checks the directory before any file in it is opened. */
export function checkPlace(
  disk: Disk,
  paths: DataDirPaths,
  facts: DataDirFacts,
): string | undefined {
  const { dataDir, walDir } = paths;
  const there = disk.stat(dataDir);
  if (there !== undefined && there.kind !== 'directory') {
    return `failed to list data directory: ${dataDir} is not a directory`;
  }
  if (facts.hasProxy) {
    return facts.hasMember
      ? 'invalid datadir; both member and proxy directories exist'
      : 'v2 http proxy has already been deprecated in 3.6';
  }
  if (facts.kind === 'fresh' && facts.foreignNames.includes('member.tmp')) {
    return `${dataDir}/member.tmp is an unfinished restore; wait for it or run it again, or delete that directory to start without data`;
  }
  if (facts.kind === 'foreign-wal-dir')
    return `${walDir} contains no WAL and is not an empty directory`;
  return checkVerdict(disk, paths);
}

/** Only an unused database may get a new WAL. etcd 3.4 stores no index until the first v3 write. */
export function checkWithoutWal(backend: Backend, { walDir }: DataDirPaths): string | undefined {
  if (backend.consistentIndex() === 0 && configurationOf(backend).voters.length === 0) return;
  return `the database has applied log entries, but the WAL is missing from ${walDir}; check --wal-dir and its mount or link`;
}

/** Returns the reason for a refusal, or what the start needs. `opened`: the database, if any. */
export function checkRestart(
  context: CheckContext,
  opened: Opened | undefined,
  replay: WalReplay,
): string | Restartable {
  const refusal = opened
    ? checkDatabase(context.paths, opened, replay)
    : checkLostDatabase(context, replay);
  if (refusal !== undefined) return refusal;
  const consistentIndex = opened?.backend.consistentIndex() ?? 0;
  const version = opened && storedClusterVersion(opened.backend);
  const isOlder = version === undefined || version.minor < 7;
  const isNeeded = (entry: Entry): boolean =>
    checkEntry(entry) === undefined
      ? isOlder && changesV2Store(entry)
      : entry.index > consistentIndex;
  const entries = selectEntries(context.host.disk, replay, isOlder ? 0 : consistentIndex, isNeeded);
  if ('kind' in entries) return entries.message;
  const invalid = checkEntries({ ...replay, entries }, consistentIndex);
  if (invalid !== undefined) return invalid;
  if (opened !== undefined && isAtLeast36(version)) {
    return (
      (isOlder && checkEtcd36(context, opened.backend, replay, entries)) || {
        v2Store: undefined,
        entries,
      }
    );
  }
  const v2Store = checkEtcd35(context, opened, replay, entries);
  return typeof v2Store === 'string' ? v2Store : { v2Store, entries };
}

/** The part whose damage explains a refusal by `checkRestart`, if there is one. */
export function damagedPart(
  context: CheckContext,
  opened: Opened | undefined,
  replay: WalReplay,
): DamagedPart | undefined {
  if (lacksEntries(replay, opened?.backend.loggedIndex(replay.nodeId) ?? 0)) return 'log';
  if (opened === undefined) return checkLostDatabase(context, replay) ? 'log' : undefined;
  const { backend, records } = opened;
  if (checkRecords(backend) ?? checkRevisions(backend, records.newestMissing)) return 'database';
  return undefined;
}

/** Whether the WAL ends before entries that it once had. */
export function lacksEntries({ lastIndex, hardState }: WalReplay, loggedIndex: number): boolean {
  return lastIndex < Math.max(loggedIndex, hardState.commit);
}

/** A WAL can rebuild a lost database only if it has not lost its end too. */
function checkLostDatabase({ host, paths }: CheckContext, replay: WalReplay): string | undefined {
  const index = savedLoggedIndex(host.disk, paths.checksumsPath, replay.nodeId);
  if (index <= replay.lastIndex) return undefined;
  return `${paths.dbPath} is missing or empty, and the WAL ends at index ${replay.lastIndex} although it had reached ${index}`;
}

function checkDatabase(
  { dbPath }: DataDirPaths,
  { backend, records }: Opened,
  replay: WalReplay,
): string | undefined {
  const consistentIndex = backend.consistentIndex();
  const schema =
    checkBackend(backend, replay.nodeId) ?? checkRevisions(backend, records.newestMissing);
  if (schema !== undefined) return schema;
  if (replay.snapshot.index > consistentIndex) {
    return `database file (${dbPath} index ${consistentIndex}) does not match with snapshot (index ${replay.snapshot.index})`;
  }
  // Go etcd's database may be ahead of its WAL, but not one that vouches for it.
  const isVouchedFor = backend.loggedIndex(replay.nodeId) > replay.lastIndex;
  const voters = isVouchedFor ? 1 : configurationOf(backend).voters.length;
  return checkLogEnd(replay, { consistentIndex, voters })?.message;
}
