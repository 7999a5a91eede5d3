// Gives a database the origin of its history while the member boots.

import type { Logger } from '../../base/log.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { Host } from '../../host/host.js';
import { BOOTSTRAPPED, type Origin } from '../../storage/bolt/history-stamp.js';
import { type DataDirPaths, entryPath } from '../../storage/datadir.js';
import { hasData, isJustRestored } from '../examination/database-match.js';
import type { Opened } from '../state/open-database.js';
import { storedFingerprint, takeFingerprint } from './fingerprint.js';

export interface OriginPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly member: Pick<MemberOptions, 'checksRestore'>;
  readonly paths: DataDirPaths;
}

/** Returns undefined if it is complete at once, and then does not call `done`. */
export type OriginStep = (
  ports: OriginPorts,
  opened: Opened,
  done: () => void,
) => { cancel(): void } | undefined;

/** Nothing is written. */
export const findOrigin: OriginStep = ({ host, log, member, paths }, opened, done) => {
  const { backend } = opened;
  const { origin, last } = backend.history();
  if (!member.checksRestore) {
    // Restores that the operator has let serve together must not be kept apart when the flag is removed.
    if (origin?.digest) backend.beginHistory({ ...origin, digest: 0 }, backend.history());
    return undefined;
  }
  if (origin !== undefined || last !== undefined) return undefined;
  if (!isJustRestored(opened)) {
    backend.beginHistory(unstampedOrigin(host, paths, opened));
    return undefined;
  }
  log.info('hashing the restored data to compare it with the other members');
  return takeFingerprint(host, opened, (found) => {
    backend.beginHistory(found);
    done();
  });
};

/** Before the log grows, so that a restored database without an origin is known to be unused. Throws DiskError. */
export const storeOrigin: OriginStep = ({ host: { disk }, paths }, opened, done) => {
  if (!isJustRestored(opened)) return undefined;
  const outdated = entryPath(paths, 'origin');
  if (disk.stat(outdated) !== undefined) disk.removeNow(outdated);
  opened.backend.commitStamp(done);
  return { cancel: () => opened.backend.abandon() };
};

function unstampedOrigin({ disk }: Host, paths: DataDirPaths, opened: Opened): Origin | undefined {
  if (hasData(opened)) return storedFingerprint(disk, paths);
  return opened.backend.consistentTerm() === 1 ? BOOTSTRAPPED : undefined;
}
