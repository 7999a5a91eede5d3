// Revision keys: how a revision is named in bucket `key`, and in `meta` by compactions.
//
//   main (8 bytes, big endian)  '_'  sub (8 bytes, big endian)  [ 't' for a tombstone ]
//
// Byte order is the order of revisions, and a tombstone comes right behind a put of its revision.
// Hashes run over these bytes too, so they are written here once for all.
// Source: etcd server/storage/mvcc/revision.go.

import { readU64BigEndian, writeU64BigEndian } from '../base/bytes.js';
import { COUNTER_END, type Revision } from '../base/units.js';

export const REVISION_BYTES = 17;
export const TOMBSTONE_BYTES = 18;
const UNDERSCORE = 0x5f;
const TOMBSTONE_MARK = 0x74;

/** Writes a revision key; returns the position behind it. HOT: bench/micro/bolt.ts. */
export function writeRevision(
  target: Uint8Array,
  at: number,
  main: number,
  sub: number,
  tombstone: boolean,
): number {
  writeU64BigEndian(target, at, main);
  target[at + 8] = UNDERSCORE;
  writeU64BigEndian(target, at + 9, sub);
  // One store for both cases. With a branch, V8 deoptimizes the seal of the first large delete.
  const end = at + (tombstone ? TOMBSTONE_BYTES : REVISION_BYTES);
  target[end - 1] = tombstone ? TOMBSTONE_MARK : sub;
  return end;
}

/** Whether these bytes are a revision key that we can count with. */
export function isRevision(bytes: Uint8Array, at: number, sizeBytes: number): boolean {
  if (sizeBytes !== REVISION_BYTES) {
    if (sizeBytes !== TOMBSTONE_BYTES || bytes[at + REVISION_BYTES] !== TOMBSTONE_MARK)
      return false;
  }
  if (bytes[at + 8] !== UNDERSCORE) return false;
  return readU64BigEndian(bytes, at) < COUNTER_END && readU64BigEndian(bytes, at + 9) < COUNTER_END;
}

/** The value of meta/scheduledCompactRev and meta/finishedCompactRev. */
export function encodeRevision(main: Revision): Uint8Array {
  const bytes = new Uint8Array(REVISION_BYTES);
  writeRevision(bytes, 0, main, 0, false);
  return bytes;
}
