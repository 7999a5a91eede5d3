// What a recovery would lose of the v2 store of etcd 3.5, which only a member's .snap files and WAL have.

import { RESTORATION_CACHE_BYTES } from '../../base/limits.js';
import { silentLogger } from '../../base/log.js';
import { storedClusterVersion } from '../../cluster/membership.js';
import { isAtLeast36 } from '../../cluster/version-rules.js';
import type { Host } from '../../host/host.js';
import { BackupError } from '../../host/object-store.js';
import { type Opened, openDatabase } from '../../server/state/open-database.js';
import { v2StoreOf } from '../../server/v2-store/membership-repair.js';
import { uncopiedV2Keys } from '../../server/v2-store/v2-copy.js';
import { V2Store } from '../../server/v2-store/v2-store.js';
import { readSnapshotFile } from '../../storage/snapshot-file.js';
import { type DirectorySurvey, snapFiles } from '../salvage/directory-survey.js';

/** `path` is the recovered database. Throws BackupError or DiskError. */
export async function findV2Loss(
  host: Host,
  directory: DirectorySurvey,
  path: string,
): Promise<string | undefined> {
  const { backend, records } = await open(host, path);
  try {
    if (isAtLeast36(storedClusterVersion(backend))) return undefined;
    const store = latestV2Store(directory);
    if (store === undefined) return 'its v2 store is damaged, and may have keys';
    records.finish();
    return uncopiedV2Keys(store, { backend, index: records.index }, host.clock.wallUs() / 1000);
  } finally {
    backend.abandon();
  }
}

function open(host: Host, path: string): Promise<Opened> {
  return new Promise((resolve, reject) => {
    const fail = (message = ''): void => reject(new BackupError(message));
    const options = {
      path,
      file: host.disk.open(path, { mode: 'read' }),
      logger: silentLogger,
      cacheBytes: RESTORATION_CACHE_BYTES,
      hashSeed: host.random.u32(),
      onFatal: (error: Error) => fail(error.message),
    };
    openDatabase(host, options, (refusal, opened) => (opened ? resolve(opened) : fail(refusal)));
  });
}

/** Undefined if a part of it is lost. */
function latestV2Store(directory: DirectorySurvey): V2Store | undefined {
  const { log, lastIndex } = directory;
  const store = savedV2Store(directory);
  if (store === undefined) return undefined;
  const span = { from: store.appliedIndex + 1, to: lastIndex };
  if (log.missing(span).length > 0) return undefined;
  for (const entry of log.entries(span)) store.apply(entry, undefined);
  return store;
}

function savedV2Store(directory: DirectorySurvey): V2Store | undefined {
  const { host, damage } = directory;
  const isIntact = (path: string): boolean => !damage.some(({ file }) => file === path);
  const path = snapFiles(directory, '.snap').filter(isIntact).sort().at(-1);
  if (path === undefined) return new V2Store(0n);
  const snapshot = readSnapshotFile(host.disk, path);
  const store = 'kind' in snapshot ? undefined : v2StoreOf(snapshot, 0n);
  return typeof store === 'string' ? undefined : store;
}
