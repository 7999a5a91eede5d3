// The checksum of a whole database: CRC-32C over the name of each bucket, in the order of the file,
// and its keys and values.
//
// Members that have applied the same hold the same, but for their position and what they were
// upgraded from: for the Hash RPC those keys of `meta` are left out, for the sum that etcdutl
// prints of a file they are not.
// Source: etcd server/storage/backend (Hash), schema (DefaultIgnores).

import { fromLatin1, latin1 } from '../base/bytes.js';
import type { BucketObserver } from './backend/backend.js';
import { GatheredCrc } from './gathered-crc.js';

const OWN_KEYS: ReadonlySet<string> = new Set(['consistent_index', 'term', 'storageVersion']);

export class DatabaseHash implements BucketObserver {
  private readonly takesOwnKeys: boolean;
  private readonly crc = new GatheredCrc();
  private isMeta = false;

  /** `of` 'content': without what is each member's own. */
  constructor(of: 'content' | 'file') {
    this.takesOwnKeys = of === 'file';
  }

  enter(bucket: string): void {
    this.isMeta = bucket === 'meta';
    this.crc.add(fromLatin1(bucket));
  }

  /** HOT: every record of the database passes here. */
  readonly element = (
    bytes: Uint8Array,
    keyAt: number,
    _keyBytes: number,
    valueAt: number,
    valueBytes: number,
  ): void => {
    if (this.isMeta && !this.takesOwnKeys && OWN_KEYS.has(latin1(bytes, keyAt, valueAt))) return;
    // The value lies right behind the key.
    this.crc.add(bytes, keyAt, valueAt + valueBytes);
  };

  digest(): number {
    return this.crc.digest();
  }
}
