// Finds the origin of a database that has none in its stamp. It only reads.
//
// Every restore writes the same log, so restored members compare a digest of what decides the effect of
// later entries. It leaves out old revisions and the time that leases have left, which differ between two
// snapshots of the same data.

import { fromLatin1, utf8 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import { parseJson } from '../../base/loose-json.js';
import { configurationOf } from '../../cluster/membership.js';
import { type Disk, DiskError, type Host } from '../../host/host.js';
import { isNamed, RecordHash } from '../../mvcc/hash.js';
import type { Backend } from '../../storage/backend/backend.js';
import type { Origin } from '../../storage/bolt/history-stamp.js';
import { type DataDirPaths, entryPath } from '../../storage/datadir.js';
import { readSmallFile } from '../../storage/small-file.js';
import { decodeLease } from '../../wire/gen/leasepb.js';
import { type Opened, revisionOf } from '../state/open-database.js';

const RECORDS_PER_CLOCK_READ = 64;

/** One pass over the records of a restored database, in slices. `done` runs later. */
export function takeFingerprint(
  { jobs, random, timers }: Host,
  opened: Opened,
  done: (origin: Origin) => void,
): { cancel(): void } {
  const { backend, records } = opened;
  const revision = revisionOf(opened);
  // A single member has no peer that was restored with it.
  if (configurationOf(backend).voters.length === 1)
    return timers.after(0, () => done({ revision, digest: random.u32() }));
  const source = { backend, index: records.index, fields: records.fields };
  const current = new RecordHash(revision);
  let from = { main: 0, sub: 0 };
  let count = 0;
  return jobs.start('high', (pastBudget) => {
    let isPaused = !records.finishSome(pastBudget);
    const visit = (
      main: number,
      sub: number,
      isTombstone: boolean,
      record: Uint8Array,
    ): boolean => {
      const isLive = !isTombstone && isNamed(source, record, revision, { main, sub });
      current.add(main, sub, isTombstone, record, isLive);
      from = { main, sub: sub + 1 };
      isPaused = ++count % RECORDS_PER_CLOCK_READ === 0 && pastBudget();
      return !isPaused;
    };
    if (!isPaused) backend.scanRevisions(from, undefined, visit, true);
    if (isPaused) return 'again';
    const digest = `${current.digest().toString(16)}-${digestOfBuckets(backend).toString(16)}`;
    done(originOf(revision, digest));
    return 'done';
  });
}

/** Release 0.5.0 kept the same fingerprint in member/origin. An unreadable file counts as none. */
export function storedFingerprint(disk: Disk, paths: DataDirPaths): Origin | undefined {
  const path = entryPath(paths, 'origin');
  try {
    const { revision, digest } = parseJson(disk.stat(path) ? readSmallFile(disk, path) : '');
    const isValid = typeof digest === 'string' && Number.isSafeInteger(revision);
    return isValid ? originOf(Number(revision), digest) : undefined;
  } catch (error) {
    if (error instanceof DiskError) return undefined;
    throw error;
  }
}

function originOf(revision: number, digest: string): Origin {
  return { revision, digest: crc32c(0, utf8(digest)) >>> 0 };
}

function digestOfBuckets(backend: Backend): number {
  let crc = 0;
  for (const bucket of ['lease', 'alarm', 'authUsers', 'authRoles', 'auth'] as const) {
    crc = crc32c(crc, utf8(bucket));
    backend.scan(bucket, '', undefined, (key, value) => {
      crc = crc32c(crc, fromLatin1(key));
      crc = crc32c(crc, bucket === 'lease' ? utf8(String(decodeLease(value).ttl)) : value);
      return true;
    });
  }
  return crc >>> 0;
}
