// Opens a database and learns its keys in the one pass over the file that opening makes anyway.
//
// Boot opens the member's own that way, and a member that was sent a snapshot the one it got. A
// record that cannot be makes the file a damaged one: it is refused in one line, unchanged.

import type { Logger } from '../../base/log.js';
import { DamagedRecord } from '../../mvcc/damaged-record.js';
import { Restore } from '../../mvcc/restore.js';
import type { Backend, BackendHost, BackendOptions } from '../../storage/backend/backend.js';
import { openBackend } from '../../storage/backend/backend-open.js';
import { countCommit, type StorageMetrics } from '../../storage/metrics.js';
import type { MemberOptions } from '../../config/member-options.js';

/** How the database of a member is kept, wherever it came from. */
export function databaseOptions(
  member: MemberOptions,
  logger: Logger,
  metrics: StorageMetrics,
): Omit<BackendOptions, 'path' | 'onFatal'> {
  return {
    logger,
    batchIntervalMs: member.backendBatchIntervalMs,
    batchOpsMax: member.backendBatchOperationsMax,
    cacheBytes: member.pageCacheBytes,
    valueCacheBytes: member.valueCacheBytes,
    unsafeNoSync: member.unsafeNoFsync,
    unsafeNoLock: member.unsafeNoLock,
    lockWaitMs: member.lockWaitMs,
    onCommit: (timings) => countCommit(metrics, timings),
  };
}

export interface Opened {
  readonly backend: Backend;
  /** What bucket `key` holds. */
  readonly records: Restore;
}

export type OpenedDone = (refusal: string | undefined, opened: Opened | undefined) => void;

/** `cancel` ends a wait for the lock or the pass over the file; `done` then gets a refusal. */
export function openDatabase(
  host: BackendHost,
  options: BackendOptions & { readonly hashSeed: number },
  done: OpenedDone,
): { cancel(): void } {
  const records = new Restore(options.hashSeed);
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
        records.addElement(bytes, keyAt, keyBytes, valueAt, valueBytes);
      } catch (error) {
        if (!(error instanceof DamagedRecord)) throw error;
        damage = error.message;
      }
    },
  };
  return openBackend(host, options, visitors, (refusal, backend) => {
    if (backend === undefined) done(refusal?.message, undefined);
    else if (damage === undefined) done(undefined, { backend, records });
    else {
      backend.abandon();
      done(`the database is corrupt: ${damage}`, undefined);
    }
  });
}
