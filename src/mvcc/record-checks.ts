// Checks single records against the key index as they are read.

import { DamagedRecord } from './damaged-record.js';
import type { KeyId, KeyIndex } from './index/key-index.js';
import { describeMismatch, matchesFound, type RecordPosition } from './index-comparison.js';
import type { KeyValueFields } from './key-value.js';

interface CheckedSource {
  readonly index: KeyIndex;
  readonly fields: KeyValueFields;
  readonly onMismatch: (detail: string) => never;
}

/** HOT: mvcc.range-1. The key is a record's first field, so this needs no parsing. */
export function startsWithKey(index: KeyIndex, id: KeyId, record: Uint8Array): boolean {
  const length = record[1];
  if (length < 128) return index.hasKey(id, record, 2, length);
  // The rare key of 16 KiB or more fails here, and is left to `verifyRecord`.
  return record[2] < 128 && index.hasKey(id, record, 3, length - 128 + record[2] * 128);
}

/** Checks the record of the put of key `id` that the index has just found. */
export function verifyRecord(source: CheckedSource, id: KeyId, record: Uint8Array): void {
  const { index, fields } = source;
  const at = { main: index.foundMain, sub: index.foundSub };
  parseStored(source, at, record);
  const hasKey = index.hasKey(id, record, fields.keyAt, fields.keyLength);
  if (!hasKey || !matchesFound(index, id, fields, record.length))
    source.onMismatch(describeMismatch(index, at, record, fields));
}

/** Checks a record that was found by its revision, which must not be compacted. */
export function verifyChange(source: CheckedSource, at: RecordPosition, record: Uint8Array): void {
  const { index, fields } = source;
  if (record.length === 0 && index.raisedAt(at.main) === at.main) return;
  parseStored(source, at, record);
  const id = index.findBytes(record, fields.keyAt, fields.keyLength);
  if (id === 0 || !hasChange(index, id, at))
    source.onMismatch(describeMismatch(index, at, record, fields));
}

/** Of several changes of a key in one transaction, the index finds the last. */
function hasChange(index: KeyIndex, id: KeyId, { main, sub }: RecordPosition): boolean {
  index.get(id, main);
  return index.foundMain === main && index.foundSub >= sub;
}

function parseStored(source: CheckedSource, at: RecordPosition, record: Uint8Array): void {
  try {
    source.fields.parse(record);
  } catch (error) {
    if (!(error instanceof DamagedRecord)) throw error;
    source.onMismatch(`the record of revision ${at.main}.${at.sub} cannot be decoded`);
  }
}
