// Reduces a database to the values by which restored members compare their data. It only reads.
//
// The digest covers what decides the effect of later entries. It leaves out old revisions and the time
// that leases have left, which differ between two snapshots of the same data.

import { fromLatin1, utf8 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import type { Job, Jobs } from '../../host/host.js';
import { isNamed, RecordHash } from '../../mvcc/hash.js';
import type { Backend } from '../../storage/backend/backend.js';
import { compactionRevision } from '../../storage/schema.js';
import { decodeLease } from '../../wire/gen/leasepb.js';
import type { Opened } from '../state/open-database.js';
import type { Fingerprint } from './origin-file.js';

const RECORDS_PER_CLOCK_READ = 64;

/** One pass over the records, in slices. */
export function takeFingerprint(
  jobs: Jobs,
  { backend, records }: Opened,
  done: (fingerprint: Fingerprint) => void,
): Job {
  const compactRevision = Math.max(
    compactionRevision(backend, 'finishedCompactRev') ?? -1,
    compactionRevision(backend, 'scheduledCompactRev') ?? -1,
  );
  const revision = Math.max(records.newestMain, compactRevision);
  const source = { backend, index: records.index, fields: records.fields };
  const history = new RecordHash(compactRevision);
  const current = new RecordHash(revision);
  let from = { main: 0, sub: 0 };
  let count = 0;
  let hasKeys = false;
  return jobs.start('high', (pastBudget) => {
    let isPaused = !records.finishSome(pastBudget);
    const visit = (
      main: number,
      sub: number,
      isTombstone: boolean,
      record: Uint8Array,
    ): boolean => {
      const isLive = !isTombstone && isNamed(source, record, revision, { main, sub });
      hasKeys ||= isLive && record.length > 0;
      history.add(main, sub, isTombstone, record, isLive);
      current.add(main, sub, isTombstone, record, isLive);
      from = { main, sub: sub + 1 };
      isPaused = ++count % RECORDS_PER_CLOCK_READ === 0 && pastBudget();
      return !isPaused;
    };
    if (!isPaused) backend.scanRevisions(from, undefined, visit, true);
    if (isPaused) return 'again';
    const digest = `${current.digest().toString(16)}-${digestOfBuckets(backend).toString(16)}`;
    done({ revision, digest, hash: hasKeys ? history.digest() : undefined, compactRevision });
    return 'done';
  });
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
