// Takes a Raft snapshot of a stopped member, whose database no longer follows from its log. A member that
// is added later then receives that database, instead of building other values from the log.

import { WAL_SEGMENT_BYTES } from '../../base/limits.js';
import { silentLogger as logger } from '../../base/log.js';
import { Membership } from '../../cluster/membership.js';
import { DiskError, type Host } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { SnapshotFiles } from '../../storage/snapshot-file.js';
import { openWal } from '../../storage/wal/wal.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import type { V2Store } from '../v2-store/v2-store.js';
import { confStateOf, snapshotCut } from './snapshot-cut.js';

export interface StoppedMember {
  readonly paths: DataDirPaths;
  readonly backend: Backend;
  readonly replay: WalReplay;
  readonly v2Store: V2Store | undefined;
}

/** Does nothing unless the database is at a committed entry of the log. Throws DiskError. */
export function saveOfflineSnapshot(
  { disk, timers, clock }: Host,
  { paths, backend, replay, v2Store }: StoppedMember,
  done: (error: Error | undefined) => void,
): void {
  const [index, term] = [backend.consistentIndex(), backend.consistentTerm()];
  if (index <= replay.snapshot.index || index > replay.hardState.commit || term === 0) {
    done(undefined);
    return;
  }
  const ids = { clusterId: replay.clusterId, localId: replay.nodeId, learnersMax: 0 };
  const membership = v2Store?.membership ?? new Membership({ store: backend, ...ids });
  const state = { membership, v2: { store: v2Store } };
  const ignore = (): void => undefined;
  let isClosing = false;
  let failure: Error | undefined;
  const close = (error?: Error): void => {
    failure ??= error;
    if (isClosing) return;
    isClosing = true;
    wal.close(() => done(failure));
  };
  const wal = openWal(
    {
      ...{ disk, timers, clock, logger, directory: paths.walDir, onFailure: close },
      ...{ segmentBytes: WAL_SEGMENT_BYTES, durableWrites: true },
      observer: { synced: ignore, encoded: ignore, wrote: ignore },
    },
    replay,
  );
  const record = (error: Error | undefined): void => {
    if (error !== undefined || isClosing) close(error);
    else wal.saveSnapshot({ index, term, confState: confStateOf(state) }, close);
  };
  const files = new SnapshotFiles(disk, paths.snapDir, logger);
  try {
    files.save(snapshotCut(state, { index, term }), record);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    close(error);
  }
}
