// Carries out what an examination has found that a starting member can correct from its own files.

import { assert } from '../../base/assert.js';
import type { Logger } from '../../base/log.js';
import type { Host } from '../../host/host.js';
import { type DataDirPaths, snapDbName } from '../../storage/datadir.js';
import { removeVerdict } from '../../storage/verdict-file.js';
import { makeReplayedDurable } from '../../storage/wal/wal.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import type { Finding } from '../examination/findings.js';

interface HealingPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly paths: DataDirPaths;
}

/** Throws DiskError. An outdated database needs no step: the member applies the entries that it lacks. */
export function heal(
  { host, log, paths }: HealingPorts,
  finding: Finding,
  replay: WalReplay,
): void {
  if (finding.kind === 'received-database') {
    assert(finding.file.endsWith(snapDbName(replay.snapshot.index)), 'the WAL names this database');
    // The log must still have the snapshot when this database has taken the place of the old one.
    makeReplayedDurable(host.disk, replay);
    host.disk.renameNow(finding.file, paths.dbPath);
    host.disk.syncDirectoryNow(paths.snapDir);
    log.info('recovered v3 backend from snapshot', { 'snapshot-index': replay.snapshot.index });
    return;
  }
  if (['stale-verdict', 'lifted-verdict'].includes(finding.kind)) removeVerdict(host.disk, paths);
  if (finding.kind === 'lifted-verdict') return;
  log.warn('recovered from the files of this member; check the disk', { reason: finding.evidence });
}
