// Writes many keys in transactions that fit the server's limits, which a client cannot query.

import { Code } from '../../base/errors.js';
import { EtcdError, hasReason } from '../calls/etcd-error.js';

/** An item above the size limit forms a batch of its own. */
export function* batches<Item>(
  items: readonly Item[],
  limits: { readonly keys: number; readonly bytes: number },
  sizeOf: (item: Item) => number,
): Generator<Item[]> {
  const batch: Item[] = [];
  let batchBytes = 0;
  for (const item of items) {
    const sizeBytes = sizeOf(item);
    if (
      batch.length === limits.keys ||
      (batch.length > 0 && batchBytes + sizeBytes > limits.bytes)
    ) {
      yield batch.splice(0);
      batchBytes = 0;
    }
    batch.push(item);
    batchBytes += sizeBytes;
  }
  if (batch.length > 0) yield batch;
}

/** Writes the batch in order. A part for which `tryWrite` is false, never a single item, is halved. */
export async function writeInHalves<Item>(
  batch: readonly Item[],
  tryWrite: (part: readonly Item[]) => Promise<boolean>,
): Promise<void> {
  if (await tryWrite(batch)) return;
  if (batch.length < 2) throw new Error('a batch of one item cannot be split');
  await writeInHalves(batch.slice(0, batch.length >> 1), tryWrite);
  await writeInHalves(batch.slice(batch.length >> 1), tryWrite);
}

/** The request has too many bytes for etcd or for gRPC, whose error has no code of its own. */
export function isTooLarge(error: unknown): boolean {
  if (error instanceof EtcdError && error.code === Code.resourceExhausted) {
    return error.message.includes('larger than max');
  }
  return hasReason(error, 'requestTooLarge');
}

/** The request has too many bytes or too many operations. */
export function exceedsLimit(error: unknown): boolean {
  return isTooLarge(error) || hasReason(error, 'tooManyOps');
}
