// Reads over two layers: what the open batch says about a key, else what the built root has.
//
// Scans merge the sorted batch into a cursor's walk; on equal keys the batch wins. The visitor of a
// scan of revisions may delete what it sees; other scans' visitors leave their bucket alone.

import { fromLatin1, latin1, readU64BigEndian, writeLatin1 } from '../../base/bytes.js';
import { BUCKET_KEY_BYTES_MAX } from '../../base/limits.js';
import { COUNTER_END } from '../../base/units.js';
import type { Backend } from './backend.js';
import type { KeyedBatch, RevisionBatch, RevisionRun } from './backend-batch.js';
import { DamagedFile } from '../bolt/page.js';
import type { Database } from '../bolt/database.js';
import { NumberedSearch } from '../bolt/numbered-search.js';
import { Cursor, type TreePlace } from '../bolt/tree.js';
import { isRevision, TOMBSTONE_BYTES, writeRevision } from '../revision-key.js';

export interface RevisionPoint {
  readonly main: number;
  readonly sub: number;
}

export class Reads {
  private readonly database: Database;
  /** For point reads; scans have their own, since a visitor may read in between. */
  private readonly cursor: Cursor;
  private readonly search: NumberedSearch;
  private readonly scratch = new Uint8Array(BUCKET_KEY_BYTES_MAX);

  constructor(database: Database) {
    this.database = database;
    this.cursor = new Cursor(database.cache);
    this.search = new NumberedSearch(database.cache);
  }

  /** Value in the built root. */
  find(place: TreePlace | undefined, key: string): Uint8Array | undefined {
    if (place === undefined || key.length > BUCKET_KEY_BYTES_MAX) return undefined;
    const sizeBytes = writeLatin1(key, this.scratch, 0);
    return this.cursor.find(place, this.scratch, sizeBytes)
      ? valueAtCursor(this.cursor)
      : undefined;
  }

  /** The same for a revision. HOT: bench/micro/bolt.ts. */
  findRevision(
    place: TreePlace | undefined,
    main: number,
    sub: number,
    tombstone: boolean,
    isOnePass: boolean,
  ): Uint8Array | undefined {
    if (place === undefined) return undefined;
    const sizeBytes = writeRevision(this.scratch, 0, main, sub, tombstone);
    const { search } = this;
    const isFound = search.find(place, this.scratch, sizeBytes, isOnePass);
    return isFound ? valueAtCursor(search) : undefined;
  }

  /** Ascending over [from, end) of a bucket of any keys. */
  scan(
    place: TreePlace | undefined,
    batch: KeyedBatch,
    range: { readonly from: string; readonly end: string | undefined },
    visit: (key: string, value: Uint8Array) => boolean,
  ): void {
    const { from, end } = range;
    const cursor = this.seek(place, from);
    const changed = batch.keys();
    let i = lowerBound(changed, from);
    let treeKey = keyAtCursor(cursor, end);
    for (;;) {
      const changedKey = changed[i];
      const hasChange = changedKey !== undefined && (end === undefined || changedKey < end);
      if (!hasChange && treeKey === undefined) return;
      // The smaller key is next; on equal keys the batch's, and the tree's is passed over.
      const isChange = hasChange && (treeKey === undefined || changedKey <= treeKey);
      const key = (isChange ? changedKey : treeKey) as string;
      const value = isChange ? batch.get(key) : valueAtCursor(cursor);
      if (isChange) i++;
      const isPassed = key === treeKey;
      if (value !== undefined && value !== 'deleted' && !visit(key, value)) return;
      if (!isPassed) continue;
      cursor.next();
      treeKey = keyAtCursor(cursor, end);
    }
  }

  /** A key longer than any stored one is cut: the order among shorter ones is the same. */
  private seek(place: TreePlace | undefined, from: string): Cursor {
    const cursor = new Cursor(this.database.cache);
    if (place === undefined) return cursor;
    const sizeBytes = writeLatin1(from.slice(0, BUCKET_KEY_BYTES_MAX), this.scratch, 0);
    cursor.seek(place, this.scratch, sizeBytes);
    return cursor;
  }

