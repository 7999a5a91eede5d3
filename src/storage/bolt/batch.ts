// A sealed batch: the sorted changes of one bucket, in the flat form that the build merges.
//
// Keys stand back to back in one array of bytes; a change is a value, or `undefined` for a
// deletion. Keys are strictly ascending, so the last change of a key has won before this is made.

import { assert } from '../../base/assert.js';
import { ViewList } from '../../base/view-list.js';
import { compareKeys } from './page.js';

export interface SortedBatch {
  /** Bucket name. A bucket that does not exist is created, even by an empty batch. */
  readonly bucket: Uint8Array;
  readonly count: number;
  readonly keys: Uint8Array;
  /** Key i is keys[keyAt[i], keyAt[i + 1]): count + 1 entries. */
  readonly keyAt: Uint32Array;
  /** undefined: deletion (of a key that may be missing). */
  readonly values: { at(index: number): Uint8Array | undefined };
  /** Share of a page that is filled when it splits: 0.9 for ascending puts, else 0.5. */
  readonly fill: number;
  /** In a copy of another file: whether each element shared a leaf there with the one before. */
  readonly sharesLeaf?: readonly boolean[];
}

export function keyBytesOf(batch: SortedBatch, index: number): number {
  return (batch.keyAt[index + 1] as number) - (batch.keyAt[index] as number);
}

/** -1 for a deletion. */
export function valueBytesOf({ values }: SortedBatch, index: number): number {
  return values instanceof ViewList ? values.lengthAt(index) : (values.at(index)?.length ?? -1);
}

/** Pages that the values and keys alone take, for choosing a run. */
export function batchSizeBytes(batch: SortedBatch): number {
  let sizeBytes = batch.keyAt[batch.count] as number;
  for (let i = 0; i < batch.count; i++) {
    const valueBytes = valueBytesOf(batch, i);
    if (valueBytes >= 0) sizeBytes += valueBytes + 16;
  }
  return sizeBytes;
}

export function assertSorted(batch: SortedBatch): void {
  const { keys, keyAt, count } = batch;
  for (let i = 1; i < count; i++) {
    const previous = keyAt[i - 1] as number;
    const here = keyAt[i] as number;
    const end = keyAt[i + 1] as number;
    const order = compareKeys(keys, previous, here - previous, keys, here, end - here);
    assert(order < 0, 'a sealed batch is strictly ascending');
  }
}
