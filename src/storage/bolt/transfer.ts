// Elements of one root as batches for another file: buckets and keys ascend, so each element is
// appended once and nothing is sorted.
//
// What it is shown lies in pages that are read over soon: it takes copies, into room that it uses
// again for the next batch, when this one is built. A bucket is in the batch even if nothing of it
// is, so that empty ones are made, too.

import { fromLatin1 } from '../../base/bytes.js';
import { BATCH_OPS_MAX, DEFRAGMENT_BATCH_BYTES } from '../../base/limits.js';
import type { SortedBatch } from './batch.js';
import type { BucketObserver } from './walk.js';

const KEYS_BYTES_MIN = 65_536;
/** The copied pages may be full, so with Go etcd's 0.9 the copy could be larger. */
const FILL = 1;

export class Transfer implements BucketObserver {
  /** Keys and values that were shown and not taken yet. */
  sizeBytes = 0;
  private readonly kind: 'put' | 'delete';
  private readonly room: Uint8Array;
  private roomUsed = 0;
  private batches: SortedBatch[] = [];
  private opsCount = 0;

  /** The bucket that is being shown. */
  private bucket: Uint8Array | undefined;
  private keys = new Uint8Array(KEYS_BYTES_MIN);
  private keysBytes = 0;
  private keyEnds: number[] = [];
  private values: (Uint8Array | undefined)[] = [];
  private sharesLeaf: boolean[] = [];
  /** The end of the previous value in its page. The next key of the same leaf starts there. */
  private valueEnd = 0;

  /** 'delete': the elements go; 'put': they come. */
  constructor(kind: 'put' | 'delete') {
    this.kind = kind;
    this.room = new Uint8Array(kind === 'put' ? DEFRAGMENT_BATCH_BYTES : 0);
  }

  enter(bucket: string): void {
    this.endBucket();
    this.bucket = fromLatin1(bucket);
  }

  /** HOT: every record of the database passes here. */
  readonly element = (
    bytes: Uint8Array,
    keyAt: number,
    keyBytes: number,
    valueAt: number,
    valueBytes: number,
  ): void => {
    const end = this.keysBytes + keyBytes;
    if (end > this.keys.length) this.growKeys(end);
    const { keys } = this;
    for (let i = 0; i < keyBytes; i++) keys[this.keysBytes + i] = bytes[keyAt + i] as number;
    this.keysBytes = end;
    this.keyEnds.push(end);
    let value: Uint8Array | undefined;
    if (this.kind === 'put') {
      value = this.take(valueBytes);
      value.set(bytes.subarray(valueAt, valueAt + valueBytes));
      this.sizeBytes += valueBytes;
    }
    this.values.push(value);
    this.sharesLeaf.push(keyAt === this.valueEnd);
    this.valueEnd = valueAt + valueBytes;
    this.opsCount++;
    this.sizeBytes += keyBytes;
  };

  /** Enough for one commit. */
  isFull(): boolean {
    return this.opsCount >= BATCH_OPS_MAX || this.sizeBytes >= DEFRAGMENT_BATCH_BYTES;
  }

  /**
   * All that was shown since the last time; good until more is shown. More of the same bucket may
   * follow.
   */
  takeBatches(): readonly SortedBatch[] {
    this.endBucket();
    const { batches } = this;
    this.batches = [];
    this.opsCount = 0;
    this.sizeBytes = 0;
    this.roomUsed = 0;
    return batches;
  }

  /** The last value of a batch may have to lie elsewhere. */
  private take(sizeBytes: number): Uint8Array {
    const end = this.roomUsed + sizeBytes;
    if (end > this.room.length) return new Uint8Array(sizeBytes);
    const bytes = this.room.subarray(this.roomUsed, end);
    this.roomUsed = end;
    return bytes;
  }

  private endBucket(): void {
    if (this.bucket === undefined) return;
    const keyAt = new Uint32Array(this.keyEnds.length + 1);
    keyAt.set(this.keyEnds, 1);
    this.batches.push({
      bucket: this.bucket,
      count: this.keyEnds.length,
      keys: this.keys.slice(0, this.keysBytes),
      keyAt,
      values: this.values,
      fill: FILL,
      sharesLeaf: this.sharesLeaf,
    });
    this.keysBytes = 0;
    this.keyEnds = [];
    this.values = [];
    this.sharesLeaf = [];
  }

  private growKeys(sizeBytes: number): void {
    const keys = new Uint8Array(Math.max(2 * this.keys.length, sizeBytes));
    keys.set(this.keys.subarray(0, this.keysBytes));
    this.keys = keys;
  }
}
