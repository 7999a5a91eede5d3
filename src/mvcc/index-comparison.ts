// Compares the key index with the stored records, which have no checksum of their own.
//
// Looking up each record in its key's history would be quadratic, so both sides are summed per key.
// Writes may continue meanwhile, but no compaction may cut the index. An index that was just rebuilt
// from the records always agrees with them, whatever they contain.

import { fromLatin1, fromUtf8, latin1 } from '../base/bytes.js';
import { Column } from '../base/column.js';
import type { Revision } from '../base/units.js';
import { HISTORY_CHUNK_ENTRIES_MAX } from './index/key-history.js';
import type { KeyId, KeyIndex } from './index/key-index.js';
import type { KeyValueFields } from './key-value.js';

const ENTRIES_PER_CLOCK_READ = 1024;
const QUOTED_KEY_BYTES_MAX = 256;
const REPORTED_KEYS_MAX = 4;
const Seen = { nothing: 0, put: 1, tombstone: 2 } as const;

export interface RecordPosition {
  readonly main: Revision;
  readonly sub: number;
}

export interface IndexComparisonOptions {
  readonly index: KeyIndex;
  /** The records are those up to this revision. */
  readonly revision: Revision;
  /** An interrupted compaction has cut the index here, and has yet to delete records; else 0. */
  readonly cutRevision: Revision;
  readonly onMismatch: (detail: string) => never;
}

export class IndexComparison {
  private readonly options: IndexComparisonOptions;
  private readonly sums = new Column();
  private readonly seen = new Column();
  private readonly chunks: number[] = [];
  private readonly entries = new Float64Array(2 * HISTORY_CHUNK_ENTRIES_MAX);
  private readonly differing: string[] = [];
  private nextId: KeyId = 1;

  constructor(options: IndexComparisonOptions) {
    this.options = options;
  }

  /** The next record in revision order, which `fields` has parsed from `bytes`. */
  addRecord(at: RecordPosition, bytes: Uint8Array, fields: KeyValueFields, size: number): void {
    const { index, cutRevision, onMismatch } = this.options;
    const { main, sub } = at;
    const isTombstone = fields.version === 0;
    const id = index.findBytes(bytes, fields.keyAt, fields.keyLength);
    if (main <= cutRevision && (id === 0 || !index.names(id, cutRevision, main, sub))) return;
    if (!isTombstone && (id === 0 || !this.agrees(id, at, fields, size)))
      onMismatch(describeMismatch(index, at, bytes, fields));
    if (id !== 0) this.count(id, main, sub * 2 + (isTombstone ? 1 : 0), 1);
  }

  /** After the last record. False: past the budget, to be called again. */
  finishSome(pastBudget: () => boolean): boolean {
    const { index, onMismatch } = this.options;
    const differing = this.differing;
    let work = 0;
    while (this.nextId < index.recordsEnd() && differing.length < REPORTED_KEYS_MAX) {
      const id = this.nextId++;
      if (!index.isKey(id)) continue;
      work += this.subtractChanges(id);
      if (this.sums.get(id) !== 0) differing.push(quoteKey(index.key(id)));
      if (work < ENTRIES_PER_CLOCK_READ) continue;
      if (pastBudget()) return false;
      work = 0;
    }
    if (differing.length > 0)
      onMismatch(`the stored revisions of key ${differing.join(', ')} differ from the key index`);
    return true;
  }

  /** The index takes a key's counters from its first record, and its lease from the newest. */
  private agrees(id: KeyId, at: RecordPosition, fields: KeyValueFields, size: number): boolean {
    const { index } = this.options;
    const isFirst = this.seen.get(id) === Seen.nothing;
    if (!isFirst && !index.isUnchangedSince(id, at.main)) return true;
    index.get(id, at.main);
    if (index.foundMain !== at.main) return false;
    // One transaction can change a key twice.
    if (index.foundSub !== at.sub) return true;
    if (isFirst && (index.foundCreated !== fields.created || index.foundVersion !== fields.version))
      return false;
    return matchesFound(index, id, fields, size);
  }

  /** Returns the number of entries visited. */
  private subtractChanges(id: KeyId): number {
    const { index } = this.options;
    const chunks = this.chunks;
    const entries = this.entries;
    const olderCount = index.listHistory(id, chunks);
    this.seen.set(id, Seen.nothing);
    for (let chunk = chunks.pop(); chunk !== undefined; chunk = chunks.pop()) {
      const end = 2 * index.history.read(chunk, entries);
      for (let i = 0; i < end; i += 2)
        if (entries[i] > 0) this.count(id, entries[i], entries[i + 1], -1);
    }
    const isLive = index.get(id, Number.POSITIVE_INFINITY);
    this.count(id, index.foundMain, index.foundSub * 2 + (isLive ? 0 : 1), -1);
    return olderCount + 1;
  }

  /** `marked` is the sub revision * 2, plus 1 for a tombstone. */
  private count(id: KeyId, main: Revision, marked: number, sign: 1 | -1): void {
    const isTombstone = marked % 2 === 1;
    // A tombstone that follows no put deletes nothing, and a rebuilt index may omit it.
    if (main > this.options.revision || (isTombstone && this.seen.get(id) !== Seen.put)) return;
    this.seen.set(id, isTombstone ? Seen.tombstone : Seen.put);
    this.sums.set(id, (this.sums.get(id) + sign * (hashRevision(main, marked) || 1)) >>> 0);
  }
}

/** Whether a record has the revision, size and lease of the put that `index` has just found. */
export function matchesFound(
  index: KeyIndex,
  id: KeyId,
  fields: KeyValueFields,
  sizeBytes: number,
): boolean {
  if (fields.main !== index.foundMain) return false;
  // The index knows neither for an older change, or for a key whose lease does not exist.
  const storedBytes = index.storedBytes(id, index.foundMain);
  if (storedBytes === 0) return true;
  return storedBytes === sizeBytes && index.leased.leaseOf(id) === fields.lease;
}

/** Searches the whole index for the key that the record belongs to, so call it only on failure. */
export function describeMismatch(
  index: KeyIndex,
  { main, sub }: RecordPosition,
  bytes: Uint8Array,
  fields: KeyValueFields,
): string {
  const key = latin1(bytes, fields.keyAt, fields.keyAt + fields.keyLength);
  const stored = `the record of revision ${main}.${sub} has key ${quoteKey(key)}`;
  for (let id = 1; id < index.recordsEnd(); id++) {
    if (!index.isKey(id) || !index.names(id, main, main, sub)) continue;
    return index.key(id) === key
      ? `${stored}, but another lease, version, revision or size than in the key index`
      : `${stored}, but the key index has ${quoteKey(index.key(id))}`;
  }
  return `${stored}, but is not in the key index`;
}

export function quoteKey(key: string): string {
  return JSON.stringify(fromUtf8(fromLatin1(key.slice(0, QUOTED_KEY_BYTES_MAX))));
}

export function hashRevision(main: Revision, sub: number): number {
  let hash = Math.imul(main | 0, 0x9e3779b1) ^ Math.floor(main / 2 ** 32);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) ^ sub;
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
