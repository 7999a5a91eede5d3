// Builds the batch that a bbolt commit takes.

import type { SortedBatch } from '../../src/storage/bolt/batch.js';

/** `pairs` must be sorted by key. */
export function batchOf(
  bucket: Uint8Array,
  pairs: readonly { readonly key: Uint8Array; readonly value: Uint8Array | undefined }[],
  fill: number,
): SortedBatch {
  let sizeBytes = 0;
  for (const pair of pairs) sizeBytes += pair.key.length;
  const keys = new Uint8Array(sizeBytes);
  const keyAt = new Uint32Array(pairs.length + 1);
  const values: (Uint8Array | undefined)[] = [];
  let at = 0;
  let index = 0;
  for (const pair of pairs) {
    keys.set(pair.key, at);
    at += pair.key.length;
    keyAt[++index] = at;
    values.push(pair.value);
  }
  return { bucket, count: pairs.length, keys, keyAt, values, fill };
}
