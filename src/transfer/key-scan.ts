// Reads a range of keys at one revision, in pages whose size adapts to the values.

import type { RangeRequest, RangeResponse } from '../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';

export type ReadRange = (request: Partial<RangeRequest>) => Promise<RangeResponse>;

const FIRST_PAGE_KEYS = 32;
const PAGE_KEYS_MAX = 4096;
const PAGE_BYTES = 4 * 1_048_576;

export async function* scanKeys(
  read: ReadRange,
  request: Partial<RangeRequest>,
): AsyncGenerator<KeyValue, undefined> {
  for await (const kvs of scanPages(read, request)) yield* kvs;
}

/** Without a revision in `request`, the first page determines it. */
export async function* scanPages(
  read: ReadRange,
  request: Partial<RangeRequest>,
): AsyncGenerator<KeyValue[], undefined> {
  const next = { revision: 0, ...request, limit: FIRST_PAGE_KEYS };
  for (;;) {
    const { kvs, more, header } = await read(next);
    yield kvs;
    if (!more) return;
    const bytes = kvs.reduce((sum, kv) => sum + kv.key.length + kv.value.length, 0);
    next.key = `${kvs.at(-1)?.key}\0`;
    next.revision ||= header?.revision ?? 0;
    next.limit = Math.min(
      PAGE_KEYS_MAX,
      2 * kvs.length,
      Math.ceil((kvs.length * PAGE_BYTES) / bytes),
    );
  }
}
