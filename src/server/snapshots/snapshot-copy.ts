// The database of a saved snapshot, copied out of its file.
//
//   pages of the database | SHA-256 of them (32 bytes)
//
// A database ends with a page, so what is left behind whole sectors is the checksum. A file without
// one was copied from a data directory, and is taken only by who says so. The sum is made of the
// bytes as they pass: what was copied is what was checked.
// Source: etcd server/etcdserver/api/v3rpc/maintenance.go, etcdutl/snapshot/v3_snapshot.go.

import { bytesEqual } from '../../base/bytes.js';
import { SNAPSHOT_COPY_BYTES } from '../../base/limits.js';
import type { Crypto, DiskFile } from '../../host/host.js';

const CHECKSUM_BYTES = 32;
const SECTOR_BYTES = 512;
const MISSING_HASH = 'snapshot missing hash but --skip-hash-check=false';

export interface SnapshotCopy {
  readonly from: DiskFile;
  /** Empty. */
  readonly to: DiskFile;
  readonly crypto: Pick<Crypto, 'sha256'>;
  readonly skipHashCheck: boolean;
  readonly copied: (bytes: number, ofBytes: number) => void;
}

/** Whether a snapshot of this size has a checksum behind it. */
export function hasChecksum(sizeBytes: number): boolean {
  return sizeBytes % SECTOR_BYTES === CHECKSUM_BYTES;
}

/** At once, and durable; a text says why the file is no snapshot. Throws DiskError. */
export function copySnapshot(copy: SnapshotCopy): string | undefined {
  const { from, to, crypto, skipHashCheck, copied } = copy;
  const sizeBytes = from.sizeBytes();
  if (sizeBytes < CHECKSUM_BYTES) return `seek ${from.path}: invalid argument`;
  const isChecked = hasChecksum(sizeBytes) && !skipHashCheck;
  if (!isChecked && !skipHashCheck) return MISSING_HASH;
  const databaseBytes = hasChecksum(sizeBytes) ? sizeBytes - CHECKSUM_BYTES : sizeBytes;
  const sum = crypto.sha256();
  forEachPart(from, databaseBytes, (part, positionBytes) => {
    if (isChecked) sum.update(part);
    to.writeNow(part, positionBytes);
    copied(positionBytes + part.length, databaseBytes);
  });
  to.syncNow();
  return isChecked ? sumComplaint(from, databaseBytes, sum.digest()) : undefined;
}

/** Like `copySnapshot`, but turns the file itself into the database, and does not sync it. */
export function removeChecksum(
  file: DiskFile,
  { crypto, skipHashCheck }: Pick<SnapshotCopy, 'crypto' | 'skipHashCheck'>,
): string | undefined {
  if (!hasChecksum(file.sizeBytes())) return skipHashCheck ? undefined : MISSING_HASH;
  const complaint = skipHashCheck ? undefined : checksumComplaint(file, crypto);
  file.truncateNow(file.sizeBytes() - CHECKSUM_BYTES);
  return complaint;
}

/**
 * Why a file does not match the checksum behind it; undefined: it does, or has none, as a database
 * that was copied. Throws DiskError.
 */
export function checksumComplaint(
  file: DiskFile,
  crypto: Pick<Crypto, 'sha256'>,
): string | undefined {
  const sizeBytes = file.sizeBytes();
  if (!hasChecksum(sizeBytes)) {
    return sizeBytes % SECTOR_BYTES === 0 ? undefined : 'the snapshot checksum is truncated';
  }
  const databaseBytes = sizeBytes - CHECKSUM_BYTES;
  const sum = crypto.sha256();
  forEachPart(file, databaseBytes, (part) => sum.update(part));
  return sumComplaint(file, databaseBytes, sum.digest());
}

/** A part is valid during the call. */
function forEachPart(
  file: DiskFile,
  sizeBytes: number,
  visit: (part: Uint8Array, positionBytes: number) => void,
): void {
  const buffer = new Uint8Array(Math.min(SNAPSHOT_COPY_BYTES, sizeBytes));
  for (let at = 0; at < sizeBytes; ) {
    const got = file.readAt(buffer.subarray(0, Math.min(buffer.length, sizeBytes - at)), at);
    // Cut while it was read: what is missing shows in the sum, or in the database.
    if (got === 0) return;
    visit(buffer.subarray(0, got), at);
    at += got;
  }
}

function sumComplaint(file: DiskFile, at: number, found: Uint8Array): string | undefined {
  const expected = new Uint8Array(CHECKSUM_BYTES);
  file.readAt(expected, at);
  if (bytesEqual(expected, found)) return undefined;
  return `expected sha256 [${expected.join(' ')}], got [${found.join(' ')}]`;
}
