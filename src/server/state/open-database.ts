// Opens a database and learns its keys in the one pass over the file that opening makes anyway.
//
// Boot opens the member's own that way, and a member that was sent a snapshot the one it got. A
// record that cannot be makes the file a damaged one: it is refused in one line, unchanged.

import { BATCH_INTERVAL_MS } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { DamagedRecord } from '../../mvcc/damaged-record.js';
import { Restore } from '../../mvcc/restore.js';
import type { Backend, BackendHost, BackendOptions } from '../../storage/backend/backend.js';
import { openBackend } from '../../storage/backend/backend-open.js';
import { countCommit, type StorageMetrics } from '../../storage/metrics.js';
import { CheckpointStamper } from '../../storage/backend/checkpoint-stamp.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { dataDirPaths } from '../../storage/datadir.js';
import { compactionRevision } from '../../storage/schema.js';
import type { Host } from '../../host/host.js';
import { CheckpointLoading, type SavedCheckpoint } from './checkpoint-loading.js';
import { DatabaseCheck } from './database-check.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { V2Store } from '../v2-store/v2-store.js';

/** The log is cut only behind a commit, so a second between commits would exceed a lower limit. */
const SHORT_LOG_ENTRIES = 1000;

/** How the database of a member is kept, wherever it came from. */
export function databaseOptions(
  member: MemberOptions,
  logger: Logger,
  metrics: StorageMetrics,
): Omit<BackendOptions, 'path' | 'onFatal'> {
  const hasShortLog = member.snapshotCatchupEntries < SHORT_LOG_ENTRIES;
  return {
    logger,
    batchIntervalMs: member.backendBatchIntervalMs || (hasShortLog ? BATCH_INTERVAL_MS : 0),
    batchOpsMax: member.backendBatchOperationsMax,
    cacheBytes: member.pageCacheBytes,
    openBytesMax: member.openBatchBytes,
    unsafeNoSync: member.unsafeNoFsync,
    unsafeNoLock: member.unsafeNoLock,
    lockWaitMs: member.lockWaitMs,
    checksums: member.pageChecksums ? 'verify' : 'off',
    checksumsPath: dataDirPaths({ dataDir: member.dataDir, walDir: '' }).checksumsPath,
    onCommit: (timings) => countCommit(metrics, timings),
  };
}

export interface Opened {
  readonly backend: Backend;
  /** What bucket `key` holds. */
  readonly records: Restore;
  /** Set if most of the database was not read. */
  readonly resumed?: Resumed | undefined;
  /** Added by the caller below cluster version 3.6. */
  readonly v2Store?: V2Store | undefined;
}

export interface Resumed {
  readonly checkpoint: SavedCheckpoint;
  /** The revision that its index is compacted at. */
  readonly compactRevision: number;
  readonly check: DatabaseCheck;
}

export type OpenedDone = (
  refusal: string | undefined,
  opened: Opened | undefined,
  isDamaged?: boolean,
  cause?: Error,
) => void;

/** `cancel` ends a wait for the lock or the pass over the file; `done` then gets a refusal. */
export function openDatabase(
  host: BackendHost,
  options: BackendOptions & { readonly hashSeed: number; readonly isIndexed?: boolean },
  done: OpenedDone,
  loading?: CheckpointLoading,
): { cancel(): void } {
  const fresh = new Restore(options.hashSeed, { isIndexed: options.isIndexed ?? true });
  const records = (): Restore => loading?.loaded?.records ?? fresh;
  let damage: string | undefined;
  const visitors = {
    key: (
      bytes: Uint8Array,
      keyAt: number,
      keyBytes: number,
      valueAt: number,
      valueBytes: number,
    ): void => {
      if (damage !== undefined) return;
      try {
        records().addElement(bytes, keyAt, keyBytes, valueAt, valueBytes);
      } catch (error) {
        if (!(error instanceof DamagedRecord)) throw error;
        damage = error.message;
      }
    },
  };
  return openBackend(host, { ...options, resumption: loading }, visitors, (refusal, backend) => {
    if (backend === undefined)
      done(refusal?.message, undefined, refusal?.kind === 'damaged', refusal?.cause);
    else if (damage === undefined) done(undefined, { backend, records: records() });
    else {
      backend.abandon();
      done(`the database is corrupt: ${damage}`, undefined, true);
    }
  });
}

/** Like `openDatabase`, from the checkpoint in `directory` if the database names one. */
export function resumeDatabase(
  host: Host,
  options: BackendOptions & { readonly hashSeed: number; readonly directory: string },
  done: OpenedDone,
): { cancel(): void } {
  const { logger: log, directory, hashSeed } = options;
  const loading = new CheckpointLoading({ disk: host.disk, log, directory, hashSeed });
  const finish: OpenedDone = (refusal, opened, isDamaged, cause) => {
    loading.close();
    // A failed read or sync of the database is never retried.
    if (loading.loaded === undefined || (opened === undefined && isDamaged !== true)) {
      done(refusal, opened, isDamaged, cause);
      return;
    }
    const { records: _, revision, compactRevision, ...checkpoint } = loading.loaded;
    const problem = opened && compactionProblem(opened.backend, compactRevision);
    if (opened === undefined || problem !== undefined) {
      // Only a full read decides that a database is damaged.
      opened?.backend.abandon();
      loading.reject(problem ?? refusal ?? '');
      opening = openDatabase(host, options, done);
      return;
    }
    const { backend } = opened;
    log.info('loaded index checkpoint', { directory, revision });
    backend.stampWith(new CheckpointStamper(host, log, { directory, ...checkpoint }));
    const check = new DatabaseCheck(backend, opened.records, compactRevision);
    done(undefined, { ...opened, resumed: { checkpoint, compactRevision, check } });
  };
  let opening = openDatabase(host, options, finish, loading);
  return { cancel: () => opening.cancel() };
}

function compactionProblem(backend: Backend, compactRevision: number): string | undefined {
  try {
    const finished = compactionRevision(backend, 'finishedCompactRev') ?? 0;
    const scheduled = compactionRevision(backend, 'scheduledCompactRev') ?? 0;
    if (finished <= compactRevision && compactRevision <= Math.max(finished, scheduled)) return;
    return `it is compacted at revision ${compactRevision}, and the database at ${finished}`;
  } catch (error) {
    if (!(error instanceof DamagedFile)) throw error;
    return error.message;
  }
}

/** The revision that a store will have on this database. */
export function revisionOf({ backend, records }: Opened): number {
  return Math.max(
    records.newestMain,
    compactionRevision(backend, 'finishedCompactRev') ?? 0,
    compactionRevision(backend, 'scheduledCompactRev') ?? 0,
  );
}
