// HashKV by the book: the checksum over the model's records, with etcd's rules about what a
// compaction may or may not have taken.
//
// CRC-32C over "key", then key and value of each record up to the revision, without those at or
// before the compact revision that are not the newest of their key at the revision, and without a
// tombstone at exactly the compact revision. Where no key is live at the revision etcd's sum
// depends on how far a compaction came; then nothing is claimed. Source: etcd
// server/storage/mvcc/hash.go.

import { concatBytes } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import { encodeKeyValue, newKeyValue } from '../../wire/gen/mvccpb.js';
import { type ChangeRecord, keyValueOf, type Model } from './model.js';

const BUCKET_NAME = Uint8Array.from([0x6b, 0x65, 0x79]);

/** undefined: nothing can be claimed. `compacted`: -1 if there was no compaction. */
export function hashOf(model: Model, revision: number, compacted: number): number | undefined {
  const isLiveThere = model.at(revision).keysIn('\0', '\0').length > 0;
  if (compacted > 0 && !isLiveThere) return undefined;
  let sum = crc32c(0, BUCKET_NAME);
  for (const record of model.recordsUpTo(revision)) {
    const isTombstone = record.state === undefined;
    if (record.main <= compacted && (isTombstone || !model.isNewest(record, revision))) continue;
    if (record.main === compacted && isTombstone) continue;
    record.hashed ??= concatBytes([revisionKey(record), encoded(record)]);
    sum = crc32c(sum, record.hashed);
  }
  return sum >>> 0;
}

/** Eight bytes of main, '_', eight bytes of sub, and 't' for a tombstone. */
function revisionKey({ main, sub, state }: ChangeRecord): Uint8Array {
  const key = new Uint8Array(state === undefined ? 18 : 17);
  const view = new DataView(key.buffer);
  view.setBigUint64(0, BigInt(main));
  key[8] = 0x5f;
  view.setBigUint64(9, BigInt(sub));
  if (state === undefined) key[17] = 0x74;
  return key;
}

function encoded({ key, state }: ChangeRecord): Uint8Array {
  return encodeKeyValue(state === undefined ? newKeyValue({ key }) : keyValueOf(key, state));
}
