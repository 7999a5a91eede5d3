// What `snapshot status` tells of a database: one pass over all of it, page by page, as a server
// opens it.
//
// The hash runs over names, keys and values of all buckets in order, so two snapshots of the same
// moment have the same. Keys are counted as a reader sees them: without what is deleted.
// Source: etcd etcdutl/snapshot/v3_snapshot.go (Status).

import { latin1 } from '../../base/bytes.js';
import { parseVersion, versionText } from '../../base/version.js';
import type { DiskFile } from '../../host/host.js';
import { DamagedRecord } from '../../mvcc/damaged-record.js';
import { Restore } from '../../mvcc/restore.js';
import { checkFile } from '../../storage/bolt/check.js';
import { readMeta } from '../../storage/bolt/meta.js';
import { DamagedFile, type Meta } from '../../storage/bolt/page.js';
import { type BucketObserver, type ElementVisitor, Walk } from '../../storage/bolt/walk.js';
import { ChecksumPass } from '../../storage/bolt/checksum-pass.js';
import { readChecksumStamp } from '../../storage/bolt/page-checksums.js';
import { ReachedPages } from '../../storage/bolt/reached-pages.js';
import { DatabaseHash } from '../../storage/database-hash.js';

export interface DatabaseStatus {
  readonly hash: number;
  /** Of the newest change; 0: there is none. */
  readonly revision: number;
  readonly keysCount: number;
  readonly sizeBytes: number;
  /** `3.7.0`; empty before 3.6. */
  readonly version: string;
}

/** Page size where none can be read. */
const PAGE_BYTES = 4096;

/** Throws DamagedFile, DiskError. */
export function databaseStatus(file: DiskFile): DatabaseStatus {
  const meta = readMeta(file, PAGE_BYTES);
  try {
    return new StatusPass(file, meta).run();
  } catch (error) {
    if (!(error instanceof DamagedFile)) throw error;
    throw withAllFindings(file, error);
  }
}

/** The pass ends with the first finding; whoever looks after a damaged file wants them all. */
function withAllFindings(file: DiskFile, first: DamagedFile): DamagedFile {
  const { findings } = checkFile(file);
  const lines = findings.length > 0 ? findings : [first.message];
  return new DamagedFile(
    `snapshot file integrity check failed. ${lines.length} errors found.\n${lines.join('\n')}`,
  );
}

class StatusPass implements BucketObserver {
  private readonly file: DiskFile;
  private readonly meta: Meta;
  private readonly sum = new DatabaseHash('file');
  private readonly records = new Restore(0);
  private bucket = '';
  private revisionsCount = 0;
  private version = '';

  constructor(file: DiskFile, meta: Meta) {
    this.file = file;
    this.meta = meta;
  }

  run(): DatabaseStatus {
    const { file, meta } = this;
    // A saved snapshot has no stamp to compare page checksums with.
    const checksums = readChecksumStamp(file, meta) && new ChecksumPass(file, meta, {});
    const walk = new Walk({ ...meta, file, checksums, visitors: new Map(), observer: this });
    walk.advance(() => false);
    checksums?.finish(new ReachedPages(walk.reached));
    return {
      hash: this.sum.digest(),
      revision: this.revisionsCount === 0 ? 0 : this.records.newestMain,
      keysCount: this.records.index.liveCount,
      sizeBytes: meta.pagesEnd * meta.pageSizeBytes,
      version: this.version,
    };
  }

  enter(bucket: string): void {
    this.bucket = bucket;
    this.sum.enter(bucket);
  }

  readonly element: ElementVisitor = (bytes, keyAt, keyBytes, valueAt, valueBytes) => {
    this.sum.element(bytes, keyAt, keyBytes, valueAt, valueBytes);
    if (this.bucket === 'key') this.addRecord(bytes, keyAt, keyBytes, valueAt, valueBytes);
    else if (this.bucket === 'meta') {
      if (latin1(bytes, keyAt, keyAt + keyBytes) !== 'storageVersion') return;
      const stored = parseVersion(latin1(bytes, valueAt, valueAt + valueBytes));
      this.version = stored === undefined ? '' : versionText(stored);
    }
  };

  private addRecord(...element: Parameters<ElementVisitor>): void {
    this.revisionsCount++;
    try {
      this.records.addElement(...element);
    } catch (error) {
      if (!(error instanceof DamagedRecord)) throw error;
      throw new DamagedFile(`error during bucket key iteration, name: "key" err: ${error.message}`);
    }
  }
}