  /** Ascending over revisions [from, end) of bucket `key`. HOT: compaction and watch catch-up. */
  scanRevisions(
    place: TreePlace | undefined,
    batch: RevisionBatch,
    range: { readonly from: RevisionPoint; readonly end: RevisionPoint | undefined },
    visit: (main: number, sub: number, tombstone: boolean, value: Uint8Array) => boolean,
    isOnePass: boolean,
  ): void {
    const { puts, deletions } = batch;
    const { from } = range;
    const endMain = range.end === undefined ? Number.POSITIVE_INFINITY : range.end.main;
    const endSub = range.end === undefined ? 0 : range.end.sub;
    const cursor = new Cursor(this.database.cache, isOnePass);
    const tree = new TreeRevision(cursor);
    if (place !== undefined) {
      cursor.seek(place, this.scratch, writeRevision(this.scratch, 0, from.main, from.sub, false));
      tree.load(endMain, endSub);
    }
    const merge: Merge = {
      putAt: puts.lowerBound(from.main, from.sub, 0),
      putEnd: 0,
    };
    merge.putEnd = range.end === undefined ? puts.count : puts.lowerBound(endMain, endSub, 0);
    while (merge.putAt < merge.putEnd || tree.isValid) {
      let order = 1;
      if (merge.putAt < merge.putEnd) {
        order = tree.isValid
          ? puts.compareAt(merge.putAt, tree.main, tree.sub, tree.tombstone)
          : -1;
      }
      if (order > 0) {
        const { main, sub, tombstone } = tree;
        const isDeleted = deletions.find(main, sub, tombstone) >= 0;
        if (!isDeleted && !visit(main, sub, tombstone === 1, valueAtCursor(cursor))) return;
        tree.next(endMain, endSub);
        continue;
      }
      if (order === 0) tree.next(endMain, endSub);
      if (!visitPut(puts, merge, range.end, visit)) return;
    }
  }
}

/** Bucket `key` with keys as text: for tools and tests; mvcc counts with numbers. */
export function scanRevisionsByText(
  source: Pick<Backend, 'scanRevisions'>,
  { from, end }: { readonly from: string; readonly end: string | undefined },
  visit: (key: string, value: Uint8Array) => boolean,
): void {
  const scratch = new Uint8Array(TOMBSTONE_BYTES);
  const first = readU64BigEndian(fromLatin1(from.slice(0, 8).padEnd(8, '\0')), 0);
  // Behind all revisions that can be.
  if (first >= COUNTER_END) return;
  source.scanRevisions({ main: first, sub: 0 }, undefined, (main, sub, tombstone, value) => {
    const sizeBytes = writeRevision(scratch, 0, main, sub, tombstone);
    let key = '';
    for (let i = 0; i < sizeBytes; i++) key += String.fromCharCode(scratch[i] as number);
    if (key < from) return true;
    return (end === undefined || key < end) && visit(key, value);
  });
}

/** Entries [putAt, putEnd) of the open batch are still to be shown. */
interface Merge {
  putAt: number;
  putEnd: number;
}

/** Shows the next entry of the open batch; the visitor may delete it, or others. */
function visitPut(
  puts: RevisionRun,
  merge: Merge,
  end: RevisionPoint | undefined,
  visit: (main: number, sub: number, tombstone: boolean, value: Uint8Array) => boolean,
): boolean {
  const index = merge.putAt++;
  const count = puts.count;
  const main = puts.mains[index] as number;
  const sub = puts.subs[index] as number;
  const tombstone = puts.tombstones[index] as number;
  const goesOn = visit(main, sub, tombstone === 1, puts.values.at(index) as Uint8Array);
  // Nothing was deleted, so the positions still hold. Otherwise they are looked for anew.
  if (puts.count === count) return goesOn;
  const next = puts.lowerBound(main, sub, tombstone);
  const isStillThere = next < puts.count && puts.compareAt(next, main, sub, tombstone) === 0;
  merge.putAt = isStillThere ? next + 1 : next;
  merge.putEnd = end === undefined ? puts.count : puts.lowerBound(end.main, end.sub, 0);
  return goesOn;
}

/** The revision under a cursor, as numbers. */
class TreeRevision {
  isValid = false;
  main = 0;
  sub = 0;
  tombstone = 0;
  private readonly cursor: Cursor;

  constructor(cursor: Cursor) {
    this.cursor = cursor;
  }

  next(endMain: number, endSub: number): void {
    this.cursor.next();
    this.load(endMain, endSub);
  }

  load(endMain: number, endSub: number): void {
    const { cursor } = this;
    this.isValid = false;
    if (!cursor.isValid) return;
    if (!isRevision(cursor.bytes, cursor.keyAt, cursor.keyBytes)) {
      throw new DamagedFile(
        `bucket key: a key of ${cursor.keyBytes} bytes is not a valid revision`,
      );
    }
    this.main = readU64BigEndian(cursor.bytes, cursor.keyAt);
    this.sub = readU64BigEndian(cursor.bytes, cursor.keyAt + 9);
    this.tombstone = cursor.keyBytes === TOMBSTONE_BYTES ? 1 : 0;
    this.isValid = this.main < endMain || (this.main === endMain && this.sub < endSub);
  }
}

function keyAtCursor(cursor: Cursor, end: string | undefined): string | undefined {
  if (!cursor.isValid) return undefined;
  const key = latin1(cursor.bytes, cursor.keyAt, cursor.valueAt);
  return end === undefined || key < end ? key : undefined;
}

function valueAtCursor(cursor: Cursor | NumberedSearch): Uint8Array {
  return cursor.bytes.subarray(cursor.valueAt, cursor.valueAt + cursor.valueBytes);
}

function lowerBound(keys: readonly string[], key: string): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((keys[middle] as string) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
