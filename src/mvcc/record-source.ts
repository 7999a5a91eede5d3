// The index and the database as reads use them, and the checked read of one record.

import type { Arena } from '../base/arena.js';
import type { Backend } from '../storage/backend/backend.js';
import type { KeyId, KeyIndex } from './index/key-index.js';
import { quoteKey } from './index-comparison.js';
import type { KeyValueFields } from './key-value.js';
import { startsWithKey, verifyRecord } from './record-checks.js';
import type { ValueCache } from './value-cache.js';

/** Where records are found and read. */
export interface RecordSource {
  readonly index: KeyIndex;
  readonly backend: Backend;
  /** For looking into a record at hand; holds nothing from one use to the next. */
  readonly fields: KeyValueFields;
  /** Memory of new records, which live until their batch is sealed (or a slow watcher has them). */
  readonly records: Arena;
  /** Memory of answers, which live until they are sent. */
  readonly answers: Arena;
  readonly values: ValueCache;
  /** The index is from a checkpoint that has not been compared with all records yet. */
  isUnverified: boolean;
  /** The index and a record disagree. */
  readonly onMismatch: (detail: string) => never;
}

/** The stored record of the put of key `id` that the index has just found; valid this turn only. */
export function readRecord(source: RecordSource, id: KeyId, isOnePass = false): Uint8Array {
  const { index } = source;
  const { foundMain: main, foundSub: sub } = index;
  const record = source.backend.getRevision(main, sub, false, isOnePass);
  if (record === undefined) {
    const key = quoteKey(index.key(id));
    source.onMismatch(`the record of key ${key} at revision ${main}.${sub} is missing`);
  }
  if (source.isUnverified || !startsWithKey(index, id, record)) verifyRecord(source, id, record);
  return record;
}
